package io.quorlite.faults.run;

import io.quorlite.faults.checkers.suite.Workload;
import io.quorlite.faults.nemesis.Capabilities.Need;
import io.quorlite.faults.nemesis.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The parameters of one fault-injection run, which is one cell of a test matrix: a workload, faults, a cluster size, a
 * duration and a seed. Immutable.
 *
 * @param seconds the duration of load and faults
 * @param arbiter whether the last node is an arbiter with the small profile
 */
public record Cell(Workload workload, List<FaultKind> faults, int nodes, int seconds, long seed, boolean arbiter) {
    public Cell {
        faults = workload == Workload.MEMBERSHIP ? withMembers(faults) : List.copyOf(faults);
        if (faults.contains(FaultKind.MEMBERS) && faults.stream().anyMatch(FaultKind::needsLinks)) {
            throw new IllegalArgumentException(
                    "membership changes cannot be combined with faults of network links: they need TLS, which"
                            + " the link proxies do not support");
        }
        if (nodes < 1 || seconds < 1) {
            throw new IllegalArgumentException(
                    "a run needs at least 1 node and 1 s, but got " + nodes + " nodes and " + seconds + " s");
        }
        if (arbiter && nodes < 2) {
            throw new IllegalArgumentException("a run with an arbiter needs at least 2 nodes");
        }
    }

    /** Creates the parameters of a run without an arbiter. */
    public Cell(Workload workload, List<FaultKind> faults, int nodes, int seconds, long seed) {
        this(workload, faults, nodes, seconds, seed, false);
    }

    public Cell withArbiter() {
        return new Cell(workload, faults, nodes, seconds, seed, true);
    }

    /**
     * Creates a run's parameters from the workload and fault names of the command line.
     *
     * @throws IllegalArgumentException if the workload or a fault is unknown
     */
    public static Cell of(String workload, String nemesis, int nodes, int seconds, long seed) {
        for (Workload known : Workload.values()) {
            if (known.argument().equals(workload)) {
                return new Cell(known, FaultKind.parse(nemesis), nodes, seconds, seed);
            }
        }
        throw new IllegalArgumentException("unknown workload: " + workload);
    }

    private static List<FaultKind> withMembers(List<FaultKind> faults) {
        List<FaultKind> all = new ArrayList<>(faults);
        all.removeAll(List.of(FaultKind.NONE, FaultKind.MEMBERS));
        all.add(FaultKind.MEMBERS);
        return List.copyOf(all);
    }

    /** Returns whether the faults of this run include membership changes. */
    public boolean changesMembers() {
        return faults.contains(FaultKind.MEMBERS);
    }

    /** Returns the faults' names, joined by {@code +}. */
    public String nemesis() {
        return faults.stream().map(FaultKind::argument).collect(Collectors.joining("+"));
    }

    public boolean needs(Need need) {
        return faults.stream().anyMatch(fault -> fault.needs(need));
    }

    /** Returns the command line that repeats the run with these parameters. */
    public String command() {
        return "jepsen-style-tests/bin/faults --workload " + workload.argument() + " --nemesis " + nemesis()
                + " --nodes " + nodes + " --seconds " + seconds + " --seed " + seed + (arbiter ? " --arbiter" : "");
    }

    @Override
    public String toString() {
        return workload.argument() + " " + nemesis() + " " + nodes + " nodes seed " + seed
                + (arbiter ? " with an arbiter" : "");
    }
}
