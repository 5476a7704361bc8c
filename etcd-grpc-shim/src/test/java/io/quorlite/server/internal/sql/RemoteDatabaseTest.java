package io.quorlite.server.internal.sql;

import io.grpc.Status;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.SessionContract;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.remote.internal.RemoteProvider;
import io.quorlite.server.internal.grpc.ServedService;
import io.quorlite.testing.JdkSensitive;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the session contract tests against a session over the network. */
@JdkSensitive
class RemoteDatabaseTest extends SessionContract {
    @TempDir
    private Path temp;

    @SuppressWarnings("NullAway.Init") // set by database()
    private ServedService server;

    @SuppressWarnings("NullAway.Init") // set by database()
    private SessionService service;

    @Override
    protected SessionSource database() throws Exception {
        SessionHost host = new SessionHost(
                (name, create) -> new PlainSessionSource(temp.resolve(name)),
                new HostLimits(10, 64 << 20, Duration.ofMinutes(1)));
        service = new SessionService(
                host, () -> true, () -> anyDatabase -> SqlPermissions.Level.WRITE, Status::fromThrowable);
        server = new ServedService(service, Map.of(), () -> true, Status.UNAVAILABLE);
        String url = "jdbc:quorlite://127.0.0.1:" + server.port() + "/test.db";
        return Objects.requireNonNull(new RemoteProvider().find(DatabaseUrl.parse(url, Map.of())));
    }

    @AfterEach
    void stop() throws Exception {
        service.stop();
        server.close();
    }
}
