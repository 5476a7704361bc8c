package io.quorlite.internal.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@RealTime
@SafetyVerdict
public class TransactionRunnerTest {
    @TempDir
    Path directory;

    private InMemoryMember member;
    private TransactionRunner one;
    private TransactionRunner two;

    @BeforeEach
    void open() throws Exception {
        MemoryGroup group = new MemoryGroup(List.of(new Member(1, "m1", new PeerAddress("127.0.0.1", 0), false)));
        member = new InMemoryMember(group, 1, directory.resolve("1.db"));
        one = member.session();
        two = member.session();
        InMemoryMember.awaitLeading(one);
        run(one, "CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
        run(one, "CREATE TABLE u(x)");
        run(one, "INSERT INTO t VALUES (1, 10), (2, 20)");
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
        member.close();
    }

    @Test
    void misspelledTransactionControlIsSyntaxErrorAsInSqlite() throws Exception {
        assertThatThrownBy(() -> run(one, "BEGIN IMEDIATE")).hasMessage("near \"IMEDIATE\": syntax error");
        assertThat(one.inTransaction()).isFalse();

        run(one, "begin /* a comment */ exclusive transaction named;");
        run(one, "INSERT INTO u VALUES (1)");
        run(one, "SAVEPOINT s");
        run(one, "INSERT INTO u VALUES (2)");
        assertThatThrownBy(() -> run(one, "ROLLBACK s")).hasMessage("near \"s\": syntax error");
        assertThatThrownBy(() -> run(one, "COMMIT TRANSACTION a b")).hasMessage("near \"b\": syntax error");
        run(one, "ROLLBACK TRANSACTION named TO s");
        run(one, "END TRANSACTION");

        assertThat(run(two, "SELECT group_concat(x) FROM u")).isEqualTo("1");
    }

    @Test
    void transactionReadsSnapshotAndItsOwnWrites() throws Exception {
        run(one, "BEGIN");
        assertThat(run(one, "SELECT b FROM t WHERE a = 1")).isEqualTo("10");
        run(two, "UPDATE t SET b = 21 WHERE a = 2");
        assertThat(run(one, "SELECT b FROM t WHERE a = 2")).isEqualTo("20");
        assertThat(run(two, "SELECT b FROM t WHERE a = 2")).isEqualTo("21");
        run(one, "ROLLBACK");

        run(one, "BEGIN");
        run(one, "INSERT INTO t VALUES (3, 30)");
        assertThat(run(one, "SELECT group_concat(b) FROM t")).isEqualTo("10,21,30");
        assertThat(run(two, "SELECT group_concat(b) FROM t")).isEqualTo("10,21");
        run(one, "COMMIT");
        assertThat(run(two, "SELECT group_concat(b) FROM t")).isEqualTo("10,21,30");
    }

    @Test
    void concurrentWriteToUnreadRowsCausesNoConflict() throws Exception {
        one.begin(false);
        assertThat(run(one, "SELECT b FROM t WHERE a = 1")).isEqualTo("10");
        run(one, "SELECT random(), datetime('now', 'subsec'), uuid()"); // must give the same values when replayed
        assertThatThrownBy(() -> run(one, "SELECT c FROM t")).hasMessage("no such column: c");
        run(one, "SAVEPOINT s");
        run(two, "UPDATE t SET b = 21 WHERE a = 2");
        run(one, "UPDATE t SET b = b + 1 WHERE a = 1");
        run(one, "ROLLBACK TO s");
        run(one, "UPDATE t SET b = b + 2 WHERE a = 1");
        one.commit();
        assertThat(run(one, "SELECT group_concat(b) FROM t")).isEqualTo("12,21");
    }

    @Test
    void randomValueDoesNotRevealTheNext() throws Exception {
        for (String sql :
                List.of("SELECT hex(randomblob(16))", "INSERT INTO u VALUES (randomblob(16)) RETURNING hex(x)")) {
            ByteBuffer blob =
                    ByteBuffer.wrap(HexFormat.of().parseHex(run(one, sql))).order(ByteOrder.LITTLE_ENDIAN);

            assertThat(new SeededRandom(splitMixState(blob.getLong())).getAsLong())
                    .as(sql)
                    .isNotEqualTo(blob.getLong());
        }
    }

    /** Inverts {@link SeededRandom#mixed}. */
    private static long splitMixState(long output) {
        long z = (output ^ output >>> 31 ^ output >>> 62) * 0x319642b2d24d8ec3L;
        z = (z ^ z >>> 27 ^ z >>> 54) * 0x96de1b173f119089L;
        long state = z ^ z >>> 30 ^ z >>> 60;
        assertThat(SeededRandom.mixed(state)).isEqualTo(output);
        return state;
    }

    @Test
    void streamedAndBufferedQueriesGetDifferentRandomValues() throws Exception {
        one.setReadOnly(true);
        one.begin(false);
        String streamed = run(one, "SELECT uuid()");
        one.setBufferResults(true);

        assertThat(run(one, "SELECT uuid()")).isNotEqualTo(streamed);
    }

    @Test
    void concurrentChangeOfReadRowsCausesConflict() throws Exception {
        one.begin(false);
        run(one, "SELECT sum(b) FROM t");
        run(two, "UPDATE t SET b = 21 WHERE a = 2");
        assertThatThrownBy(() -> run(one, "INSERT INTO u VALUES (30)"))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.kind()).isEqualTo(Kind.CONFLICT));
        assertThat(one.inTransaction()).isFalse();
        one.rollback();
        assertThat(run(one, "SELECT count(*) FROM u")).isEqualTo("0");
    }

    @Test
    void beginImmediateAvoidsConflict() throws Exception {
        run(one, "BEGIN IMMEDIATE");
        assertThat(run(one, "SELECT b FROM t WHERE a = 1")).isEqualTo("10");
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread other = new Thread(() -> {
            try {
                run(two, "UPDATE t SET b = b * 2 WHERE a = 1");
            } catch (SqlFailure e) {
                failure.set(e);
            }
        });
        other.start();
        run(one, "UPDATE t SET b = 11 WHERE a = 1");
        run(one, "COMMIT");
        other.join();
        assertThat(failure.get()).isNull();
        assertThat(run(one, "SELECT b FROM t WHERE a = 1")).isEqualTo("22");
    }

    /** Hibernate fetches the generated key with a separate query. */
    @Test
    void sessionSeesItsOwnLastInsertRowidAndChanges() throws Exception {
        run(one, "INSERT INTO t(b) VALUES (?)", "mine");
        run(two, "INSERT INTO t(b) VALUES ('other'), ('more')");
        assertThat(run(one, "SELECT last_insert_rowid() || ' ' || changes()")).isEqualTo("3 1");
        assertThat(run(two, "SELECT last_insert_rowid() || ' ' || changes()")).isEqualTo("5 2");
        one.begin(false);
        run(one, "INSERT INTO u VALUES (7)");
        run(one, "INSERT INTO u SELECT b FROM t WHERE a = last_insert_rowid()");
        one.commit();
        assertThat(run(one, "SELECT changes() || group_concat(x) FROM u")).isEqualTo("17,10");
    }

    /** Otherwise an idle transaction that has inserted would conflict with every concurrent insert. */
    @Test
    @Full // waits for the idle limit of the write lock
    void unreturnedRowidMayChangeOnReplay() throws Exception {
        one.begin(false);
        one.setReturnRowids(false);
        run(one, "INSERT INTO t(b) VALUES ('mine')");
        run(two, "INSERT INTO t(b) VALUES ('other')");
        run(one, "UPDATE t SET b = b || '!' WHERE a = last_insert_rowid()");
        one.commit();
        assertThat(run(one, "SELECT group_concat(a || b) FROM t WHERE a > 2")).isEqualTo("3other,4mine!");
        assertThat(run(one, "SELECT last_insert_rowid()")).isEqualTo("4");
    }

    @Test
    void savepointNamesIgnoreOnlyAsciiCase() throws Exception {
        run(one, "SAVEPOINT aÉ");
        run(one, "SAVEPOINT aé");
        run(one, "INSERT INTO u VALUES (1)");
        run(one, "RELEASE AÉ");
        assertThat(one.inTransaction()).isFalse();
        assertThat(run(two, "SELECT count(*) FROM u")).isEqualTo("1");
    }

    @Test
    void batchOfParameterSetsIsAtomic() throws Exception {
        List<List<SqlValue>> sets =
                List.of(List.of(SqlValue.of(8L)), List.of(SqlValue.of(9L)), List.of(SqlValue.of(1L)));
        assertThatThrownBy(() -> one.execute("INSERT INTO t(a) VALUES (?)", sets))
                .hasMessage("UNIQUE constraint failed: t.a");
        assertThat(run(one, "SELECT count(*) FROM t")).isEqualTo("2");
        assertThat(one.execute("INSERT INTO t(a) VALUES (?)", sets.subList(0, 2)))
                .extracting(SqlResult::lastRowid)
                .containsExactly(8L, 9L);
    }

    @Test
    void queryCanBeCancelledFromAnotherThread() throws Exception {
        AtomicReference<@Nullable SqlFailure> ended = new AtomicReference<>();
        Thread endless = new Thread(() -> {
            try {
                run(one, "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n");
            } catch (SqlFailure e) {
                ended.set(e);
            }
        });
        endless.start();
        while (endless.isAlive()) {
            one.cancel();
            endless.join(1);
        }
        assertThat(ended.get()).extracting(SqlFailure::kind).isEqualTo(Kind.CANCELLED);
        assertThat(run(one, "SELECT count(*) FROM t")).isEqualTo("2");
    }

    /**
     * Runs a statement and returns its first row, with values separated by {@code |}, or an empty string if it has no
     * rows.
     */
    public static String run(TransactionRunner session, String sql, Object... parameters) throws SqlFailure {
        List<SqlValue> values = Arrays.stream(parameters).map(SqlValue::of).toList();
        SqlRows rows = session.execute(sql, List.of(values)).get(0).rows();
        return rows == null || rows.rows().isEmpty()
                ? ""
                : Arrays.stream(rows.rows().get(0)).map(String::valueOf).collect(Collectors.joining("|"));
    }
}
