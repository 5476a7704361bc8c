package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.raft.snapshot.SnapshotStagingFile;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@RealTime
@SafetyVerdict
class RaftReplicationAloneTest {
    private static final Member SELF = new Member(7, "seven", new PeerAddress("127.0.0.1", 0), false);

    @TempDir
    Path directory;

    @Test
    void appliesProposalsInOrder() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            List<CompletableFuture<Long>> all = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                all.add(replica.propose(raft, "entry " + i));
            }

            long last = 0;
            for (CompletableFuture<Long> each : all) {
                long index = each.get(60, TimeUnit.SECONDS);
                assertThat(index).isGreaterThan(last);
                last = index;
            }
            assertThat(replica.applied()).hasSize(500);
            // The leader's first entry of the term may come after all proposals if they were faster.
            assertThat(raft.readBarrier().get(60, TimeUnit.SECONDS))
                    .isBetween(last, last + 1)
                    .isEqualTo(replica.appliedIndex());
            assertThat(raft.status().role()).isEqualTo(ReplicationStatus.Role.LEADER);
            assertThat(raft.status().leaderId()).isEqualTo(7);
            assertThat(replica.members).extracting(Member::name).isSubsetOf("seven");
            assertThat(raft.members()).extracting(Member::id).containsExactly(7L);
        }
    }

    @Test
    void canFetchSnapshotOnlyIfAnotherVoterExists() {
        for (boolean learner : List.of(true, false)) {
            Member other = new Member(8, "eight", new PeerAddress("127.0.0.1", 0), learner);
            try (RaftReplication raft = new RaftReplication(config().networked(true)
                    .initialMembers(List.of(SELF, other))
                    .build())) {
                assertThat(raft.canFetchDatabase()).isNotEqualTo(learner);
            }
        }
    }

    @Test
    void restartAppliesOnlyEntriesMissingFromDatabase() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            for (int i = 0; i < 20; i++) {
                replica.propose(raft, "entry " + i).get(60, TimeUnit.SECONDS);
            }
        }
        cutDatabase(10); // simulates a power failure that loses the database's newest commits

        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            Polling.await(
                    "leader",
                    () -> replica.events.contains("gained " + raft.status().term()));

            assertThat(replica.applied()).hasSize(20).startsWith("entry 0").endsWith("entry 19");
            replica.propose(raft, "after").get(60, TimeUnit.SECONDS);
            assertThat(replica.applied()).hasSize(21);
        }
    }

    @Test
    void startupClearsStagingExceptResumableDownload() throws Exception {
        Path staging = Files.createDirectories(directory.resolve("staging"));
        Path former = Files.createDirectories(directory.resolve("raft").resolve("staging"));
        Path kept = Files.write(staging.resolve(SnapshotStagingFile.NAME), new byte[1]);
        Files.write(staging.resolve("copy-1"), new byte[1]);
        Files.write(former.resolve("copy-2"), new byte[1]);
        Files.write(former.resolve(SnapshotStagingFile.NAME), new byte[1]);

        try (FileReplica replica = replica();
                RaftReplication raft =
                        started(replica, config().staging(staging).build())) {
            assertThat(raft.members()).hasSize(1);
        }

        assertThat(staging).isDirectoryContaining(kept::equals).isDirectoryNotContaining("glob:**copy-1");
        assertThat(former).doesNotExist();
    }

    @Test
    void restartDoesNotReadAppliedEntriesFromDisk() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            List<CompletableFuture<Long>> all = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                all.add(replica.propose(raft, "entry " + i));
            }
            CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0])).get(60, TimeUnit.SECONDS);
        }

        CountingDisk disk = new CountingDisk();
        RaftEnvironment ports = new RaftEnvironment(disk.disk(), PeerTransport::new, UnaryOperator.identity());
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, new RaftReplication(config().build(), ports))) {
            replica.propose(raft, "after").get(60, TimeUnit.SECONDS);

            assertThat(replica.applied()).hasSize(1_001);
            assertThat(disk.reads()).isLessThan(100); // a replay would read each of the 1,000 entries
        }
    }

    @Test
    void truncatesTornLogTail() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            replica.propose(raft, "kept").get(60, TimeUnit.SECONDS);
        }
        Path segment = lastSegment();
        long end = endOfData(segment);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(end);
            file.write(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13}); // not a valid record
        }

        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            replica.propose(raft, "more").get(60, TimeUnit.SECONDS);

            assertThat(replica.applied()).containsExactly("kept", "more");
        }
    }

    @Test
    void compactedLogIsNotNeededAtRestart() throws Exception {
        RaftConfig config =
                config().logTailEntries(0).snapshotEntries(1_000_000).build();
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            for (int i = 0; i < 50; i++) {
                replica.propose(raft, "entry " + i + " " + "x".repeat(1_000)).get(60, TimeUnit.SECONDS);
            }
            raft.compactLog().get(60, TimeUnit.SECONDS);
            replica.propose(raft, "after").get(60, TimeUnit.SECONDS);
            raft.compactLog().get(60, TimeUnit.SECONDS);
            raft.compactLog().get(60, TimeUnit.SECONDS);
        }
        assertThat(directory.resolve("raft/snapshot")).exists();

        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            replica.propose(raft, "last").get(60, TimeUnit.SECONDS);
            assertThat(replica.applied()).hasSize(52).endsWith("after", "last");
            assertThat(replica.installs).isZero();
        }
    }

    /** A compaction may be requested while an automatic snapshot record is in progress. */
    @Test
    void concurrentCompactionsBothSucceed() throws Exception {
        RaftConfig config = config().logTailEntries(0).build();
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            replica.propose(raft, "entry").get(60, TimeUnit.SECONDS);

            CompletableFuture<Void> first = raft.compactLog();
            CompletableFuture<Void> second = raft.compactLog();

            first.get(60, TimeUnit.SECONDS);
            second.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void compactionDuringAutomaticRecordKeepsLogTail() throws Exception {
        RaftConfig config = config().logTailEntries(20).snapshotEntries(20).build();
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            replica.recordGate = new CompletableFuture<>();
            for (int i = 0; i < 20; i++) {
                replica.propose(raft, "entry " + i).get(60, TimeUnit.SECONDS);
            }
            Polling.await("the automatic record", () -> replica.recordIndex > 0);
            long automatic = replica.recordIndex;
            replica.propose(raft, "after the record").get(60, TimeUnit.SECONDS);

            CompletableFuture<Void> compacted = raft.compactLog();
            replica.recordGate.complete(true);
            compacted.get(60, TimeUnit.SECONDS);

            assertThat(replica.recordIndex)
                    .as("a second record would drop the tail")
                    .isEqualTo(automatic);
        }
    }

    @Test
    void writesSnapshotRecordAutomaticallyAfterEnoughEntries() throws Exception {
        RaftConfig config = config().logTailEntries(5).snapshotEntries(10).build();
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            Polling.await("record", () -> {
                replica.propose(raft, "entry " + System.nanoTime()).join();
                return Files.exists(directory.resolve("raft/snapshot"));
            });
        }
    }

    /** Large entries would fill the disk before the entry count is reached. */
    @Test
    void writesSnapshotRecordAutomaticallyAfterEnoughBytes() throws Exception {
        RaftConfig config = config().logSegmentBytes(1 << 16).build();
        String large = "x".repeat(1 << 15);
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            for (int i = 0; i < 7; i++) {
                replica.propose(raft, large).get(60, TimeUnit.SECONDS);
            }
            assertThat(directory.resolve("raft/snapshot")).doesNotExist();
            Polling.await("record", () -> {
                replica.propose(raft, large).join();
                return Files.exists(directory.resolve("raft/snapshot"));
            });
            assertThat(replica.appliedIndex()).isLessThan(config.snapshotEntries());
        }
    }

    @Test
    void rejectsDatabaseThatLacksCompactedEntries() throws Exception {
        RaftConfig config = config().logTailEntries(0).build();
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config)) {
            replica.propose(raft, "a").get(60, TimeUnit.SECONDS);
            raft.compactLog().get(60, TimeUnit.SECONDS);
        }
        Files.delete(directory.resolve("db/entries"));

        try (FileReplica replica = replica();
                RaftReplication raft = new RaftReplication(config)) {
            assertThatThrownBy(() -> raft.start(replica))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageContaining("database was replaced or lost");
        }
    }

    @Test
    void failsToStartIfLogWasLost() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            replica.propose(raft, "a").get(60, TimeUnit.SECONDS);
        }
        try (Stream<Path> files = Files.list(directory.resolve("raft/log"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }

        try (FileReplica replica = replica();
                RaftReplication raft = new RaftReplication(config().build())) {
            assertThatThrownBy(() -> raft.start(replica)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void applyFailureStopsMemberPermanently() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft = started(replica, config().build())) {
            replica.propose(raft, "good").get(60, TimeUnit.SECONDS);
            replica.failOn = "bad";

            CompletableFuture<Long> bad = replica.propose(raft, "bad");
            Polling.await("fatal", () -> replica.fatal != null);
            CompletableFuture<Long> after = replica.propose(raft, "after");

            assertThat(replica.fatal).hasMessageContaining("told to fail");
            assertThatThrownBy(() -> after.get(60, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("STOPPED");
            assertThat(raft.readBarrier()).isCompletedExceptionally();
            assertThat(raft.status().role()).isEqualTo(ReplicationStatus.Role.STOPPED);
            assertThat(replica.applied()).containsExactly("good");
            assertThat(bad.isDone() && !bad.isCompletedExceptionally()).isFalse();
        }
    }

    @Test
    void rejectsInvalidProposals() throws Exception {
        try (FileReplica replica = replica();
                RaftReplication raft =
                        started(replica, config().entryBytesMax(100).build())) {
            CompletableFuture<Long> tooLarge = replica.propose(raft, "x".repeat(101));

            assertThatThrownBy(tooLarge::get).hasMessageContaining("TOO_LARGE");
            assertThatThrownBy(() -> replica.propose(raft, "")).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(
                            () -> raft.changeMember(new MemberChange.Remove(7)).get())
                    .hasCauseInstanceOf(ReplicationException.class);
            assertThat(new String(raft.askLeader("why".getBytes()).get())).isEqualTo("answer to why");
        }
    }

    private RaftConfig.Builder config() {
        return RaftConfig.builder(directory.resolve("raft"), 1, SELF).logSegmentBytes(1 << 20);
    }

    private FileReplica replica() throws IOException {
        return new FileReplica(directory.resolve("db/entries"));
    }

    private static RaftReplication started(FileReplica replica, RaftConfig config) throws IOException {
        return started(replica, new RaftReplication(config));
    }

    private static RaftReplication started(FileReplica replica, RaftReplication raft) throws IOException {
        raft.start(replica);
        Polling.await("leader", () -> raft.status().isLeader() && raft.status().leaderId() == 7);
        return raft;
    }

    private void cutDatabase(int entries) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("db/entries").toFile(), "rw")) {
            for (int i = 0; i < entries; i++) {
                file.readLong();
                file.readLong();
                file.skipBytes(file.readInt());
            }
            file.setLength(file.getFilePointer());
        }
    }

    private Path lastSegment() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("raft/log"))) {
            return files.filter(f -> f.toFile().length() > 4_096)
                    .sorted()
                    .reduce((a, b) -> b)
                    .orElseThrow();
        }
    }

    private static long endOfData(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return (end + 7L) / 8 * 8;
    }
}
