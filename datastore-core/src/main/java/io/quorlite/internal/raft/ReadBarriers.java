package io.quorlite.internal.raft;

import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.state.AppliedClosure;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.ReplicationException;
import io.quorlite.replication.ReplicationException.Kind;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.error.RaftError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements ReadIndex (Raft dissertation, section 6.4) with SOFAJRaft's heartbeat rounds. One round is in flight at a
 * time, shared by all reads that were waiting when it began. Thread-safe.
 *
 * <p>This class adds two safeguards to SOFAJRaft. First, no round starts before the leader has applied its first entry
 * of the term; SOFAJRaft omits that check in a single-node cluster. Second, during a membership change the leader
 * commits an empty entry instead of running a round. The commit needs majorities of both the old and the new
 * configuration, whereas SOFAJRaft's round would contact only the new one.
 *
 * <p>A follower sends its current term to the leader and requests the read index. It too has one request in flight at a
 * time, shared by the waiting reads.
 */
final class ReadBarriers {
    private static final int RETRY_MILLIS = 5;

    private final EngineNode engine;
    private final Leadership leadership;
    private final @Nullable PeerTransport transport;
    private final BooleanSupplier membersChanging;
    private final ScheduledExecutorService timer;
    private final Duration timeout;
    private final RequestCoalescer<Long> leaderRounds = new RequestCoalescer<>(this::leaderRound);
    private final RequestCoalescer<Long> followerRounds = new RequestCoalescer<>(this::followerRound);

    ReadBarriers(
            EngineNode engine,
            Leadership leadership,
            @Nullable PeerTransport transport,
            BooleanSupplier membersChanging,
            ScheduledExecutorService timer,
            Duration timeout) {
        this.engine = engine;
        this.leadership = leadership;
        this.transport = transport;
        this.membersChanging = membersChanging;
        this.timer = timer;
        this.timeout = timeout;
    }

    CompletableFuture<Long> barrier() {
        return leadership.view().leading() ? leaderRounds.join() : followerRounds.join();
    }

    /**
     * Handles another member's ReadIndex request, which consists of an 8-byte term. Runs on the event loop and does not
     * block.
     */
    void handleReadIndexRequest(byte[] request, PeerReply reply) {
        if (request.length != Long.BYTES) {
            reply.fail("malformed ReadIndex request of " + request.length + " bytes");
            return;
        }
        long term = ByteBuffer.wrap(request).getLong();
        Leadership.View view = leadership.view();
        if (!view.leading() || view.term() != term) {
            reply.send(
                    PeerResponse.failed(new ReplicationException(Kind.NOT_LEADER, "not the leader of term " + term)));
            return;
        }
        leaderRounds.join().whenComplete((index, error) -> {
            reply.send(error == null ? PeerResponse.done(index) : PeerResponse.failed(error));
        });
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
            return failed(Kind.NO_LEADER, "no leader is known");
        }
        byte[] request = ByteBuffer.allocate(Long.BYTES).putLong(view.term()).array();
        return transport
                .call(view.leaderId(), PeerKinds.BARRIER, request, timeout)
                .handle(ReadBarriers::index)
                .thenCompose(index -> index);
    }

    private static CompletableFuture<Long> index(byte[] reply, @Nullable Throwable error) {
        if (error != null) {
            return CompletableFuture.failedFuture(PeerResponse.reason(error));
        }
        PeerResponse response = PeerResponse.decode(reply);
        return response.outcome() == PeerResponse.Outcome.DONE
                ? CompletableFuture.completedFuture(response.longValue())
                : CompletableFuture.failedFuture(response.reason());
    }

    private CompletableFuture<Long> leaderRound() {
        LeaderRound round = new LeaderRound();
        round.run();
        if (!round.result.isDone()) { // a single-node cluster completes immediately
            round.setDeadline();
        }
        return round.result;
    }

    private static <T> CompletableFuture<T> failed(Kind kind, String message) {
        return CompletableFuture.failedFuture(new ReplicationException(kind, message));
    }

    /**
     * One ReadIndex round on the leader. SOFAJRaft fails a round if followers are lagging or still connecting. The
     * round is then retried until the timeout, as long as this member is the leader of the same term.
     */
    private final class LeaderRound implements Runnable {
        final CompletableFuture<Long> result = new CompletableFuture<>();
        private final long term = leadership.view().term();

        void setDeadline() {
            ScheduledFuture<?> deadline = timer.schedule(
                    () -> fail(Kind.TIMEOUT, "no quorum confirmed the leadership within " + timeout.toMillis() + " ms"),
                    timeout.toMillis(),
                    TimeUnit.MILLISECONDS);
            var unused = result.whenComplete((index, error) -> deadline.cancel(false));
        }

        @Override
        public void run() {
            Leadership.View view = leadership.view();
            if (!view.leading() || view.term() != term) {
                fail(Kind.LEADER_CHANGED, "the leader of term " + term + " has lost its leadership");
            } else if (!view.ready()) {
                retry();
            } else if (membersChanging.getAsBoolean()) {
                proposeBarrierEntry();
            } else {
                engine.confirmLeadership(this::succeed, this::retry);
            }
        }

        private void proposeBarrierEntry() {
            EngineNode.propose(engine.node(), new Task(ByteBuffer.allocate(0), new BarrierEntry(), term));
        }

        private void retry() {
            if (!result.isDone()) {
                timer.schedule(this, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void succeed(long index) {
            Leadership.View view = leadership.view();
            if (view.ready() && view.term() == term) {
                result.complete(index);
            } else {
                fail(Kind.LEADER_CHANGED, "the leader of term " + term + " has lost its leadership");
            }
        }

        private void fail(Kind kind, String message) {
            result.completeExceptionally(new ReplicationException(kind, message));
        }

        private final class BarrierEntry implements AppliedClosure {
            @Override
            public void applied(long index) {
                succeed(index);
            }

            @Override
            public void run(Status status) {
                if (status.getRaftError() == RaftError.ENODESHUTDOWN) {
                    fail(Kind.STOPPED, "the Raft node is stopping");
                } else {
                    retry(); // the entry is not known to be applied, so retry
                }
            }
        }
    }
}
