package io.quorlite.internal.kv.read;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.failure.ExceptionMapper;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries read-only calls that need the leader. A call that fails because no leader is available is retried at each
 * {@link #tick} until its deadline. Attempts of the same call never overlap. Thread-safe.
 */
public final class LeaderRetries {
    private static final Set<Kind> LEADER_UNAVAILABLE =
            Collections.unmodifiableSet(EnumSet.of(Kind.NO_LEADER, Kind.LEADER_CHANGED, Kind.TIMEOUT));

    private final long timeoutNanos;
    private final LongSupplier nanoClock;
    /** The pending calls by sequence number, so that they are retried oldest first and in a deterministic order. */
    private final ConcurrentSkipListMap<Long, Call<?>> pending = new ConcurrentSkipListMap<>();

    private final AtomicLong lastNumber = new AtomicLong();
    private volatile @Nullable DatastoreException stopped;

    public LeaderRetries(long timeoutNanos, LongSupplier nanoClock) {
        this.timeoutNanos = timeoutNanos;
        this.nanoClock = nanoClock;
    }

    /**
     * Runs {@code attempt}, retrying after {@code NO_LEADER}, {@code LEADER_CHANGED} and {@code TIMEOUT} errors. The
     * future fails if the deadline passes first.
     */
    public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> attempt) {
        return call(attempt, LEADER_UNAVAILABLE);
    }

    /**
     * Runs {@code attempt}, and retries it until the timeout if it fails with a retryable error.
     *
     * @param retryable the kinds of error that are retryable
     */
    public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> attempt, Set<Kind> retryable) {
        Call<T> call =
                new Call<>(lastNumber.incrementAndGet(), attempt, retryable, nanoClock.getAsLong() + timeoutNanos);
        if (stopped == null) {
            call.attempt();
        }
        if (!call.result.isDone()) { // most calls complete immediately and need no tracking
            pending.put(call.number, call);
            DatastoreException reason = stopped;
            if (reason != null) {
                call.fail(reason);
            } else if (call.result.isDone()) {
                pending.remove(call.number);
            }
        }
        return call.result;
    }

    /** Retries the calls that are waiting for a retry and fails those past their deadline. Call it periodically. */
    public void tick() {
        long now = nanoClock.getAsLong();
        for (Call<?> call : pending.values()) {
            if (call.deadlineNanos - now <= 0) {
                call.fail(call.timedOut());
            } else if (call.needsRetry) {
                call.attempt();
            }
        }
    }

    public boolean isStopped() {
        return stopped != null;
    }

    public void stop(DatastoreException reason) {
        stopped = reason;
        pending.values().forEach(call -> call.fail(reason));
    }

    private final class Call<T> {
        private final long number;
        private final Supplier<CompletableFuture<T>> supplier;
        private final Set<Kind> retryable;
        final long deadlineNanos;
        final CompletableFuture<T> result = new CompletableFuture<>();
        volatile boolean needsRetry;
        private volatile @Nullable DatastoreException lastError;

        Call(long number, Supplier<CompletableFuture<T>> supplier, Set<Kind> retryable, long deadlineNanos) {
            this.number = number;
            this.supplier = supplier;
            this.retryable = retryable;
            this.deadlineNanos = deadlineNanos;
        }

        void attempt() {
            needsRetry = false;
            supplier.get().whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value); // complete before pending.remove(): call() rechecks isDone after adding
                    pending.remove(number);
                } else {
                    onFailure(ExceptionMapper.of(failure));
                }
            });
        }

        private void onFailure(DatastoreException error) {
            if (retryable.contains(error.kind())) {
                lastError = error;
                needsRetry = true;
            } else {
                fail(error);
            }
        }

        DatastoreException timedOut() {
            DatastoreException error = lastError;
            return error != null && error.kind() != Kind.LEADER_CHANGED
                    ? error
                    : new DatastoreException(Kind.TIMEOUT, "the leader did not respond within the request timeout");
        }

        void fail(DatastoreException reason) {
            pending.remove(number);
            result.completeExceptionally(reason);
        }
    }

    /** Returns a "not leader" error. An attempt fails with this error to make {@link #call} retry it. */
    public static ReplicationException notLeader() {
        return new ReplicationException(ReplicationException.Kind.NOT_LEADER, "the contacted member is not the leader");
    }
}
