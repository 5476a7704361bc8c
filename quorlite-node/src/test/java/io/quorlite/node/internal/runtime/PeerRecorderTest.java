package io.quorlite.node.internal.runtime;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.Peers.Peer;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class PeerRecorderTest {
    private static final long NEVER = TimeUnit.HOURS.toMillis(1);
    private static final long SECOND_ID = 2;
    private static final Peers NONE = new Peers("", List.of());

    @TempDir
    Path temp;

    private final List<Peers> written = new CopyOnWriteArrayList<>();
    private GrowingCluster cluster;
    private MemberStore first;

    @BeforeEach
    void found() throws Exception {
        cluster = new GrowingCluster(temp, settings -> {});
        first = cluster.start("first");
        await("the member's own records", () -> first.system().list("version/").size() == 2);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Peers peers(Peer... others) {
        return new Peers(NodeRecord.hex(first.status().clusterId()), List.of(others));
    }

    private Peer second(@Nullable String admin) {
        return new Peer(
                NodeRecord.hex(SECOND_ID), "second", cluster.address("second").toString(), admin);
    }

    private void register(String admin) throws Exception {
        get(first.system()
                .commit(SystemTxn.put(
                        NodeRecord.recordName(SECOND_ID), new NodeRecord("second", admin, "1", null).encode())));
    }

    @Test
    void writesAfterChangeOfSystemRecordsWithoutPoll() throws Exception {
        cluster.addLearner("second", SECOND_ID);
        try (PeerRecorder unused = PeerRecorder.start(first, NONE, written::add, NEVER, NEVER)) {
            await("the first write", () -> written.contains(peers(second(null))));

            register("127.0.0.1:1");

            await("the admin address", () -> written.contains(peers(second("127.0.0.1:1"))));
        }
        assertThat(written).hasSize(2);
    }

    @Test
    void closeWritesChangeThatIsStillPending() throws Exception {
        cluster.addLearner("second", SECOND_ID);
        AtomicBoolean failing = new AtomicBoolean(true);
        CountDownLatch failed = new CountDownLatch(1);
        Thread closer = Thread.currentThread();
        PeerRecorder.Output output = peers -> {
            if (failing.get() || Thread.currentThread().equals(closer)) {
                failed.countDown();
                throw new IOException("injected");
            }
            written.add(peers);
        };
        await("the new member's release", () -> first.version().of(SECOND_ID).isPresent());
        try (PeerRecorder unused = PeerRecorder.start(first, NONE, output, NEVER, NEVER)) {
            failed.await();
            failing.set(false);
        }
        assertThat(written).containsExactly(peers(second(null)));
    }

    /** Blocks like a file on a hung disk: neither an interrupt nor closing ends the system call. */
    private static final class HungChannel extends AbstractInterruptibleChannel {
        private final CompletableFuture<Void> writing = new CompletableFuture<>();
        private final CompletableFuture<Void> closing = new CompletableFuture<>();
        private final CompletableFuture<Void> diskResponds =
                new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MINUTES);

        void write() throws IOException {
            begin();
            writing.complete(null);
            diskResponds.join();
            end(false);
        }

        @Override
        protected void implCloseChannel() {
            closing.complete(null);
            diskResponds.join();
        }
    }

    @Test
    void closeAbortsWriteThatHangsWithoutWaitingForDisk() throws Exception {
        HungChannel channel = new HungChannel();
        try {
            PeerRecorder recorder = PeerRecorder.start(first, NONE, peers -> channel.write(), NEVER, 10);
            try (recorder) {
                get(channel.writing);
            }
            get(channel.closing);
            recorder.close();
            register("127.0.0.1:1"); // the apply thread calls the closed recorder
            assertThat(channel.diskResponds).isNotDone();
        } finally {
            channel.diskResponds.complete(null);
        }
    }

    @Test
    void keepsCachedAdminAddressUntilMemberHasRecord() throws Exception {
        cluster.addLearner("second", SECOND_ID);
        try (PeerRecorder recorder =
                PeerRecorder.start(first, peers(second("127.0.0.1:1")), written::add, NEVER, NEVER)) {
            assertThat(recorder.current()).isEqualTo(peers(second("127.0.0.1:1")));

            register("127.0.0.1:2");
        }
        assertThat(written).containsExactly(peers(second("127.0.0.1:2")));
    }

    @Test
    void memberOutsideConfigurationKeepsCachedPeers() throws Exception {
        MemberStore joining = cluster.invite("third", 3);
        Peers cached = peers(new Peer(NodeRecord.hex(1), "first", "127.0.0.1:1", "127.0.0.1:2"));
        try (PeerRecorder recorder = PeerRecorder.start(joining, cached, written::add, NEVER, NEVER)) {
            assertThat(recorder.current()).isEqualTo(cached);
        }
        assertThat(written).isEmpty();
    }

    @Test
    void memberOutsideConfigurationAddsNewMembersToCachedPeers() throws Exception {
        Peer third = new Peer(NodeRecord.hex(3), "third", "127.0.0.1:3", "127.0.0.1:4");
        List<Member> members = List.of(new Member(SECOND_ID, "second", cluster.address("second"), false));
        register("127.0.0.1:1");

        assertThat(Peers.of(first, members, peers(third))).isEqualTo(peers(third, second("127.0.0.1:1")));
        assertThat(Peers.of(first, members, peers(second(null)))).isEqualTo(peers(second("127.0.0.1:1")));
        assertThat(Peers.of(first, members, peers(second("127.0.0.1:2")))).isEqualTo(peers(second("127.0.0.1:2")));
    }

    @Test
    void formerMemberWithSameNameHidesNoAdminAddress() {
        Peer former = new Peer(NodeRecord.hex(9), "second", "127.0.0.1:3", "127.0.0.1:2");

        assertThat(peers(second("127.0.0.1:1"), former).adminAddresses().values())
                .containsExactly(PeerAddress.parse("127.0.0.1:1"), PeerAddress.parse("127.0.0.1:2"));
    }

    /** A stopped or failed store lists its initial members, which for a founder is the founder alone. */
    @Test
    void founderKeepsPeersAfterItsStoreHasStopped() throws Exception {
        cluster.addLearner("second", SECOND_ID);
        try (PeerRecorder unused = PeerRecorder.start(first, peers(second(null)), written::add, NEVER, NEVER)) {
            cluster.stop("first");
        }
        assertThat(written).isEmpty();
    }

    @Test
    void joiningMemberNeitherUsesPeersOfEarlierClusterNorDeclaresItselfAlone() throws Exception {
        MemberStore joining = cluster.invite("third", 3);
        Peers earlier = new Peers(NodeRecord.hex(7), List.of(new Peer(NodeRecord.hex(1), "old", "127.0.0.1:1", null)));
        try (PeerRecorder recorder = PeerRecorder.start(joining, earlier, written::add, NEVER, NEVER)) {
            assertThat(recorder.current()).isEqualTo(peers());
        }
        assertThat(written).isEmpty();
    }

    @Test
    void nodeWithoutCaGetsFileOnlyAfterItHasPeer() throws Exception {
        DataFolder folder = new DataFolder(cluster.directory("first"));
        PeerRecorder.start(folder, first, false).close();
        assertThat(Peers.read(folder)).isEqualTo(NONE);

        try (PeerRecorder unused = PeerRecorder.start(folder, first, false)) {
            cluster.addLearner("second", SECOND_ID);
            await("the file", () -> Peers.read(folder).equals(peers(second(null))));
        }
    }

    @Test
    void nodeWithoutCaDeletesFileAfterLosingLastPeer() throws Exception {
        DataFolder folder = new DataFolder(cluster.directory("first"));
        peers(second(null)).write(folder);

        PeerRecorder.start(folder, first, false).close();

        await("the deletion", () -> !Files.exists(file()));
    }

    @Test
    void singleNodeWithoutCaDeletesCorruptFile() throws Exception {
        Files.writeString(file(), "corrupt");

        PeerRecorder.start(new DataFolder(cluster.directory("first")), first, false)
                .close();

        await("the deletion", () -> !Files.exists(file()));
    }

    @Test
    void replacesFileThatCannotBeRead() throws Exception {
        cluster.addLearner("second", SECOND_ID);
        DataFolder folder = new DataFolder(cluster.directory("first"));
        // Reading a directory fails for every user, and a rename can replace the link.
        Files.createSymbolicLink(file(), Files.createDirectory(temp.resolve("directory")));

        try (PeerRecorder unused = PeerRecorder.start(folder, first, false)) {
            await("a readable file", () -> Files.isRegularFile(file()));
        }
        assertThat(Peers.read(folder)).isEqualTo(peers(second(null)));
    }

    private Path file() {
        return cluster.directory("first").resolve("peers");
    }
}
