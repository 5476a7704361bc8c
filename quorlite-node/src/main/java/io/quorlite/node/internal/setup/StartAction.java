package io.quorlite.node.internal.setup;

/** The actions that {@link StartPlanner} permits. */
public enum StartAction implements StartPlan {
    /** Opens the existing or admitted member. */
    OPEN,
    /** Starts a node process, which plans again with its own settings. */
    LAUNCH,
    /** Gives a plaintext member's data a configuration and a cluster CA. */
    ADOPT,
    /** Founds a cluster. If the backup target has a history, the node restores it or refuses. */
    FOUND,
    /** Restores a backup, and never starts empty. */
    RESTORE,
    /** Begins or resumes a join. */
    JOIN,
    /** Joins if the peers have a cluster, and otherwise acts as for {@link #FOUND}. */
    JOIN_OR_FOUND,
    /** Joins if the peers have a cluster, and otherwise acts as for {@link #RESTORE}. */
    JOIN_OR_RESTORE,
    /** Has the cluster replace this node's member with a new one. */
    REJOIN,
    /** Moves the node aside, on the operator's request. */
    REPLACE,
    /** Finds no node to move aside. */
    NOTHING;

    /** Returns whether the action may create an empty cluster. */
    public boolean mayFound() {
        return this == FOUND || this == JOIN_OR_FOUND;
    }
}
