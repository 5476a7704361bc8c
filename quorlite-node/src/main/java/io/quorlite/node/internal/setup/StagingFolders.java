package io.quorlite.node.internal.setup;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;

/** The directories in which a replacement for the files of a data directory is built. Stateless. */
public final class StagingFolders {
    private StagingFolders() {}

    /**
     * Returns the staging directory in which {@code join --reset} prepares the new node while the old node's data is
     * still in the data directory.
     */
    public static DataFolder stagingFolder(DataFolder folder) throws IOException {
        return stagingFolder(folder, DataFile.JOIN_STAGING);
    }

    /**
     * Returns the staging directory in which a replacement for the data directory is built, on the same file system. It
     * is a sibling whose name ends in that of {@code staging}, or a subdirectory if the data directory cannot be
     * renamed.
     */
    public static DataFolder stagingFolder(DataFolder folder, DataFile staging) throws IOException {
        String suffix = staging.fileName();
        Path root = folder.root();
        return new DataFolder(
                InPlaceMove.isNeeded(root) ? root.resolve(suffix) : root.resolveSibling(root.getFileName() + suffix));
    }

    /** Takes the lock of a data directory before its files are moved. */
    public static DirectoryLock lock(DataFolder folder) {
        try {
            return DirectoryLock.take(folder.root());
        } catch (IOException e) {
            throw new AgentException(ErrorKind.CONFLICT, "RUNS", "Nothing was moved: " + e.getMessage() + ".", "");
        }
    }

    /** Returns the staging directory for files that {@link InPlaceMove} adds to the data directory. */
    public static DataFolder innerStagingFolder(DataFolder folder) {
        return new DataFolder(DataFile.RESTORE_STAGING.in(folder.root()));
    }
}
