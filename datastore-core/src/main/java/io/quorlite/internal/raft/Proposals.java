package io.quorlite.internal.raft;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.ForwardedProposals.Forwarded;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.ProposalRejection;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.state.PeerResponse.Outcome;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.FrameBody;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerUnavailableException;
import io.quorlite.internal.raft.transport.ReplyListener;
import io.quorlite.sofajraft.Closure;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.entity.Task;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Submits proposals to SOFAJRaft if this member is the leader, and otherwise forwards them to the leader. Limits the
 * number and size of in-flight proposals. Thread-safe.
 *
 * <p>A forwarded proposal is encoded as {@code term (8) entry}. The leader accepts it only in that term, and responds
 * if it has rejected the entry or the outcome is unknown. The follower sees a success in its own log.
 */
final class Proposals {
    /** Receives the failure of one proposal. Called on any thread; must not block. */
    private interface Completion {

        void refused(ReplicationException reason);

        void unknown(ReplicationException reason);
    }

    private final EngineNode engine;
    private final ForwardedProposals forwarded = new ForwardedProposals(this::release);
    private final Leadership leadership;
    private final @Nullable PeerTransport transport;
    private final Duration forwardTimeout;
    private final int entryBytesMax;
    private final int entriesMax;
    private final long bytesMax;
    private int entries; // the number of in-flight proposals; guarded by this, as is the field bytes
    private long bytes;

    Proposals(EngineNode engine, Leadership leadership, @Nullable PeerTransport transport, RaftConfig config) {
        this.engine = engine;
        this.leadership = leadership;
        this.transport = transport;
        this.forwardTimeout = config.forwardTimeout();
        this.entryBytesMax = config.entryBytesMax();
        this.entriesMax = config.inFlightEntriesMax();
        this.bytesMax = config.inFlightBytesMax();
    }

