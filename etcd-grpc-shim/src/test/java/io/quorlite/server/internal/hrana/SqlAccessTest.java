package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.etcd.internal.auth.SqlToken;
import io.quorlite.etcd.internal.auth.SqlTokenRecords;
import io.quorlite.etcd.internal.auth.UserSqlPermissions;
import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.Bytes;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;

/** Tests tokens and per-database permissions, over Hrana and JDBC. */
@Full
class SqlAccessTest extends HranaFixture {
    private static final Bytes APP = Bytes.utf8("/quorlite/sql/app");

    private SqlTokenRecords tokens() {
        return new SqlTokenRecords(store.system(), InstantSource.system());
    }

    private Client withToken(boolean writable) {
        return new Client(tokens().create("app", writable, null, "").join().secret());
    }

    private void change(AuthChange... changes) {
        for (AuthChange change : changes) {
            store.client(Caller.HOST).accounts().change(change).join();
        }
    }

    private void grant(Permission.Access access) {
        change(AuthChange.grantPermission("app", new Permission(access, APP, Bytes.EMPTY)));
    }

    /** Enables authentication, with a user that may read and write all keys below the slash. */
    private void addUser() {
        change(
                AuthChange.addUser("root", null),
                AuthChange.grantRole("root", "root"),
                AuthChange.addUser("app", OpenBSDBCrypt.generate("2a", "secret".toCharArray(), new byte[16], 4)),
                AuthChange.addRole("app"),
                AuthChange.grantRole("app", "app"),
                AuthChange.grantPermission(
                        "app", new Permission(Permission.Access.READWRITE, Bytes.utf8("/"), Bytes.utf8("0"))),
                AuthChange.enable());
    }

    private Connection jdbc(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:quorlite://127.0.0.1:" + server.port() + "/" + database + "?create=true", "app", "secret");
    }

    private static String state(ThrowingCallable call) {
        return catchThrowableOfType(SQLException.class, call).getSQLState();
    }

    @Test
    void tokenOpensOnlyItsDatabaseUntilItExpires() throws Exception {
        store.databases().create("other").join();
        Client client = withToken(true);
        client.database = "other";
        String expired = new SqlTokenRecords(store.system(), InstantSource.fixed(Instant.EPOCH))
                .create("app", true, Duration.ofDays(1), "")
                .join()
                .secret();

        assertThat(client.run("SELECT 1")).containsExactly("403 SQLITE_AUTH");
        for (String token : List.of(expired, "qsql_00", "wrong")) {
            assertThat(new Client(token).run("SELECT 1")).containsExactly("401 UNAUTHORIZED");
        }
    }

    @Test
    void dropRevokesTheTokensOfThatDatabaseOnly() throws Exception {
        store.databases().create("app2").join();
        String other = tokens().create("app2", true, null, ",\"database\":\"app\",")
                .join()
                .token()
                .id();
        Client client = withToken(true);
        // more tokens than one system transaction can delete
        Stream.generate(() -> tokens().create("app", false, null, ""))
                .limit(130)
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(store.databases().drop("app").join()).isTrue();

        assertThat(store.databases().names()).containsExactly("app2");
        assertThat(tokens().list().join()).extracting(SqlToken::id).containsExactly(other);
        assertThatThrownBy(() -> withToken(true)).hasMessageContaining("database app does not exist");
        store.databases().create("app").join();
        assertThat(client.run("SELECT 1")).containsExactly("401 UNAUTHORIZED");
    }

    @Test
    void tokenOfRelease06OpensItsDatabaseButNoLaterOne() throws Exception {
        String hash = HexFormat.of().formatHex(Sha256.of("qsql_06"));
        String stored = "{\"hash\":\"" + hash + "\",\"database\":\"app\",\"writable\":true,\"description\":\"\","
                + "\"createdMillis\":1,\"expiresMillis\":0}";
        store.system()
                .commit(SystemTxn.put("sql-token/" + hash.substring(0, 12), Bytes.utf8(stored)))
                .join();
        store.databases().create("app").join(); // exists already
        assertThat(new Client("qsql_06").run("SELECT 1"))
                .isEqualTo(withToken(true).run("SELECT 1"));

        // as release 0.6 drops a database
        store.system()
                .commit(new SystemTxn(List.of(), List.of(new SystemTxn.Change("sql/app", null))))
                .join();
        store.databases().create("app").join();

        assertThat(new Client("qsql_06").run("SELECT 1")).containsExactly("401 UNAUTHORIZED");
    }

    @Test
    void dropRevokesThePermissionsOnThatDatabaseOnly() throws Exception {
        addUser();
        grant(Permission.Access.READWRITE);
        change(
                AuthChange.addRole("reader"),
                AuthChange.grantPermission("reader", new Permission(Permission.Access.READ, APP, Bytes.EMPTY)),
                AuthChange.grantPermission(
                        "app",
                        new Permission(Permission.Access.READWRITE, Bytes.utf8("/quorlite/sql/later"), Bytes.EMPTY)));

        store.databases().drop("app").join();
        store.databases().create("app").join();

        assertThatThrownBy(() -> jdbc("app").close()).hasMessageContaining("permission denied for database app");
        AuthState auth = store.client(Caller.HOST).accounts().all().join();
        assertThat(auth.permissionsOf("reader")).isEmpty();
        jdbc("later").close();
        assertThat(auth.permissionsOf("app"))
                .hasSize(2)
                .isEqualTo(store.client(Caller.HOST).accounts().all().join().permissionsOf("app"));
    }

