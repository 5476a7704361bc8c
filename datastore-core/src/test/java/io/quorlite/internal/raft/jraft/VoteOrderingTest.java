package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.TransportCluster;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorlite.testing.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@RealTime
class VoteOrderingTest {
    private static final int NEVER_MILLIS = 600_000;

    private final VoteOrdering order = new VoteOrdering();
    private final List<String> handled = new ArrayList<>();

    @Test
    void followerKeepsLeaderThatWonWithoutItsVote() throws Exception {
        try (EngineGroup group = new EngineGroup(NEVER_MILLIS, 1L, 2L, 3L).start()) {
            PeerTransport winner = group.members.get(0).transport();
            EngineMember voter = group.members.get(1);
            TransportCluster.connect(winner, voter.id);

            for (long term = 5; term < 55; term++) {
                CompletableFuture<byte[]> vote = send(winner, EngineMessage.REQUEST_VOTE, vote(voter, term));
                CompletableFuture<byte[]> heartbeat =
                        send(winner, EngineMessage.APPEND_ENTRIES, heartbeat(voter, term));
                CompletableFuture.allOf(vote, heartbeat).get(60, TimeUnit.SECONDS);

                assertThat(voter.node().getLeaderId()).as("in term %d", term).isEqualTo(PeerIds.of(1));
            }
        }
    }

    @Test
    void runsQueuedRequestsInArrivalOrder() {
        order.submit(append("before"));
        order.voteStarted();
        order.submit(() -> {
            order.submit(append("third"));
            handled.add("first");
        });
        order.submit(append("second"));
        order.voteStarted();
        order.voteFinished();
        assertThat(handled).containsExactly("before");

        order.voteFinished();
        order.submit(append("after"));

        assertThat(handled).containsExactly("before", "first", "second", "third", "after");
    }

    @Test
    void keepsDrainingAfterRequestThrows() {
        order.voteStarted();
        order.submit(() -> {
            throw new IllegalStateException("stopped");
        });
        order.submit(append("second"));

        assertThatThrownBy(order::voteFinished).hasMessage("stopped");
        order.submit(append("after"));

        assertThat(handled).containsExactly("second", "after");
    }

    @Test
    void reportsFullQueue() {
        order.voteStarted();
        for (int i = 0; i < VoteOrdering.QUEUED_MAX; i++) {
            assertThat(order.isFull()).isFalse();
            order.submit(append("heartbeat"));
        }
        assertThat(order.isFull()).isTrue();

        order.voteFinished();

        assertThat(order.isFull()).isFalse();
    }

    private Runnable append(String name) {
        return () -> handled.add(name);
    }

    private static CompletableFuture<byte[]> send(PeerTransport from, EngineMessage kind, Message request) {
        return from.call(2, kind.kind(), request.toByteArray(), Duration.ofSeconds(60));
    }

    private static Message vote(EngineMember to, long term) {
        return RequestVoteRequest.newBuilder()
                .setGroupId(to.group)
                .setServerId(PeerIds.of(1).toString())
                .setPeerId(PeerIds.of(to.id).toString())
                .setTerm(term)
                .setLastLogTerm(0)
                .setLastLogIndex(0)
                .setPreVote(false)
                .build();
    }

    private static Message heartbeat(EngineMember to, long term) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(to.group)
                .setServerId(PeerIds.of(1).toString())
                .setPeerId(PeerIds.of(to.id).toString())
                .setTerm(term)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .build();
    }
}