    void propose(byte[] entry, ProposalListener listener) {
        Leadership.View view = leadership.view();
        if (view.leading()) {
            proposeHere(entry, listener, view.term());
        } else if (view.leaderId() == 0 || transport == null) {
            listener.refused(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
        } else {
            forward(transport, entry, listener, view);
        }
    }

    /**
     * Handles a proposal that a follower forwarded to this member as the leader. Runs on a network event loop and does
     * not block, because SOFAJRaft rejects proposals if its queue is full.
     */
    void proposeFor(PeerReply reply, ByteBuf request) {
        if (request.readableBytes() <= Long.BYTES) {
            reply.fail("the forwarded proposal contains no entry");
            return;
        }
        long term = request.readLong();
        Leadership.View view = leadership.view();
        if (!view.leading() || view.term() != term) {
            reply.send(PeerResponse.failed(Outcome.REFUSED, notLeader("of term " + term)));
            return;
        }
        byte[] entry = ByteBufUtil.getBytes(request);
        if (entry.length > entryBytesMax) {
            reply.send(PeerResponse.failed(
                    Outcome.REFUSED,
                    new ReplicationException(
                            Kind.TOO_LARGE,
                            "the log entry has " + entry.length + " bytes, which exceeds the leader's limit of "
                                    + entryBytesMax)));
            return;
        }
        append(entry, term, new RemoteCompletion(reply));
    }

    /** Receives each committed entry before this member applies it. Called on the apply thread. */
    void committed(byte[] entry) {
        forwarded.committed(entry);
    }

    private void proposeHere(byte[] entry, ProposalListener listener, long term) {
        listener.sent(term); // notify first: the entry may be applied before append() returns
        append(entry, term, new LocalCompletion(listener));
    }

    private void append(byte[] entry, long term, Completion completion) {
        if (!acquire(entry.length)) {
            completion.refused(overloaded());
            return;
        }
        engine.proposeDirectly(new Task(ByteBuffer.wrap(entry), new AppendClosure(completion, entry.length), term));
    }

    private void forward(PeerTransport to, byte[] entry, ProposalListener listener, Leadership.View leader) {
        if (!acquire(entry.length)) {
            listener.refused(overloaded());
            return;
        }
        FrameBody request = new FrameBody() {
            @Override
            public int bytes() {
                return Long.BYTES + entry.length;
            }

            @Override
            public void write(ByteBuf out) {
                out.writeLong(leader.term()).writeBytes(entry);
            }
        };
        listener.sent(leader.term());
        to.call(
                leader.leaderId(),
                PeerKinds.PROPOSE,
                request,
                forwardTimeout.toNanos(),
                new ForwardListener(forwarded.add(entry), listener));
    }

    private synchronized boolean acquire(int length) {
        if (entries >= entriesMax || bytes + length > bytesMax) {
            return false;
        }
        entries++;
        bytes += length;
        return true;
    }

    private synchronized void release(int length) {
        entries--;
        bytes -= length;
    }

    private ReplicationException overloaded() {
        return new ReplicationException(
                Kind.OVERLOADED,
                "too many proposals are in flight; the limit is " + entriesMax + " entries or " + bytesMax + " bytes");
    }

    private static ReplicationException notLeader(String detail) {
        return new ReplicationException(Kind.NOT_LEADER, "not the leader " + detail);
    }

    /** Reports the failure of a forwarded proposal, unless this member has already seen its entry committed. */
    private static final class ForwardListener implements ReplyListener {
        private final Forwarded proposal;
        private final ProposalListener listener;

        ForwardListener(Forwarded proposal, ProposalListener listener) {
            this.proposal = proposal;
            this.listener = listener;
        }

        @Override
        public boolean infersSuccess() {
            return true;
        }

        @Override
        public boolean hasSucceeded() {
            return proposal.hasEnded();
        }

        @Override
        public void replied(ByteBuf payload) {
            if (!proposal.end()) {
                return;
            }
            PeerResponse response = PeerResponse.decode(ByteBufUtil.getBytes(payload));
            if (response.outcome() == Outcome.REFUSED) {
                listener.refused(response.reason());
            } else {
                listener.unknown(response.reason());
            }
        }

        @Override
        public void failed(PeerUnavailableException failure) {
            if (!proposal.end()) {
                return;
            }
            if (failure.kind() == PeerUnavailableException.Kind.UNSENT) {
                listener.refused(PeerResponse.reason(failure));
            } else {
                listener.unknown(PeerResponse.reason(failure));
            }
        }
    }

    private static final class LocalCompletion implements Completion {
        private final ProposalListener listener;

        LocalCompletion(ProposalListener listener) {
            this.listener = listener;
        }

        @Override
        public void refused(ReplicationException reason) {
            listener.refused(reason);
        }

        @Override
        public void unknown(ReplicationException reason) {
            listener.unknown(reason);
        }
    }

    private static final class RemoteCompletion implements Completion {
        private final PeerReply reply;

        RemoteCompletion(PeerReply reply) {
            this.reply = reply;
        }

        @Override
        public void refused(ReplicationException reason) {
            reply.send(PeerResponse.failed(Outcome.REFUSED, reason));
        }

        @Override
        public void unknown(ReplicationException reason) {
            reply.send(PeerResponse.failed(Outcome.UNKNOWN, reason));
        }
    }

    /** The callback that SOFAJRaft runs once per proposal, after the entry was applied locally or has failed. */
    private final class AppendClosure implements Closure {
        private final Completion completion;
        private final int length;

        AppendClosure(Completion completion, int length) {
            this.completion = completion;
            this.length = length;
        }

        @Override
        public void run(Status status) {
            release(length);
            if (status.isOk()) {
                return; // the proposer sees success when it applies the entry
            }
            ReplicationException rejection = ProposalRejection.of(status);
            if (rejection != null) {
                completion.refused(rejection);
            } else {
                completion.unknown(new ReplicationException(Kind.LEADER_CHANGED, String.valueOf(status.getErrorMsg())));
            }
        }
    }
}
