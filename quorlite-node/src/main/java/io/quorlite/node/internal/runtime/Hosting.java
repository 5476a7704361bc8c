package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.host.config.Configuration;
import java.io.IOException;

/**
 * The process around a node: the agent, or an application. The node leaves logging and the process's lifetime to its
 * host.
 */
public interface Hosting {
    /** Adds the host's own settings of the store. */
    default void configure(DatastoreConfig.Builder config) {}

    /** Returns whether {@code node-agent start} is the way to start this node again. */
    default boolean isManagedByStart() throws IOException {
        return false;
    }

    /** Called after the store has locked the directory, and the directory for sockets exists. */
    void opened(MemberStore store) throws IOException;

    /** Called after the settings of the log have changed. */
    default void logSettingsChanged(Configuration configuration) {}

    /** Handles an operator's request to stop the process. Does not block. */
    void stop();
}
