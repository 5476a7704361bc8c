package io.quorlite.internal.sql.session;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionContract;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the JDBC driver's session contract against a replicated database. */
@Timeout(60)
@RealTime
@SafetyVerdict
@Full
class LocalSessionTest extends SessionContract {
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    /** A query with a 100 MB result, which SQLite generates without storing it. */
    private static final String LARGE =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 100)"
                    + " SELECT i, zeroblob(1000000) FROM n";

    @TempDir
    Path directory;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private @Nullable InMemoryMember running;
    private @Nullable SessionSource source;

    @Override
    protected SessionSource database() throws Exception {
        MemoryGroup group = new MemoryGroup(List.of(new Member(1, "m1", new PeerAddress("127.0.0.1", 0), false)));
        InMemoryMember member = new InMemoryMember(group, 1, directory.resolve("1.db"));
        running = member;
        try (TransactionRunner first = member.session()) {
            InMemoryMember.awaitLeading(first);
        }
        SessionSource opened = new SessionSource() {
            @Override
            public Session open() throws SessionException {
                return member.client(timer);
            }

            @Override
            public String url() {
                return "jdbc:quorlite:embedded:m1/one";
            }
        };
        source = opened;
        return opened;
    }

    @AfterEach
    void stop() {
        if (running != null) {
            running.close();
        }
        timer.shutdownNow();
    }

    private Session open() throws SessionException {
        return Objects.requireNonNull(source).open();
    }

    private static Result one(Session session, String sql) throws SessionException {
        return session.execute(Request.of(sql)).all().get(0);
    }

    private static Rows rows(Session session, String sql) throws SessionException {
        return Objects.requireNonNull(one(session, sql).rows());
    }

    private static List<Object> column(Session session, String sql) throws SessionException {
        return rows(session, sql).first().rows().stream().map(row -> row[0]).toList();
    }

    private static void fails(Condition condition, ThrowingCallable call) {
        SessionException failure = catchThrowableOfType(SessionException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.sqlState()).as(failure.getMessage()).isEqualTo(condition.sqlState());
    }

    @Test
    void readOnlyRequestWithSeveralQueriesIgnoresImmediateMode() throws SessionException {
        try (Session session = open()) {
            Transaction both = Transaction.DEFERRED.immediate(true).readOnly(true);
            Request request = new Request("SELECT 1; SELECT 2", Request.of("").parameters(), 1, 0, both);
            assertThat(session.execute(request).all()).hasSize(2);
        }
    }

    @Test
    void savepointOutlivesRequestWithSeveralStatements() throws SessionException {
        try (Session session = open()) {
            one(session, "BEGIN");
            one(session, "SAVEPOINT s; INSERT INTO t VALUES (1, 1)");
            one(session, "ROLLBACK TO s");
            one(session, "INSERT INTO t VALUES (2, 2); RELEASE s");
            assertThat(catchThrowableOfType(
                            SessionException.class,
                            () -> one(session, "SAVEPOINT u; INSERT INTO t VALUES (3, 3); SELECT missing")))
                    .hasMessageContaining("no such column");
            session.commit();
            assertThat(column(session, "SELECT a FROM t")).containsExactly(2L);
        }
    }

    @Test
    void failureAfterReleaseOfEarlierSavepointRollsBackTransaction() throws SessionException {
        try (Session session = open()) {
            one(session, "BEGIN");
            one(session, "SAVEPOINT s; INSERT INTO t VALUES (1, 1)");
            assertThat(catchThrowableOfType(
                            SessionException.class,
                            () -> one(session, "INSERT INTO t VALUES (2, 2); RELEASE s; SELECT missing")))
                    .hasMessageContaining("no such column");
            assertThat(session.inTransaction()).isFalse();
            assertThat(column(session, "SELECT a FROM t")).isEmpty();
        }
    }

    @Test
    void rollbackSucceedsAfterDatabaseIsClosed() throws SessionException {
        try (Session session = open()) {
            one(session, "BEGIN");
            one(session, "INSERT INTO t VALUES (1, 1)");
            Objects.requireNonNull(running).close();
            running = null;
            session.rollback();
            assertThat(session.inTransaction()).isFalse();
            fails(Condition.UNREACHABLE, () -> one(session, "SELECT 1"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "BEGIN", "BEGIN IMMEDIATE"})
    void hidesInternalTablesAndFilePath(String begin) throws SessionException {
        try (Session session = open()) {
            session.execute(Request.of(begin));
            for (String table : new String[] {
                "sqlite_schema",
                "sqlite_master",
                "main.sqlite_schema",
                "\"main\" . [sqlite_master]",
                "pragma_table_list"
            }) {
                assertThat(column(session, "SELECT name FROM " + table + " WHERE name NOT LIKE 'sqlite%'"))
                        .as(table)
                        .containsExactly("t");
            }
            assertThat(column(session, "SELECT m.name FROM sqlite_master AS m, t WHERE m.name <> 'sqlite_master'"))
                    .isEmpty();
            assertThat(column(session, "SELECT sqlite_schema.tbl_name FROM sqlite_schema"))
                    .containsExactly("t");
            assertThat(column(session, "SELECT name FROM temp.sqlite_master")).isEmpty();
            assertThat(rows(session, "PRAGMA database_list").first().rows())
                    .containsExactly(new Object[] {0L, "main", ""});
            assertThat(column(session, "SELECT file FROM pragma_database_list")).containsExactly("");
            assertThat(rows(session, "PRAGMA table_list").first().rows())
                    .extracting(row -> row[1])
                    .allMatch(name -> !name.toString().contains("quorlite"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(SELECT count(*) FROM sqlite_schema)",
                "(SELECT count(*) FROM main.SQLITE_MASTER)",
                "(SELECT max(sqlite_master.name) FROM sqlite_master)",
                "(SELECT max(rowid) FROM sqlite_schema)",
                "'_quorlite_schema'"
            })
    void labelsUnnamedColumnWithItsOriginalText(String expression) throws SessionException {
        try (Session session = open()) {
            Rows result = rows(session, "SELECT " + expression);
            assertThat(result.columns().get(0).label()).isEqualTo(expression);
        }
    }

    @Test
    void rejectsReservedNames() throws SessionException {
        try (Session session = open()) {
            for (String sql : new String[] {
                "SELECT * FROM _quorlite",
                "DELETE FROM '_quorlite_inserted'",
                "CREATE TABLE '_quorlite'(a)",
                "CREATE TEMP TABLE _quorlite(a)",
                "UPDATE main.\"_Quorlite\" SET sequence = 1",
                "DROP TABLE [_quorlite]",
                "CREATE TABLE _quorlite_mine(a)",
                "ALTER TABLE t RENAME TO `_quorlite_mine`",
                "PRAGMA table_info(_quorlite)",
                "SELECT * FROM _quorlite_schema",
                "SAVEPOINT _quorlite"
            }) {
                fails(Condition.REFUSED, () -> session.execute(Request.of(sql)));
            }
            assertThat(column(session, "SELECT '_quorlite'")).containsExactly("_quorlite");
            session.execute(Request.of("INSERT INTO t VALUES (1, ?)", "_quorlite"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void streamsLargeResultPageByPage(boolean inTransaction) throws SessionException {
        try (Session session = open()) {
            if (inTransaction) {
                session.begin(Transaction.DEFERRED.readOnly(true));
            }
            Page page = rows(session, LARGE).first();
            Page second = rows(session, LARGE).first();
            int read = page.rows().size();
            assertThat(read).isBetween(1, 10);
            while (!page.last()) {
                page = session.fetch(page.cursor(), 1_000);
                assertThat(page.rows().size()).isLessThan(10);
                read += page.rows().size();
            }
            assertThat(read).isEqualTo(100);

            session.commit();
            assertThat(session.fetch(second.cursor(), 1).rows()).hasSize(1);
        }
    }

    /** SQLite treats an open cursor as a running statement, and its interrupt aborts all running statements. */
    @Test
    void queryTimeoutKeepsOtherCursorsOfTransactionOpen() throws SessionException {
        try (Session session = open()) {
            session.begin(Transaction.DEFERRED.readOnly(true));
            Page half = rows(session, LARGE).first();
            Request brief = new Request(ENDLESS, Request.of("").parameters(), 1, 20, Transaction.DEFERRED);
            fails(Condition.CANCELLED, () -> session.execute(brief));
            assertThat(column(session, "SELECT 1")).containsExactly(1L);
            assertThat(session.fetch(half.cursor(), 1).rows()).hasSize(1);
        }
    }

    @Test
    void timeoutCancelsWaitForWriteLock() throws SessionException {
        try (Session writing = open();
                Session session = open()) {
            one(writing, "BEGIN IMMEDIATE");
            List<@Nullable Object[]> none = Request.of("").parameters();
            Request brief = new Request("INSERT INTO t VALUES (1, 1)", none, 1, 20, Transaction.DEFERRED);
            fails(Condition.CANCELLED, () -> session.execute(brief));
            session.begin(Transaction.DEFERRED);
            fails(Condition.CANCELLED, () -> session.execute(brief));
            assertThat(session.inTransaction()).isTrue();
            writing.commit();
            one(session, "INSERT INTO t VALUES (2, 2)");
            session.commit();
            assertThat(column(writing, "SELECT a FROM t")).containsExactly(2L);
        }
    }

    /** Rolling back the first half of the batch also waits for the write lock, and is cancelled too. */
    @Test
    void cancelledBatchLeavesNoPartialChanges() throws Exception {
        try (Session writing = open();
                Session session = open()) {
            CompletableFuture<?>[] cancelling = new CompletableFuture<?>[1];
            AtomicBoolean over = new AtomicBoolean();
            List<@Nullable Object[]> rows = new AbstractList<>() {
                @Override
                public Object[] get(int row) {
                    if (row == 1) { // make another session take and hold the write lock
                        assertThatCode(() -> one(writing, "BEGIN IMMEDIATE")).doesNotThrowAnyException();
                        cancelling[0] = CompletableFuture.runAsync(() -> {
                            while (!over.get()) {
                                session.cancel();
                                LockSupport.parkNanos(100_000);
                            }
                        });
                    }
                    return new Object[] {(long) row};
                }

                @Override
                public int size() {
                    return 2;
                }
            };
            session.begin(Transaction.DEFERRED);
            Request batch = new Request("INSERT INTO t VALUES (?, 1)", rows, 1, 0, Transaction.DEFERRED);
            fails(Condition.CONFLICT, () -> session.execute(batch));
            over.set(true);
            cancelling[0].get();
            assertThat(session.inTransaction()).isFalse();
            writing.rollback();
            session.commit();
            assertThat(column(writing, "SELECT a FROM t")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "BEGIN", "BEGIN IMMEDIATE"})
    void closeCancelsCallRunningOnAnotherThread(String begin) throws Exception {
        Session session = open();
        session.execute(Request.of(begin));
        CompletableFuture<@Nullable SessionException> running = CompletableFuture.supplyAsync(
                () -> catchThrowableOfType(SessionException.class, () -> one(session, ENDLESS)));
        TimeUnit.MILLISECONDS.sleep(20); // the call may or may not have started
        session.close();
        assertThat(Objects.requireNonNull(running.get(10, TimeUnit.SECONDS)).sqlState())
                .isIn(Condition.CANCELLED.sqlState(), Condition.CLOSED.sqlState());
        try (Session other = open()) {
            one(other, "INSERT INTO t VALUES (1, 1)");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "BEGIN", "BEGIN IMMEDIATE"})
    void closingDatabaseReportsRunningCallAsRetryable(String begin) throws Exception {
        try (Session session = open()) {
            session.execute(Request.of(begin));
            CompletableFuture<@Nullable SessionException> call = CompletableFuture.supplyAsync(
                    () -> catchThrowableOfType(SessionException.class, () -> one(session, ENDLESS)));
            TimeUnit.MILLISECONDS.sleep(50); // the call may or may not have started

            Objects.requireNonNull(running).close();

            assertThat(Objects.requireNonNull(call.get(10, TimeUnit.SECONDS)).sqlState())
                    .isIn(Condition.UNREACHABLE.sqlState(), Condition.CONFLICT.sqlState());
            assertThat(session.inTransaction()).isFalse();
        }
    }

    @Test
    void doesNotReportPartlyCommittedRequestAsRetryable() throws Exception {
        try (Session session = open();
                Session other = open()) {
            CompletableFuture<@Nullable SessionException> call =
                    CompletableFuture.supplyAsync(() -> catchThrowableOfType(
                            SessionException.class,
                            () -> one(session, "BEGIN; INSERT INTO t VALUES (1, 1); COMMIT; " + ENDLESS)));
            await("the commit", () -> !column(other, "SELECT a FROM t").isEmpty());

            Objects.requireNonNull(running).close();

            assertThat(Objects.requireNonNull(call.get(10, TimeUnit.SECONDS)).sqlState())
                    .isEqualTo(Condition.OUTCOME_UNKNOWN.sqlState());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void columnMetadataMatchesSchemaOfReadSnapshot(boolean inTransaction) throws SessionException {
        try (Session session = open();
                Session other = open()) {
            for (String columns : new String[] {"a, b", "a INTEGER NOT NULL, b TEXT", "a INTEGER, b TEXT, c REAL"}) {
                one(other, "DROP TABLE IF EXISTS u");
                one(other, "CREATE TABLE u(" + columns + ")");
                one(other, "INSERT INTO u(a, b) VALUES (1, 2)");
                if (inTransaction) {
                    session.begin(Transaction.DEFERRED.readOnly(true));
                }
                for (int i = 0; i < 3; i++) {
                    Rows read = rows(session, "SELECT * FROM u");
                    String described = read.columns().stream()
                            .map(column -> column.label()
                                    + (column.declaredType() == null ? "" : " " + column.declaredType())
                                    + (column.notNull() ? " NOT NULL" : ""))
                            .collect(Collectors.joining(", "));
                    assertThat(described).isEqualTo(columns);
                    assertThat(read.first().rows().get(0))
                            .hasSize(read.columns().size());
                    one(other, inTransaction && i == 1 ? "ALTER TABLE u RENAME TO later" : "UPDATE t SET b = 1");
                }
                session.rollback();
                one(other, "DROP TABLE IF EXISTS later");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "INSERT INTO t VALUES (1, 1)"})
    void idleTimeoutAbortsTransactionAndClosesCursors(String sql) throws SessionException {
        try (Session session = open()) {
            LocalSession left = (LocalSession) session;
            session.begin(Transaction.DEFERRED);
            one(session, sql);
            left.abortIfIdle(Long.MAX_VALUE);
            assertThat(column(session, "SELECT 1")).containsExactly(1L);

            left.abortIfIdle(0);
            assertThat(session.inTransaction()).isTrue(); // otherwise the driver would silently begin a new one
            assertThat(session.answers(0)).isTrue();
            fails(Condition.CONFLICT, session::commit);
            assertThat(session.inTransaction()).isFalse();
            assertThat(column(session, "SELECT a FROM t")).isEmpty();

            session.begin(Transaction.DEFERRED);
            left.abortIfIdle(0);
            session.rollback();
            long cursor = rows(session, LARGE).first().cursor();
            left.abortIfIdle(0);
            fails(Condition.CURSOR_ENDED, () -> session.fetch(cursor, 1));
        }
    }
}
