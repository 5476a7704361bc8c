package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the state machine's requests that bypass the log to the leader's replica. Thread-safe. */
record LeaderRequests(
        Replica replica, Leadership leadership, @Nullable PeerTransport transport, Duration timeout) {
    /** The largest response that every member can receive, whatever its heap and release. */
    private static final int RESPONSE_BYTES_MAX = (16 << 20) - 64;

    CompletableFuture<byte[]> ask(byte[] request) {
        Leadership.View view = leadership.view();
        if (view.leading()) {
            return replica.answer(request);
        }
        if (view.leaderId() == 0 || transport == null) {
            return CompletableFuture.failedFuture(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
        }
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        transport
                .call(view.leaderId(), PeerKinds.LEADER_REQUEST, request, timeout)
                .whenComplete((bytes, error) -> {
                    if (error != null) {
                        result.completeExceptionally(PeerResponse.reason(error));
                        return;
                    }
                    PeerResponse response = PeerResponse.decode(bytes);
                    if (response.outcome() == PeerResponse.Outcome.DONE) {
                        result.complete(response.value());
                    } else {
                        result.completeExceptionally(response.reason());
                    }
                });
        return result;
    }

    /** Handles a request that another member has forwarded. Does not block. */
    void handle(byte[] request, PeerReply reply) {
        if (!leadership.view().leading()) {
            reply.send(PeerResponse.failed(new ReplicationException(Kind.NOT_LEADER, "not the leader")));
            return;
        }
        replica.answer(request)
                .whenComplete((response, error) ->
                        reply.send(error == null ? encodeIfFits(response) : PeerResponse.failed(error)));
    }

    /**
     * Encodes the leader's response to a forwarded request, or a {@code TOO_LARGE} error if it exceeds the size limit
     * for messages between members. The transport's generic error would make the caller retry.
     */
    private byte[] encodeIfFits(byte[] response) {
        byte[] done = PeerResponse.done(response);
        return transport == null || done.length <= Math.min(transport.config().payloadBytesMax(), RESPONSE_BYTES_MAX)
                ? done
                : PeerResponse.failed(new ReplicationException(
                        Kind.TOO_LARGE,
                        "the response of " + response.length
                                + " bytes exceeds the size limit for messages between members"));
    }
}
