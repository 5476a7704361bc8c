package io.quorlite.node.internal.setup;

import io.quorlite.node.internal.host.config.NodeLauncher;

/** The entry points that start or replace a node, with the options that affect the plan. */
public enum StartIntent {
    INIT,
    START,
    /** The run command for a standalone plaintext node. */
    RUN_ALONE,
    /** The run command with a list of initial members. */
    RUN_STATIC,
    /** The run command for a node with a cluster CA. */
    RUN_SECURED,
    JOIN,
    JOIN_RESET,
    RESTORE,
    RESET,
    /** An application that requests neither a new cluster nor a join. */
    EMBEDDED_OPEN,
    EMBEDDED_INIT,
    EMBEDDED_JOIN,
    EMBEDDED_REPLICA,
    ETCD_NEW,
    ETCD_EXISTING,
    ETCD_REPLICA;

    NodeLauncher launcher() {
        return switch (this) {
            case INIT, START, RUN_ALONE, RUN_STATIC, RUN_SECURED, JOIN, JOIN_RESET, RESTORE, RESET ->
                NodeLauncher.AGENT;
            case EMBEDDED_OPEN, EMBEDDED_INIT, EMBEDDED_JOIN, EMBEDDED_REPLICA -> NodeLauncher.APPLICATION;
            case ETCD_NEW, ETCD_EXISTING, ETCD_REPLICA -> NodeLauncher.ETCD_COMMAND;
        };
    }

    /** Returns whether the caller runs a node with the certificates of a cluster CA in its own process. */
    boolean runsSecured() {
        return this == RUN_SECURED || launcher() == NodeLauncher.APPLICATION;
    }
}
