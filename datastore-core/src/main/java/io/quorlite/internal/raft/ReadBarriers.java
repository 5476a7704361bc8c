package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.jraft.PairQuorums;
import io.quorlite.internal.raft.membership.AppliedHistory;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements ReadIndex (Raft dissertation, section 6.4). The leader runs {@link LeaderRounds}, and a follower requests
 * the read index from the leader. Either has one round or request in flight at a time, shared by all reads that were
 * waiting when it began. Thread-safe.
 *
 * <p>A follower's request can carry a <em>proof</em>: the follower's durable term, read after the reads arrived. If
 * that follower and the leader are a quorum, the proof replaces the leader's round (ADR 0020).
 *
 * <pre>
 * request   8 bytes  the leader's term, as the follower knows it
 *           8 bytes  optional: the proof
 * response  8 bytes  the read index
 *           1 byte   always 1; a follower of release 0.6 sends no proof without it
 * </pre>
 */
final class ReadBarriers {
    private static final byte ACCEPTS_PROOF = 1;

    private final PairQuorums pairs;
    private final Leadership leadership;
    private final LongSupplier durableTerm;
    private final AppliedHistory history;
    private final @Nullable PeerTransport transport;
    private final Duration timeout;
    private final RequestCoalescer<Long> leaderRounds;
    private final RequestCoalescer<Long> followerRounds = new RequestCoalescer<>(this::followerRound);

    /**
     * Creates the read barriers of one member.
     *
     * @param durableTerm returns the term in the vote file, which a member stores before it votes or follows a leader
     */
    ReadBarriers(
            LeaderRounds rounds,
            PairQuorums pairs,
            Leadership leadership,
            LongSupplier durableTerm,
            AppliedHistory history,
            @Nullable PeerTransport transport,
            Duration timeout) {
        this.leaderRounds = new RequestCoalescer<>(rounds::start);
        this.pairs = pairs;
        this.leadership = leadership;
        this.durableTerm = durableTerm;
        this.history = history;
        this.transport = transport;
        this.timeout = timeout;
    }

    CompletableFuture<Long> barrier() {
        return leadership.view().leading() ? leaderRounds.join() : followerRounds.join();
    }

    /** Handles the ReadIndex request of the member {@code from}. Runs on the event loop and does not block. */
    void handleReadIndexRequest(long from, byte[] request, PeerReply reply) {
        if (request.length != Long.BYTES && request.length != 2 * Long.BYTES) {
            reply.fail("malformed ReadIndex request of " + request.length + " bytes");
            return;
        }
        ByteBuffer fields = ByteBuffer.wrap(request);
        long term = fields.getLong();
        Leadership.View view = leadership.view();
        if (!view.leading() || view.term() != term) {
            reply.send(
                    PeerResponse.failed(new ReplicationException(Kind.NOT_LEADER, "not the leader of term " + term)));
            return;
        }
        boolean proven = fields.hasRemaining() && fields.getLong() == term;
        OptionalLong confirmed = proven && view.ready() ? pairs.readIndexWith(from, term) : OptionalLong.empty();
        if (confirmed.isPresent()) {
            reply.send(response(confirmed.getAsLong()));
            return;
        }
        leaderRounds.join().whenComplete((index, error) -> {
            reply.send(error == null ? response(index) : PeerResponse.failed(error));
        });
    }

    private static byte[] response(long index) {
        return PeerResponse.done(ByteBuffer.allocate(Long.BYTES + 1)
                .putLong(index)
                .put(ACCEPTS_PROOF)
                .array());
    }

    /** Fails the ReadIndex requests in flight after a leader change, because the old leader may never respond. */
    void leadershipChanged() {
        ReplicationException reason = new ReplicationException(Kind.LEADER_CHANGED, "the leader changed");
        followerRounds.failCurrent(reason);
        leaderRounds.failCurrent(reason);
    }

    private CompletableFuture<Long> followerRound() {
        Leadership.View view = leadership.view();
        if (view.leading()) {
            // this member became the leader after the reads arrived, so they share its next heartbeat round
            return leaderRounds.join();
        }
        if (view.leaderId() == 0 || transport == null) {
            return CompletableFuture.failedFuture(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
        }
        return transport
                .call(view.leaderId(), PeerKinds.BARRIER, request(view.term()), timeout)
                .handle((reply, error) -> index(view.term(), reply, error))
                .thenCompose(index -> index);
    }

    private byte[] request(long term) {
        // Send the durable term as proof that this member has not voted in a later term. The term in Leadership.View
        // proves nothing, because the apply thread may update it long after this member has voted.
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(term)
                .putLong(durableTerm.getAsLong())
                .array();
    }

    private CompletableFuture<Long> index(long term, byte[] reply, @Nullable Throwable error) {
        if (error != null) {
            return CompletableFuture.failedFuture(PeerResponse.reason(error));
        }
        PeerResponse response = PeerResponse.decode(reply);
        if (response.outcome() != PeerResponse.Outcome.DONE) {
            return CompletableFuture.failedFuture(response.reason());
        }
        if (!history.admits(term, response.longValue(), term)) { // a read index is an entry of the leader's own term
            return CompletableFuture.failedFuture(
                    new ReplicationException(Kind.STOPPED, "the leader's log contradicts this member's data"));
        }
        return CompletableFuture.completedFuture(response.longValue());
    }
}
