package io.quorlite.node.internal.setup;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The data directory in which a restore creates the first node of a new cluster. */
public interface RestoreDestination {
    /** A callback that restores the backup into the data directory that {@code member} names. */
    interface Data {
        void make(DatastoreConfig member) throws IOException;
    }

    /** Returns the directory in which the node will run. */
    DataFolder folder();

    /** Returns the node's own configuration, without the settings that the restore adds. */
    Configuration configuration();

    /**
     * Returns the settings with which the node would start in the directory that is being built.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if the configuration is invalid for this node
     */
    NodeSettings settings(Configuration configuration);

    /**
     * Builds the data directory. On failure, any previous data is kept.
     *
     * @param added settings to add to the node's configuration
     * @return the previous data's new location, or null if there was none
     */
    @Nullable Path make(Data data, Map<SettingKey, String> added) throws IOException;
}