    @Test
    void tokenCreatesFts5TableOnlyAfterAnAdministratorHas() throws Exception {
        String create = "CREATE VIRTUAL TABLE words USING fts5(a)";
        assertThat(withToken(true).run(create).toString()).contains("SQLITE_ERROR");

        assertThat(new Client("").run(create)).containsExactly("");

        assertThat(withToken(true).run("CREATE VIRTUAL TABLE more USING fts5(a)"))
                .containsExactly("");
    }

    @Test
    void userNeedsTheRoleRootForTheFirstFts5Table() throws Exception {
        String create = "CREATE VIRTUAL TABLE words USING fts5(a)";
        addUser();
        grant(Permission.Access.READWRITE);
        try (Connection connection = jdbc("app")) {
            assertThat(state(() -> connection.createStatement().execute(create)))
                    .isEqualTo("0A500");
            connection.setAutoCommit(false);
            assertThat(state(() -> connection.createStatement().execute(create)))
                    .isEqualTo("0A500");
        }

        change(AuthChange.grantRole("app", "root"));
        try (Connection connection = jdbc("app")) {
            connection.createStatement().execute(create);
        }
    }

    @Test
    void clientCertificateIsNoAdministratorWhileAuthenticationIsOff() {
        assertThat(Stream.of(CallerRole.values())
                        .filter(role -> new UserSqlPermissions(store.client(Caller.NOBODY), role, store.logins())
                                .isAdministrator()))
                .containsExactly(CallerRole.UNRESTRICTED, CallerRole.NODE, CallerRole.ADMIN, CallerRole.LOCAL);
    }

    @Test
    void revokedTokenCannotCommit() throws Exception {
        Client client = withToken(true);
        assertThat(client.run("BEGIN", "INSERT INTO t VALUES (1)")).containsOnly("");
        tokens().revoke(tokens().list().join().get(0)).join();

        assertThat(client.run("COMMIT")).containsExactly("401 UNAUTHORIZED");
        assertThat(new Client("").run("SELECT count(*) FROM t")).containsExactly("0");
    }

    @Test
    void batonWorksOnceAndOnlyForItsOwner() throws Exception {
        Client owner = withToken(true);
        Client other = withToken(true);
        owner.run("BEGIN");
        other.baton = owner.baton;

        assertThat(other.run("COMMIT")).containsExactly("400 STREAM_EXPIRED");
        assertThat(owner.run("COMMIT")).containsExactly("");
        owner.baton = other.baton;
        assertThat(owner.run("SELECT 1")).containsExactly("400 STREAM_EXPIRED");
    }

    @Test
    void readOnlyAccessAllowsNoKindOfWrite() throws Exception {
        addUser();
        grant(Permission.Access.READ);
        String login = store.logins()
                .begin("app", store.logins().credentials("app").join().revision())
                .join();
        List<Client> clients = List.of(withToken(false), new Client(login));
        try (Connection connection = jdbc("app");
                Statement statement = connection.createStatement()) {
            for (String write : List.of(
                    "INSERT INTO t VALUES (1)",
                    "WITH x AS (SELECT 1) DELETE FROM t",
                    "DROP TABLE t",
                    "CREATE TEMP TABLE u(a)",
                    "PRAGMA user_version=1",
                    "PRAGMA writable_schema=ON",
                    "VACUUM",
                    "ANALYZE",
                    "BEGIN IMMEDIATE")) {
                for (Client client : clients) {
                    assertThat(client.run("PRAGMA query_only=OFF", "SELECT count(*) FROM t", write))
                            .as(write)
                            .containsExactly("", "0", "SQLITE_READONLY");
                }
                statement.execute("BEGIN");
                assertThat(state(() -> statement.execute("COMMIT; " + write)))
                        .as(write)
                        .isEqualTo("25006");
            }
        }
        assertThat(new Client("").run("SELECT 1")).containsExactly("401 UNAUTHORIZED");
    }

    @Test
    void userNeedsPermissionOnTheSingleKeyOfDatabase() throws Exception {
        addUser();
        assertThat(state(() -> jdbc("app").close())).isEqualTo("42501");
        grant(Permission.Access.READWRITE);
        assertThat(state(() -> jdbc("other").close())).isEqualTo("42501");
        assertThat(store.databases().names()).containsExactly("app");

        try (Connection connection = jdbc("app");
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t VALUES (1)");
            connection.setAutoCommit(false);
            statement.execute("INSERT INTO t VALUES (2)");
            grant(Permission.Access.READ);
            assertThat(state(connection::commit)).isEqualTo("42501");
        }
        assertThat(withToken(false).run("SELECT a FROM t")).containsExactly("1");
    }
}
