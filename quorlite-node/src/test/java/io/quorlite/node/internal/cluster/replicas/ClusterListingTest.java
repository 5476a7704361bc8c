package io.quorlite.node.internal.cluster.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterListingTest {
    private static final ClusterListing LISTING =
            new ClusterListing(9, List.of(new ClusterListing.Listed(1, "a:2380", false, true)), true, null);

    private static List<Member> founder(long id) {
        return List.of(new Member(id, "a", PeerAddress.parse("a:2380"), false));
    }

    @Test
    void memberIsDroppedOnlyIfNoConfirmedListHasIt() throws Exception {
        Replicas replicas = new Replicas(
                "3",
                Replicas.POD_NAME.matcher("db-0").results().findFirst().orElseThrow(),
                PeerAddress.parse("db-0:2380"));
        ReplicaPeers peers = new ReplicaPeers() {
            @Override
            public JoinResponse join(PeerAddress peer, int ordinal) {
                throw new UnsupportedOperationException();
            }

            @Override
            public List<ClusterListing> listings(List<PeerAddress> addresses) {
                // release 0.5 sends an empty list while it installs its first snapshot
                return List.of(new ClusterListing(9, List.of(), true, null), LISTING);
            }
        };

        assertThat(replicas.isDropped(9, 1, peers)).isFalse();
        assertThat(replicas.isDropped(9, 2, peers)).isTrue();
        assertThat(replicas.isDropped(8, 2, peers)).isFalse();
    }

    @Test
    void anotherClusterHasAnotherTokenAndNoneOfTheFounders() {
        assertThat(LISTING.withToken("old").isOfOtherCluster("new", founder(2))).isTrue();
        assertThat(LISTING.withToken("old").isOfOtherCluster("old", founder(2)))
                .as("a restored cluster")
                .isFalse();
        assertThat(LISTING.withToken("default").isOfOtherCluster("old", founder(1)))
                .as("a peer without the flag")
                .isFalse();
        assertThat(LISTING.isOfOtherCluster("new", founder(2)))
                .as("a peer of release 0.5")
                .isFalse();
    }
}
