package io.quorlite.etcd.internal.metrics;

import io.quorlite.internal.metrics.Histogram;
import io.quorlite.server.internal.hrana.HranaObserver;
import io.quorlite.server.internal.metrics.MetricsText;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of SQL requests over HTTP and WebSockets. Thread-safe. */
public final class HranaMetrics implements HranaObserver {
    private static final long FIRST_BUCKET_NANOS = TimeUnit.MICROSECONDS.toNanos(250);
    private static final int BUCKETS = 16;

    /** The label values of a time series. Unused labels are empty. */
    private record Series(String transport, String type, String code) implements Comparable<Series> {
        @Override
        public int compareTo(Series other) {
            return toString().compareTo(other.toString());
        }
    }

    private final Map<Series, LongAdder> completed = new ConcurrentHashMap<>();
    private final Map<Series, LongAdder> rejected = new ConcurrentHashMap<>();
    private final Map<Series, Histogram> latencies = new ConcurrentHashMap<>();

    @Override
    public void completed(String transport, String type, String code, long nanos) {
        increment(completed, new Series(transport, type, code));
        latencies
                .computeIfAbsent(
                        new Series(transport, type, ""), absent -> Histogram.doubling(FIRST_BUCKET_NANOS, BUCKETS))
                .add(nanos);
    }

    @Override
    public void rejected(String transport, String code) {
        increment(rejected, new Series(transport, "", code));
    }

    private static void increment(Map<Series, LongAdder> counters, Series series) {
        counters.computeIfAbsent(series, absent -> new LongAdder()).increment();
    }

    public void addTo(MetricsText text) {
        MetricsText.Metric requests = text.counter(
                "quorlite_hrana_requests_total", "Number of Hrana requests that ran SQL, by their first error code.");
        new TreeMap<>(completed)
                .forEach((series, count) -> requests.add(
                        count.sum(), "code", series.code, "transport", series.transport, "type", series.type));
        MetricsText.Metric rejections = text.counter(
                "quorlite_hrana_rejected_requests_total",
                "Number of Hrana requests that were rejected before they ran.");
        new TreeMap<>(rejected)
                .forEach((series, count) ->
                        rejections.add(count.sum(), "code", series.code, "transport", series.transport));
        MetricsText.Metric durations = text.histogram(
                "quorlite_hrana_request_duration_seconds", "Latency of Hrana requests that ran SQL, in seconds.");
        new TreeMap<>(latencies)
                .forEach((series, latency) ->
                        durations.add(latency, "transport", series.transport, "type", series.type));
    }
}
