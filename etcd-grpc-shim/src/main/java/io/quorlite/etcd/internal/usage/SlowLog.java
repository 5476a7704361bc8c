package io.quorlite.etcd.internal.usage;

import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.RequestPhases.Phase;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.server.internal.flow.ClientName;
import io.quorlite.server.internal.grpc.RejectionLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The rate-limited log of slow requests. A log line never contains a stored value. It also omits error messages,
 * because they could quote a value. All client-supplied text comes after {@code user=}, and the support bundle
 * truncates the line there. Thread-safe.
 */
final class SlowLog {
    static final int LINES_PER_PERIOD = 5;
    static final Duration PERIOD = Duration.ofSeconds(10);

    private static final Logger LOG = Loggers.getLogger(SlowLog.class);
    private static final Map<Phase, String> FIELDS = Map.of(
            Phase.RECEIVE, "receiveMillis",
            Phase.HANDLE, "handleMillis",
            Phase.READ_INDEX, "readIndexMillis",
            Phase.QUEUE, "queueMillis",
            Phase.READ, "readMillis",
            Phase.COMMIT, "commitMillis",
            Phase.APPLY, "applyMillis",
            Phase.RESPOND, "respondMillis");

    private final RejectionLog limit;
    private final LongAdder count = new LongAdder();
    private volatile long thresholdNanos = Long.MAX_VALUE;

    SlowLog(LongSupplier nanoClock) {
        this.limit = new RejectionLog(LOG, LINES_PER_PERIOD, PERIOD, nanoClock);
    }

    void setThreshold(Duration threshold) {
        thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.convert(threshold);
    }

    boolean isOn() {
        return thresholdNanos != Long.MAX_VALUE;
    }

    long count() {
        return count.sum();
    }

    /** Counts a request if it is slow, and returns whether the caller must log it. */
    boolean admits(long nanos) {
        if (nanos < thresholdNanos) {
            return false;
        }
        count.increment();
        return limit.admit();
    }

    /**
     * Logs a gRPC call.
     *
     * @param phaseNanos the time in each phase, by ordinal; 0 for a phase that the call skipped
     * @param keys null if the request names no keys
     */
    void logCall(
            String method,
            String code,
            long[] phaseNanos,
            long received,
            long sent,
            ClientName client,
            @Nullable KeyRange keys) {
        Map<String, Object> phases = new LinkedHashMap<>();
        long nanos = 0;
        for (Phase phase : Phase.values()) {
            if (phaseNanos[phase.ordinal()] > 0) {
                nanos += phaseNanos[phase.ordinal()];
                phases.put(FIELDS.get(phase), TimeUnit.NANOSECONDS.toMillis(phaseNanos[phase.ordinal()]));
            }
        }
        log(method, code, nanos, phases, received, sent, client, keys == null ? Map.of() : Map.of("range", keys));
    }

    /** Logs an SQL call, whose {@code statement} must be free of literals. */
    void logSql(
            String code, long nanos, long received, long sent, ClientName client, Bytes database, String statement) {
        Map<String, Object> subject = new LinkedHashMap<>();
        subject.put("database", database);
        subject.put("statement", statement);
        log("SQL", code, nanos, Map.of(), received, sent, client, subject);
    }

    private void log(
            String method,
            String code,
            long nanos,
            Map<String, Object> phases,
            long received,
            long sent,
            ClientName client,
            Map<String, Object> subject) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("method", method);
        fields.put("code", code);
        fields.put("millis", TimeUnit.NANOSECONDS.toMillis(nanos));
        fields.putAll(phases);
        fields.put("receivedBytes", received);
        fields.put("sentBytes", sent);
        fields.put("suppressed", limit.takeSuppressed());
        fields.put("address", Bytes.wrap(client.address()));
        fields.put("user", Bytes.wrap(client.user()));
        fields.putAll(subject);
        LOG.warn(
                "slow request " + String.join("={} ", fields.keySet()) + "={}",
                fields.values().toArray());
    }
}
