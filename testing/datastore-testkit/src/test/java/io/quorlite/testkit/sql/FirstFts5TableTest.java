package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.testing.Full;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that only an administrator adds a database's first FTS5 table. All sessions are on a follower. */
@Full
@Timeout(60)
class FirstFts5TableTest {
    private static final Transaction RESTRICTED = Transaction.DEFERRED.restricted(true);
    private static final String CREATE = "CREATE VIRTUAL TABLE words USING fts5(a)";
    private static final String REFUSAL = "only an administrator can";

    @RegisterExtension
    static final ClusterExtension CLUSTER = ClusterExtension.ofThree();

    private static int databases;

    private Session client;
    private Session administrator;

    @BeforeEach
    void connect() throws Exception {
        String name = "search" + ++databases;
        CLUSTER.leader().store().databases().create(name).get();
        SessionSource source = CLUSTER.follower().store().databases().source(name);
        client = source.open();
        administrator = source.open();
    }

    @AfterEach
    void disconnect() {
        client.close();
        administrator.close();
    }

    private void run(String sql, Object... parameters) throws SessionException {
        client.execute(Request.of(sql, parameters).in(RESTRICTED));
    }

    private static Object fts5Tables(Session session) throws SessionException {
        String count =
                "SELECT count(*) FROM (SELECT sql FROM sqlite_schema UNION ALL SELECT sql FROM sqlite_temp_schema)"
                        + " WHERE sql LIKE '%VIRTUAL TABLE%fts5%'";
        var rows = Objects.requireNonNull(
                session.execute(Request.of(count)).all().get(0).rows());
        return Objects.requireNonNull(rows.first().rows().get(0)[0]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CREATE,
                "CREATE VIRTUAL TABLE temp.words USING \"FTS5\"(a)",
                "CREATE VIRTUAL TABLE terms USING fts5vocab(words, row)",
                "BEGIN; CREATE TABLE t(a); COMMIT; " + CREATE,
                "CREATE TABLE t(a /* virtual using fts5 */); " + CREATE,
                "PRAGMA writable_schema = ON; INSERT INTO sqlite_schema VALUES"
                        + " ('table', 'words', 'words', 0, 'create/**/virtual table words using ft' || 's5(a)')"
            })
    void refusesTheFirstTable(String sql) throws Exception {
        assertThatThrownBy(() -> run(sql)).hasMessageContaining(REFUSAL);

        assertThat(fts5Tables(client)).isEqualTo(0L);
        assertThat(fts5Tables(administrator)).isEqualTo(0L);
    }

    @Test
    void tableNamedLikeTheTemporarySchemaDoesNotCountAsSchema() throws Exception {
        run("PRAGMA writable_schema = ON");
        run("CREATE TABLE main.sqlite_temp_schema(type, name, tbl_name, rootpage, sql)");
        run("INSERT INTO main.sqlite_temp_schema VALUES ('table', 'a', 'a', 0, ?)", CREATE);

        assertThatThrownBy(() -> run(CREATE)).hasMessageContaining(REFUSAL);
    }

    @Test
    void transactionContinuesWithOtherModulesAfterARefusal() throws Exception {
        client.begin(RESTRICTED);
        run("CREATE VIRTUAL TABLE older USING fts4(a)");
        assertThatThrownBy(() -> run(CREATE)).hasMessageContaining(REFUSAL);
        run("CREATE TABLE fts5_notes(a); INSERT INTO older VALUES ('quorum')");
        client.commit();

        administrator.execute(Request.of("SELECT * FROM older, fts5_notes"));
    }

    @Test
    void migrationRecreatesTheOnlyTableWithinOneTransaction() throws Exception {
        administrator.execute(Request.of(CREATE));

        client.begin(RESTRICTED);
        run("DROP TABLE words");
        run(CREATE);
        run("INSERT INTO words VALUES ('quorum')");
        client.commit();
        assertThat(fts5Tables(administrator)).isEqualTo(1L);

        run("DROP TABLE words");
        assertThatThrownBy(() -> run(CREATE)).hasMessageContaining(REFUSAL);
    }

    @Test
    void replayCannotCreateATableThatTheFirstRunSkipped() throws Exception {
        run("CREATE TABLE words(a); CREATE TABLE t(a)");
        client.begin(RESTRICTED);
        run("SELECT * FROM t");
        run("CREATE VIRTUAL TABLE IF NOT EXISTS words USING fts5(a)");
        administrator.execute(Request.of("DROP TABLE words"));

        assertThatThrownBy(() -> run("INSERT INTO t VALUES (1)")).hasMessageContaining("retry");

        client.rollback();
        assertThat(fts5Tables(administrator)).isEqualTo(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {ImportStatements.FINISH, ImportStatements.REPLACE})
    void onlyAnAdministratorImportsAFileWithATable(String finish, @TempDir Path folder) throws Exception {
        Path file = folder.resolve("source.db");
        try (Connection source = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = source.createStatement()) {
            statement.executeUpdate("PRAGMA page_size = 8192; PRAGMA auto_vacuum = 2; " + CREATE);
        }
        byte[] bytes = Files.readAllBytes(file);

        run(ImportStatements.APPEND, 0L, bytes);
        assertThatThrownBy(() -> run(finish, (long) bytes.length)).hasMessageContaining(REFUSAL);

        administrator.execute(Request.of(ImportStatements.APPEND, 0L, bytes));
        administrator.execute(Request.of(finish, (long) bytes.length));
        assertThat(fts5Tables(client)).isEqualTo(1L);
    }
}
