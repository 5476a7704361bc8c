package io.quorlite.node.internal.setup;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.StorePresence;
import io.quorlite.internal.storage.disk.DiskSpace;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rest of an operation that a crash has interrupted. Each step can be repeated after another crash. */
public enum PendingStep implements StartPlan {
    /** Completes an {@link InPlaceMove}. */
    FINISH_MOVE,
    /** Renames the directory that a join has built, after the old one was moved aside. */
    INSTALL_JOINED,
    /** Renames the directory that a restore has built, after the old one was moved aside. */
    INSTALL_RESTORED,
    /** Deletes the incomplete store of a founder's restore. */
    DISCARD_RESTORE,
    /** Deletes a founder's marker that the restore command of release 0.5 has left beside its complete store. */
    KEEP_RESTORE,
    /** Deletes the token of a rejoin, after the operator has formed another cluster from the node's data. */
    CANCEL_REJOIN;

    static @Nullable PendingStep in(DataFolder folder) throws IOException {
        if (Files.notExists(folder.root())) {
            if (DataFile.JOIN_TICKET.existsIn(
                    StagingFolders.stagingFolder(folder).root())) {
                return INSTALL_JOINED;
            }
            DataFolder restored = StagingFolders.stagingFolder(folder, DataFile.RESTORE_STAGING);
            return restored.isInitialised() && restored.clusterId().isPresent() ? INSTALL_RESTORED : null;
        }
        if (InPlaceMove.isInterrupted(folder.root())) {
            return FINISH_MOVE;
        }
        if (DataFile.RESTORING.existsIn(folder.root())) {
            return isRestoredByCommand(folder) ? KEEP_RESTORE : DISCARD_RESTORE;
        }
        return Rejoin.isObsolete(folder) ? CANCEL_REJOIN : null;
    }

    /** Returns whether the store is of an agent with a cluster CA, which never restores as a founder. */
    private static boolean isRestoredByCommand(DataFolder folder) {
        try {
            return StorePresence.in(folder.root()) == StorePresence.PRESENT
                    && folder.isInitialised()
                    && !folder.isEmbedded()
                    && Configuration.load(Map.of(), Map.of(), folder.config()).isSecured();
        } catch (AgentException invalidConfiguration) {
            return true; // the store has its identity, so it is complete
        }
    }

    void run(DataFolder folder) throws IOException {
        Path root = folder.root();
        if (this == INSTALL_JOINED || this == INSTALL_RESTORED) {
            DataFile staging = this == INSTALL_JOINED ? DataFile.JOIN_STAGING : DataFile.RESTORE_STAGING;
            DurableFile.rename(StagingFolders.stagingFolder(folder, staging).root(), root);
            return;
        }
        try (DirectoryLock lock = StagingFolders.lock(folder)) {
            if (in(folder) != this) {
                return; // another process has finished the step
            }
            DiskSpace.freeSpaceForStart(root);
            switch (this) {
                case FINISH_MOVE -> InPlaceMove.finish(root);
                case CANCEL_REJOIN -> DurableFile.delete(DataFile.REJOIN_TOKEN.in(root));
                case DISCARD_RESTORE -> discardRestore(root);
                default -> DurableFile.delete(DataFile.RESTORING.in(root));
            }
        }
    }

    private static void discardRestore(Path root) throws IOException {
        // A store that has run is not the restore's: its disks were mounted again. Its spare copy supplies the
        // identity.
        List<DataFile> restored = IdentityFile.hasSpare(root)
                ? List.of(DataFile.IDENTITY, DataFile.FOUNDING)
                : List.of(DataFile.IDENTITY, DataFile.RAFT, DataFile.DATABASES, DataFile.FOUNDING);
        for (DataFile file : restored) {
            FileTrees.delete(file.in(root));
        }
        DurableFile.syncDirectory(root);
        DurableFile.delete(DataFile.RESTORING.in(root));
    }
}
