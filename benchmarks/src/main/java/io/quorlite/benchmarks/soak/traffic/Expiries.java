package io.quorlite.benchmarks.soak.traffic;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Checks lease expiry: a leased key must not be deleted before its TTL or survive long after it, and a key whose lease
 * is kept alive must stay. Thread-safe.
 */
final class Expiries implements Consumer<WatchedChange> {
    /**
     * The grace period for lease expiry: the soak test fails if a leased key outlives twice its TTL plus this many
     * seconds. Expiry can be late because each new leader restarts all TTLs, and a busy machine adds delay.
     */
    private static final long LATE_SECONDS = 180;

    private final AbortSignal alarm;
    private final long lifeSeconds;
    // the lease grant time in nanoseconds, for each key that should expire
    private final Map<String, Long> granted = new ConcurrentHashMap<>();

    Expiries(AbortSignal alarm, long lifeSeconds) {
        this.alarm = alarm;
        this.lifeSeconds = lifeSeconds;
    }

    long lifeSeconds() {
        return lifeSeconds;
    }

    /**
     * Registers a key that should expire.
     *
     * @param grantedNanos a {@code System.nanoTime} value from just before its lease was granted
     */
    void expect(String key, long grantedNanos) {
        granted.put(key, grantedNanos);
    }

    @Override
    public void accept(WatchedChange change) {
        if (!change.deletion()) {
            return;
        }
        if (change.key().startsWith(KeepAliveLease.PREFIX)) {
            alarm.raise("a lease expired although it was renewed continuously: " + change);
        }
        Long since = granted.remove(change.key());
        if (since != null && System.nanoTime() - since < TimeUnit.SECONDS.toNanos(lifeSeconds)) {
            alarm.raise("a lease expired before its TTL of " + lifeSeconds + " s: " + change);
        }
    }

    void checkOverdue() {
        long latest = System.nanoTime() - TimeUnit.SECONDS.toNanos(2 * lifeSeconds + LATE_SECONDS);
        granted.forEach((key, since) -> {
            if (since - latest < 0) {
                alarm.raise(key + " still exists long after its lease's TTL of " + lifeSeconds + " s");
            }
        });
    }
}
