package io.quorlite.agent.node.lifecycle;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.setup.StagingFolders;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Moves a previous node's data aside for {@code join}, {@code reset} and {@code restore}. The data is never deleted,
 * and is moved only if the user requests it.
 */
public final class OldData {
    private OldData() {}

    /**
     * Returns whether the data directory has anything to move aside. A directory that cannot be renamed, such as a
     * mount point, counts only if it contains a node's files, because it could be an unrelated disk.
     */
    public static boolean exists(DataFolder folder, StartAction planned) throws IOException {
        return planned == StartAction.REPLACE || (Files.exists(folder.root()) && !InPlaceMove.isNeeded(folder.root()));
    }

    /**
     * Moves the data directory aside, renames the directory {@code staging} to take its path, and returns the old
     * data's new location. If renaming {@code staging} fails, the old directory is moved back.
     */
    public static Path replace(DataFolder folder, DataFolder staging) throws IOException {
        return moveAside(folder, staging.root());
    }

    /**
     * Returns the shell command with which the user can move the old data from {@code aside} back to the data
     * directory.
     */
    public static String undoCommand(DataFolder folder, Path aside) {
        return "mv " + Step.quoted(aside.toString()) + (aside.startsWith(folder.root()) ? "/* " : " ")
                + Step.quoted(folder.root().toString());
    }

    /**
     * Moves the data directory to a timestamped backup location and returns that location. Takes the directory's file
     * lock first, so the move fails if any process uses the directory, even one without a PID file.
     */
    public static Path moveAside(DataFolder folder) throws IOException {
        return moveAside(folder, null);
    }

    private static Path moveAside(DataFolder folder, @Nullable Path staging) throws IOException {
        if (InPlaceMove.isNeeded(folder.root())) {
            return moveInPlace(folder, staging);
        }
        Path aside =
                InPlaceMove.unused(folder.root().resolveSibling(folder.root().getFileName() + ".old-"));
        try (DirectoryLock directoryLock = StagingFolders.lock(folder)) {
            if (staging == null) {
                DurableFile.rename(folder.root(), aside);
            } else {
                DurableFile.swap(folder.root(), aside, staging);
            }
            return aside;
        } catch (IOException e) {
            throw new AgentException(
                    ErrorKind.INTERNAL_ERROR,
                    "NOT_MOVED",
                    folder.root() + " cannot be moved to " + aside + ": " + e.getMessage(),
                    "Move its contents away by hand.");
        }
    }

    private static Path moveInPlace(DataFolder folder, @Nullable Path staging) throws IOException {
        Path aside = InPlaceMove.unused(DataFile.OLD_DATA.in(folder.root()));
        try (DirectoryLock directoryLock = StagingFolders.lock(folder)) {
            InPlaceMove.run(folder.root(), aside, staging);
        }
        return aside;
    }
}
