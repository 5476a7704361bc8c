package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.rpc.RpcRequests.ReadIndexRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.ReadIndexResponse;
import io.quorlite.sofajraft.rpc.RpcResponseClosureAdapter;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a leader that sends no periodic heartbeats, so that only a notification can deliver the last commit index. */
@Full
@RealTime
@Timeout(180)
class CommitNotifierTest {
    private final EngineGroup group = new EngineGroup(1_000, 0x11L, 0x22L, 0x33L);
    private final Configuration members =
            new Configuration(List.of(PeerIds.of(0x11L), PeerIds.of(0x22L), PeerIds.of(0x33L)));
    private EngineMember leader;
    private List<EngineMember> followers;

    @BeforeEach
    void electLeaderWithoutHeartbeats() throws Exception {
        // SOFAJRaft fixes the heartbeat interval at startup, and a member without heartbeats starts no election either.
        // Another member therefore wins the first election. A timeout above six hours would overflow the leader lease.
        int hour = (int) TimeUnit.HOURS.toMillis(1);
        group.members.stream().skip(1).forEach(member -> member.electionTimeoutMillis = hour);
        EngineMember first = group.start().leader();
        leader = group.follower();
        followers = group.members.stream().filter(member -> member != leader).toList();
        assertThat(first.propose(0).get().isOk()).isTrue();
        awaitApplied(1);
        first.node().resetElectionTimeoutMs(hour);
        assertThat(first.node().transferLeadershipTo(PeerIds.of(leader.id)).isOk())
                .isTrue();
        Polling.await("the leadership is transferred", () -> EngineGroup.leads(leader));
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void followersApplyLastEntryWithoutPeriodicHeartbeat() throws Exception {
        for (int count = 2; count <= 50; count++) {
            commitAndNotify();

            awaitApplied(count);
        }
    }

    @Test
    void notifiesSlowFollowerAfterItsAcknowledgement() throws Exception {
        followers.get(0).disk.syncMillis = 200;

        commitAndNotify();

        awaitApplied(2);
    }

    @Test
    void onlyNotificationsGetNoResponse() throws Exception {
        commitAndNotify();
        awaitApplied(2);
        awaitResponses();
        int before = leader.responses.get();

        for (int i = 0; i < 10; i++) {
            notifyFollowers();
        }
        // This entry's responses follow any response to the notifications, which use the same connections.
        commitAndNotify();
        awaitApplied(3);
        awaitResponses();
        assertThat(leader.responses.get() - before).isEqualTo(followers.size());

        // ReadIndex sends its heartbeats from the thread that has just sent notifications.
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        ((NodeImpl) leader.node())
                .handleReadIndexRequest(
                        ReadIndexRequest.newBuilder()
                                .setGroupId(leader.group)
                                .setServerId(PeerIds.of(leader.id).toString())
                                .build(),
                        new RpcResponseClosureAdapter<ReadIndexResponse>() {
                            @Override
                            public void run(Status status) {
                                confirmed.complete(
                                        status.isOk() && getResponse().getSuccess());
                            }
                        });
        assertThat(confirmed.get()).isTrue();
    }

    private void commitAndNotify() throws Exception {
        assertThat(leader.propose(1).get()).matches(Status::isOk);
        notifyFollowers();
    }

    private void notifyFollowers() {
        leader.notifier.committed(leader.node().getLastCommittedIndex(), members);
    }

    private void awaitApplied(int count) throws InterruptedException {
        Polling.await(
                "every member has applied " + count + " entries",
                () -> group.members.stream().allMatch(member -> member.appliedCount() == count));
    }

    /**
     * Waits until the leader has handled every follower's response to the last entry. A follower that received an entry
     * after its commit applies the entry before that.
     */
    private void awaitResponses() throws InterruptedException {
        long last = leader.node().getLastLogIndex();
        Polling.await(
                "every follower has acknowledged entry " + last,
                () -> followers.stream().allMatch(follower -> leader.nextIndexOf(follower.id) > last));
        leader.transport().eventLoop().submit(() -> {}).sync();
    }
}
