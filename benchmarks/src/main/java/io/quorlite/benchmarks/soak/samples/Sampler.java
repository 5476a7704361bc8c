package io.quorlite.benchmarks.soak.samples;

import io.quorlite.benchmarks.soak.cluster.Members;
import io.quorlite.benchmarks.soak.cluster.SoakNode;
import io.quorlite.benchmarks.soak.traffic.AbortSignal;
import io.quorlite.benchmarks.soak.traffic.MemberClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Samples all nodes and the machine every few seconds and records the results. Thread-safe. */
public final class Sampler implements AutoCloseable {
    private final Members members;
    private final List<MemberClient> apis;
    private final AbortSignal alarm;
    private final long startNanos;
    private final MachineControl control;
    private final CpuUsage processors = new CpuUsage();
    private final Map<Long, RunQueue> queues = new HashMap<>(); // by PID
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<SoakSample> samples = new ArrayList<>(); // guarded by this, as are the marks
    private final List<Restart> marks = new ArrayList<>();

    /**
     * Starts sampling.
     *
     * @param apis the members' clients, in member order
     */
    public Sampler(Members members, List<MemberClient> apis, AbortSignal alarm, long startNanos, double seconds)
            throws IOException {
        this.members = members;
        this.apis = apis;
        this.alarm = alarm;
        this.startNanos = startNanos;
        this.control = new MachineControl(members.folder().resolve("control"));
        long period = (long) (seconds * 1e3);
        timer.scheduleAtFixedRate(this::sampleSafely, period, period, TimeUnit.MILLISECONDS);
    }

    private void sampleSafely() {
        try {
            take();
        } catch (RuntimeException e) {
            alarm.raise("sampling failed: " + e); // an uncaught exception would silently stop the timer
        }
    }

    private void take() {
        List<Map<Quantity, Double>> nodes = new ArrayList<>();
        List<Optional<ProcessHandle>> processes = new ArrayList<>();
        for (int i = 0; i < apis.size(); i++) {
            SoakNode member = members.all().get(i);
            Map<Quantity, Double> values = new EnumMap<>(Quantity.class);
            Optional<ProcessHandle> process = member.process();
            process.ifPresent(node ->
                    ProcessFiles.read(node.pid(), members.folder().resolve("gc-" + node.pid() + ".log"), values));
            DirectorySizes.read(member.directory(), values);
            latency(apis.get(i).takeWrites(), Quantity.WRITE_P50, Quantity.WRITE_P99, values);
            latency(apis.get(i).takeReads(), Quantity.READ_P50, Quantity.READ_P99, values);
            process.ifPresent(
                    node -> queues.computeIfAbsent(node.pid(), RunQueue::new).read(values));
            processes.add(process);
            nodes.add(values);
        }
        Map<Quantity, Double> machine = new EnumMap<>(Quantity.class);
        processors.read(processes, nodes, machine);
        control.read(machine);
        synchronized (this) {
            samples.add(new SoakSample(seconds(), nodes, machine));
        }
    }

    private static void latency(Histogram micros, Quantity p50, Quantity p99, Map<Quantity, Double> values) {
        if (micros.getTotalCount() > 0) {
            values.put(p50, micros.getValueAtPercentile(50) / 1e3);
            values.put(p99, micros.getValueAtPercentile(99) / 1e3);
        }
    }

    /** Returns the seconds since the start of the run. */
    public double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    public synchronized void mark(Restart mark) {
        marks.add(mark);
    }

    public synchronized Recording recording() {
        List<String> names = members.all().stream().map(SoakNode::name).toList();
        return new Recording(names, List.copyOf(samples), List.copyOf(marks));
    }

    @Override
    public void close() throws IOException {
        timer.shutdownNow();
        control.close();
    }
}
