package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.DivergedException;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.internal.sql.write.SqlReplica.ApplyResult;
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
    private static final SessionState NOTHING = new SessionState(0, 0);
    private static final long NOW = 1_790_000_000_000L;

    @TempDir
    Path directory;

    private SqlReplica leader;
    private SqlReplica follower;
    private long index;
    private long seed;

    @BeforeEach
    void open() throws Exception {
        leader = SqlReplica.open(directory.resolve("leader.db"), 5, InMemoryMember.THREADS, InMemoryMember::fail);
        follower = SqlReplica.open(directory.resolve("follower.db"), 5, InMemoryMember.THREADS, InMemoryMember::fail);
        commit("CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE)", "INSERT INTO t(b) VALUES ('first')");
    }

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @Test
    void commitGroupIsAppliedOnceOnLeaderAndFollower() throws Exception {
        CommitGroup round = make("INSERT INTO t(b) VALUES (random())");
        assertThat(TableDump.rows(follower.writer(), "SELECT count(*) FROM t")).containsExactly("1");
        assertThat(leader.position().sequence()).isEqualTo(1);

        assertThat(leader.applyCommitted(round, 2, 1)).isEqualTo(ApplyResult.OWN);
        assertThat(follower.applyCommitted(round, 2, 1)).isEqualTo(ApplyResult.OTHER);
        assertThat(follower.applyCommitted(round, 2, 1)).as("the same again").isEqualTo(ApplyResult.STALE);
        assertEqual();
        assertThat(follower.position())
                .isEqualTo(leader.position())
                .extracting(CommitGroupPosition::appliedIndex)
                .isEqualTo(2L);
    }

    @Test
    void firstOfTwoGroupsOnSameStateWins() throws Exception {
        CommitGroup lost = make("INSERT INTO t(b) VALUES ('lost')");
        OpenCommitGroup other = follower.begin(NOW);
        run(other.begin(9, NOTHING), "INSERT INTO t(b) VALUES ('won')");
        other.finish();
        CommitGroup won = follower.seal();

        assertThat(leader.applyCommitted(won, 2, 2)).isEqualTo(ApplyResult.OTHER);
        assertThat(leader.applyCommitted(lost, 3, 2)).isEqualTo(ApplyResult.STALE);
        assertThat(follower.applyCommitted(won, 2, 2)).isEqualTo(ApplyResult.OWN);
        assertThat(follower.applyCommitted(lost, 3, 2)).isEqualTo(ApplyResult.STALE);
        assertEqual();
        assertThat(TableDump.rows(leader.writer(), "SELECT b FROM t ORDER BY a"))
                .containsExactly("first", "won");
    }

    @Test
    void followerDetectsDivergenceBeforeCommitting() throws Exception {
        follower.writer().run("DELETE FROM t", List.of(), RowSink.DISCARD);
        CommitGroup round = make("INSERT INTO t(b) VALUES ('second')", "UPDATE t SET b = b || '!'");

        assertThatThrownBy(() -> follower.applyCommitted(round, 2, 1))
                .isInstanceOf(DivergedException.class)
                .hasMessage("the results of commit group 2 in database 5 differ from the leader's");
        assertThat(TableDump.rows(follower.writer(), "SELECT * FROM t")).isEmpty();
        assertThat(follower.position().sequence()).isEqualTo(1);
    }

    @Test
    void deferredConstraintFailsIdenticallyOnAllMembers() throws Exception {
        commit("CREATE TABLE c(t REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
        CommitGroup wrong = make("INSERT INTO c VALUES (77)");
        assertThat(wrong.singleTransaction()).isTrue();
        leader.applyCommitted(wrong, 3, 1);
        follower.applyCommitted(wrong, 3, 1);
        assertThat(leader.commitError()).isEqualTo(new SqliteError(787, "FOREIGN KEY constraint failed"));
        assertThat(follower.position()).isEqualTo(leader.position());

        commit("INSERT INTO c VALUES (77)", "INSERT INTO t VALUES (77, 'late')");
        assertThat(leader.commitError()).isNull();
        assertEqual();
        assertThat(TableDump.rows(leader.writer(), "SELECT * FROM c")).containsExactly("77");
    }

    /** Version 0.2 proposed such groups, as it let clients drop shadow tables and did not flush virtual tables before the commit. */
    @Test
    void skipsCommittedGroupWhoseVirtualTableCannotWrite() throws Exception {
        commit("CREATE VIRTUAL TABLE ft USING fts4(x)");
        OpenCommitGroup drop = leader.begin(NOW);
        drop.begin(++seed, NOTHING)
                .execute(StatementTraits.of(StatementTraits.Role.WRITE, "DROP TABLE ft_segments"), List.of(), NOW, 0);
        drop.finish();
        settle(leader.seal());
        CommitGroup poisoned = make("INSERT INTO t(b) VALUES ('lost')", "INSERT INTO ft VALUES ('a b')");

        leader.applyCommitted(poisoned, 4, 1);
        follower.applyCommitted(poisoned, 4, 1);

        assertThat(follower.commitError()).isNotNull().isEqualTo(leader.commitError());
        assertThat(follower.position()).isEqualTo(leader.position());
        CommitGroup next = make("INSERT INTO t(b) VALUES ('second')");
        leader.applyCommitted(next, 5, 1);
        assertThat(follower.applyCommitted(next, 5, 1)).isEqualTo(ApplyResult.OTHER);
        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t ORDER BY a"))
                .containsExactly("first", "second");
    }

    @Test
    void rollbackOfOneTransactionKeepsOthersInGroup() throws Exception {
        OpenCommitGroup round = leader.begin(NOW);
        run(round.begin(1, NOTHING), "INSERT INTO t(b) VALUES (hex(randomblob(4)))");
        round.finish();
        LeaderTransaction second = round.begin(2, NOTHING);
        run(second, "INSERT INTO t(b) VALUES ('second')");
        assertThatThrownBy(() -> run(second, "INSERT OR ROLLBACK INTO t(b) VALUES ('first')"))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.code()).isEqualTo(2067));
        assertThat(second.isRolledBack()).isTrue();
        round.abandon();
        run(round.begin(3, NOTHING), "INSERT INTO t(b) VALUES ('third')");
        round.finish();

        settle(leader.seal());
        assertThat(TableDump.rows(leader.writer(), "SELECT a, length(b) FROM t"))
                .containsExactly("1|5", "2|8", "3|5");
    }

    /** If the queue never empties, the finished transactions would otherwise wait indefinitely. */
    @Test
    void groupIsFullAfterManyAbandonedTransactions() throws Exception {
        OpenCommitGroup round = leader.begin(NOW);
        round.begin(1, NOTHING);
        round.abandon(); // not counted, because no finished transaction is waiting yet
        run(round.begin(2, NOTHING), "INSERT INTO t(b) VALUES ('done')");
        round.finish();
        for (int i = 0; i < OpenCommitGroup.EMPTY_TRANSACTIONS_MAX; i++) {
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
        OpenCommitGroup round = leader.begin(NOW);
        LeaderTransaction failed = round.begin(1, NOTHING);
        assertThatThrownBy(() -> run(failed, "INSERT INTO t(b) VALUES ('x'), ('first')"))
                .hasMessage("UNIQUE constraint failed: t.b");
        round.finish();
        assertThat(round.size()).isZero();

        LeaderTransaction halfway = round.begin(2, NOTHING);
        assertThatThrownBy(() -> run(halfway, "INSERT OR FAIL INTO t(b) VALUES ('x'), ('first')"))
                .hasMessage("UNIQUE constraint failed: t.b");
        round.finish();
        settle(leader.seal());
        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t")).containsExactlyInAnyOrder("first", "x");
    }

    /** All sessions share the write connection, but each must see only its own {@code last_insert_rowid()}. */
    @Test
    void lastInsertRowidAndChangesArePerSession() throws Exception {
        OpenCommitGroup round = leader.begin(NOW);
        LeaderTransaction other = round.begin(1, NOTHING);
        run(other, "INSERT INTO t VALUES (50, 'other')");
        round.finish();
        LeaderTransaction mine = round.begin(2, new SessionState(-7, 3));
        assertThat(run(mine, "UPDATE t SET b = last_insert_rowid() || ' ' || changes() WHERE a = 50")
                        .lastRowid())
                .isEqualTo(-7);
        assertThat(run(mine, "INSERT INTO t VALUES (1, 2) ON CONFLICT DO UPDATE SET b = b || '!'")
                        .lastRowid())
                .isEqualTo(-7);
        assertThat(run(mine, "INSERT INTO t VALUES (60, 'mine')").lastRowid()).isEqualTo(60);
        round.finish();

        settle(leader.seal());
        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t")).containsExactly("first!", "-7 3", "mine");
    }

    @Test
    void interruptedStatementKeepsEarlierWorkOfGroup() throws Exception {
        OpenCommitGroup round = leader.begin(NOW);
        run(round.begin(1, NOTHING), "INSERT INTO t(b) VALUES (hex(randomblob(4)))");
        round.finish();
        LeaderTransaction second = round.begin(2, NOTHING);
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
        assertThat(TableDump.rows(leader.writer(), "SELECT a, length(b) FROM t"))
                .containsExactly("1|5", "2|8", "3|36");
    }

    @Test
    void rejectsInsertOfLargestRowid() throws Exception {
        OpenCommitGroup round = leader.begin(NOW);
        LeaderTransaction transaction = round.begin(1, NOTHING);
        run(transaction, "INSERT INTO t(b) VALUES ('kept')");
        assertThatThrownBy(() -> run(transaction, "INSERT INTO t VALUES (9223372036854775807, 'last')"))
                .hasMessage("cannot insert a row with the maximum rowid (9223372036854775807): SQLite would then"
                        + " choose random rowids, which would differ between members");
        round.finish();

        settle(leader.seal());
        assertThat(TableDump.rows(leader.writer(), "SELECT b FROM t")).containsExactly("first", "kept");
    }

    @Test
    void rejectsOversizedTransactionAndMissingParameter() throws Exception {
        LeaderTransaction transaction = leader.begin(NOW).begin(1, NOTHING);
        SqlValue large = SqlValue.of(new byte[(int) LeaderTransaction.BYTES_MAX]);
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
        CommitGroupPosition position = leader.position();
        leader.close();
        leader = SqlReplica.open(directory.resolve("leader.db"), 5, InMemoryMember.THREADS, InMemoryMember::fail);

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
        OpenCommitGroup round = leader.begin(NOW);
        run(round.begin(++seed, NOTHING), "CREATE TABLE brief(a)");
        round.finish();
        for (int i = 0; i < 2; i++) {
            round.rebuild(); // rolls back and replays
            assertThat(leader.writer().traits("DELETE FROM brief").countsChanges())
                    .isTrue();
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

    private static SqlResult run(LeaderTransaction transaction, String sql) throws SqlFailure {
        return transaction.execute(transaction.traits(sql), List.of(), NOW, 0);
    }

    /** Builds and seals a commit group with one transaction on the leader. */
    private CommitGroup make(String... statements) throws SqlFailure, SQLException {
        OpenCommitGroup round = leader.begin(NOW);
        LeaderTransaction transaction = round.begin(++seed, NOTHING);
        for (String sql : statements) {
            run(transaction, sql);
        }
        round.finish();
        return leader.seal();
    }

    private void commit(String... statements) throws SqlFailure, SQLException, DivergedException {
        settle(make(statements));
    }

    private void settle(CommitGroup round) throws DivergedException, SQLException {
        index++;
        assertThat(leader.applyCommitted(round, index, 1)).isEqualTo(ApplyResult.OWN);
        assertThat(follower.applyCommitted(round, index, 1)).isEqualTo(ApplyResult.OTHER);
        assertEqual();
    }

    private void assertEqual() throws SQLException {
        assertThat(TableDump.of(follower.writer())).isEqualTo(TableDump.of(leader.writer()));
    }
}
