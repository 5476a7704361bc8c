package io.quorlite.agent.node;

import java.io.IOException;

/** The repairs that surround each attempt to start a node. */
public interface StartRepair {
    /** Runs before each attempt. */
    default void beforeStart() throws IOException, InterruptedException {}

    /** Gives up a member whose files are corrupt, if its cluster can replace it. Returns whether to start again. */
    boolean replaceMember(String problem) throws IOException, InterruptedException;

    /** Runs after all of the node's components have started. */
    default void started() throws IOException {}
}
