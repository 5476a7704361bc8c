package io.quorlite.internal.sql.routing;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an SQL session follows a change of the leader at once. */
@Full
@RealTime
class FormerLeaderSessionTest {
    private static final int TRANSFERS = 6;

    @Test
    void forwardsWritesAsSoonAsMemberHasTransferredLeadership(@TempDir Path temp) throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            for (int i = 0; i < TRANSFERS; i++) {
                MemberStore leader = cluster.member(cluster.leader());
                long successorId = cluster.member(cluster.follower())
                        .status()
                        .replication()
                        .memberId();
                try (Connection connection =
                                leader.databases().dataSource("app").getConnection();
                        Statement statement = connection.createStatement()) {
                    statement.execute("CREATE TABLE IF NOT EXISTS visit(id INTEGER PRIMARY KEY)");
                    await("the cached status", () -> leader.recentReplication().isLeader());
                    get(leader.transferLeadership(successorId));

                    assertThat(statement.executeUpdate("INSERT INTO visit DEFAULT VALUES"))
                            .isEqualTo(1);
                }
            }
        }
    }
}
