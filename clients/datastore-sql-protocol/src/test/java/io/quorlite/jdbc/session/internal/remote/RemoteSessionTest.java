package io.quorlite.jdbc.session.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionContract;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the session contract against a remote session, which must behave like an in-process one. */
class RemoteSessionTest extends SessionContract {
    @TempDir
    private Path temp;

    private final SessionHost host = new SessionHost(
            (name, create) -> new PlainSessionSource(temp.resolve(name)),
            new HostLimits(10, 64 << 20, Duration.ofMinutes(1)));

    @Override
    protected SessionSource database() {
        return new SessionSource() {
            @Override
            public Session open() {
                return new RemoteSession(new DirectTransport(host.connect(), 0, 5), "test.db", true);
            }

            @Override
            public String url() {
                return "jdbc:quorlite://test/test.db";
            }
        };
    }

    @Test
    void rejectsParametersWhoseDecodedSizeExceedsTheMemoryLimit() throws SessionException {
        Object[] emptyStrings = Collections.nCopies(100_000, "").toArray();
        Transaction transaction = Transaction.DEFERRED;
        Request request = new Request(
                "SELECT 1", List.<Object[]>of(emptyStrings), 1, 0, transaction, false, Request.Dates.OLD_DRIVER);
        try (SessionHost small = new SessionHost(host.databases(), new HostLimits(1, 1 << 20, Duration.ofMinutes(1)));
                Session session = new RemoteSession(new DirectTransport(small.connect(), 0, 5), "test.db", true)) {
            assertThatThrownBy(() -> session.execute(request))
                    .hasMessageContaining("the request's parameters exceed the limit of 3 MiB");
            assertThat(small.heldBytes()).isZero();
        }
    }

    @AfterEach
    void stop() {
        host.close();
    }
}
