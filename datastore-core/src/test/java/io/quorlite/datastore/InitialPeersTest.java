package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RealTime
@Timeout(300)
class InitialPeersTest {
    @TempDir
    Path folder;

    /** Creates a single-node cluster with one key and the default name, and returns its backup. */
    private Path single(String directory) throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve(directory)))) {
            LoopbackCluster.put(store, "k", "v");
            store.backup(folder.resolve("backup"));
        }
        return folder.resolve("backup");
    }

    /** The wildcard address stands for every address that other hosts can reach. */
    @Test
    void plaintextPeerPortOffLoopbackNeedsConsent() throws Exception {
        int port = FreePorts.drawOne();
        DatastoreConfig.Builder config = DatastoreConfig.builder(folder)
                .peerAdvertise(new PeerAddress("127.0.0.1", port))
                .peerListen(new PeerAddress("0.0.0.0", port));

        assertThatThrownBy(() -> MemberStore.open(config.build()).close())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("0.0.0.0:" + port, "peerSecurity", "plaintextPeers(true)");

        try (MemberStore store = MemberStore.open(config.plaintextPeers(true).build())) {
            LoopbackCluster.put(store, "k", "v");
            assertThat(store.counts().keys()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"grown", "restored with peers", "restored without peers"})
    @Full
    void emptyPeersJoinTheMemberThatHasData(String origin) throws Exception {
        Path backup = single(origin.equals("grown") ? "n0" : "old");
        try (LoopbackCluster cluster = new LoopbackCluster(folder, config -> {})) {
            if (!origin.equals("grown")) {
                MemberStore.restore(
                        backup,
                        origin.contains("without")
                                ? cluster.config(0).peers(List.of()).build()
                                : cluster.config(0).build());
            }
            cluster.startAll();
            for (MemberStore store : cluster.members()) {
                Polling.await(
                        "three voters",
                        () -> store.members().stream()
                                        .filter(member -> !member.learner())
                                        .count()
                                == 3);
            }
            cluster.close();
            cluster.startAll();
            assertThat(cluster.members()).allMatch(store -> store.counts().keys() == 1);
            assertThat(cluster.member(2).members()).map(Member::name).containsExactlyInAnyOrder("n0", "n1", "n2");
        }
    }

    @Test
    void aMemberOfAnExistingClusterFoundsNone() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                folder, config -> config.existingCluster(true).requestTimeout(Duration.ofMillis(100)))) {
            assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("start the member that has the data");
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void theSecondOfTwoClustersDoesNotOpen() throws Exception {
        single("n0");
        try (LoopbackCluster cluster = new LoopbackCluster(folder, config -> {})) {
            cluster.start(1);
            assertThatThrownBy(() -> cluster.start(0))
                    .hasMessageContaining("n1")
                    .hasMessageContaining("another cluster");
            cluster.stop(1);

            try (MemberStore alone =
                    MemberStore.open(cluster.config(0).peers(List.of()).build())) {
                assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("another cluster");
                assertThatThrownBy(() -> cluster.start(2)).hasMessageContaining("another cluster");
                assertThat(folder.resolve("n2")).doesNotExist();
            }
        }
    }
}
