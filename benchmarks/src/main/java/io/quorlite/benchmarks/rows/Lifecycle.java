package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures startup time and memory: starts on empty directories, idles, fills the store, sends {@code kill -9} and
 * restarts.
 */
final class Lifecycle {
    private static final long REST_SECONDS = 5;
    private static final long FIRST_PUT_SECONDS_MAX = 300;

    private final int keys;

    private Lifecycle(int keys) {
        this.keys = keys;
    }

    static Scenario with(int keys) {
        String filled = String.format("%,d keys of 1 KiB", keys);
        Map<String, Unit> rows = new LinkedHashMap<>();
        rows.put("start to first put, empty", Unit.MILLIS);
        rows.put("memory, idle", Unit.MEGABYTES);
        rows.put("memory, " + filled, Unit.MEGABYTES);
        rows.put("start to first put after kill -9, " + filled, Unit.MILLIS);
        rows.put("memory after that start, " + filled, Unit.MEGABYTES);
        return new Scenario("lifecycle " + keys, rows, List.of(), new Lifecycle(keys)::run);
    }

    private List<Repetition> run(ServerGroup group) throws Exception {
        List<Repetition> samples = new ArrayList<>();
        samples.add(Repetition.of(firstPutMillis(group)));
        samples.add(memoryAtRest(group));
        try (ClusterConnections target = new ClusterConnections(group.clientPorts())) {
            target.awaitFirstPut(FIRST_PUT_SECONDS_MAX);
            Filling.fill(target, keys);
        }
        samples.add(memoryAtRest(group));
        group.killAll();
        samples.add(Repetition.of(firstPutMillis(group)));
        samples.add(memoryAtRest(group));
        return samples;
    }

    private static double firstPutMillis(ServerGroup group) throws Exception {
        long start = System.nanoTime();
        group.start();
        try (ClusterConnections target = new ClusterConnections(group.clientPorts())) {
            target.awaitFirstPut(FIRST_PUT_SECONDS_MAX);
        }
        return (System.nanoTime() - start) / 1e6;
    }

    private static Repetition memoryAtRest(ServerGroup group) throws InterruptedException {
        TimeUnit.SECONDS.sleep(REST_SECONDS);
        return Repetition.of(group.residentBytes() / Repetition.BYTES_PER_MEGABYTE);
    }
}
