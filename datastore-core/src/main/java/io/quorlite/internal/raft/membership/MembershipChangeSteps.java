package io.quorlite.internal.raft.membership;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.ProposalRejection;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.sofajraft.Closure;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.error.RaftError;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Runs the steps of a membership change, each with a timeout and a check of its actual effect. SOFAJRaft sometimes
 * never responds, and reports success for an unreachable learner. Empty entries are proposed while a step waits,
 * because SOFAJRaft can miss that a joining member has caught up, and any write makes it check again.
 */
final class MembershipChangeSteps {
    private static final long STEP_MILLIS_MAX = 15_000;
    private static final long EMPTY_ENTRY_MILLIS = 250;
    private static final long POLL_MILLIS = 20;

    /** An asynchronous SOFAJRaft operation. */
    interface Step {
        void start(Closure done);
    }

    private final EngineNode engine;
    private final Leadership leadership;
    /**
     * The number of started operations that SOFAJRaft has not completed yet. While it is above 0, a joint configuration
     * may be active or imminent.
     */
    private final AtomicInteger unanswered = new AtomicInteger();

    MembershipChangeSteps(EngineNode engine, Leadership leadership) {
        this.engine = engine;
        this.leadership = leadership;
    }

    boolean unanswered() {
        return unanswered.get() > 0;
    }

    /**
     * Starts a SOFAJRaft membership operation, and waits until it has succeeded and {@code effect} confirms its result.
     *
     * @param what describes the operation in error messages
     */
    void run(String what, Step step, BooleanSupplier effect) throws ReplicationException, InterruptedException {
        CompletableFuture<Status> result = new CompletableFuture<>();
        unanswered.incrementAndGet();
        result.whenComplete((status, error) -> unanswered.decrementAndGet());
        try {
            step.start(result::complete);
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS_MAX);
            while (!result.isDone() || result.join().isOk()) {
                if (result.isDone() && effect.getAsBoolean()) {
                    return;
                }
                if (System.nanoTime() > deadline) {
                    throw new ReplicationException(
                            Kind.TIMEOUT, what + ": timed out and may still take effect; check the member list later");
                }
                proposeEmptyEntry();
                pause(result, effect);
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            result.completeExceptionally(e);
            throw new ReplicationException(Kind.LEADER_CHANGED, what + ": " + e.getMessage());
        }
        throw failure(what, result.join());
    }

    private static void pause(CompletableFuture<Status> result, BooleanSupplier effect) throws InterruptedException {
        if (result.isDone()) {
            poll(EMPTY_ENTRY_MILLIS, effect);
            return;
        }
        try {
            result.get(EMPTY_ENTRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // No result yet. The calling method polls again.
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Waits up to {@code millis} for {@code condition} to hold, and returns false on timeout. First proposes an empty
     * log entry, so that followers respond and SOFAJRaft rechecks their progress.
     */
    boolean await(long millis, BooleanSupplier condition) throws InterruptedException {
        proposeEmptyEntry();
        return poll(millis, condition);
    }

    private static boolean poll(long millis, BooleanSupplier condition) throws InterruptedException {
        for (long waited = 0; waited < millis; waited += POLL_MILLIS) {
            if (condition.getAsBoolean()) {
                return true;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return condition.getAsBoolean();
    }

    /** Proposes an empty log entry, which makes SOFAJRaft recheck whether a joining member has caught up. */
    void proposeEmptyEntry() {
        var unused = propose(new byte[0]);
    }

    /** Proposes an entry and waits until this member has applied it. */
    void append(String what, byte[] entry) throws ReplicationException, InterruptedException {
        try {
            Status status = propose(entry).get(STEP_MILLIS_MAX, TimeUnit.MILLISECONDS);
            if (!status.isOk()) {
                throw failure(what, status);
            }
        } catch (TimeoutException e) {
            throw new ReplicationException(
                    Kind.TIMEOUT, what + ": timed out and may still take effect; check the member list later");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private CompletableFuture<Status> propose(byte[] entry) {
        CompletableFuture<Status> applied = new CompletableFuture<>();
        engine.propose(new Task(
                ByteBuffer.wrap(entry), applied::complete, leadership.view().term()));
        return applied;
    }

    static ReplicationException failure(String what, Status status) {
        boolean leaderChanges = status.getRaftError() == RaftError.EPERM || ProposalRejection.isTransferring(status);
        Kind kind = leaderChanges ? Kind.LEADER_CHANGED : Kind.MEMBERSHIP;
        return new ReplicationException(kind, what + ": " + status.getErrorMsg());
    }
}
