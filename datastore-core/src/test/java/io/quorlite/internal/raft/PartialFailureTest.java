package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.Impairment.Kind;
import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.replication.Member;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.Status;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a healthy quorum keeps serving while one member's disk, apply thread or peer port fails. */
@Full
@RealTime
@Timeout(180)
class PartialFailureTest {
    @TempDir
    Path directory;

    private final List<GatedDisk> disks =
            Stream.generate(GatedDisk::new).limit(4).toList();
    private Trio trio;

    @BeforeEach
    void create() throws IOException {
        trio = new Trio(directory, settings -> settings);
    }

    @AfterEach
    void stop() throws IOException {
        disks.forEach(GatedDisk::open);
        trio.close();
    }

    /** Starts the members, and returns the leader once all of them have applied a write. */
    private int start() throws IOException {
        for (Member member : trio.members()) {
            trio.start(member, trio.members(), disk((int) member.id()).disk());
        }
        trio.members().forEach(member -> trio.write((int) member.id(), "first on " + member.id()));
        return trio.leader();
    }

    private GatedDisk disk(int id) {
        return disks.get(id - 1);
    }

    private static int[] others(int id) {
        return new int[] {id % 3 + 1, (id + 1) % 3 + 1};
    }

    private void awaitImpairment(int id, Kind kind, long peerId) {
        Polling.await(
                kind + " on member " + id,
                () -> trio.raft(id).impairments().stream()
                        .anyMatch(each -> each.kind() == kind && each.peerId() == peerId));
    }

    @Test
    void leaderWithHungDiskHandsOverAndReturnsAsFollower() throws Exception {
        int stalled = start();
        int[] healthy = others(stalled);

        disk(stalled).shutWithVotes();
        trio.write(healthy[0], "hangs on the leader");

        trio.leader(healthy);
        trio.write(healthy[1], "after the handover");
        awaitImpairment(stalled, Kind.DISK_STALLED, 0);
        assertThat(trio.raft(stalled).status().isLeader()).isFalse();

        disk(stalled).open();
        trio.write(stalled, "after the recovery");
        assertThat(trio.replica(stalled).applied()).anyMatch(text -> text.startsWith("after the handover"));
        Polling.await("no impairment", () -> trio.raft(stalled).impairments().isEmpty());
    }

    /**
     * SOFAJRaft rejects leadership transfers until the change has finished, and the new voter never stores an entry.
     */
    @Test
    void leaderWithHungDiskHandsOverDuringConfigurationChange() throws Exception {
        int stalled = start();
        Member joining = Trio.newMember(4);
        trio.start(joining, List.of(), disk(4).disk());
        Polling.await(
                "connected", () -> !trio.raft(stalled).reach(List.of(joining)).isEmpty());
        disk(4).shut();
        Node node = Objects.requireNonNull(trio.raft(stalled).member()).node();
        node.getOptions().setCatchupMargin(0);
        node.addPeer(PeerIds.of(4), status -> {});
        assertThat(node.transferLeadershipTo(PeerIds.of(others(stalled)[0])).getErrorMsg())
                .contains("configuration");

        disk(stalled).shutWithVotes();
        trio.write(others(stalled)[0], "hangs on the leader");

        trio.write(trio.leader(others(stalled)), "after the handover");
    }

    @Test
    void arbiterKeepsLeadershipUntilTheOtherVotersDiskRecovers() throws Exception {
        int arbiter = start();
        int server = others(arbiter)[0];
        trio.raft(server).publishCandidacy(() -> new Candidacy(Rank.ORDINARY, Fitness.FIT, false, 0));
        disk(server).shutWithVotes();
        trio.write(arbiter, "hangs on the server");
        trio.raft(arbiter).publishCandidacy(() -> new Candidacy(Rank.ARBITER, Fitness.FIT, true, 0));
        long term = trio.raft(arbiter).status().term();

        awaitImpairment(server, Kind.DISK_STALLED, 0);
        trio.write(arbiter, "while the server is stalled");
        assertThat(trio.raft(arbiter).status().term()).isEqualTo(term);

        disk(server).open();
        Polling.await("the server leads", () -> trio.raft(server).status().isLeader());
    }

