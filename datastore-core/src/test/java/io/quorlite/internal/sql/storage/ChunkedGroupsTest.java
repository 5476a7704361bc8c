package io.quorlite.internal.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.session.TransactionRunnerTest;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.sql.write.Replicas;
import io.quorlite.internal.sql.write.WritableReplica;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower that receives a commit group of three chunks. The test thread acts as the Raft apply thread. */
@Timeout(60)
@RealTime
@SafetyVerdict
class ChunkedGroupsTest {
    private static final String LARGE = "1200000";

    @TempDir
    Path directory;

    private volatile boolean diskFull;
    private final ApplySpace space = new ApplySpace() {
        @Override
        public long freeBytes() {
            return 50L << 30;
        }

        @Override
        public boolean isExhausted() {
            return diskFull;
        }
    };

    private WritableReplica leader;
    private SqlDatabases follower;
    private List<SqlEntry> chunks;
    private long index;

    /** Delivers the first commit group at index 1, and builds the second on the leader. */
    @BeforeEach
    void open() throws Exception {
        leader = Replicas.open(directory.resolve("leader.db"));
        List<SqlEntry> first = Replicas.build(leader, 1, "CREATE TABLE t AS SELECT 'small' AS b");
        Replicas.apply(leader, first, 1);
        chunks = Replicas.build(leader, 2, "UPDATE t SET b = randomblob(" + LARGE + ")");
        assertThat(chunks).hasSize(3);
        follower = new SqlDatabases(
                directory.resolve("follower"),
                new Environment(
                        (entry, term, lost) -> lost.run(),
                        TimeUnit.SECONDS.toNanos(30),
                        TimeUnit.SECONDS.toNanos(30),
                        () -> 0,
                        () -> 0,
                        () -> null,
                        InMemoryMember.THREADS,
                        InMemoryMember::fail,
                        space,
                        () -> false,
                        SqlExtensions.NONE));
        follower.reconcile(Set.of(1L));
        deliver(first.get(0));
    }

    @AfterEach
    void close() {
        follower.close();
        leader.close();
    }

    @Test
    void groupTakesEffectOnceWithItsLastChunkDespiteDuplicates() throws Exception {
        deliverChunks(0, 0, 1, 0, 1);
        assertThat(length()).isEqualTo("5");

        deliverChunks(2, 2, 0, 1);

        assertThat(length()).isEqualTo(LARGE);
        assertThat(database().commitGroupCount()).isEqualTo(2);
        assertThat(follower.persist()).isEqualTo(index);
    }

    @Test
    void retainsLogFromFirstChunkAndReplaysItAfterRestart() throws Exception {
        follower.dispatched(++index); // an entry of the key-value store
        deliverChunks(0, 1);
        assertThat(follower.persist()).isEqualTo(2);

        follower.close();
        index = follower.begin(Map.of(1L, 1L), Set.of(1L), index);

        assertThat(index).as("the index after which the log is replayed").isEqualTo(1);
        follower.dispatched(++index);
        deliverChunks(0, 1, 2);
        assertThat(length()).isEqualTo(LARGE);
    }

    @Test
    void newTermReleasesLogOfIncompleteGroup() throws Exception {
        deliverChunks(0, 1);

        follower.termReached(2);

        assertThat(follower.persist()).isEqualTo(index);
        database().awaitWholeGroups(index);
        assertThat(length()).isEqualTo("5");
    }

    @Test
    void abandonmentReleasesLogOfIncompleteGroup() throws Exception {
        deliverChunks(0, 1);

        deliver(((PageChunk) chunks.get(0)).abandonment());

        assertThat(follower.persist()).isEqualTo(index);
        database().awaitWholeGroups(index);
        assertThat(length()).isEqualTo("5");
    }

    @Test
    void otherGroupWithSameSequenceReplacesIncompleteGroup() throws Exception {
        deliverChunks(0, 1);
        leader.close();
        leader = Replicas.open(directory.resolve("leader.db"));
        chunks = Replicas.build(leader, 3, "UPDATE t SET b = randomblob(1200001)");

        deliverChunks(0, 1, 2);

        assertThat(length()).isEqualTo("1200001");
        assertThat(follower.persist()).isEqualTo(index);
    }

    @Test
    void missingChunkMakesFollowerNeedSnapshot() throws Exception {
        deliverChunks(1);

        assertThatThrownBy(() -> deliverChunks(2)).isInstanceOf(SqlFailure.class);

        assertThat(follower.needingSnapshots()).containsExactly(1L);
    }

    @Test
    void snapshotWaitsForWholeGroup() throws Exception {
        deliverChunks(0);
        database().awaitWholeGroups(1); // the group begins after that index
        FutureTask<Long> snapshot = new FutureTask<>(() -> {
            database().awaitWholeGroups(2);
            return database().commitGroupCount();
        });
        Thread thread = new Thread(snapshot);
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }

        deliverChunks(1, 2);

        assertThat(snapshot.get()).isEqualTo(2);
    }

    @Test
    void snapshotReleasesLogOfGroupThatDidNotFitOnDisk() throws Exception {
        diskFull = true;
        deliverChunks(0, 1);
        assertThatThrownBy(() -> deliverChunks(2)).isInstanceOf(SqlFailure.class);
        assertThat(database().isPaused()).isTrue();
        assertThat(database().hasAllUnapplied()).isFalse();
        assertThat(follower.persist()).isEqualTo(1);

        diskFull = false;
        Replicas.apply(leader, chunks, index);
        Path snapshot = follower.stagingPath(1);
        leader.copyTo(snapshot);
        follower.renew(1, snapshot, index);

        assertThat(length()).isEqualTo(LARGE);
        assertThat(follower.persist()).isEqualTo(index);
    }

    private void deliverChunks(int... numbers) throws SqlFailure {
        for (int number : numbers) {
            deliver(chunks.get(number));
        }
    }

    private void deliver(SqlEntry entry) throws SqlFailure {
        follower.apply(entry, 100, ++index, 1);
        follower.dispatched(index);
        database().awaitApplied(index);
    }

    private SqlDatabase database() {
        return Objects.requireNonNull(follower.get(1));
    }

    private String length() throws SqlFailure {
        try (TransactionRunner session = database().session(() -> {})) {
            return TransactionRunnerTest.run(session, "SELECT length(b) FROM t");
        }
    }
}
