package io.quorlite.agent.node;

import io.quorlite.agent.config.DataFolder;
import io.quorlite.datastore.Datastore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files that were kept to roll back an upgrade. They are useless once the upgrade is finalized, which
 * raises the cluster version.
 */
final class UpgradeCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeCleanup.class);

    private UpgradeCleanup() {}

    /** Registers a listener that deletes the upgrade directory when the upgrade is finalized. */
    static void deleteOnFinalize(Datastore store, DataFolder folder) {
        store.version().listen(() -> {
            LOG.info("the cluster version is now {}", store.version().current());
            Thread deletion =
                    // delete on a new thread, because a listener must not block
                    new Thread(() -> delete(folder.upgrade()), "upgrade-end");
            deletion.setDaemon(true);
            deletion.start();
        });
    }

    private static void delete(Path directory) {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the obsolete upgrade rollback files in {}", directory, e);
        }
    }
}
