package io.quorlite.agent.cli.data;

import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;

/**
 * A private temporary directory in which the {@code sql} command keeps a copy of a node's database. It is deleted on
 * close and if the command is interrupted. Directories left by killed commands are deleted when the next one is
 * created; a file lock distinguishes them from directories in use, even across containers.
 */
final class CopyDirectory implements AutoCloseable {
    private static final String NAME = "node-agent-sql-";
    private static final String COPY = "copy";

    /**
     * The name of the lock file that marks a temporary directory as in use. Files are deleted in reverse name order, so
     * this one goes last, and a partly deleted directory is still recognized as abandoned.
     */
    private static final String LOCK = "a.lock";

    private final Path root;
    private final FileChannel lock;

    private CopyDirectory(Path root, FileChannel lock) {
        this.root = root;
        this.lock = lock;
    }

    static CopyDirectory in(Path parent) throws IOException {
        Path root = Files.createTempDirectory(parent, NAME);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteIfPossible(root), "copy-cleanup"));
        deleteLeftovers(parent, root);
        // Lock the file under a temporary name, so that no other command finds an unlocked lock file and deletes this
        // directory.
        Path temporaryLockFile = root.resolve("new");
        FileChannel lock = FileChannel.open(temporaryLockFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            lock.lock();
            Files.move(temporaryLockFile, root.resolve(LOCK));
            Files.createDirectory(root.resolve(COPY));
            return new CopyDirectory(root, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            FileTrees.delete(root);
            throw e;
        }
    }

    /** Returns the initially empty subdirectory into which the caller copies the database. */
    Path path() {
        return root.resolve(COPY);
    }

    private static void deleteLeftovers(Path parent, Path own) throws IOException {
        UserPrincipal owner = Files.getOwner(own);
        try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, NAME + "*")) {
            for (Path directory : found) {
                if (!directory.equals(own) && isLeftover(directory, owner)) {
                    deleteIfPossible(directory);
                }
            }
        }
    }

    /**
     * Returns whether a temporary directory was left by a killed command, that is, its lock file is not locked. Returns
     * false for symbolic links and other users' directories, which an attacker could plant to get other data deleted.
     */
    private static boolean isLeftover(Path directory, UserPrincipal owner) {
        try {
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
                return false;
            }
            try (FileChannel lock = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE);
                    FileLock taken = lock.tryLock()) {
                return taken != null;
            }
        } catch (IOException | OverlappingFileLockException e) {
            return false; // another command is creating or deleting the directory
        }
    }

    private static void deleteIfPossible(Path directory) {
        try {
            FileTrees.delete(directory);
        } catch (IOException | UncheckedIOException e) {
            // The next command that creates such a directory retries the deletion.
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            FileTrees.delete(root);
        }
    }
}
