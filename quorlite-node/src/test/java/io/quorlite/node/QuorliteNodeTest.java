package io.quorlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.TlsContexts;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.cluster.join.PendingJoins;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.NodeRepair;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RealTime
@Timeout(300)
class QuorliteNodeTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final Op.Put PUT = Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v"));

    private final Deque<QuorliteNode> started = new ArrayDeque<>();

    @TempDir
    Path folder;

    private QuorliteNode.Builder node(String name) throws IOException {
        return QuorliteNode.builder(folder.resolve(name))
                .name(name)
                .set("listen.peer", "127.0.0.1:" + FreePorts.drawOne())
                .set("listen.admin", "127.0.0.1:" + FreePorts.drawOne());
    }

    private QuorliteNode start(QuorliteNode.Builder builder) throws Exception {
        started.push(builder.start());
        return started.getFirst();
    }

    private QuorliteNode ready(QuorliteNode.Builder builder) throws Exception {
        start(builder).awaitReady(WAIT);
        return started.getFirst();
    }

    private static long keys(QuorliteNode node) {
        return node.store()
                .range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)
                .join()
                .count();
    }

    @AfterEach
    void close() {
        started.forEach(QuorliteNode::close);
    }

    @Test
    @Full
    void corruptNodeAdvisesTheStepsOfAnApplication() throws Exception {
        QuorliteNode.Builder only = node("a").init();
        try (QuorliteNode first = ready(only)) {
            first.store().put(PUT).join();
            Polling.await("the list of peers", () -> Files.exists(folder.resolve("a/peers")));
        }
        for (String store : List.of("a/db", "a/raft")) {
            for (Path file : Directories.files(folder.resolve(store))) {
                Files.writeString(folder.resolve(store).resolve(file), "x".repeat(8192));
            }
        }
        assertThatThrownBy(() -> start(only))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("the only member", "QUORLITE_SALVAGE=a@", "quorlite recover salvage");

        Files.delete(folder.resolve("a/peers"));
        assertThatThrownBy(() -> start(only))
                .hasMessageContaining("If the other members have a quorum")
                .hasMessageNotContaining("the only member");
    }

    @Test
    @Full
    void formsAClusterThatRestartsInAnyOrderAndStopsARemovedNode() throws Exception {
        QuorliteNode.Builder a = node("a").init();
        QuorliteNode first = ready(a);
        String token = first.createJoinToken(Duration.ofMinutes(10), 2);
        QuorliteNode.Builder b = node("b").join(token);
        QuorliteNode.Builder c = node("c").join(token).sqlFunction("answer", 0, true, arguments -> 42);
        ready(b).store().put(PUT).join();
        try (Connection sql = ready(c).store().databases().dataSource("shop").getConnection();
                ResultSet row = sql.createStatement().executeQuery("SELECT answer()")) {
            assertThat(row.next() ? row.getInt(1) : 0).isEqualTo(42);
        }
        Polling.await("three voters", () -> first.store().members().stream().noneMatch(member -> member.learner()));
        assertThat(first.store().members())
                .hasSize(3)
                .allMatch(member -> member.clientUrls().isEmpty());
        close();
        assertThat(first.terminated()).isCompleted();

        QuorliteNode third = start(c);
        assertThatThrownBy(() -> third.awaitReady(Duration.ofMillis(200))).isInstanceOf(TimeoutException.class);
        assertThat(keys(ready(b))).isEqualTo(1);

        assertThat(MemberStore.of(ready(a).store())
                        .memberOrders()
                        .remove(MemberStore.of(third.store())
                                .recentReplication()
                                .memberId())
                        .join())
                .isEqualTo(MemberOutcome.DONE);
        assertThatThrownBy(() -> third.terminated().get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RemovedFromClusterException.class);
        assertThatThrownBy(() -> third.awaitReady(WAIT)).hasCauseInstanceOf(RemovedFromClusterException.class);
        assertThat(new DataFolder(folder.resolve("c")).adminSocket()).doesNotExist();
    }

    @Test
    @Full
    void initDoesNotFoundASecondClusterWhileAFormerPeerRuns() throws Exception {
        QuorliteNode.Builder a = node("a").init();
        QuorliteNode first = ready(a);
        QuorliteNode second = ready(node("b").join(first.createJoinToken(WAIT, 1)));
        second.store().put(PUT).join();
        first.close();
        Files.move(folder.resolve("a"), folder.resolve("unmounted"));

        for (int restart = 0; restart < 2; restart++) {
            assertThatThrownBy(() -> start(a)).hasMessageContainingAll("a second cluster", "remove-node");
        }

        second.close();
        assertThat(keys(ready(a))).isZero();
    }

    @Test
    @Full
    void neverCreatesOrMixesClustersUnasked() throws Exception {
        assertThatThrownBy(() -> start(node("a"))).hasMessageContainingAll("join(token)", "init()");
        assertThatThrownBy(() -> start(node("a").init().set("storage.quotaBytes", "much")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("storage.quotaBytes");
        assertThatThrownBy(() -> node("a").set("tls.mode", "none")).isInstanceOf(IllegalArgumentException.class);
        assertThat(folder).isEmptyDirectory();

        ready(node("a").init()).close();
        String token = ready(node("b").init()).createJoinToken(WAIT, 1);
        assertThatThrownBy(() -> start(node("a").join(token))).hasMessageContaining("another cluster");
    }

    @Test
    @Full
    void takesOverTheLastMemberOfAClusterOfPlainStores() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(folder, config -> config.clusterToken("shop")).startAll()) {
            cluster.member(0).put(PUT).join();
            cluster.stop(0);
            assertThatThrownBy(() -> start(node("n0").init())).hasMessageContaining("remove all other members");

            MemberStore kept = cluster.start(0);
            Polling.await(
                    "a read",
                    () -> kept.checkLinearizable()
                            .handle((revision, failure) -> failure == null)
                            .join());
            for (int other = 1; other < 3; other++) {
                assertThat(kept.memberOrders()
                                .remove(cluster.member(other)
                                        .recentReplication()
                                        .memberId())
                                .join())
                        .isEqualTo(MemberOutcome.DONE);
            }
        }

        String token = ready(node("n0").init()).createJoinToken(WAIT, 1);
        assertThat(keys(ready(node("b").join(token)))).isEqualTo(1);
    }

    private void lose(String node, String files) throws IOException {
        for (String file : files.split(" ", -1)) {
            FileTrees.delete(folder.resolve(node).resolve(file));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"db raft", "db raft identity"})
    @Full
    void founderWithoutItsDataDoesNotStartEmpty(String files) throws Exception {
        QuorliteNode.Builder a = node("a").init();
        ready(a).close();
        lose("a", files);

        assertThatThrownBy(() -> start(a)).isInstanceOf(IOException.class).hasMessageContaining("has lost its data");
    }

    @Test
    @Full
    void memberWithoutItsDataRejoinsEvenIfItMissesTheResponseToItsRemoval() throws Exception {
        QuorliteNode.Builder a = node("a").init();
        QuorliteNode founder = ready(a);
        String token = founder.createJoinToken(WAIT, 2);
        QuorliteNode second = ready(node("b").join(token));
        ready(node("c").join(token)).store().put(PUT).join();
        DataFolder directory = new DataFolder(folder.resolve("a"));

        stopVoter(founder, second);
        lose("a", "db raft identity");
        QuorliteNode replaced = ready(a);
        assertThat(keys(replaced)).isOne();

        stopVoter(replaced, second);
        lose("a", "db raft");
        PkiDirectory pki = new PkiDirectory(directory.pki());
        Credentials own = pki.credentials(CertificateRole.NODE).orElseThrow();
        AdminClient peer = new AdminClient(
                Endpoint.parse(
                        "https://" + Peers.read(directory).others().get(0).admin()),
                TlsContexts.create(
                        TlsContexts.presenting(own.key(), own.chain()), TlsContexts.trusting(pki.trustedCas())));
        Files.writeString(
                directory.root().resolve("rejoin"),
                peer.post("/v1/rejoin?tokenOnly=true", null, TokenReply.class, WAIT)
                        .token());
        assertThat(second.store().members()).hasSize(3);
        peer.post("/v1/rejoin?removeOnly=true", null, Object.class, WAIT);
        assertThat(keys(ready(a))).isOne();
        assertThat(directory.root().resolve("rejoin")).doesNotExist();
    }

    @Test
    @Full
    void interruptedRejoinFinishesWhetherOrNotTheLeaderHasRolledItBack() throws Exception {
        QuorliteNode.Builder a = node("a").init();
        QuorliteNode current = ready(a);
        String token = current.createJoinToken(WAIT, 2);
        QuorliteNode second = ready(node("b").join(token));
        ready(node("c").join(token)).store().put(PUT).join();
        DataFolder directory = new DataFolder(folder.resolve("a"));
        Path usedToken = new PkiDirectory(directory.pki()).usedTokenPath();
        NodeSettings settings = NodeSettings.of(
                Configuration.load(Map.of(), Map.of(), directory.config()), directory.root(), "", "unused");
        PendingJoins pending = new PendingJoins(second.store().system());

        for (Interruption interruption : Interruption.values()) {
            stopVoter(current, second);
            lose("a", "db raft");
            new NodeRepair(directory, settings, StartIntent.EMBEDDED_INIT).beforeStart();
            second.store().system().sync().join();
            long admitted = pending.find("a").orElseThrow().id();
            if (interruption != Interruption.STILL_PENDING) {
                pending.cancel(admitted);
                Polling.await("the rollback", () -> !pending.isJoining(admitted));
            }
            if (interruption == Interruption.ROLLED_BACK_WITH_STORE) {
                Path hidden = Files.move(usedToken, folder.resolve("hidden"));
                start(a).close();
                Files.move(hidden, usedToken);
            }

            current = ready(a);

            assertThat(keys(current)).as("%s", interruption).isOne();
            assertThat(MemberStore.of(current.store()).recentReplication().memberId() == admitted)
                    .isEqualTo(interruption == Interruption.STILL_PENDING);
            Polling.await("the token's deletion", () -> Files.notExists(usedToken));
        }
    }

    private enum Interruption {
        ROLLED_BACK,
        ROLLED_BACK_WITH_STORE,
        STILL_PENDING
    }

    /** Stops the node "a" after it has become one of three voters and has recorded its peers. */
    private void stopVoter(QuorliteNode node, QuorliteNode other) throws Exception {
        Polling.await(
                "three voters",
                () -> other.store().members().stream()
                                        .filter(member -> !member.learner())
                                        .count()
                                == 3
                        && Peers.lastKnown(new DataFolder(folder.resolve("a"))).size() == 2);
        node.close();
    }
}
