package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the members of a real cluster report their Raft role to the remote driver. */
@Full
@Timeout(120)
@RealTime
class ReportedRoleTest {
    private static RunningServer serve(TestMember member) throws Exception {
        return RunningServer.start(
                MemberStore.of(member.store()),
                EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
    }

    @Test
    void connectionSkipsFollowerThatIsListedFirst() throws Exception {
        try (TestCluster cluster = TestCluster.startThree();
                RunningServer leader = serve(cluster.leader());
                RunningServer follower = serve(cluster.follower())) {
            String url = "jdbc:quorlite://127.0.0.1:%d,127.0.0.1:%d/app?create=true&connectTimeout=100"
                    .formatted(follower.port(), leader.port());
            try (Connection onFollower = DriverManager.getConnection(url + "&preferLeader=false");
                    Connection onLeader = DriverManager.getConnection(url)) {
                follower.close();

                assertThat(onFollower.isValid(30)).isFalse();
                assertThat(onLeader.isValid(30)).isTrue();
            }
        }
    }
}
