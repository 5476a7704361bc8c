package io.quorlite.agent.cluster.upgrade;

import java.io.IOException;
import java.util.Optional;

/**
 * The operations with which an upgrade or rollback controls the node on this host. Each operation is safe to repeat
 * after an interruption. Methods block.
 */
interface NodeHost {
    /** Returns the binary that the node runs, or empty if the node is not running. */
    Optional<NodeBinary> running() throws IOException;

    /** Stops the node gracefully. Does nothing if it is not running. */
    void stop() throws IOException, InterruptedException;

    /** Saves a copy of the stopped node's database, to be restored if the upgrade fails. Replaces any earlier copy. */
    void saveDatabaseCopy() throws IOException;

    /**
     * Restores the database copy that {@link #saveDatabaseCopy} saved before the upgrade. Returns false and changes
     * nothing if the Raft log no longer has all entries that follow the copy.
     */
    boolean restoreDatabaseCopy() throws IOException;

    void deleteDatabaseCopy() throws IOException;

    /**
     * Starts the node with {@code binary} and waits until the node has caught up and is ready.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if the node exits or the wait times out
     */
    void start(NodeBinary binary) throws IOException, InterruptedException;
}
