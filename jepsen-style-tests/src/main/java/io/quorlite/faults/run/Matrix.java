package io.quorlite.faults.run;

import io.quorlite.faults.checkers.suite.Workload;
import io.quorlite.faults.nemesis.FaultKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The test matrices {@code quick}, {@code full} and {@code soak}. Each is a list of {@link Cell}s: workload and fault
 * combinations to run.
 */
final class Matrix {
    private static final int QUICK_SECONDS = 10;
    private static final int FULL_SECONDS = 8;
    private static final int SOAK_SECONDS = 300;

    /** The quick matrix: every workload, and a mix of process, link, disk and membership faults. */
    private static final List<String> QUICK = List.of(
            "restore kill-leader",
            "membership none",
            "hostile kill-one",
            "append power-majority",
            "bank wiped-volume",
            "kubernetes pause-leader",
            "watch fsync-fails",
            "lease kill-leader",
            "lock closed-port",
            "set rolling-restart",
            "register flip-log-middle",
            "register mute",
            "sql-append power-all",
            "sql-bank disk-full-one",
            "sql-register partition-leader");

    /** The workload and fault combinations that inject two faults concurrently. They run on five nodes. */
    private static final List<String> PAIRS = List.of(
            "append partition-halves+kill-one",
            "register pause-leader+partition-one",
            "bank power-one+partition-ring",
            "kubernetes kill-leader+slow-links",
            "watch kill-all+resets",
            "lease clock+kill-leader",
            "lock pause-one+clock",
            "set disk-full-one+partition-leader",
            "append fsync-fails+kill-leader",
            "register power-majority+slow-links",
            "watch rolling-restart+mute",
            "kubernetes torn-tail+deaf");

    private Matrix() {}

    /**
     * Returns the workload and fault combinations of the matrix {@code name}.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    static List<Cell> of(String name, long seed) {
        List<Cell> cells = new ArrayList<>();
        switch (name) {
            case "quick" -> QUICK.forEach(spec -> cells.add(cell(spec, 3, QUICK_SECONDS, seed + cells.size())));
            case "full" -> full(cells, seed, FULL_SECONDS);
            case "soak" -> full(cells, seed, SOAK_SECONDS);
            default -> throw new IllegalArgumentException("unknown matrix: " + name);
        }
        return cells;
    }

    /**
     * Returns a random sample of at most {@code size} workload and fault combinations of the matrix {@code name}. The
     * seed determines the sample.
     */
    static List<Cell> sample(String name, long seed, int size) {
        List<Cell> cells = new ArrayList<>(of(name, seed));
        Collections.shuffle(cells, new Random(seed));
        return List.copyOf(cells.subList(0, Math.min(size, cells.size())));
    }

    /**
     * Returns whether a rerun of the matrix {@code name} skips the workload and fault combinations that are already
     * VALID with this build.
     */
    static boolean isResumable(@Nullable String name) {
        return "full".equals(name) || "soak".equals(name);
    }

    /**
     * Adds every combination of a workload and one fault, on three nodes, and the selected combinations with two
     * concurrent faults, on five nodes.
     */
    private static void full(List<Cell> cells, long seed, int seconds) {
        for (FaultKind fault : FaultKind.values()) {
            for (Workload workload : Workload.values()) {
                boolean changesMembers = workload == Workload.MEMBERSHIP;
                // the workload already includes this fault
                boolean twice = changesMembers && fault == FaultKind.MEMBERS;
                if (!(changesMembers && fault.needsLinks()) && !twice) {
                    cells.add(new Cell(workload, List.of(fault), 3, seconds, seed + cells.size()));
                }
            }
        }
        PAIRS.forEach(spec -> cells.add(cell(spec, 5, seconds, seed + cells.size())));
    }

    private static Cell cell(String spec, int nodes, int seconds, long seed) {
        String[] parts = spec.split(" ");
        return Cell.of(parts[0], parts[1], nodes, seconds, seed);
    }
}
