package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A fault that delays or fails one node's system calls with strace. A node that exits as a result is restarted
 * afterwards.
 */
final class Syscalls implements Fault {
    private final FaultCluster cluster;
    private final Targets targets;
    private final String calls;
    private final String injection;
    private final int holdMillisMax;
    private int hit;
    private @Nullable Process strace;

    /**
     * Creates the fault.
     *
     * @param calls comma-separated system call names
     * @param injection the effect, in strace's {@code inject} syntax
     */
    Syscalls(FaultCluster cluster, Targets targets, String calls, String injection) {
        this(cluster, targets, calls, injection, 6_000);
    }

    /** Creates a fault in which no sync returns until the fault is healed. */
    static Syscalls hungDisk(FaultCluster cluster, Targets targets) {
        return new Syscalls(cluster, targets, "fsync,fdatasync", "delay_enter=600s", 45_000);
    }

    private Syscalls(FaultCluster cluster, Targets targets, String calls, String injection, int holdMillisMax) {
        this.holdMillisMax = holdMillisMax;
        this.cluster = cluster;
        this.targets = targets;
        this.calls = calls;
        this.injection = injection;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        hit = targets.choose(cluster, random).get(0);
        if (cluster.node(hit).isAlive()) {
            strace = new ProcessBuilder(
                            "strace",
                            "-f",
                            "-p",
                            Long.toString(cluster.node(hit).pid()),
                            "-e",
                            "trace=" + calls,
                            "-e",
                            "inject=" + calls + ":" + injection)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        }
        return Targets.names(List.of(hit));
    }

    @Override
    public List<Integer> impaired() {
        return List.of(hit);
    }

    @Override
    public void end() throws IOException, InterruptedException {
        if (strace != null) {
            strace.destroy();
            if (!strace.waitFor(5, TimeUnit.SECONDS)) {
                strace.destroyForcibly().waitFor();
            }
            strace = null;
        }
        cluster.start(hit);
    }

    @Override
    public long holdMillis(Random random) {
        return holdMillisMax / 3 + random.nextInt(holdMillisMax * 2 / 3);
    }
}
