package io.quorlite.node.internal.cluster.join;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rate-limits token guessing. After five wrong tokens from one address within a second, its requests are rejected
 * unchecked for the rest of that second. Tracks the 4,096 addresses that failed most recently. Thread-safe.
 */
final class JoinRateLimiter {
    static final int FAILURES_PER_SECOND_MAX = 5;
    private static final int ADDRESSES_MAX = 4096;
    private static final long SECOND_NANOS = 1_000_000_000;

    private static final class Failures {
        private long sinceNanos;
        private int count;
    }

    private final Map<String, Failures> wrong = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
            return size() > ADDRESSES_MAX;
        }
    };

    synchronized boolean isExceeded(String address, long nowNanos) {
        Failures failures = wrong.get(address);
        return failures != null
                && nowNanos - failures.sinceNanos < SECOND_NANOS
                && failures.count >= FAILURES_PER_SECOND_MAX;
    }

    synchronized void wrong(String address, long nowNanos) {
        Failures failures = wrong.remove(address); // reinserted below as the most recent entry
        if (failures == null || nowNanos - failures.sinceNanos >= SECOND_NANOS) {
            failures = new Failures();
            failures.sinceNanos = nowNanos;
        }
        failures.count++;
        wrong.put(address, failures);
    }
}
