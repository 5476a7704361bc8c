package io.quorlite.node.internal.host.config;

import io.quorlite.internal.support.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An owner-only directory for the temporary files of a command. It is deleted on close and if the command is
 * interrupted. A directory that a killed command left is deleted when the same user creates the next one in the same
 * parent; a file lock distinguishes it from directories in use, even across containers. Thread-safe.
 */
public final class TemporaryDirectory implements Closeable {
    private static final String PREFIX = "node-agent-tmp-";

    /**
     * The glob for temporary directories that killed commands may have left. It also matches the directories of earlier
     * releases, which have the same lock file.
     */
    private static final String LEFTOVERS = "node-agent-{tmp,sql}-*";

    private static final String FILES = "files";

    /**
     * The name of the lock file that marks a temporary directory as in use. Files are deleted in reverse name order, so
     * this one goes last, and a partly deleted directory is still recognized as abandoned.
     */
    private static final String LOCK = "a.lock";

    /**
     * The random names of the directories that this process uses. Their lock files must not be opened again: POSIX
     * releases a process's lock when the process closes any descriptor of the file. Unlike a path, a name does not
     * depend on the link or mount through which the parent is reached.
     */
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private final Path root;
    private final FileChannel lock;
    private final Thread hook;

    private TemporaryDirectory(Path root, FileChannel lock) {
        this.root = root;
        this.lock = lock;
        this.hook = new Thread(() -> deleteIfPossible(root), "delete-temporary-directory");
    }

    /** Returns {@code TMPDIR}, or else the JVM's temporary directory. */
    public static Path defaultParent() {
        String parent = System.getenv().getOrDefault("TMPDIR", "");
        return Path.of(parent.isBlank() ? System.getProperty("java.io.tmpdir") : parent)
                .toAbsolutePath();
    }

    /** Creates a temporary directory in {@code parent}, and deletes the leftovers of killed commands there. */
    public static TemporaryDirectory in(Path parent) throws IOException {
        Path root = Files.createTempDirectory(parent, PREFIX);
        TemporaryDirectory directory = null;
        try {
            deleteLeftovers(parent, Files.getOwner(root));
            // Lock the file under a temporary name, so that no other command finds an unlocked lock file and deletes
            // this directory.
            Path newLock = root.resolve("new");
            directory = new TemporaryDirectory(
                    root, FileChannel.open(newLock, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
            IN_USE.add(root.getFileName());
            Runtime.getRuntime().addShutdownHook(directory.hook);
            if (directory.tryLock()) {
                Files.move(newLock, root.resolve(LOCK));
            }
            Files.createDirectory(directory.path());
            return directory;
        } catch (IOException | RuntimeException e) {
            if (directory != null) {
                directory.close();
            }
            deleteIfPossible(root);
            throw e;
        }
    }

    /** Returns false on a file system without locks. The directory is usable there, but is never seen as a leftover. */
    private boolean tryLock() {
        try {
            return lock.tryLock() != null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the initially empty directory for the caller's files. */
    public Path path() {
        return root.resolve(FILES);
    }

    private static void deleteLeftovers(Path parent, UserPrincipal owner) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, LEFTOVERS)) {
            for (Path directory : found) {
                if (!IN_USE.contains(directory.getFileName()) && isLeftover(directory, owner)) {
                    deleteIfPossible(directory);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Skip the cleanup: the user may be allowed to write to the parent directory, but not to list it.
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

    /** Deletes the directory with its content. Can be called more than once. */
    @Override
    public synchronized void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the process is exiting, so the hook deletes the directory
        }
        try (lock) {
            FileTrees.delete(path());
        } finally {
            IN_USE.remove(root.getFileName());
        }
        deleteIfPossible(root); // only after closing the lock file: NFS keeps open deleted files
    }
}
