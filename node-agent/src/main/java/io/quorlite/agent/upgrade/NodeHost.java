package io.quorlite.agent.upgrade;

import java.io.IOException;
import java.util.Optional;

/**
 * The operations that an upgrade performs on the node on this host. Each may be repeated after an interruption. Methods
 * block.
 */
interface NodeHost {
    /** Returns the program that the node runs, or empty if the node is not running. */
    Optional<NodeBinary> running() throws IOException;

    /** Stops the node gracefully. Does nothing if it is not running. */
    void stop() throws IOException, InterruptedException;

    /** Saves a copy of the stopped node's database, replacing any earlier copy. */
    void saveDatabaseCopy() throws IOException;

    /**
     * Restores the saved database copy. Returns false and changes nothing if the Raft log no longer reaches back to the
     * copy.
     */
    boolean restoreDatabaseCopy() throws IOException;

    void deleteDatabaseCopy() throws IOException;

    /**
     * Starts the node with {@code program} and waits until it has caught up and is ready.
     *
     * @throws io.quorlite.agent.refusal.AgentException if the node exits or the wait times out
     */
    void start(NodeBinary program) throws IOException, InterruptedException;
}
