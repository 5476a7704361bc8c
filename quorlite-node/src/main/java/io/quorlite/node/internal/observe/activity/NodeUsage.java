package io.quorlite.node.internal.observe.activity;

import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.etcd.internal.usage.Traffic;
import io.quorlite.etcd.internal.usage.UsageCounters;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.http.KeyText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * The traffic per second of one node's clients, as that node sends it to another for {@code top}. Names are escaped
 * with {@link KeyText}.
 *
 * @param counting false if the node's counters are switched off
 */
public record NodeUsage(
        boolean counting,
        Traffic total,
        Map<String, Traffic> users,
        Map<String, Traffic> addresses,
        Map<String, Traffic> directories,
        Map<String, Traffic> databases,
        Map<String, Traffic> writtenKeys,
        List<ClusterUsage.Statement> statements) {
    /** The maximum number of rows in each map. The limit keeps this message small compared with the Raft traffic. */
    static final int ROWS_MAX = 512;

    /** Reads a node's counters. */
    public static NodeUsage of(String node, RequestUsage usage) {
        UsageCounters.Rates rates = usage.counters().rates();
        long nowNanos = System.nanoTime();
        return new NodeUsage(
                usage.isCounting(),
                rates.total(),
                busiest(rates.users(), UnaryOperator.identity()),
                busiest(rates.addresses(), UnaryOperator.identity()),
                busiest(rates.directories(), directory -> KeyGroups.levels(directory, 2)),
                busiest(rates.databases(), UnaryOperator.identity()),
                busiest(rates.writtenKeys(), UnaryOperator.identity()),
                usage.statements().list().stream()
                        .map(one -> new ClusterUsage.Statement(
                                KeyText.of(one.database()),
                                one.statement(),
                                TimeUnit.NANOSECONDS.toMicros(one.nanos()) / 1e3,
                                KeyText.of(one.user()),
                                node,
                                (int) TimeUnit.NANOSECONDS.toSeconds(nowNanos - one.endedNanos())))
                        .toList());
    }

    /**
     * Returns at most {@link #ROWS_MAX} rows. The busiest rows fill half of that limit unchanged; the remaining rows
     * are summed by {@code parent} to fill the other half.
     */
    private static Map<String, Traffic> busiest(Map<Bytes, Traffic> rows, UnaryOperator<String> parent) {
        Map<String, Traffic> kept = new HashMap<>();
        rows.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingDouble(Traffic::weight).reversed()))
                .forEachOrdered(row -> {
                    String name = KeyText.of(row.getKey());
                    name = kept.size() < ROWS_MAX / 2 ? name : parent.apply(name);
                    if (kept.size() < ROWS_MAX || kept.containsKey(name)) {
                        kept.merge(name, row.getValue(), Traffic::plus);
                    }
                });
        return kept;
    }
}
