package io.quorlite.node.internal.embedded;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;

/** The start of a single node for tests, which has no TCP port, certificates or backups. Stateless. */
public final class TemporaryStart {
    private static final Logger LOG = Loggers.getLogger(TemporaryStart.class);

    private TemporaryStart() {}

    /**
     * Starts a node in a new directory. A test often inherits the production settings, so all that reach beyond that
     * directory are ignored.
     */
    public static Node start(EmbeddedStart host) throws IOException, InterruptedException {
        HeapBudget.requireValid();
        NodeLibraries.requireSupported();
        Map<SettingKey, String> options = new HashMap<>(host.given());
        options.keySet().removeIf(key -> !key.path().matches("name|(compaction|raft|requests|storage|watch)\\..*"));
        options.put(SettingKey.LISTEN_CLIENT, NodeSettings.OFF);
        Configuration config =
                Configuration.load(Map.of(), Map.of(), host.folder().config()).withAssigned(options);
        NodeSettings settings = NodeSettings.of(config, host.folder().root(), "", "temporary");
        FileModes.set(Files.createDirectory(host.folder().root()), "rwx------");
        LOG.warn(
                "this node is temporary: its data in {} is deleted when it closes",
                host.folder().root());
        try {
            return Node.start(settings, config, () -> config, null, host);
        } catch (IOException | InterruptedException | RuntimeException e) {
            delete(host.folder());
            throw e;
        }
    }

    /** Deletes the directory of a stopped node. */
    public static void delete(DataFolder folder) {
        try {
            FileTrees.delete(folder.root());
        } catch (IOException e) {
            LOG.warn("cannot delete the temporary directory {}: {}", folder.root(), e.toString());
        }
    }
}
