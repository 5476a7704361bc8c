package io.quorlite.jdbc.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract of {@link Session}. Each implementation has a test that extends this class. */
public abstract class SessionContract {
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";
    private static final String TO_100 =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 100) SELECT i FROM n";

    private Session session;
    private Session other;

    /** Returns an empty database. */
    protected abstract SessionSource database() throws Exception;

    @BeforeEach
    final void open() throws Exception {
        SessionSource database = database();
        session = database.open();
        other = database.open();
        session.execute(Request.of("CREATE TABLE t(a INTEGER PRIMARY KEY, b)"));
    }

    @AfterEach
    final void close() {
        session.close();
        session.close();
        other.close();
    }

    private static Result one(Session session, String sql, @Nullable Object... values) throws SessionException {
        List<Result> results = session.execute(Request.of(sql, values)).all();
        assertThat(results).hasSize(1);
        return results.get(0);
    }

    private static Rows rows(Result result) {
        return Objects.requireNonNull(result.rows(), "the statement gave no rows");
    }

    private static List<Object> column(Session session, String sql) throws SessionException {
        Page page = rows(one(session, sql)).first();
        assertThat(page.last()).isTrue();
        return page.rows().stream().map(row -> row[0]).toList();
    }

    private static void fails(Condition condition, ThrowingCallable call) {
        SessionException failure = catchThrowableOfType(SessionException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.sqlState()).as(failure.getMessage()).isEqualTo(condition.sqlState());
    }

    @Test
    void valuesKeepTheirStorageClass() throws SessionException {
        Object[] values = {null, Long.MIN_VALUE, 1L, 1.0, 1e300, "", "1", "é😀\n", new byte[0], new byte[] {0, -1}};
        for (Object value : values) {
            Page page = rows(one(session, "SELECT ?, typeof(?1)", value)).first();
            assertThat(page.rows().get(0)[0]).isEqualTo(value);
        }
        assertThat(column(session, "SELECT x''")).containsExactly((Object) new byte[0]);
        assertThat(column(session, "SELECT 5.0")).containsExactly(5.0);
    }

    @Test
    void reportsColumnLabelTypeAndTable() throws SessionException {
        session.execute(Request.of("CREATE TABLE u(x VARCHAR(20) NOT NULL, y)"));
        List<Column> columns =
                rows(one(session, "SELECT x AS z, y, 1 + 1 FROM u")).columns();
        assertThat(columns).extracting(Column::label).containsExactly("z", "y", "1 + 1");
        assertThat(columns).extracting(Column::declaredType).containsExactly("VARCHAR(20)", null, null);
        assertThat(columns).extracting(Column::table).containsExactly("u", "u", null);
        Description description = session.describe("SELECT x, ? FROM u WHERE y = ?");
        assertThat(description.parameters()).isEqualTo(2);
        assertThat(description.columns()).hasSize(2);
        assertThat(session.describe("DELETE FROM u").columns()).isEmpty();
        fails(Condition.SYNTAX, () -> session.describe("SELECT nothing FROM u"));
    }

    @Test
    void returnsChangeCountsAndRowids() throws SessionException {
        Result inserted = one(session, "INSERT INTO t VALUES (5, 1), (6, 1)");
        assertThat(inserted.changes()).isEqualTo(2);
        assertThat(inserted.insertedRowid()).isEqualTo(6);
        assertThat(one(session, "INSERT OR IGNORE INTO t VALUES (5, 1)")).isEqualTo(new Result(null, 0, null));
        assertThat(one(session, "UPDATE t SET b = 2")).isEqualTo(new Result(null, 2, null));
        assertThat(one(session, "CREATE TABLE u(a)")).isEqualTo(new Result(null, 0, null));
        one(session, "CREATE TABLE pair(k PRIMARY KEY) WITHOUT ROWID");
        assertThat(one(session, "INSERT INTO pair VALUES (1)")).isEqualTo(new Result(null, 1, null));
        Result returning = one(session, "DELETE FROM t RETURNING a");
        assertThat(returning.changes()).isEqualTo(2);
        assertThat(rows(returning).first().rows()).hasSize(2);
    }

    @Test
    void runsStatementsAndParameterSetsInOrder() throws SessionException {
        String sql = "INSERT INTO t VALUES (?, ?); SELECT a + ? FROM t WHERE a = last_insert_rowid()";
        List<@Nullable Object[]> sets = List.of(new Object[] {1L, "a", 10L}, new Object[] {2L, "b", 20L});
        List<Result> results = session.execute(new Request(sql, sets, 10, 0, Transaction.DEFERRED))
                .all();
        assertThat(results).hasSize(4);
        assertThat(rows(results.get(3)).first().rows().get(0)[0]).isEqualTo(22L);
        assertThat(session.execute(Request.of(" -- nothing")).all()).isEmpty();
        fails(Condition.PARAMETERS, () -> one(session, "SELECT ?"));
        fails(Condition.PARAMETERS, () -> one(session, "SELECT 1", 1L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void executeIsAtomic(boolean inTransaction) throws SessionException {
        if (inTransaction) {
            session.begin(Transaction.DEFERRED);
        }
        one(session, "INSERT INTO t VALUES (1, 1)");
        fails(
                Condition.UNIQUE,
                () -> session.execute(Request.of("INSERT INTO t VALUES (2, 1); INSERT INTO t VALUES (1, 1)")));
        List<@Nullable Object[]> sets = List.of(new Object[] {3L}, new Object[] {1L});
        fails(
                Condition.UNIQUE,
                () -> session.execute(new Request("INSERT INTO t VALUES (?, 1)", sets, 1, 0, Transaction.DEFERRED)));
        assertThat(session.inTransaction()).isEqualTo(inTransaction);
        session.commit();
        assertThat(column(session, "SELECT a FROM t")).containsExactly(1L);
    }

    @Test
    void fetchesRowsInPages() throws SessionException {
        Rows rows = rows(session.execute(
                        new Request(TO_100, List.<@Nullable Object[]>of(new Object[0]), 30, 0, Transaction.DEFERRED))
                .all()
                .get(0));
        List<@Nullable Object> read = new ArrayList<>();
        for (Page page = rows.first(); ; page = session.fetch(page.cursor(), 30)) {
            assertThat(page.rows().size()).isBetween(page.last() ? 0 : 1, 30);
            page.rows().forEach(row -> read.add(row[0]));
            if (page.last()) {
                break;
            }
            // Other statements may run while the cursor is open.
            assertThat(column(session, "SELECT 1")).containsExactly(1L);
        }
        assertThat(read).hasSize(100).startsWith(1L).endsWith(100L);
    }

    /** The transaction ends before the client receives any result, so the cursors must outlive it. */
    @ParameterizedTest
    @CsvSource({"false, %s; SELECT 1", "true, %s; SELECT 1", "false, BEGIN; %s; COMMIT", "true, BEGIN; %s; COMMIT"})
    void resultsOfMultiStatementRequestOutliveTheirTransaction(boolean readOnly, String text) throws SessionException {
        String large = TO_100.replace("SELECT i FROM", "SELECT i, zeroblob(20000) FROM");
        Transaction transaction = Transaction.DEFERRED.readOnly(readOnly);
        List<Result> results = session.execute(new Request(
                        text.formatted(large), List.<@Nullable Object[]>of(new Object[0]), 30, 0, transaction))
                .all();
        assertThat(session.inTransaction()).isFalse();
        Page page = results.stream()
                .flatMap(result -> Stream.ofNullable(result.rows()))
                .findFirst()
                .orElseThrow()
                .first();
        int read = page.rows().size();
        while (!page.last()) {
            page = session.fetch(page.cursor(), 30);
            read += page.rows().size();
        }
        assertThat(read).isEqualTo(100);
    }

    @Test
    void cursorsStayOpenAfterCommit() throws SessionException {
        session.begin(Transaction.DEFERRED);
        Request request = new Request(TO_100, List.<@Nullable Object[]>of(new Object[0]), 1, 0, Transaction.DEFERRED);
        long first = rows(session.execute(request).all().get(0)).first().cursor();
        long second = rows(session.execute(request).all().get(0)).first().cursor();
        session.discard(first);
        session.discard(first);
        fails(Condition.CURSOR_ENDED, () -> session.fetch(first, 1));
        session.commit();
        assertThat(session.fetch(second, 100).rows()).hasSize(99);
    }

    @Test
    void commitsAndRollsBackTransactions() throws SessionException {
        session.commit();
        session.rollback();
        session.begin(Transaction.DEFERRED);
        one(session, "INSERT INTO t VALUES (1, 1)");
        one(session, "SAVEPOINT s");
        one(session, "INSERT INTO t VALUES (2, 1)");
        one(session, "ROLLBACK TO s");
        assertThat(session.inTransaction()).isTrue();
        assertThat(column(other, "SELECT a FROM t")).isEmpty();
        session.commit();
        assertThat(column(other, "SELECT a FROM t")).containsExactly(1L);
        one(session, "BEGIN");
        one(session, "DELETE FROM t");
        session.rollback();
        session.execute(Request.of("BEGIN; INSERT INTO t VALUES (3, 1); COMMIT"));
        assertThat(session.inTransaction()).isFalse();
        assertThat(column(session, "SELECT a FROM t")).containsExactly(1L, 3L);
    }

    @Test
    void conflictAbortsTransaction() throws SessionException {
        one(session, "INSERT INTO t VALUES (1, 1)");
        session.begin(Transaction.DEFERRED);
        assertThat(column(session, "SELECT b FROM t")).containsExactly(1L);
        one(other, "UPDATE t SET b = b + 1");
        fails(Condition.CONFLICT, () -> {
            one(session, "UPDATE t SET b = 2");
            session.commit();
        });
        assertThat(session.inTransaction()).isFalse();
        assertThat(column(session, "SELECT b FROM t")).containsExactly(2L);
    }

    @ParameterizedTest
    @EnumSource(ReadLevel.class)
    void readOnlyTransactionRejectsWrites(ReadLevel level) throws SessionException {
        Transaction reading = Transaction.DEFERRED.readOnly(true).reads(level);
        List<@Nullable Object[]> none = List.<@Nullable Object[]>of(new Object[0]);
        one(session, "SELECT 1 FROM t"); // ensures that later stale reads see the table
        fails(Condition.READ_ONLY, () -> session.execute(new Request("DELETE FROM t", none, 1, 0, reading)));
        session.begin(reading);
        assertThat(column(session, "SELECT 1")).containsExactly(1L);
        fails(Condition.READ_ONLY, () -> one(session, "DELETE FROM t"));
        session.rollback();
        one(session, "DELETE FROM t");
    }

    @Test
    void foreignKeysCanBeDisabledPerTransaction() throws SessionException {
        Transaction without = Transaction.DEFERRED.foreignKeys(false);
        one(session, "CREATE TABLE part(t REFERENCES t ON DELETE CASCADE)");
        fails(Condition.FOREIGN_KEY, () -> one(session, "INSERT INTO part VALUES (9)"));
        session.execute(
                new Request("INSERT INTO part VALUES (9)", Request.of("").parameters(), 1, 0, without));
        session.execute(Request.of("INSERT INTO t VALUES (1, 1); INSERT INTO part VALUES (1)"));
        session.begin(without);
        one(session, "DELETE FROM t");
        session.commit();
        assertThat(column(other, "SELECT t FROM part")).containsExactly(9L, 1L);
        fails(Condition.FOREIGN_KEY, () -> one(session, "INSERT INTO part VALUES (8)"));
        fails(Condition.FOREIGN_KEY, () -> one(other, "INSERT INTO part VALUES (8)"));
    }

    @Test
    void timeoutAndCancelAbortRunningStatement() throws Exception {
        List<@Nullable Object[]> none = List.<@Nullable Object[]>of(new Object[0]);
        fails(Condition.CANCELLED, () -> session.execute(new Request(ENDLESS, none, 1, 20, Transaction.DEFERRED)));
        session.cancel(); // no call is running
        session.begin(Transaction.DEFERRED);
        CompletableFuture<Void> running =
                CompletableFuture.runAsync(() -> fails(Condition.CANCELLED, () -> one(session, ENDLESS)));
        for (int i = 0; i < 1_000 && !running.isDone(); i++) {
            session.cancel();
            TimeUnit.MILLISECONDS.sleep(10);
        }
        running.get(10, TimeUnit.SECONDS);
        assertThat(session.inTransaction()).isTrue();
        assertThat(session.answers(1_000)).isTrue();
    }

    @Test
    void closingRollsBack() throws SessionException {
        session.begin(Transaction.DEFERRED);
        one(session, "INSERT INTO t VALUES (1, 1)");
        session.close();
        assertThat(session.answers(1_000)).isFalse();
        assertThat(column(other, "SELECT a FROM t")).isEmpty();
        fails(Condition.CLOSED, () -> one(session, "SELECT 1"));
    }
}
