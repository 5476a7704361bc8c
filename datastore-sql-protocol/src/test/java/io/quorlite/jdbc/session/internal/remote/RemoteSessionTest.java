package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionContract;
import io.quorlite.jdbc.session.SessionSource;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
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

    @AfterEach
    void stop() {
        host.close();
    }
}
