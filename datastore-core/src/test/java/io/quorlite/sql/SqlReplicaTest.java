package io.quorlite.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.command.SqlRound;
import io.quorlite.command.SqlStatement.Memory;
import io.quorlite.command.SqlValue;
import io.quorlite.sql.SqlReplica.Met;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two replicas of a database: a leader, and a follower that applies its commit groups. */
@RealTime
@SafetyVerdict
class SqlReplicaTest {
    private static final Memory NOTHING = new Memory(0, 0);
    private static final long NOW = 1_790_000_000_000L;

    @TempDir
    Path directory;

    private SqlReplica leader;
    private SqlReplica follower;
    private long index;
    private long seed;

    @BeforeEach
    void open() throws Exception {
        leader = SqlReplica.open(directory.resolve("leader.db"), 5, MemberOfGroup.THREADS, MemberOfGroup::fail);
        follower = SqlReplica.open(directory.resolve("follower.db"), 5, MemberOfGroup.THREADS, MemberOfGroup::fail);
        commit("CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE)", "INSERT INTO t(b) VALUES ('first')");
    }

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @Test
    void commitGroupIsAppliedOnceOnLeaderAndFollower() throws Exception {
        SqlRound round = make("INSERT INTO t(b) VALUES (random())");
        assertThat(Tables.rows(follower.writer(), "SELECT count(*) FROM t")).containsExactly("1");
        assertThat(leader.position().sequence()).isEqualTo(1);

        assertThat(leader.meet(round, 2, 1)).isEqualTo(Met.OWN);
        assertThat(follower.meet(round, 2, 1)).isEqualTo(Met.OTHER);
        assertThat(follower.meet(round, 2, 1)).as("the same again").isEqualTo(Met.STALE);
        assertEqual();
        assertThat(follower.position())
                .isEqualTo(leader.position())
                .extracting(RoundPosition::appliedIndex)
                .isEqualTo(2L);
    }

    @Test
    void firstOfTwoGroupsOnSameStateWins() throws Exception {
        SqlRound lost = make("INSERT INTO t(b) VALUES ('lost')");
        OwnRound other = follower.begin(NOW);
        run(other.begin(9, NOTHING), "INSERT INTO t(b) VALUES ('won')");
        other.finish();
        SqlRound won = follower.seal();

        assertThat(leader.meet(won, 2, 2)).isEqualTo(Met.OTHER);
        assertThat(leader.meet(lost, 3, 2)).isEqualTo(Met.STALE);
        assertThat(follower.meet(won, 2, 2)).isEqualTo(Met.OWN);
        assertThat(follower.meet(lost, 3, 2)).isEqualTo(Met.STALE);
        assertEqual();
        assertThat(Tables.rows(leader.writer(), "SELECT b FROM t ORDER BY a")).containsExactly("first", "won");
    }

    @Test
    void followerDetectsDivergenceBeforeCommitting() throws Exception {
        follower.writer().run("DELETE FROM t", List.of(), Answers.UNREAD);
        SqlRound round = make("INSERT INTO t(b) VALUES ('second')", "UPDATE t SET b = b || '!'");

        assertThatThrownBy(() -> follower.meet(round, 2, 1))
                .isInstanceOf(DivergedException.class)
                .hasMessage("the results of commit group 2 in database 5 differ from the leader's");
        assertThat(Tables.rows(follower.writer(), "SELECT * FROM t")).isEmpty();
        assertThat(follower.position().sequence()).isEqualTo(1);
    }

