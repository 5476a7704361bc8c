package io.quorlite.agent.etcd.takeover;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.peer.PeerServer;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.etcdformat.DatabaseFixture;
import io.quorlite.internal.etcdformat.WalFixture;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes over small generated etcd directories, with the members talking over loopback. */
class TakeoverTest {
    private static final long CLUSTER = -42;
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Closeable> servers = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private List<Integer> ports = List.of();

    @TempDir
    Path folder;

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        threads.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS);
        for (Closeable server : servers) {
            server.close();
        }
    }

    /** Creates the directories of a cluster whose members have applied the log up to these indexes. */
    private void cluster(long... applied) throws IOException {
        ports = FreePorts.draw(applied.length);
        for (int id = 1; id <= applied.length; id++) {
            members.add(
                    "{'id':%d,'name':'m%d','peerURLs':['http://127.0.0.1:%d']}".formatted(id, id, ports.get(id - 1)));
        }
        for (int id = 1; id <= applied.length; id++) {
            write(id, applied[id - 1], applied[id - 1]);
        }
    }

    /** Writes etcd's files. The revision equals the applied index. */
    private void write(int id, long applied, long committed) throws IOException {
        DatabaseFixture.write(etcd(id).database(), applied, applied, members);
        new WalFixture(CLUSTER, id)
                .entries(4, 1, committed, WalFixture.PUT)
                .commit(4, committed)
                .write(etcd(id).wal());
        Files.setLastModifiedTime(etcd(id).database(), FileTime.fromMillis(applied));
    }

    private EtcdDirectory etcd(int id) {
        return new EtcdDirectory(folder.resolve("m" + id), folder.resolve("wal" + id));
    }

    private EtcdPeerPort takeOver(int id, Duration absence) throws IOException {
        EtcdPeerPort port =
                new EtcdPeerPort(List.of(new InetSocketAddress("127.0.0.1", ports.get(id - 1))), null, null, false);
        Takeover.run(
                etcd(id),
                new HttpPeers(port.client(), port.routes(), () -> PeerServer.start(port)),
                new MemberTakeover.Timing(Duration.ofMillis(10), absence, LIMIT, Duration.ZERO));
        return port;
    }

    /** Runs a takeover in the background, and then serves the peer port as the datastore would. */
    private Future<Closeable> begin(int id) {
        return threads.submit(() -> {
            PeerServer server = PeerServer.start(takeOver(id, LIMIT));
            return (Closeable) server::close;
        });
    }

    private void takeOverAll() throws Exception {
        List<Future<Closeable>> running = new ArrayList<>();
        for (int id = 1; id <= ports.size(); id++) {
            running.add(begin(id));
        }
        for (Future<Closeable> member : running) {
            servers.add(member.get(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private void assertRefuses(int id, String reason) {
        assertThatThrownBy(() -> takeOver(id, LIMIT))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining(reason);
    }

    private long revision(int id) throws IOException {
        try (StoppedDirectory directory = StoppedDirectory.open(etcd(id).root())) {
            return directory.revision();
        }
    }

    @Test
    void singleMemberKeepsHistoryRevisionsAndLeases() throws Exception {
        cluster(5);
        takeOver(1, LIMIT);

        MemberIdentity identity;
        try (StoppedDirectory directory = StoppedDirectory.open(etcd(1).root())) {
            identity = directory.identity();
        }
        assertThat(identity.clusterId()).isEqualTo(CLUSTER);
        assertThat(identity.memberId()).isEqualTo(1);
        try (MemberStore store = MemberStore.open(DatastoreConfig.builder(etcd(1).root())
                .name(identity.name())
                .clusterToken(identity.clusterToken())
                .build())) {
            assertThat(store.put(Op.Put.of(Bytes.utf8("new"), KEY)).get().revision())
                    .isEqualTo(6);
            assertThat(store.range(Op.Range.of(KeyRange.single(KEY), 3, 0), ReadLevel.LINEARIZABLE)
                            .get()
                            .kvs())
                    .extracting(kv -> kv.value())
                    .containsExactly(Bytes.utf8("v3"));
            assertThatThrownBy(() -> store.compact(DatabaseFixture.COMPACT_REVISION, false)
                            .get())
                    .hasMessageContaining("compacted");
            assertThat(store.leases().get()).containsExactly(DatabaseFixture.LEASE);
        }
    }

    @Test
    void allMembersStartFromTheMostAdvancedDatabase() throws Exception {
        cluster(3, 9, 7);

        takeOverAll();

        assertThat(List.of(revision(1), revision(2), revision(3))).containsOnly(9L);
    }

    @Test
    void namesTheVoterThatNeverStartsAndSucceedsLater() throws Exception {
        cluster(3, 4);

        assertThatThrownBy(() -> takeOver(1, Duration.ZERO)).hasMessageContaining("m2 at http://127.0.0.1:");

        takeOverAll();
        assertThat(revision(1)).isEqualTo(4);
    }

    @Test
    void memberThatCrashedBeforeStoringItsIdentityFollowsItsPeer() throws Exception {
        cluster(3, 4);
        takeOverAll();
        servers.remove(0).close();
        TakeoverState started = Objects.requireNonNull(TakeoverFile.read(etcd(1).root()));
        new RetiredFiles(etcd(1)).bringBack("");
        Files.delete(etcd(1).root().resolve("identity"));
        assertRefuses(1, "'identity' is missing");

        TakeoverFile.write(etcd(1).root(), started.preparedFor(started.plan()));
        takeOver(1, LIMIT);

        assertThat(revision(1)).isEqualTo(4);
    }

    @Test
    void discardsAnInterruptedConversion() throws Exception {
        cluster(3);
        TakeoverFile.write(etcd(1).root(), new TakeoverState(etcd(1).summary(), "", null, false, false));
        Files.writeString(Files.createDirectory(etcd(1).root().resolve("db")).resolve("quorlite.db"), "half");

        takeOver(1, LIMIT);

        assertThat(revision(1)).isEqualTo(3);
    }

    /** Leaves the directory as release 0.3 did after a takeover: with etcd's files in place. */
    private void takeOverLikeRelease03() throws IOException {
        takeOver(1, LIMIT);
        new RetiredFiles(etcd(1)).bringBack("");
        Path state = etcd(1).root().resolve(TakeoverFile.NAME);
        Files.writeString(state, Files.readString(state).replace(",\"retired\":true", ""));
    }

    private List<Path> setAside() throws IOException {
        try (Stream<Path> files = Files.list(etcd(1).root())) {
            return files.filter(file -> file.getFileName().toString().startsWith("old-"))
                    .toList();
        }
    }

    /** Writes the files of {@code etcdutl snapshot restore} for a single member. */
    private void restore(long revision) throws IOException {
        DatabaseFixture.write(etcd(1).database(), 1, revision, members);
        new WalFixture(CLUSTER, 1)
                .entries(1, 1, 1, WalFixture.EMPTY)
                .commit(1, 1)
                .snapshot(1)
                .write(etcd(1).wal());
    }

    @Test
    void leavesEtcdNeitherItsDatabaseNorItsWal() throws Exception {
        cluster(3);

        takeOver(1, LIMIT);

        assertThat(etcd(1).exists()).isFalse();
        assertThat(etcd(1).database()).content().contains("recover to-etcd");
        assertThat(etcd(1).root().resolve("etcd-before-takeover/snap/db")).isNotEmptyFile();
        assertThat(etcd(1).wal().resolve("etcd-before-takeover")).isDirectoryContaining("glob:**.wal");
    }

    @Test
    void protectsACopiedDirectoryOfRelease03AtItsNextStart() throws Exception {
        cluster(3);
        takeOverLikeRelease03();
        Files.setLastModifiedTime(etcd(1).database(), FileTime.fromMillis(1000));

        takeOver(1, LIMIT);

        assertThat(etcd(1).exists()).isFalse();
        assertThat(revision(1)).isEqualTo(3);
    }

    @Test
    void finishesMovingTheFilesAfterACrash() throws Exception {
        cluster(3);
        takeOverLikeRelease03();
        Files.move(etcd(1).database(), etcd(1).root().resolve("etcd-before-takeover.db"));

        takeOver(1, LIMIT);

        assertThat(etcd(1).hasWal()).isFalse();
    }

    @Test
    void refusesTwoHistoriesUntilMemberIsMovedAway() throws Exception {
        cluster(3);
        takeOverLikeRelease03();

        write(1, 3, 4); // a write that is only in the WAL
        assertRefuses(1, "has data of both etcd and Quorlite");

        FileTrees.delete(etcd(1).root().resolve("member"));
        takeOver(1, LIMIT);
        assertThat(revision(1)).isEqualTo(3);
        assertThat(setAside()).isEmpty();
    }

    @Test
    void refusesTheFilesOfAnEtcdThatStartedEmpty() throws Exception {
        cluster(3);
        takeOver(1, LIMIT);
        DatabaseFixture.write(etcd(1).database(), 1, 2, members);
        new WalFixture(CLUSTER, 1)
                .entries(1, 1, 1, WalFixture.EMPTY)
                .commit(1, 1)
                .write(etcd(1).wal());

        assertRefuses(1, "has data of both etcd and Quorlite");
    }

    @Test
    void takesOverEachRestoredSnapshotAndKeepsThePreviousData() throws Exception {
        cluster(9);
        takeOver(1, LIMIT);
        Path operators = Files.writeString(etcd(1).root().resolve("snapshot.db"), "stays");

        for (int restores = 1; restores <= 2; restores++) { // the second restore writes the very same files
            restore(4);
            takeOver(1, LIMIT);

            assertThat(revision(1)).isEqualTo(4);
            assertThat(setAside())
                    .hasSize(restores)
                    .allSatisfy(old -> assertThat(old.resolve("db/quorlite.db")).exists());
        }
        assertThat(operators).exists();
    }

    @Test
    void refusesARestoredDirectoryThatWasMovedIntoMember() throws Exception {
        cluster(3);
        takeOver(1, LIMIT);
        DatabaseFixture.write(etcd(1).root().resolve("member/member/snap/db"), 1, 2, members);

        assertRefuses(1, "one level too deep");
    }

    @Test
    void returnsEtcdsOwnFilesAndCanTakeThemOverAgain() throws Exception {
        cluster(3);
        String stamp = etcd(1).stamp();
        new EtcdSetup(etcd(1).wal().toString(), false).record(etcd(1).root());
        takeOver(1, LIMIT);
        new WalFixture(7, 7).nextFile(5).write(etcd(1).wal()); // of an etcd that has started by accident
        takeOver(1, LIMIT);

        try (ReturnToEtcd member = ReturnToEtcd.open(etcd(1).root())) {
            assertThat(member.toTakeover().apply().resolve("identity")).exists();
        }

        assertThat(etcd(1).stamp()).isEqualTo(stamp);
        takeOver(1, LIMIT);
        assertThat(revision(1)).isEqualTo(3);
    }

    @Test
    void placeholderReturnsUnlessTheWholeDirectoryIsGone() throws Exception {
        cluster(3);
        takeOver(1, LIMIT);
        Path root = etcd(1).root();

        try (Placeholder placeholder = Placeholder.keep(root)) {
            Files.move(root.resolve("member"), folder.resolve("moved"));
            await("the placeholder", () -> !Placeholder.isMissing(root));
            Files.move(root, folder.resolve("all"));
        }

        assertThat(root).doesNotExist();
    }

    @Test
    void refusesIncompleteOrCorruptFilesWithoutStoringAnIdentity() throws Exception {
        cluster(3);
        write(1, 3, 4);
        assertRefuses(1, "has committed entries up to index 4");

        Files.write(etcd(1).database(), new byte[8192]);
        assertRefuses(1, "no valid meta page");

        FileTrees.delete(etcd(1).wal());
        assertRefuses(1, "there is no WAL");

        write(1, 3, 3);
        Files.write(etcd(1).database(), new byte[0]);
        assertRefuses(1, "is no database");
        assertThat(etcd(1).root().resolve("identity")).doesNotExist();
    }

    @Test
    void ignoresTheNoteForK0s() throws Exception {
        ports = FreePorts.draw(1);
        Files.createDirectories(etcd(1).database().getParent());
        Files.writeString(etcd(1).database(), "This is not a database.\n");

        takeOver(1, LIMIT);

        assertThat(etcd(1).root().toFile().list()).containsExactly("member");
    }
}
