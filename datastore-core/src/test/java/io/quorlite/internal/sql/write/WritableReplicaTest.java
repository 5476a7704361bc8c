package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.migration.sql.StatementGroups;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConfig;

/** Tests two replicas of a database: a leader, and a follower that applies its commit groups. */
@RealTime
@SafetyVerdict
class WritableReplicaTest {
    private static final long NOW = Replicas.NOW;

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init") // set by open()
    private WritableReplica leader;

    @SuppressWarnings("NullAway.Init") // set by open()
    private WritableReplica follower;

    private boolean replicatesPages;
    private long index;
    private long seed;
    private ConversionPermit permit = ConversionPermit.UNCHECKED;

    private void openWithPages() throws Exception {
        replicatesPages = true;
        openBoth();
    }

    private void openWithStatements() throws Exception {
        openBoth();
    }

    private void openBoth() throws Exception {
        leader = open("leader.db");
        follower = open("follower.db");
        commit("CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE)", "INSERT INTO t(b) VALUES ('first')");
    }

    private WritableReplica open(String file) throws IOException {
        return Replicas.open(directory.resolve(file), ApplySpace.UNLIMITED, () -> permit);
    }

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @Test
    void commitGroupIsAppliedOnceOnLeaderAndFollower() throws Exception {
        openWithPages();
        List<SqlEntry> round = make("INSERT INTO t(b) VALUES (random())");
        assertThat(TableDump.rows(follower.writer(), "SELECT count(*) FROM t")).containsExactly("1");
        assertThat(leader.position().sequence()).isEqualTo(1);

        assertThat(Replicas.apply(leader, round, 2)).isNull();
        assertThat(Replicas.apply(follower, round, 2)).isNull();
        assertThat(follower.follows(Replicas.last(round))).as("the same again").isFalse();
        assertEqual();
        assertThat(follower.position())
                .isEqualTo(leader.position())
                .extracting(CommitGroupPosition::appliedIndex)
                .isEqualTo(2L);
    }

    @Test
    void firstOfTwoGroupsOnSameStateWins() throws Exception {
        openWithPages();
        List<SqlEntry> lost = make("INSERT INTO t(b) VALUES ('lost')");
        List<SqlEntry> won = Replicas.build(follower, 9, "INSERT INTO t(b) VALUES ('won')");

        assertThat(Replicas.apply(leader, won, 2)).isNull();
        assertThat(leader.follows(Replicas.last(lost))).isFalse();
        assertThat(Replicas.apply(follower, won, 2)).isNull();
        assertThat(follower.follows(Replicas.last(lost))).isFalse();
        assertEqual();
        assertThat(TableDump.rows(leader.writer(), "SELECT b FROM t ORDER BY a"))
                .containsExactly("first", "won");
    }

    @Test
    void followerDetectsDivergenceBeforeCommitting() throws Exception {
        openWithStatements();
        follower.writer().run("DELETE FROM t", List.of(), RowSink.DISCARD);
        List<SqlEntry> round = make("INSERT INTO t(b) VALUES ('second')", "UPDATE t SET b = b || '!'");

        assertThatThrownBy(() -> Replicas.apply(follower, round, 2))
                .isInstanceOf(CorruptDatabaseException.class)
                .hasMessage("the results of commit group 2 differ from the leader's");
        assertThat(TableDump.rows(follower.writer(), "SELECT * FROM t")).isEmpty();
        assertThat(follower.position().sequence()).isEqualTo(1);
    }

