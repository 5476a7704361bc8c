package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that start from a copy or an older image of their directory. */
@Full
@RealTime
@SafetyVerdict
@Timeout(180)
class CopiedMemberTest {
    @TempDir
    Path directory;

    @TempDir
    Path image;

    private Trio trio;
    private Trio copies;
    private UnaryOperator<RaftConfig.Builder> settings = UnaryOperator.identity();

    @BeforeEach
    void start() throws IOException {
        trio = new Trio(directory, builder -> settings.apply(builder));
        copies = new Trio(image, builder -> builder);
        trio.startAll().write(3, "seen by all");
        trio.stop(3);
        copy(directory, image);
    }

    @AfterEach
    void stop() throws IOException {
        copies.close();
        trio.close();
    }

    private static void copy(Path from, Path to) throws IOException {
        for (String name : List.of("raft3", "db3")) {
            Directories.copy(from.resolve(name), to.resolve(name));
        }
    }

    /** Starts the copy of member 3, which keeps the member's address but listens elsewhere, as on another host. */
    private void startCopy() throws IOException {
        copies.listenOn(3, copies.members().get(2).peerAddress());
        copies.start(trio.members().get(2), trio.members());
    }

    /**
     * Starts member 3, and returns a transport that continues that run's handshakes without a Raft node. SOFAJRaft
     * allows only one node for each member in a JVM.
     */
    private PeerTransport runWithoutRaft(Trio owner) throws IOException {
        List<PeerTransport> continued = new ArrayList<>();
        RaftEnvironment.Transports both = (config, book, admission) -> {
            PeerTransport transport = new PeerTransport(config, book, admission);
            transport.handle(PeerKinds.INCARNATIONS, (from, theirs, reply) -> reply.send(admission.incarnations()));
            continued.add(transport);
            return new PeerTransport(config, book, admission);
        };
        owner.start(
                trio.members().get(2),
                trio.members(),
                new RaftEnvironment(Disk.local(), both, RaftEnvironment.REAL.timers()));
        owner.write(3, "by the first run");
        owner.stop(3);
        PeerTransport transport = continued.get(0);
        transport.start();
        transport.keepConnected(List.of(1L, 2L));
        Polling.await("connections", () -> transport.isConnected(1) && transport.isConnected(2));
        return transport;
    }

    private boolean isConnected(int from, int to) {
        var transport = trio.raft(from).transport();
        return transport != null && transport.isConnected(to);
    }

    @Test
    void copyBesideItsOriginalStopsAndNeverTakesItsPlace() throws Exception {
        try (PeerTransport original = runWithoutRaft(trio)) {
            Polling.await("connections", () -> isConnected(1, 3) && isConnected(2, 3));
            try {
                startCopy();
                Polling.await("the copy stops", () -> copies.replica(3).fatal != null);
                assertThat(copies.replica(3).fatal).hasMessageContaining("second copy of member n3");
            } catch (IOException stoppedDuringStart) {
                assertThat(stoppedDuringStart).cause().hasMessageContaining("second copy of member n3");
            }
            copies.replica(3).fatal = null;
            copies.stop(3);
            assertThat(copies.replica(3).applied()).noneMatch(text -> text.startsWith("by the first run"));
            assertThat(original.isConnected(1)).isTrue();
        }

        assertThatThrownBy(this::startCopy).hasMessageContaining("second copy of member n3");
        trio.start(3);
        trio.write(3, "still the member");
    }

    @Test
    void originalThatReturnsAtItsAddressDisplacesTheCopy() throws Exception {
        copies.listenOn(3, copies.members().get(2).peerAddress());
        try (PeerTransport unusedCopy = runWithoutRaft(copies)) {
            trio.start(3);

            Polling.await("the copy is marked", () -> Files.exists(image.resolve("raft3/duplicate")));
            trio.write(3, "original");
        }
        copies.replica(3).fatal = null;
        assertThat(directory.resolve("raft3/duplicate")).doesNotExist();
    }

    @Test
    void newAddressCountsOnlyAfterAnotherMemberHasConfirmedIt() throws Exception {
        PeerAddress address = copies.members().get(2).peerAddress();
        Member moved = new Member(3, "n3", address, false);
        new StoppedMember(image.resolve("raft3"), trio.members().get(2), trio.members()).move(Map.of(3L, address));
        copies.start(moved, trio.members());

        trio.leader(1, 2);
        for (long end = System.nanoTime() + Duration.ofSeconds(1).toNanos(); System.nanoTime() - end < 0; ) {
            trio.write(1, "unconfirmed");
        }
        assertThat(copies.replica(3).applied()).noneMatch(text -> text.startsWith("unconfirmed"));

        trio.stop(1);
        new StoppedMember(directory.resolve("raft1"), trio.members().get(0), trio.members()).move(Map.of(3L, address));
        trio.start(1);

        copies.write(3, "confirmed");
        Polling.await("the address is published", () -> Files.notExists(image.resolve("raft3/moves")));
        Polling.await("member 2 dials the new address", () -> isConnected(2, 3));
    }

