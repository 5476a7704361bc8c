package io.quorlite.node.internal.runtime;

import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** The files that exist only while a node runs: its Unix sockets and its PID file. */
final class RunFiles implements AutoCloseable {
    private final DataFolder folder;

    private RunFiles(DataFolder folder) {
        this.folder = folder;
    }

    /** Creates the run directory. Call only after this process has locked the data directory. */
    static RunFiles create(DataFolder folder) throws IOException {
        Files.createDirectories(folder.run(), FileModes.of("rwx------"));
        FileModes.set(folder.run(), "rwxr-x---");
        Path elsewhere = folder.fallbackSocketDirectoryIfNeeded();
        if (elsewhere != null && FileModes.POSIX) {
            createPrivate(elsewhere);
        }
        Files.deleteIfExists(folder.pid()); // a crash may have left it
        return new RunFiles(folder);
    }

    /**
     * Creates a directory with mode 0700 and verifies its owner and mode. Its parent is world-writable, so another user
     * may have created it first.
     */
    private static void createPrivate(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(directory, FileModes.of("rwx------"));
        }
        String owner = Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).getName();
        String permissions =
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS));
        if (!owner.equals(System.getProperty("user.name")) || !permissions.equals("rwx------")) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "Refused: the socket directory " + directory
                            + " must be private to the current user, but has owner " + owner + " and mode "
                            + permissions + ". Remove it, or use a shorter --data-dir.");
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(folder.adminSocket());
        Files.deleteIfExists(folder.etcdSocket());
        Files.deleteIfExists(folder.pid());
        Path elsewhere = folder.fallbackSocketDirectoryIfNeeded();
        if (elsewhere != null) {
            Files.deleteIfExists(elsewhere);
        }
    }
}
