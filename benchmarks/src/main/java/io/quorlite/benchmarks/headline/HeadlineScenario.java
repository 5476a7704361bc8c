package io.quorlite.benchmarks.headline;

import java.util.Locale;

/** The headline benchmark and its variants. {@code benchmarks/README.md} gives their methods. */
public enum HeadlineScenario {
    /** Three nodes, cold and warm. */
    HEADLINE,
    /** One node, compared with kine on SQLite. */
    KINE,
    /** Three nodes behind a real kube-apiserver. */
    APISERVER,
    /** Three nodes with a slow network and slow disks. */
    EDGE,
    /** Three nodes with gigabytes of data and thousands of watches. */
    SCALE;

    /** Returns the name of the system that Quorlite is compared with. */
    public String baselineName() {
        return this == KINE ? "kine" : "etcd";
    }

    /** Returns the scenario's name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
