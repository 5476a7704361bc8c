package io.quorlite.faults.mutants;

import java.util.List;

/**
 * A server with one injected bug, and the workload and faults that expose it. Immutable.
 *
 * @param name a hyphenated name
 * @param does a description of the bug
 * @param nodes the cluster size; 1 if the bug shows without injected faults, because a single node starts faster
 * @param everywhere true if all nodes have the bug; false if only the first node has it
 * @param seconds the duration of load and faults per attempt
 */
public record Mutant(
        String name,
        String does,
        int nodes,
        boolean everywhere,
        List<Rewrite> rewrites,
        String workload,
        String nemesis,
        int seconds) {
    private static final int CLUSTER = 3;

    public Mutant {
        rewrites = List.copyOf(rewrites);
        if (rewrites.isEmpty()) {
            throw new IllegalArgumentException("mutant " + name + " does not modify any method");
        }
    }

    /** Creates a mutant that is tested on a single node without faults. */
    static Mutant of(String name, String description, String workload, Rewrite... rewrites) {
        return new Mutant(name, description, 1, true, List.of(rewrites), workload, "none", 8);
    }

    /** Returns the names of the server classes that this mutant modifies. */
    public List<String> types() {
        return rewrites.stream().map(Rewrite::type).distinct().toList();
    }

    /** Returns a copy of this mutant that is tested on three nodes, with the given faults and duration. */
    public Mutant under(String newNemesis, int newSeconds) {
        return new Mutant(name, does, CLUSTER, everywhere, rewrites, workload, newNemesis, newSeconds);
    }

    /** Returns a copy of this mutant that is tested on {@code count} nodes. */
    Mutant onNodes(int count) {
        return new Mutant(name, does, count, everywhere, rewrites, workload, nemesis, seconds);
    }

    /** Returns a copy of this mutant that is tested on three nodes, of which only one has the bug. */
    Mutant onOneNode() {
        return new Mutant(name, does, CLUSTER, false, rewrites, workload, nemesis, seconds);
    }
}
