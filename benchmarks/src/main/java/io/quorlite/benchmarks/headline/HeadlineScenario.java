package io.quorlite.benchmarks.headline;

import java.util.Locale;

/** The headline benchmark and its variants. {@code benchmarks/README.md} gives their methods. */
public enum HeadlineScenario {
    /** Three nodes, cold and warm. */
    HEADLINE,
    /** The clusters of {@link #HEADLINE} under bursts and unusual requests. */
    SHAPES,
    /** One node, compared with kine on SQLite. */
    KINE,
    /** Three nodes behind a real kube-apiserver. */
    APISERVER,
    /** Three nodes with a slow network and slow disks. */
    EDGE,
    /** Three nodes with gigabytes of data and thousands of watches. */
    SCALE,
    /** Only the restart and the join of {@link #SCALE}. */
    JOIN,
    /** Only the memory of {@link #HEADLINE}, around a shorter load. */
    MEMORY,
    /** The disk writes of one node under an idle Kubernetes control plane, compared with etcd and kine. */
    WEAR;

    /** Returns the name of the system that Quorlite is compared with. */
    public String baselineName() {
        return switch (this) {
            case KINE -> "kine";
            case WEAR -> "baseline";
            default -> "etcd";
        };
    }

    /** Returns the scenario's name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
