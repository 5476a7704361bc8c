package io.quorlite.server.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.grpc.ServedService;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that configuration mistakes with the remote driver produce errors that say how to fix them. */
@Timeout(120)
@RealTime
class RemoteDriverErrorsTest {
    @TempDir
    private Path temp;

    private ServedService server;
    private SessionService service;

    @BeforeEach
    void start() throws Exception {
        SessionHost host = new SessionHost(
                (name, create) -> {
                    if (!create && Files.notExists(temp.resolve(name))) {
                        throw new SessionException(Condition.NO_DATABASE, "there is no database " + name);
                    }
                    return new PlainSessionSource(temp.resolve(name));
                },
                new HostLimits(10, 64 << 20, Duration.ofMinutes(1)));
        service = new SessionService(
                host, () -> true, () -> anyDatabase -> SqlPermissions.Level.WRITE, Status::fromThrowable);
        server = new ServedService(service, Map.of(), () -> true, Status.UNAVAILABLE);
    }

    @AfterEach
    void stop() throws Exception {
        service.stop();
        server.close();
    }

    private static SQLException refused(String url) {
        SQLException failure = catchThrowableOfType(
                SQLException.class, () -> DriverManager.getConnection(url).close());
        assertThat((Throwable) failure).as(url).isNotNull();
        return failure;
    }

    @Test
    void triesEachHostInOrder() throws Exception {
        String url = "jdbc:quorlite://127.0.0.1:" + FreePorts.drawOne() + ",127.0.0.1:" + server.port() + "/app";
        try (Connection connection = DriverManager.getConnection(url + "?create=true");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(a)");
            assertThat(connection.getMetaData().getURL()).isEqualTo(url);
            server.close();
            SQLException lost = catchThrowableOfType(SQLException.class, () -> statement.execute("SELECT 1"));
            assertThat(lost.getSQLState()).isEqualTo("08001");
            assertThat(connection.isClosed()).isTrue();
            assertThat(connection.isValid(1)).isFalse();
        }
        assertThat(refused(url).getMessage()).contains("refused", ";");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "//HERE/app?colour=red       | HY024 | unknown option \"colour\"; valid options are cacert, cert",
                "//HERE/app?create=false     | 3D000 | there is no database app",
                "//HERE/app?create=no        | HY024 | create must be true or false",
                "//HERE/app?connectTimeout=0 | HY024 | connectTimeout must be between 1 and",
                "//HERE/app?password=x       | HY024 | the password option requires the user option",
                "//HERE/app?tls=true         | 08001 | does not use TLS: remove the options cacert, cert, key and tls",
                "//HERE/app?cacert=/no/file  | HY024 | cacert: the file /no/file does not exist",
                "//HERE/app?cert=pom.xml     | HY024 | cert and key must be set together",
                "//HERE/app?cacert=pom.xml   | HY024 | cannot load cacert (PEM format is required)",
                "//here:port/app             | HY024 | invalid address \"here:port\"; use HOST:PORT",
                "//::1/app                   | HY024 | invalid address \"::1\"; use HOST:PORT, or [::1]:PORT"
            })
    @Full
    void invalidUrlErrorExplainsFix(String url, String state, String message) {
        SQLException failure = refused("jdbc:quorlite:" + url.replace("HERE", "127.0.0.1:" + server.port()));
        assertThat(failure.getMessage()).contains(message);
        assertThat(failure.getSQLState()).isEqualTo(state);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?mode=rw", "?open_mode=2", "?mode=rwc&create=false"})
    void createsDatabaseOnlyWithCreateOption(String options) throws Exception {
        String url = "jdbc:quorlite://127.0.0.1:" + server.port() + "/shpo";
        SQLException failure = refused(url + options);
        assertThat(failure.getSQLState()).isEqualTo("3D000");
        assertThat(refused(url).getMessage()).contains("create=true", "node-agent sql --create shpo");
        assertThat(temp).isEmptyDirectory();
        DriverManager.getConnection(url + "?create=true").close();
        DriverManager.getConnection(url + options).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"?mode=rwc", "?open_mode=6"})
    void createsDatabaseIfTheModeSaysSo(String options) throws Exception {
        String url = "jdbc:quorlite://127.0.0.1:" + server.port() + "/shop";
        DriverManager.getConnection(url + options).close();
        DriverManager.getConnection(url).close();
    }

    @Test
    void reportsThatPlainEtcdHasNoSqlDatabases() throws Exception {
        try (ServedService etcd =
                new ServedService(new KVGrpc.KVImplBase() {}, Map.of(), () -> true, Status.UNAVAILABLE)) {
            SQLException failure = refused("jdbc:quorlite://127.0.0.1:" + etcd.port() + "/app");
            assertThat(failure.getMessage()).contains("does not support SQL databases");
            assertThat(failure.getSQLState()).isEqualTo("0A500");
        }
    }

    @Test
    void supportsValuesLargerThanOneMessageUpToLimit() throws Exception {
        byte[] photo = new byte[8_000_000];
        photo[photo.length - 1] = 7;
        try (Connection connection =
                        DriverManager.getConnection("jdbc:quorlite://127.0.0.1:" + server.port() + "/app?create=true");
                PreparedStatement statement = connection.prepareStatement("SELECT ?")) {
            statement.setBytes(1, photo);
            for (int i = 0; i < 2; i++) {
                try (ResultSet row = statement.executeQuery()) {
                    row.next();
                    assertThat(row.getBytes(1)).isEqualTo(photo);
                }
            }
            statement.setBytes(1, new byte[10 << 20]);
            SQLException refused = catchThrowableOfType(SQLException.class, statement::executeQuery);
            assertThat(refused.getSQLState()).isEqualTo("54000");
            assertThat(connection.isValid(5)).isTrue();
        }
    }

    @Test
    void databaseNamesMayContainSpaces() throws Exception {
        String name = URLEncoder.encode("my app", StandardCharsets.UTF_8);
        DriverManager.getConnection("jdbc:quorlite://127.0.0.1:" + server.port() + "/" + name + "?create=true")
                .close();
        assertThat(temp.resolve("my app")).exists();
    }
}
