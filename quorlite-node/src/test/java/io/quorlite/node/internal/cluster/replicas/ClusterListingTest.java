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