    @Test
    void deferredConstraintFailsIdenticallyOnAllMembers() throws Exception {
        commit("CREATE TABLE c(t REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
        SqlRound wrong = make("INSERT INTO c VALUES (77)");
        assertThat(wrong.alone()).isTrue();
        leader.meet(wrong, 3, 1);
        follower.meet(wrong, 3, 1);
        assertThat(leader.refused()).isEqualTo(new SqliteError(787, "FOREIGN KEY constraint failed"));
        assertThat(follower.position()).isEqualTo(leader.position());

        commit("INSERT INTO c VALUES (77)", "INSERT INTO t VALUES (77, 'late')");
        assertThat(leader.refused()).isNull();
        assertEqual();
        assertThat(Tables.rows(leader.writer(), "SELECT * FROM c")).containsExactly("77");
    }

    /** Version 0.2 proposed such groups, as it let clients drop shadow tables and did not flush virtual tables before the commit. */
    @Test
    void skipsCommittedGroupWhoseVirtualTableCannotWrite() throws Exception {
        commit("CREATE VIRTUAL TABLE ft USING fts4(x)");
        OwnRound drop = leader.begin(NOW);
        drop.begin(++seed, NOTHING)
                .execute(StatementTraits.of(StatementTraits.Role.WRITE, "DROP TABLE ft_segments"), List.of(), NOW, 0);
        drop.finish();
        settle(leader.seal());
        SqlRound poisoned = make("INSERT INTO t(b) VALUES ('lost')", "INSERT INTO ft VALUES ('a b')");

        leader.meet(poisoned, 4, 1);
        follower.meet(poisoned, 4, 1);

        assertThat(follower.refused()).isNotNull().isEqualTo(leader.refused());
        assertThat(follower.position()).isEqualTo(leader.position());
        SqlRound next = make("INSERT INTO t(b) VALUES ('second')");
        leader.meet(next, 5, 1);
        assertThat(follower.meet(next, 5, 1)).isEqualTo(Met.OTHER);
        assertThat(Tables.rows(follower.writer(), "SELECT b FROM t ORDER BY a")).containsExactly("first", "second");
    }

    @Test
    void rollbackOfOneTransactionKeepsOthersInGroup() throws Exception {
        OwnRound round = leader.begin(NOW);
        run(round.begin(1, NOTHING), "INSERT INTO t(b) VALUES (hex(randomblob(4)))");
        round.finish();
        OwnTransaction second = round.begin(2, NOTHING);
        run(second, "INSERT INTO t(b) VALUES ('second')");
        assertThatThrownBy(() -> run(second, "INSERT OR ROLLBACK INTO t(b) VALUES ('first')"))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.code()).isEqualTo(2067));
        assertThat(second.isOver()).isTrue();
        round.abandon();
        run(round.begin(3, NOTHING), "INSERT INTO t(b) VALUES ('third')");
        round.finish();