    @Test
    void peerThatMissedAMoveAcceptsTheMovedMemberAfterItsAppliedIndexHasGoneBack() throws Exception {
        PeerAddress address = copies.members().get(2).peerAddress();
        Member moved = new Member(3, "n3", address, false);
        trio.write(2, "applied only by the peer");
        trio.stop(2);
        trio.stop(1);
        new StoppedMember(directory.resolve("raft1"), trio.members().get(0), trio.members()).move(Map.of(3L, address));
        new StoppedMember(image.resolve("raft3"), trio.members().get(2), trio.members()).move(Map.of(3L, address));
        trio.start(1);
        copies.start(moved, trio.members());
        copies.write(3, "moved");
        Polling.await("the address is published", () -> Files.notExists(image.resolve("raft3/moves")));
        trio.stop(1);
        copies.stop(3);
        Files.copy(directory.resolve("db3/entries"), image.resolve("db3/entries"), StandardCopyOption.REPLACE_EXISTING);

        trio.start(2);
        copies.start(moved, trio.members());

        copies.write(3, "with the peer");
    }

    @Test
    void directoryAtAFormerAddressIsRejectedDespiteALongUncommittedTail() throws Exception {
        trio.start(3);
        Polling.await("member 3 leads", () -> {
            var unused = trio.raft(trio.leader()).transferLeadership(3);
            return trio.raft(3).isLeader();
        });
        trio.write(3, "committed");
        trio.cutOff(3);
        for (int i = 0; i < 100; i++) {
            var unused = trio.replica(3).propose(trio.raft(3), "uncommitted " + i);
        }
        Polling.await("a long tail", () -> trio.raft(3).status().lastIndex() > 50);
        trio.stop(3);
        copies.wipe(3);
        copy(directory, image);
        PeerAddress address = copies.members().get(2).peerAddress();
        new StoppedMember(image.resolve("raft3"), trio.members().get(2), trio.members()).move(Map.of(3L, address));
        trio.stop(1);
        new StoppedMember(directory.resolve("raft1"), trio.members().get(0), trio.members()).move(Map.of(3L, address));
        trio.start(1);
        copies.start(new Member(3, "n3", address, false), trio.members());
        copies.write(3, "moved");
        Polling.await("member 2 dials the new address", () -> isConnected(2, 3));
        copies.stop(3);
        Polling.await("no connection", () -> !isConnected(1, 3) && !isConnected(2, 3));

        trio.start(3);
        for (long end = System.nanoTime() + Duration.ofSeconds(3).toNanos(); System.nanoTime() - end < 0; ) {
            trio.write(1, "unconfirmed");
            assertThat(isConnected(3, 1) || isConnected(3, 2)).isFalse();
        }
    }

    @Test
    void rolledBackVoterDoesNotElectMemberThatLacksAnAcknowledgedWrite() throws Exception {
        trio.start(3);
        trio.write(3, "after the image");
        trio.stop(2);
        trio.write(1, "acknowledged");
        trio.stop(3);
        trio.stop(1);
        trio.wipe(3);
        copy(image, directory);

        // member 1 has the write, but the other two time out first
        settings = builder -> builder.electionTimeout(Duration.ofSeconds(3));
        trio.start(1);
        settings = UnaryOperator.identity();
        trio.start(2);
        trio.start(3);

        trio.write(3, "later");
        assertThat(trio.replica(3).applied()).anyMatch(text -> text.startsWith("acknowledged"));
    }

    @Test
    void memberStopsIfARolledBackQuorumHasRepeatedItsTerm() throws Exception {
        trio.stop(2);
        trio.stop(1);
        for (String name : List.of("raft2", "db2")) {
            Directories.copy(directory.resolve(name), image.resolve(name));
        }
        trio.startAll().write(1, "acknowledged");
        for (int id = 1; id <= 3; id++) {
            trio.stop(id);
        }
        trio.wipe(2);
        trio.wipe(3);
        for (String name : List.of("raft2", "db2", "raft3", "db3")) {
            Directories.copy(image.resolve(name), directory.resolve(name));
        }
        trio.start(2);
        trio.start(3);
        for (int i = 0; i < 5; i++) {
            trio.write(2, "after the rollback " + i);
        }

        try {
            trio.start(1);
        } catch (IOException stoppedWhileStarting) {
            assertThat(stoppedWhileStarting).hasStackTraceContaining("has lost committed writes");
            trio.replica(1).fatal = null;
            return; // the start throws an early error instead of reporting it to the replica
        }

        // If an election has needed a second round, member 1 may have the higher term, and then the others stop.
        List<FileReplica> replicas = List.of(trio.replica(1), trio.replica(2), trio.replica(3));
        Polling.await("one history stops", () -> replicas.stream().anyMatch(replica -> replica.fatal != null));
        for (int id = 1; id <= 3; id++) {
            trio.raft(id).close();
        }
        for (FileReplica replica : replicas) {
            if (replica.fatal != null) {
                assertThat(replica.fatal).hasMessageContaining("has lost committed writes");
                replica.fatal = null;
            }
        }
    }
}
