package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.TestMember;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests, through JDBC on three members, the SQLite features that need page replication, and the migrations of tools
 * that use them.
 */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class SqliteFeaturesTest extends DatabaseOnCluster {

    /** Marks a statement of a script that must fail. */
    private static final String FAILS = "/* fails */";

    /** Matches the pragmas whose results describe the connection or its files instead of the data. */
    private static final Pattern TUNING = Pattern.compile("^PRAGMA (wal_checkpoint|[\\w.]+ ?=)");

    static Stream<Arguments> scripts() {
        return Stream.of(
                        "temp-objects",
                        "settings",
                        "query-only",
                        "maintenance",
                        "virtual-tables",
                        "schema-edits",
                        "rails",
                        "room",
                        "django",
                        "alembic",
                        "prisma")
                .flatMap(script -> Stream.of(Via.values()).map(via -> Arguments.of(script, via)));
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void scriptMatchesPlainSqlite(String script, Via via) throws Exception {
        try (Connection plain = plain();
                Connection connection = connect(via.member())) {
            for (SqlText text : SqlText.split(script(script))) {
                String sql = text.sql();
                if (sql.contains(FAILS)) {
                    assertThat(failure(connection, sql).getErrorCode() & 0xff)
                            .as(sql)
                            .isEqualTo(failure(plain, sql).getErrorCode() & 0xff);
                } else if (TUNING.matcher(sql).find()) {
                    run(plain, sql);
                    run(connection, sql);
                } else {
                    assertThat(rows(connection, sql)).as(sql).isEqualTo(rows(plain, sql));
                }
            }
        }
        assertMembersMatchPlainSqlite();
    }

    /** Prisma sends a migration file as one SQL string. */
    @ParameterizedTest
    @EnumSource
    void migrationInOneStringRebuildsParentTableAtomically(Via via) throws Exception {
        String migration = """
                -- RedefineTables
                PRAGMA defer_foreign_keys=ON;
                PRAGMA foreign_keys=OFF;
                CREATE TABLE "new_Team" ("id" INTEGER NOT NULL PRIMARY KEY, "name" TEXT NOT NULL);
                INSERT INTO "new_Team" ("id", "name") SELECT "id", "name" FROM "Team";
                DROP TABLE "Team";
                ALTER TABLE "new_Team" RENAME TO "Team";
                PRAGMA foreign_keys=ON;
                PRAGMA defer_foreign_keys=OFF;
                """;
        try (Connection connection = connect(via.member())) {
            run(
                    connection,
                    "CREATE TABLE Team(id INTEGER PRIMARY KEY, name)",
                    "CREATE TABLE Player(team REFERENCES Team ON DELETE CASCADE)",
                    "INSERT INTO Team VALUES (1, NULL)",
                    "INSERT INTO Player VALUES (1)");
            assertThat(failure(connection, migration).getMessage()).contains("NOT NULL");
            // SQLite would keep new_Team, and the second attempt would fail.
            run(connection, "UPDATE Team SET name = 'red'", migration);
            assertThat(rows(connection, "PRAGMA foreign_keys")).containsExactly("1");
        }
        assertThat(rowsOnAllMembers("SELECT * FROM Player JOIN Team ON id = team"))
                .containsExactly("1|1|red");
    }

    @ParameterizedTest
    @EnumSource
    void loadsDumpWithFullTextIndex(Via via) throws Exception {
        String insert = "INSERT INTO notes(body) VALUES ('another fox')";
        try (Connection plain = plain();
                Statement statement = plain.createStatement()) {
            statement.executeUpdate(script("dump") + "PRAGMA writable_schema = RESET; " + insert);
        }
        try (Connection connection = connect(via.member())) {
            run(connection, script("dump"), insert);
        }
        assertThat(rowsOnAllMembers("SELECT * FROM found")).containsExactly("red fox", "another fox");
        assertMembersMatchPlainSqlite();
    }

    /**
     * A rollback does not remove ANALYZE's statistics from the planner's memory, so the leader's plan differs from that
     * of a follower.
     */
    @ParameterizedTest
    @EnumSource
    void membersAgreeOnUpdateThatDependsOnQueryPlan(Via via) throws Exception {
        List<String> claimed = new ArrayList<>();
        try (Connection connection = connect(via.member())) {
            run(
                    connection,
                    "CREATE TABLE job(id INTEGER PRIMARY KEY, queue, state, priority, owner)",
                    "CREATE INDEX by_queue ON job(queue, priority)",
                    "CREATE INDEX by_state ON job(state)",
                    numbers(1000) + "INSERT INTO job SELECT i, i % 100, 'new', -i, NULL FROM n",
                    "BEGIN",
                    "ANALYZE",
                    "ROLLBACK");
            for (int i = 0; i < 2; i++) {
                claimed.addAll(
                        rows(
                                connection,
                                "UPDATE job SET owner = 'w', state = 'taken'"
                                        + " WHERE id = (SELECT id FROM job WHERE queue = 7 AND state = 'new' LIMIT 1) RETURNING id"));
            }
        }
        assertThat(rowsOnAllMembers("SELECT id FROM job WHERE owner = 'w'"))
                .hasSize(2)
                .containsExactlyInAnyOrderElementsOf(claimed);
    }

    @ParameterizedTest
    @EnumSource
    void membersStoreTheValuesThatTheLeaderComputed(Via via) throws Exception {
        List<String> returned = new ArrayList<>();
        try (Connection connection = connect(via.member())) {
            run(
                    connection,
                    "CREATE TABLE t(id INTEGER PRIMARY KEY, a TEXT, at DEFAULT (datetime('now', 'localtime')))");
            for (String values : List.of(
                    "1, 0.1 + 0.2",
                    "9223372036854775807, sqlite_version()",
                    "NULL, random()", // after the maximum rowid, SQLite chooses rowids at random
                    "NULL, datetime('now', 'utc')")) {
                returned.addAll(rows(connection, "INSERT INTO t(id, a) VALUES (" + values + ") RETURNING *"));
            }
        }
        assertThat(rowsOnAllMembers("SELECT * FROM t WHERE at IS NOT NULL"))
                .hasSize(4)
                .containsExactlyInAnyOrderElementsOf(returned);
    }

    @ParameterizedTest
    @EnumSource
    void missingShadowTableFailsOnlyTheStatement(Via via) throws Exception {
        try (Connection connection = connect(via.member())) {
            run(connection, "CREATE VIRTUAL TABLE ft USING fts4(x)", "CREATE TABLE t(a)");
            assertThat(failure(connection, "DROP TABLE ft_segments").getSQLState())
                    .isEqualTo("0A500");
            run(connection, "INSERT INTO ft VALUES ('a b')", "DROP TABLE ft_content");
            assertThat(failure(connection, "INSERT INTO ft VALUES ('c d')").getErrorCode())
                    .isEqualTo(1);
            run(connection, "INSERT INTO t VALUES (1)");
        }
        assertThat(rowsOnAllMembers("SELECT * FROM t")).containsExactly("1");
    }

    @ParameterizedTest
    @EnumSource
    void tempObjectsAndSettingsBelongToOneConnection(Via via) throws Exception {
        try (Connection other = connect(via.member())) {
            try (Connection owner = connect(via.member())) {
                run(
                        owner,
                        "CREATE TABLE t(a)",
                        "CREATE TEMP TABLE seen(a)",
                        "CREATE TEMP TRIGGER log AFTER INSERT ON t BEGIN INSERT INTO seen VALUES (new.a); END",
                        "PRAGMA recursive_triggers = ON",
                        "INSERT INTO t VALUES (1)");
                assertThat(failure(other, "INSERT INTO seen VALUES (0)").getMessage())
                        .contains("no such table");
                run(other, "BEGIN", "INSERT INTO t VALUES (2)");
                assertThat(rows(other, "PRAGMA recursive_triggers")).containsExactly("0");
                run(other, "COMMIT", "ALTER TABLE t ADD COLUMN b", "VACUUM", "CREATE TEMP TABLE seen(other)");
                run(owner, "INSERT INTO t VALUES (3, 3)");
                assertThat(rows(owner, "SELECT * FROM seen")).containsExactly("1", "3");
            }
            assertThat(rows(other, "SELECT * FROM seen")).isEmpty();
        }
        assertThat(rowsOnAllMembers("SELECT a FROM t")).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource
    void otherConnectionsSeeSchemaChangesOfDedicatedConnection(Via via) throws Exception {
        try (Connection other = connect(via.member());
                Connection owner = connect(via.member())) {
            run(owner, "CREATE TABLE kept(a)", "CREATE TEMP TABLE scratch(a)");
            for (int i = 0; i < 2; i++) {
                // The statement writes only if the table exists, so its classification must not outlive the schema.
                run(other, "DROP TABLE IF EXISTS t");
                run(owner, "CREATE TABLE t(a)");
                run(other, "DROP TABLE IF EXISTS t");
                assertThat(rowsOnAllMembers("SELECT name FROM sqlite_schema")).containsExactly("kept");

                run(other, "BEGIN", "SELECT * FROM kept", "DROP TABLE IF EXISTS t", "COMMIT");
                run(owner, "CREATE TABLE t(a)");
                run(other, "BEGIN", "SELECT * FROM kept", "DROP TABLE IF EXISTS t", "COMMIT");
                assertThat(rowsOnAllMembers("SELECT name FROM sqlite_schema")).containsExactly("kept");
            }
        }
    }

    @Test
    void transactionsThatCreateTempTablesCommitAmongOtherWriters() throws Exception {
        try (Connection connection = connect(cluster.leader())) {
            run(connection, "CREATE TABLE t(client, n)");
        }
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<List<String>>> clients = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                int client = i;
                clients.add(threads.submit(() -> insertRows(client)));
            }
            List<String> committed = new ArrayList<>();
            for (Future<List<String>> client : clients) {
                committed.addAll(client.get());
            }
            assertThat(rowsOnAllMembers("SELECT * FROM t")).isNotEmpty().containsExactlyInAnyOrderElementsOf(committed);
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Runs a few transactions, and returns the rows that they committed. Clients 0 and 1 pass a row through a TEMP
     * table.
     */
    private List<String> insertRows(int client) throws SQLException {
        List<String> committed = new ArrayList<>();
        try (Connection connection = connect(client % 2 == 0 ? cluster.leader() : cluster.follower())) {
            connection.setAutoCommit(false);
            for (int n = 1; n <= 10; n++) {
                try {
                    run(connection, "INSERT INTO t VALUES (" + client + ", " + n + ")");
                    if (client < 2) {
                        run(connection, "CREATE TEMP TABLE scratch(client, n)");
                        try (PreparedStatement insert =
                                connection.prepareStatement("INSERT INTO scratch VALUES (?, ?)")) {
                            insert.setInt(1, client);
                            insert.setInt(2, -n);
                            insert.executeUpdate();
                        }
                        run(connection, "INSERT INTO t SELECT * FROM scratch", "DROP TABLE scratch");
                    }
                    connection.commit();
                    committed.add(client + "|" + n);
                    if (client < 2) {
                        committed.add(client + "|" + -n);
                    }
                } catch (SQLException e) {
                    if (!"40001".equals(e.getSQLState())) {
                        throw e;
                    }
                    connection.rollback();
                }
            }
        }
        return committed;
    }

    @Test
    void connectionWithTempTableClosesAfterLeaderChange() throws Exception {
        TestMember leader = cluster.leader();
        TestMember follower = cluster.follower();
        try (Connection onLeader = connect(leader);
                Connection onFollower = connect(follower);
                Connection stateless = connect(follower)) {
            run(stateless, "CREATE TABLE t(a)", "CREATE TEMP TABLE dropped(a)", "DROP TABLE dropped");
            run(onLeader, "CREATE TEMP TABLE t(a)");
            run(onFollower, "CREATE TEMP TABLE t(a)");
            leader.store().handOver(Duration.ofSeconds(30)).get(30, TimeUnit.SECONDS);
            cluster.awaitServing();
            for (Connection lost : List.of(onLeader, onFollower)) {
                // The row must not go to the table that the TEMP table hid.
                assertThat(failure(lost, "INSERT INTO t VALUES ('temp')").getSQLState())
                        .startsWith("08");
                assertThat(lost.isClosed()).isTrue();
            }
            run(stateless, "INSERT INTO t VALUES ('main')");
        }
        assertThat(rowsOnAllMembers("SELECT * FROM t")).containsExactly("main");
    }

    @ParameterizedTest
    @EnumSource
    void ignoredPragmaReturnsRowIfSqliteDoes(Via via) throws Exception {
        try (Connection plain = plain();
                Connection connection = connect(via.member());
                Connection other = connect(via.member())) {
            run(connection, "CREATE TABLE t(a)", "BEGIN");
            for (String assignment : List.of(
                    "analysis_limit = 400",
                    "busy_timeout = 5000",
                    "cache_size = 2000",
                    "journal_size_limit = -1",
                    "locking_mode = NORMAL",
                    "main.mmap_size(1048576)",
                    "soft_heap_limit = 0",
                    "synchronous = OFF",
                    "threads = 2",
                    "wal_autocheckpoint = 100")) {
                String sql = "PRAGMA " + assignment;
                assertThat(rows(connection, sql)).as(sql).isEqualTo(rows(plain, sql));
            }
            // After another client's commit, the first write checks that the earlier results are still the same.
            run(other, "INSERT INTO t VALUES (1)");
            run(connection, "INSERT INTO t VALUES (2)", "COMMIT");
            try (Statement statement = connection.createStatement()) {
                assertThat(statement.executeUpdate("PRAGMA busy_timeout = 1")).isZero();
            }
        }
    }

    @Test
    void describesPragmasThatTheDriverHandles() throws Exception {
        try (Connection connection = connect(cluster.follower())) {
            for (String pragma : List.of("foreign_keys", "query_only")) {
                try (PreparedStatement assignment = connection.prepareStatement("PRAGMA " + pragma + " = ON");
                        PreparedStatement query = connection.prepareStatement("PRAGMA " + pragma)) {
                    assertThat(assignment.getParameterMetaData().getParameterCount())
                            .isZero();
                    assertThat(query.getMetaData().getColumnLabel(1)).isEqualTo(pragma);
                }
            }
            run(connection, "PRAGMA query_only = OFF", "CREATE TABLE t(a)");
        }
    }

    @Test
    void queryOnlyBelongsToOneConnectionAndSurvivesLeaderChange() throws Exception {
        TestMember leader = cluster.leader();
        try (Connection reader = connect(leader);
                Connection other = connect(leader)) {
            run(reader, "CREATE TABLE t(a)", "PRAGMA query_only = ON");
            run(other, "INSERT INTO t VALUES ('other')");
            leader.store().handOver(Duration.ofSeconds(30)).get(30, TimeUnit.SECONDS);
            cluster.awaitServing();
            assertThat(failure(reader, "DELETE FROM t").getErrorCode()).isEqualTo(8);
            assertThat(rows(reader, "SELECT * FROM t")).containsExactly("other");
        }
    }

    @ParameterizedTest
    @EnumSource
    void vacuumAndIncrementalVacuumShrinkTheDatabase(Via via) throws Exception {
        try (Connection connection = connect(via.member())) {
            run(connection, "CREATE TABLE t(a)", numbers(400) + "INSERT INTO t SELECT randomblob(500) FROM n");
            long full = pages();
            run(connection, "DELETE FROM t WHERE rowid > 200", "PRAGMA incremental_vacuum(3)");
            assertThat(pages()).isEqualTo(full - 3);
            run(connection, "PRAGMA incremental_vacuum");
            assertThat(rowsOnAllMembers("PRAGMA freelist_count")).containsExactly("0");
            run(connection, "UPDATE t SET a = substr(a, 1, 250)", "PRAGMA incremental_vacuum");
            long fragmented = pages();
            run(connection, "VACUUM");
            assertThat(pages()).isLessThan(fragmented);
        }
        assertThat(rowsOnAllMembers("SELECT * FROM t")).hasSize(200);
    }

    @ParameterizedTest
    @EnumSource
    void rejectsAccessToFilesOfTheHost(Via via) throws Exception {
        Path file = temp.resolve("other.db");
        try (Connection connection = connect(via.member())) {
            // The second pass runs on the session's dedicated connection, which VACUUM has allowed to attach a file.
            for (String setup : List.of("CREATE TABLE t(a)", "CREATE TEMP TABLE scratch(a)")) {
                run(connection, setup, "VACUUM");
                for (String sql : List.of("ATTACH '%s' AS other", "VACUUM INTO '%s'", "SELECT load_extension('%s')")) {
                    assertThat(failure(connection, sql.replace("%s", file.toString()))
                                    .getSQLState())
                            .as(sql)
                            .isEqualTo("0A500");
                }
            }
        }
        assertThat(file).doesNotExist();
    }

    private long pages() throws SQLException {
        return Long.parseLong(rowsOnAllMembers("PRAGMA page_count").get(0));
    }

    private static String numbers(int count) {
        return "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + count + ") ";
    }

    private static String script(String script) throws IOException {
        try (InputStream in = SqliteFeaturesTest.class.getResourceAsStream(script + ".sql")) {
            return new String(Objects.requireNonNull(in, script).readAllBytes(), UTF_8);
        }
    }
}