    @Test
    void deferredConstraintFailsIdenticallyOnAllMembers() throws Exception {
        openWithPages();
        commit("CREATE TABLE c(t REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
        List<SqlEntry> wrong = make("INSERT INTO c VALUES (77)");
        assertThat(Objects.requireNonNull(leader.openGroup()).isExclusive()).isTrue();
        assertThat(Replicas.apply(leader, wrong, ++index))
                .isEqualTo(new SqliteError(787, "FOREIGN KEY constraint failed"));
        Replicas.apply(follower, wrong, index);
        assertThat(follower.position()).isEqualTo(leader.position());

        commit("INSERT INTO c VALUES (77)", "INSERT INTO t VALUES (77, 'late')");
        assertEqual();
        assertThat(TableDump.rows(leader.writer(), "SELECT * FROM c")).containsExactly("77");
    }

    /** Release 0.2 let clients drop shadow tables, and did not flush virtual tables before the commit. */
    @Test
    void skipsCommittedStatementsThatSqliteDoesNotCommit() throws Exception {
        openWithStatements();
        commit("CREATE VIRTUAL TABLE ft USING fts4(x)");
        commit("DROP TABLE ft_segments");

        List<SqlEntry> poisoned = make("INSERT INTO t(b) VALUES ('lost')", "INSERT INTO ft VALUES ('a b')");
        Replicas.apply(leader, poisoned, 4);
        Replicas.apply(follower, poisoned, 4);

        assertThat(follower.position()).isEqualTo(leader.position());
        Replicas.apply(follower, make("INSERT INTO t(b) VALUES ('second')"), 5);
        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t ORDER BY a"))
                .containsExactly("first", "second");
    }

    @Test
    void rollbackOfOneTransactionKeepsOthersInGroup() throws Exception {
        openWithPages();
        OpenCommitGroup round = Replicas.begin(leader);
        run(round.begin(Replicas.transcript(1)), "INSERT INTO t(b) VALUES (hex(randomblob(4)))");
        round.finish();
        LeaderTransaction second = round.begin(Replicas.transcript(2));
        run(second, "INSERT INTO t(b) VALUES ('second')");
        assertThatThrownBy(() -> run(second, "INSERT OR ROLLBACK INTO t(b) VALUES ('first')"))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.code()).isEqualTo(2067));
        assertThat(second.isRolledBack()).isTrue();
        round.abandon();
        run(round.begin(Replicas.transcript(3)), "INSERT INTO t(b) VALUES ('third')");
        round.finish();

