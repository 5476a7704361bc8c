package io.quorlite.internal.membership.group;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.kv.read.LeaderRetries;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Decides on the leader whether the quorum survives an action on a member. Thread-safe; no method blocks. */
final class QuorumCheck {
    /** How long the leader waits for enough voters to respond. Shorter than an etcd client's 5 s timeout. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The maximum age of a voter's last response for that voter to count as reachable. */
    private static final Duration RESPONSE_AGE_MAX = Duration.ofSeconds(1);

    private final LeaderRetries polls;
    private final LongSupplier nanoClock;

    QuorumCheck(LongSupplier nanoClock) {
        this.polls = new LeaderRetries(TIMEOUT.toNanos(), nanoClock);
        this.nanoClock = nanoClock;
    }

    /**
     * Polls {@code refusal} until it is empty, for up to {@link #TIMEOUT}, and completes with its last result. Counts
     * only responses received after the call, because an older response may be from a voter that has since stopped.
     *
     * @param refusal returns why the action would cost the quorum, or empty if it would not. Its argument is the
     *     maximum age of a voter's last response for that voter to count as reachable
     */
    CompletableFuture<Optional<String>> await(Function<Duration, Optional<String>> refusal) {
        long startNanos = nanoClock.getAsLong();
        AtomicReference<Optional<String>> last = new AtomicReference<>(Optional.of("Refused: the leader is stopping."));
        return polls.call(
                        () -> {
                            Duration since = Duration.ofNanos(nanoClock.getAsLong() - startNanos);
                            Optional<String> reason =
                                    refusal.apply(since.compareTo(RESPONSE_AGE_MAX) < 0 ? since : RESPONSE_AGE_MAX);
                            last.set(reason);
                            return reason.isEmpty()
                                    ? CompletableFuture.completedFuture(reason)
                                    : CompletableFuture.<Optional<String>>failedFuture(new ReplicationException(
                                            ReplicationException.Kind.OVERLOADED, reason.get()));
                        },
                        Set.of(DatastoreException.Kind.OVERLOADED))
                .exceptionally(refused -> last.get());
    }

    /** Repeats the pending quorum checks. Call it periodically. */
    void tick() {
        polls.tick();
    }

    void stop(DatastoreException reason) {
        polls.stop(reason);
    }
}
