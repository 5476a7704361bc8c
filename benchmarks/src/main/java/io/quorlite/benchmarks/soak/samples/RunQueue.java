package io.quorlite.benchmarks.soak.samples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Measures how long a process's threads wait for a CPU, from {@code schedstat} in {@code /proc}. Not thread-safe. */
final class RunQueue {
    private final Path tasks;
    private Map<Path, Waits> before = new HashMap<>();

    RunQueue(long pid) {
        this.tasks = Path.of("/proc/" + pid + "/task");
    }

    private record Waits(double nanos, double times) {}

    /**
     * Adds to {@code values} the mean time that the process's threads waited for a CPU since the previous call, in
     * milliseconds.
     */
    void read(Map<Quantity, Double> values) {
        Map<Path, Waits> now = new HashMap<>();
        try (Stream<Path> threads = Files.list(tasks)) {
            for (Path thread : (Iterable<Path>) threads::iterator) {
                now.put(thread, waits(thread));
            }
        } catch (IOException gone) {
            return;
        }
        double nanos = 0;
        double times = 0;
        for (Map.Entry<Path, Waits> thread : now.entrySet()) {
            Waits last = before.getOrDefault(thread.getKey(), new Waits(0, 0));
            nanos += thread.getValue().nanos - last.nanos;
            times += thread.getValue().times - last.times;
        }
        before = now;
        if (times > 0) {
            values.put(Quantity.WAIT, nanos / times / 1e6);
        }
    }

    /** Reads a thread's wait counters. Returns zeros if the thread has exited. */
    private static Waits waits(Path thread) {
        try {
            List<String> fields = List.of(
                    Files.readString(thread.resolve("schedstat")).strip().split(" "));
            return new Waits(Double.parseDouble(fields.get(1)), Double.parseDouble(fields.get(2)));
        } catch (IOException gone) {
            return new Waits(0, 0);
        }
    }
}