        settle(leader.seal());
        assertThat(Tables.rows(leader.writer(), "SELECT a, length(b) FROM t")).containsExactly("1|5", "2|8", "3|5");
    }

    /** If the queue never empties, the finished transactions would otherwise wait indefinitely. */
    @Test
    void groupIsFullAfterManyAbandonedTransactions() throws Exception {
        OwnRound round = leader.begin(NOW);
        round.begin(1, NOTHING);
        round.abandon(); // not counted, because no finished transaction is waiting yet
        run(round.begin(2, NOTHING), "INSERT INTO t(b) VALUES ('done')");
        round.finish();
        for (int i = 0; i < OwnRound.FRUITLESS_MAX; i++) {
            assertThat(round.isFull()).isFalse();
            round.begin(3 + i, NOTHING);
            round.abandon();
        }
        assertThat(round.isFull()).isTrue();
        settle(leader.seal());
        assertEqual();
    }

    @Test
    void replicatesPartialFailureButNotCleanFailure() throws Exception {
        OwnRound round = leader.begin(NOW);
        OwnTransaction failed = round.begin(1, NOTHING);
        assertThatThrownBy(() -> run(failed, "INSERT INTO t(b) VALUES ('x'), ('first')"))
                .hasMessage("UNIQUE constraint failed: t.b");
        round.finish();
        assertThat(round.size()).isZero();

        OwnTransaction halfway = round.begin(2, NOTHING);
        assertThatThrownBy(() -> run(halfway, "INSERT OR FAIL INTO t(b) VALUES ('x'), ('first')"))
                .hasMessage("UNIQUE constraint failed: t.b");
        round.finish();
        settle(leader.seal());
        assertThat(Tables.rows(follower.writer(), "SELECT b FROM t")).containsExactlyInAnyOrder("first", "x");
    }

    /** All sessions share the write connection, but each must see only its own {@code last_insert_rowid()}. */
    @Test
    void lastInsertRowidAndChangesArePerSession() throws Exception {
        OwnRound round = leader.begin(NOW);
        OwnTransaction other = round.begin(1, NOTHING);
        run(other, "INSERT INTO t VALUES (50, 'other')");
        round.finish();
        OwnTransaction mine = round.begin(2, new Memory(-7, 3));
        assertThat(run(mine, "UPDATE t SET b = last_insert_rowid() || ' ' || changes() WHERE a = 50")
                        .lastRowid())
                .isEqualTo(-7);
        assertThat(run(mine, "INSERT INTO t VALUES (1, 2) ON CONFLICT DO UPDATE SET b = b || '!'")
                        .lastRowid())
                .isEqualTo(-7);
        assertThat(run(mine, "INSERT INTO t VALUES (60, 'mine')").lastRowid()).isEqualTo(60);
        round.finish();

        settle(leader.seal());
        assertThat(Tables.rows(follower.writer(), "SELECT b FROM t")).containsExactly("first!", "-7 3", "mine");
    }

    @Test
    void interruptedStatementKeepsEarlierWorkOfGroup() throws Exception {
        OwnRound round = leader.begin(NOW);
        run(round.begin(1, NOTHING), "INSERT INTO t(b) VALUES (hex(randomblob(4)))");
        round.finish();
        OwnTransaction second = round.begin(2, NOTHING);
        run(second, "INSERT INTO t(b) VALUES (uuid())");
        String endless =
                "WITH RECURSIVE n(i) AS (SELECT 100 UNION ALL SELECT i + 1 FROM n) INSERT INTO t SELECT i, i FROM n";
        AtomicBoolean ended = new AtomicBoolean();
        Thread canceller = new Thread(() -> interruptUntil(ended));
        canceller.start();
        assertThatThrownBy(() -> run(second, endless))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.kind()).isEqualTo(SqlFailure.Kind.CANCELLED));
        ended.set(true);
        canceller.join();
        round.finish();

        settle(leader.seal());
        assertThat(Tables.rows(leader.writer(), "SELECT a, length(b) FROM t")).containsExactly("1|5", "2|8", "3|36");
    }

    @Test
    void rejectsInsertOfLargestRowid() throws Exception {
        OwnRound round = leader.begin(NOW);
        OwnTransaction transaction = round.begin(1, NOTHING);
        run(transaction, "INSERT INTO t(b) VALUES ('kept')");
        assertThatThrownBy(() -> run(transaction, "INSERT INTO t VALUES (9223372036854775807, 'last')"))
                .hasMessage("cannot insert a row with the maximum rowid (9223372036854775807): SQLite would then"
                        + " choose random rowids, which would differ between members");
        round.finish();

        settle(leader.seal());
        assertThat(Tables.rows(leader.writer(), "SELECT b FROM t")).containsExactly("first", "kept");
    }

    @Test
    void rejectsOversizedTransactionAndMissingParameter() throws Exception {
        OwnTransaction transaction = leader.begin(NOW).begin(1, NOTHING);
        SqlValue large = SqlValue.of(new byte[(int) OwnTransaction.BYTES_MAX]);
        assertThatThrownBy(() -> transaction.execute(
                        leader.writer().traits("INSERT INTO t(b) VALUES (?)"), List.of(large), NOW, 0))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.kind()).isEqualTo(SqlFailure.Kind.TOO_LARGE));
        assertThatThrownBy(() -> run(transaction, "INSERT INTO t(b) VALUES (?)"))
                .hasMessage("wrong number of parameter values: the statement needs 1, but got 0");
    }

    @Test
    void restartDiscardsUncommittedGroupAndKeepsPosition() throws Exception {
        make("INSERT INTO t(b) VALUES ('not in the log')");
        RoundPosition position = leader.position();
        leader.close();
        leader = SqlReplica.open(directory.resolve("leader.db"), 5, MemberOfGroup.THREADS, MemberOfGroup::fail);

        assertThat(leader.position()).isEqualTo(position);
        assertEqual();
    }

    @Test
    void rollbackWithoutSchemaChangeKeepsCachedTraits() throws Exception {
        StatementTraits known = leader.writer().traits("INSERT INTO t(b) VALUES (1)");
        make("INSERT INTO t(b) VALUES (1)");
        leader.undo();
        assertThat(leader.writer().traits("INSERT INTO t(b) VALUES (1)")).isSameAs(known);
    }

    @Test
    void rollbackOfSchemaChangeInvalidatesCacheAfterReplays() throws Exception {
        OwnRound round = leader.begin(NOW);
        run(round.begin(++seed, NOTHING), "CREATE TABLE brief(a)");
        round.finish();
        for (int i = 0; i < 2; i++) {
            round.repeat(); // rolls back and replays
            assertThat(leader.writer().traits("DELETE FROM brief").counts()).isTrue();
        }
        leader.undo();
        assertThatThrownBy(() -> leader.writer().traits("DELETE FROM brief")).hasMessageContaining("no such table");
    }

    /** Interrupts the writer repeatedly, because an interrupt may arrive before the statement starts. */
    private void interruptUntil(AtomicBoolean ended) {
        try {
            while (!ended.get()) {
                leader.writer().interrupt();
                Thread.sleep(1);
            }
        } catch (InterruptedException | SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static SqlResult run(OwnTransaction transaction, String sql) throws SqlFailure {
        return transaction.execute(transaction.traits(sql), List.of(), NOW, 0);
    }

    /** Builds and seals a commit group with one transaction on the leader. */
    private SqlRound make(String... statements) throws SqlFailure, SQLException {
        OwnRound round = leader.begin(NOW);
        OwnTransaction transaction = round.begin(++seed, NOTHING);
        for (String sql : statements) {
            run(transaction, sql);
        }
        round.finish();
        return leader.seal();
    }

    private void commit(String... statements) throws SqlFailure, SQLException, DivergedException {
        settle(make(statements));
    }

    private void settle(SqlRound round) throws DivergedException, SQLException {
        index++;
        assertThat(leader.meet(round, index, 1)).isEqualTo(Met.OWN);
        assertThat(follower.meet(round, index, 1)).isEqualTo(Met.OTHER);
        assertEqual();
    }

    private void assertEqual() throws SQLException {
        assertThat(Tables.of(follower.writer())).isEqualTo(Tables.of(leader.writer()));
    }
}
