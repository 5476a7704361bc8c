package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Deletes the files that were kept to roll back an upgrade. They are useless once the upgrade is finalized, which
 * raises the cluster version.
 */
final class UpgradeCleanup {
    private static final Logger LOG = Loggers.getLogger(UpgradeCleanup.class);

    private UpgradeCleanup() {}

    /** Registers a listener that deletes the upgrade directory when the upgrade is finalized. */
    static void deleteOnFinalize(MemberStore store, DataFolder folder) {
        store.version().listen(() -> {
            LOG.info("the cluster version is now {}", store.version().current());
            // A listener must not block, so another thread deletes the files.
            DaemonThreads.start("upgrade-end", () -> delete(folder.upgrade()));
        });
    }

    private static void delete(Path directory) {
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete the obsolete upgrade rollback files in {}", directory, e);
        }
    }
}