    @Test
    void leadershipStaysIfAllDisksHang() throws Exception {
        int leader = start();
        long term = trio.raft(leader).status().term();

        disks.forEach(GatedDisk::shut);
        CompletableFuture<Long> write = trio.replica(leader).propose(trio.raft(leader), "waits for the disks");
        Polling.await(
                "a long stall",
                () -> trio.raft(leader).impairments().stream()
                        .anyMatch(each -> each.age().toSeconds() >= 4));
        disks.forEach(GatedDisk::open);

        write.get(60, TimeUnit.SECONDS);
        assertThat(trio.raft(leader).status().term()).isEqualTo(term);
    }

    @Test
    void followerWithHungDiskReportsItsStatusAcrossAnElection() throws Exception {
        int leader = start();
        int stalled = others(leader)[0];
        int next = others(leader)[1];

        disk(stalled).shutWithVotes();
        trio.write(leader, "hangs on one follower");
        trio.raft(leader).transferLeadership(next).get(60, TimeUnit.SECONDS);
        Polling.await("the write of the new term hangs too", () -> disk(stalled).waiting() == 2);

        trio.write(next, "in the new term");
        assertThat(CompletableFuture.supplyAsync(trio.raft(stalled)::status)).succeedsWithin(Duration.ofSeconds(60));
        awaitImpairment(stalled, Kind.DISK_STALLED, 0);
    }

    @Test
    void leaderWithHungApplyThreadHandsOver() throws Exception {
        int stalled = start();

        trio.replica(stalled).pause();
        try {
            trio.write(others(stalled)[0], "hangs on the leader");

            trio.write(trio.leader(others(stalled)), "after the handover");
            awaitImpairment(stalled, Kind.APPLY_STALLED, 0);
        } finally {
            trio.replica(stalled).resume();
        }
        trio.write(stalled, "after the recovery");
    }

    @Test
    void followersWriteAndReadThroughLeaderWhosePortIsClosed() throws Exception {
        trio.listenOn(1, Trio.newMember(1).peerAddress()); // the others know another port
        Member closed = trio.members().get(0);
        trio.start(closed, trio.members());
        trio.start(2);
        trio.start(3);
        Polling.await("member 1 leads", () -> {
            int leader = trio.leader();
            var unused = trio.raft(leader).transferLeadership(1);
            return leader == 1;
        });

        for (int follower : others(1)) {
            trio.write(follower, "through " + follower);
            trio.raft(follower).readBarrier().get(60, TimeUnit.SECONDS);
            awaitImpairment(follower, Kind.PORT_BLOCKED, 1);
        }
        assertThat(trio.leader()).isEqualTo(1);
    }

    @Test
    void formerLeaderWithMostUncommittedBytesAcceptsNextLeadersEntries() throws Exception {
        try (FaultyNetwork network = new FaultyNetwork(1)) {
            for (Member member : trio.members()) {
                trio.start(member, trio.members(), disk((int) member.id()).environment(network));
            }
            int old = trio.leader();
            trio.write(old, "first");
            for (int other : others(old)) {
                network.cut(old, other);
            }
            byte[] entry = "x".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);

            for (int i = 0; i < 64; i++) {
                trio.raft(old).propose(entry, RaftReplication.IGNORE_OUTCOME);
            }
            trio.write(trio.leader(others(old)), "in the next term");

            network.heal();

            trio.write(old, "after the truncation");
        }
    }

    @Test
    void compactsLogThatEndsWithConfigurationEntry() throws Exception {
        trio = new Trio(directory, settings -> settings.logTailEntries(0));
        int leader = start();
        Node node = Objects.requireNonNull(trio.raft(leader).member()).node();
        CompletableFuture<Status> removed = new CompletableFuture<>();
        node.removePeer(PeerIds.of(others(leader)[0]), removed::complete);
        assertThat(removed.get(60, TimeUnit.SECONDS).isOk()).isTrue();

        assertThat(trio.raft(leader).compactLog()).succeedsWithin(Duration.ofSeconds(60));
    }
}