        settle(Replicas.seal(leader));
        assertThat(TableDump.rows(leader.writer(), "SELECT a, length(b) FROM t"))
                .containsExactly("1|5", "2|8", "3|5");
    }

    /** If the queue never empties, the finished transactions would otherwise wait indefinitely. */
    @Test
    void groupIsFullAfterManyAbandonedTransactions() throws Exception {
        openWithPages();
        OpenCommitGroup round = Replicas.begin(leader);
        round.begin(Replicas.transcript(1));
        round.abandon(); // not counted, because no finished transaction is waiting yet
        run(round.begin(Replicas.transcript(2)), "INSERT INTO t(b) VALUES ('done')");
        round.finish();
        for (int i = 0; i < OpenCommitGroup.EMPTY_TRANSACTIONS_MAX; i++) {
            assertThat(round.isFull()).isFalse();
            round.begin(Replicas.transcript(3 + i));
            round.abandon();
        }
        assertThat(round.isFull()).isTrue();
        settle(Replicas.seal(leader));
        assertEqual();
    }

    @Test
    void replicatesPartialFailureButNotCleanFailure() throws Exception {
        openWithPages();
        OpenCommitGroup round = Replicas.begin(leader);
        LeaderTransaction failed = round.begin(Replicas.transcript(1));
        assertThatThrownBy(() -> run(failed, "INSERT INTO t(b) VALUES ('x'), ('first')"))
                .hasMessage("UNIQUE constraint failed: t.b");
        round.finish();
        assertThat(round.size()).isZero();

        LeaderTransaction halfway = round.begin(Replicas.transcript(2));
        assertThatThrownBy(() -> run(halfway, "INSERT OR FAIL INTO t(b) VALUES ('x'), ('first')"))
                .hasMessage("UNIQUE constraint failed: t.b");
        round.finish();
        settle(Replicas.seal(leader));
        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t")).containsExactlyInAnyOrder("first", "x");
    }

    /** All sessions share the write connection, but each must see only its own {@code last_insert_rowid()}. */
    @Test
    void lastInsertRowidAndChangesArePerSession() throws Exception {
        openWithPages();
        OpenCommitGroup round = Replicas.begin(leader);
        LeaderTransaction other = round.begin(Replicas.transcript(1));
        run(other, "INSERT INTO t VALUES (50, 'other')");
        round.finish();
        LeaderTransaction mine = round.begin(new TransactionTranscript(2, new SessionState(-7, 3)));
        assertThat(run(mine, "UPDATE t SET b = last_insert_rowid() || ' ' || changes() WHERE a = 50")
                        .lastRowid())
                .isEqualTo(-7);
        assertThat(run(mine, "INSERT INTO t VALUES (1, 2) ON CONFLICT DO UPDATE SET b = b || '!'")
                        .lastRowid())
                .isEqualTo(-7);
        assertThat(run(mine, "INSERT INTO t VALUES (60, 'mine')").lastRowid()).isEqualTo(60);
        round.finish();

        settle(Replicas.seal(leader));
        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t")).containsExactly("first!", "-7 3", "mine");
    }

    @Test
    void interruptedStatementKeepsEarlierWorkOfGroup() throws Exception {
        openWithPages();
        OpenCommitGroup round = Replicas.begin(leader);
        run(round.begin(Replicas.transcript(1)), "INSERT INTO t(b) VALUES (hex(randomblob(4)))");
        round.finish();
        LeaderTransaction second = round.begin(Replicas.transcript(2));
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

        settle(Replicas.seal(leader));
        assertThat(TableDump.rows(leader.writer(), "SELECT a, length(b) FROM t"))
                .containsExactly("1|5", "2|8", "3|36");
    }

    @Test
    void rejectsMissingParameter() throws Exception {
        openWithPages();
        LeaderTransaction transaction = Replicas.begin(leader).begin(Replicas.transcript(1));
        assertThatThrownBy(() -> run(transaction, "INSERT INTO t(b) VALUES (?)"))
                .hasMessage("wrong number of parameter values: the statement needs 1, but got 0");
    }

    @Test
    void restartDiscardsUncommittedGroupAndKeepsPosition() throws Exception {
        openWithPages();
        make("INSERT INTO t(b) VALUES ('not in the log')");
        CommitGroupPosition position = leader.position();
        leader.close();
        leader = open("leader.db");

        assertThat(leader.position()).isEqualTo(position);
        assertEqual();
    }

    @Test
    void rollbackWithoutSchemaChangeKeepsCachedTraits() throws Exception {
        openWithPages();
        commit("INSERT INTO t(b) VALUES ('after the schema change')");
        StatementTraits known = leader.writer().traits("INSERT INTO t(b) VALUES (1)");
        run(Replicas.begin(leader).begin(Replicas.transcript(++seed)), "INSERT INTO t(b) VALUES (1)");
        leader.undo();
        assertThat(leader.writer().traits("INSERT INTO t(b) VALUES (1)")).isSameAs(known);
    }

    @Test
    void rollbackOfSchemaChangeInvalidatesCacheAfterReplays() throws Exception {
        openWithPages();
        OpenCommitGroup round = Replicas.begin(leader);
        run(round.begin(Replicas.transcript(++seed)), "CREATE TABLE brief(a)");
        round.finish();
        for (int i = 0; i < 2; i++) {
            round.rebuild(); // rolls back and replays
            assertThat(leader.writer().traits("DELETE FROM brief").countsChanges())
                    .isTrue();
        }
        leader.undo();
        assertThatThrownBy(() -> leader.writer().traits("DELETE FROM brief")).hasMessageContaining("no such table");
    }

    /** SQLite detects a changed schema only by its version number, which both groups raise to the same value. */
    @Test
    void schemaOfLostGroupIsReplacedByOtherLeadersSchemaWithSameVersion() throws Exception {
        openWithPages();
        make("CREATE TABLE u(lost)", "INSERT INTO u VALUES (1)");
        List<SqlEntry> won = Replicas.build(follower, 9, "CREATE TABLE u(a, b DEFAULT 'won')");

        settle(won);
        commit("INSERT INTO u(a) VALUES (2)");

        assertThat(TableDump.rows(leader.writer(), "SELECT * FROM u")).containsExactly("2|won");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hiddenCommitIsInvisibleToReadersCopiesAndCrashRecovery(boolean emptyWal) throws Exception {
        openWithPages();
        if (emptyWal) {
            leader.checkpoint();
        }
        List<SqlEntry> hidden = make("UPDATE t SET b = 'hidden'");

        assertThat(Files.readString(directory.resolve("leader.db-wal"), StandardCharsets.ISO_8859_1))
                .contains("hidden");
        assertThat(read(directory.resolve("leader.db"))).isEqualTo("first");
        assertThat(Replicas.bytes(leader, directory)).isEqualTo(Replicas.bytes(follower, directory));
        assertThat(rowsAfterCrash("before.db")).containsExactly("first");

        settle(hidden);
        assertThat(read(directory.resolve("leader.db"))).isEqualTo("hidden");
        assertThat(rowsAfterCrash("after.db")).containsExactly("hidden");
    }

    private static String read(Path file) throws SQLException {
        try (Connection connection = new SQLiteConfig().createConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT b FROM t")) {
            return row.getString(1);
        }
    }

    /** Copies the leader's files, including the wal-index, and opens the copy. */
    private List<String> rowsAfterCrash(String copy) throws Exception {
        for (String suffix : List.of("", "-wal", "-shm")) {
            Files.copy(directory.resolve("leader.db" + suffix), directory.resolve(copy + suffix));
        }
        try (WritableReplica recovered = open(copy)) {
            assertThat(recovered.position()).isEqualTo(leader.position());
            return TableDump.rows(recovered.writer(), "SELECT b FROM t");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void conversionKeepsCopyOnlyOfDivergedReplica(boolean diverged) throws Exception {
        openWithStatements();
        follower.writer().run("UPDATE t SET b = 'diverged'", List.of(), RowSink.DISCARD);
        if (!diverged) { // the rows are equal again, although the files are not
            follower.writer().run("UPDATE t SET b = 'first'", List.of(), RowSink.DISCARD);
        }

        replicatesPages = true;
        commit("INSERT INTO t(b) VALUES ('second')");

        assertThat(TableDump.rows(follower.writer(), "SELECT b FROM t")).containsExactly("first", "second");
        assertThat(directory.resolve("leader.db.diverged")).doesNotExist();
        if (diverged) {
            assertThat(read(directory.resolve("follower.db.diverged"))).isEqualTo("diverged");
        } else {
            assertThat(directory.resolve("follower.db.diverged")).doesNotExist();
        }
    }

    /** A deposed leader may have begun the conversion while the next leader's statements were already in the log. */
    @Test
    void lostConversionLeavesDatabaseReplicatedByStatements() throws Exception {
        openWithStatements();
        List<SqlEntry> won = StatementGroups.build(follower, "INSERT INTO t(b) VALUES ('won')");
        replicatesPages = true;
        make("INSERT INTO t(b) VALUES ('lost')");
        replicatesPages = false;

        settle(won);

        assertThat(rowsAfterCrash("crashed.db")).containsExactly("first", "won");
    }

    /**
     * A restored file has no page checksums yet, so only the other members can notice that the leader's copy has
     * changed.
     */
    @Test
    void conversionOfRestoredDatabaseKeepsRowsThatTheLeaderHasLost() throws Exception {
        restoreDifferingReplicas(ConversionPermit.Kind.ALL_PAGES);

        commit("INSERT INTO t(b) VALUES ('second')");

        assertThat(read(directory.resolve("follower.db.diverged"))).isEqualTo("first");
    }

    @Test
    void followerWithOtherPagesRejectsConversionInPlace() throws Exception {
        restoreDifferingReplicas(ConversionPermit.Kind.IN_PLACE);
        List<SqlEntry> group = make("CREATE TABLE other(a)");

        assertThatThrownBy(() -> Replicas.apply(follower, group, 2)).isInstanceOf(CorruptDatabaseException.class);
        assertThat(Replicas.apply(leader, group, 2)).isNull();
    }

    private void restoreDifferingReplicas(ConversionPermit.Kind granted) throws Exception {
        openWithPages();
        leader.close();
        follower.close();
        SqlFile.detach(directory.resolve("leader.db"));
        SqlFile.detach(directory.resolve("follower.db"));
        leader = open("leader.db");
        follower = open("follower.db");
        leader.writer().run("DELETE FROM t", List.of(), RowSink.DISCARD);
        permit = new ConversionPermit(granted, leader.computeChecksum(), "");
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
        return transaction.transcript().executeAndRecord(transaction, sql, List.of(), NOW);
    }

    /** Builds and seals a commit group with one transaction on the leader. */
    private List<SqlEntry> make(String... statements) throws Exception {
        return replicatesPages ? Replicas.build(leader, ++seed, statements) : StatementGroups.build(leader, statements);
    }

    private void commit(String... statements) throws Exception {
        settle(make(statements));
    }

    private void settle(List<SqlEntry> round) throws Exception {
        index++;
        assertThat(Replicas.apply(leader, round, index)).isNull();
        assertThat(Replicas.apply(follower, round, index)).isNull();
        assertEqual();
    }

    private void assertEqual() throws Exception {
        assertThat(TableDump.of(follower.writer())).isEqualTo(TableDump.of(leader.writer()));
        if (replicatesPages) {
            assertThat(Replicas.bytes(follower, directory)).isEqualTo(Replicas.bytes(leader, directory));
        }
    }
}
