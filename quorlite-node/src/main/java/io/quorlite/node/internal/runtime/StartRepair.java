package io.quorlite.node.internal.runtime;

import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;

/** The repairs that surround each attempt to start a node. */
public interface StartRepair {
    /** Runs before each attempt. */
    default void beforeStart() throws IOException, InterruptedException {}

    /** Gives up a member whose files are corrupt, if its cluster can replace it. Returns whether to start again. */
    boolean replaceMember(String problem) throws IOException, InterruptedException;

    /** Runs after all of the node's components have started. */
    default void started(Node node) throws IOException {}

    /** One attempt to start the node. */
    interface Starter {
        Node start() throws IOException, InterruptedException;
    }

    /** Starts the node. If its files are corrupt, starts it once more as a new member of its cluster. */
    default Node start(Starter starter) throws IOException, InterruptedException {
        for (boolean first = true; ; first = false) {
            try {
                beforeStart();
                Node node = starter.start();
                started(node);
                return node;
            } catch (IOException | StorageException e) {
                if (!ErrorTranslator.isCorruption(e)) {
                    throw e;
                }
                if (!first || !replaceMember(ErrorTranslator.describe(e))) {
                    throw new CorruptNodeException(ErrorTranslator.describe(e));
                }
            }
        }
    }
}
