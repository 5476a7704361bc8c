package io.quorlite.etcd.internal.usage;

import io.quorlite.mvcc.Bytes;
import io.quorlite.server.internal.flow.ClientName;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The slowest execution of each {@linkplain StatementShape statement shape} in the last five minutes. Only an execution
 * that enters the list takes a lock. Thread-safe.
 */
public final class SlowStatements {
    static final int STATEMENTS_MAX = 100;
    /**
     * The minimum duration of a listed execution. Deriving the {@code StatementShape} of every faster execution would
     * cost too much.
     */
    static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final LongSupplier nanoClock;
    private final Map<List<Object>, Execution> slowest = new ConcurrentHashMap<>();

    /**
     * The shortest duration in the list of slowest statements, in nanoseconds, if that list is full. An execution must
     * take longer to enter the list.
     */
    private volatile long floorNanos;

    private volatile long floorExpiresNanos;

    /**
     * One execution of a statement.
     *
     * @param statement the statement's {@code StatementShape}: printable SQL with its values masked
     * @param endedNanos the time at which the execution ended, on the clock of {@code SlowStatements}
     */
    public record Execution(Bytes database, String statement, Bytes user, long nanos, long endedNanos) {}

    SlowStatements(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Returns whether an execution of this duration can enter the list. */
    boolean admits(long nanos) {
        return nanos >= NANOS_MIN && (nanos > floorNanos || nanoClock.getAsLong() - floorExpiresNanos >= 0);
    }

    void add(Bytes database, String shape, ClientName client, long nanos) {
        long now = nanoClock.getAsLong();
        List<Object> key = List.of(database, shape);
        Execution known = slowest.get(key);
        if (known == null || nanos > known.nanos() || now - known.endedNanos() >= KEPT_NANOS) {
            insert(key, new Execution(database, shape, Bytes.wrap(client.user()), nanos, now));
        }
    }

    private synchronized void insert(List<Object> key, Execution execution) {
        slowest.values().removeIf(one -> execution.endedNanos() - one.endedNanos() >= KEPT_NANOS);
        slowest.merge(key, execution, (one, other) -> one.nanos() > other.nanos() ? one : other);
        Comparator<Execution> byDuration = Comparator.comparingLong(Execution::nanos);
        if (slowest.size() > STATEMENTS_MAX) {
            slowest.values().remove(Collections.min(slowest.values(), byDuration));
        }
        floorExpiresNanos = KEPT_NANOS
                + Collections.min(slowest.values(), Comparator.comparingLong(Execution::endedNanos))
                        .endedNanos();
        floorNanos = slowest.size() < STATEMENTS_MAX
                ? 0
                : Collections.min(slowest.values(), byDuration).nanos();
    }

    /** Returns the executions, in no particular order. */
    public List<Execution> list() {
        long now = nanoClock.getAsLong();
        return slowest.values().stream()
                .filter(one -> now - one.endedNanos() < KEPT_NANOS)
                .toList();
    }
}
