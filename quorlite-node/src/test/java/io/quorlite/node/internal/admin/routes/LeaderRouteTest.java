package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.cluster.join.MemoryMembers;
import io.quorlite.node.internal.cluster.pki.MemoryRecords;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower that knows its leader for one status read and then forgets the leader, as can happen just after an
 * election.
 */
class LeaderRouteTest {
    private static final long LEADER = 2;

    @TempDir
    Path folder;

    private MemberStore store;
    private String leaderAddress;
    private LeaderRoute route;

    @BeforeEach
    void start() throws IOException {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        store.checkLinearizable().join();
        leaderAddress = "127.0.0.1:" + FreePorts.drawOne();
        MemoryRecords records = new MemoryRecords();
        records.commit(SystemTxn.put(
                        NodeRecord.recordName(LEADER), new NodeRecord("n2", leaderAddress, "1", null).encode()))
                .join();
        TestPki pki = new TestPki();
        LocalNode node = new LocalNode(
                "n1",
                "1",
                new NodeStatus.Addresses(List.of(), "127.0.0.1:1", null),
                store,
                records,
                new MemoryMembers(),
                pki.context(pki.node(1)),
                () -> null,
                () -> {});
        AtomicLong knownLeader = new AtomicLong(LEADER);
        route = new LeaderRoute(
                node,
                () -> new ReplicationStatus(1, ReplicationStatus.Role.FOLLOWER, 5, knownLeader.getAndSet(0), 0, 0));
    }

    @AfterEach
    void stop() {
        store.close();
    }

    @Test
    void forwardsToLeaderThatItWaitedFor() {
        AdminRequest request = new AdminRequest("POST", "/v1/leader", Map.of(), Map.of(), "", AdminCaller.LOCAL, "");
        Routes.Handler handler = route.onLeader(local -> {
            throw new AssertionError("a follower handled the request");
        });

        // Nothing listens at the leader's address, so the error shows where the request went.
        assertThatThrownBy(() -> handler.handle(request)).hasMessageContaining(leaderAddress);
    }

    @Test
    void transferReportsLeaderThatItWaitedFor() throws InterruptedException {
        long self = store.status().replication().memberId(); // a transfer to the leader itself succeeds immediately

        assertThat(route.transferLeadership(self).leaderId()).isEqualTo(LEADER);
    }
}
