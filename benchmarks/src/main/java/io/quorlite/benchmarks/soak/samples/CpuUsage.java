package io.quorlite.benchmarks.soak.samples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures the CPU use of the nodes and of other processes between two samples of a soak test, in percent of one core.
 * Not thread-safe.
 */
final class CpuUsage {
    private static final double NANOS_PER_TICK = 1e7;
    private static final Pattern WAITING = Pattern.compile("some .*total=(\\d+)");

    private final Map<Long, Duration> times = new HashMap<>();
    private long lastSampleNanos = System.nanoTime();
    private double busyTicks = busyTicks();
    private double waitingMicros = waitingMicros();

    /**
     * Adds each node's CPU use to its values, and adds other processes' CPU use and the CPU pressure to the machine's
     * values.
     */
    void read(
            List<Optional<ProcessHandle>> processes, List<Map<Quantity, Double>> nodes, Map<Quantity, Double> machine) {
        long now = System.nanoTime();
        double nanos = now - lastSampleNanos;
        lastSampleNanos = now;
        double own = used(ProcessHandle.current()).toNanos();
        for (int i = 0; i < processes.size(); i++) {
            if (processes.get(i).isPresent()) {
                double used = used(processes.get(i).get()).toNanos();
                own += used;
                nodes.get(i).put(Quantity.CPU, 100 * used / nanos);
            }
        }
        double ticks = busyTicks();
        machine.put(Quantity.OTHERS_CPU, Math.max(0, 100 * ((ticks - busyTicks) * NANOS_PER_TICK - own) / nanos));
        busyTicks = ticks;
        double waiting = waitingMicros();
        machine.put(Quantity.CPU_WAITING, 100 * (waiting - waitingMicros) * 1e3 / nanos);
        waitingMicros = waiting;
    }

    private Duration used(ProcessHandle process) {
        Duration total = process.info().totalCpuDuration().orElse(Duration.ZERO);
        Duration before = times.put(process.pid(), total);
        return before == null || before.compareTo(total) > 0 ? Duration.ZERO : total.minus(before);
    }

    /** Returns the total ticks of all CPUs, excluding idle and I/O wait. */
    private static double busyTicks() {
        String[] fields = read("/proc/stat").lines().findFirst().orElse("").split(" +");
        double[] ticks = Arrays.stream(fields)
                .skip(1)
                .limit(8)
                .mapToDouble(Double::parseDouble)
                .toArray();
        return ticks.length < 8 ? Double.NaN : ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6] + ticks[7];
    }

    /** Returns the total stall time from {@code /proc/pressure/cpu}, or NaN if the kernel does not provide it. */
    private static double waitingMicros() {
        Matcher some = WAITING.matcher(read("/proc/pressure/cpu"));
        return some.find() ? Double.parseDouble(some.group(1)) : Double.NaN;
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException none) {
            return "";
        }
    }
}
