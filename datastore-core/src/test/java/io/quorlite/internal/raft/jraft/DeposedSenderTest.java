package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.TransportCluster;
import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.RaftOutter.EntryMeta;
import io.quorlite.sofajraft.rpc.InvokeCallback;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.util.Endpoint;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests a leader that is deposed while it builds a request for a follower. The entries it read may be from its
 * successor's log and have an older term, so the follower could not detect the mix.
 */
@Timeout(120)
@RealTime
@SafetyVerdict
class DeposedSenderTest {
    private final AtomicLong term = new AtomicLong(5);
    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void sendsNoAppendEntriesForPastTerm() throws Exception {
        try (TransportCluster cluster = new TransportCluster()) {
            PeerTransport leader = cluster.start(1);
            PeerTransport follower = cluster.start(2);
            follower.handleOnEventLoop(EngineMessage.APPEND_ENTRIES.kind(), (request, payload) -> {
                requests.incrementAndGet();
                request.send(ProtoBody.response(AppendEntriesResponse.newBuilder()
                        .setTerm(5)
                        .setSuccess(true)
                        .build()));
            });
            TransportCluster.connect(leader, 2);
            QuorliteNodeOptions options =
                    new QuorliteNodeOptions(leader, new ElectionBackoff(() -> true), new NoOpListener());
            options.setElectionTimeoutMs(60_000);
            options.setNewestTerm(term::get);
            NettyRpcClient client = new NettyRpcClient();
            client.init(options);

            append(client, true).get(60, TimeUnit.SECONDS);
            assertThat(requests.get()).isEqualTo(1);

            term.set(6);
            for (boolean entries : new boolean[] {true, false}) {
                assertThatThrownBy(() -> append(client, entries).get(60, TimeUnit.SECONDS))
                        .hasMessageContaining("is no longer the leader");
            }
            assertThat(requests.get()).isEqualTo(1);
        }
    }

    private static CompletableFuture<Object> append(NettyRpcClient client, boolean entries) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("s")
                .setPeerId("p")
                .setTerm(5)
                .setPrevLogTerm(1)
                .setPrevLogIndex(8)
                .setCommittedIndex(8);
        if (entries) {
            request.addEntries(EntryMeta.newBuilder().setTerm(2).setType(EntryType.ENTRY_TYPE_NO_OP));
        }
        CompletableFuture<Object> answer = new CompletableFuture<>();
        Endpoint to = PeerIds.of(2).getEndpoint();
        client.invokeAsync(
                to,
                request.build(),
                null,
                new InvokeCallback() {
                    @Override
                    public void complete(Object result, Throwable failure) {
                        if (failure == null) {
                            answer.complete(result);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    }

                    @Override
                    public Executor executor() {
                        return Runnable::run;
                    }
                },
                60_000);
        return answer;
    }

    private static final class NoOpListener implements ReplicationListener {
        @Override
        public void replicators(ReplicatorGroup replicators) {}

        @Override
        public void answered(long memberId) {}
    }
}
