package io.quorlite.agent.cli;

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
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A private temporary directory for a copy of a store. It is deleted on close and if the command is interrupted.
 * Leftovers of killed commands are deleted when the next such directory is created. A file lock distinguishes leftovers
 * from directories in use, even across containers.
 */
final class CopyDirectory implements AutoCloseable {
    private static final String NAME = "node-agent-sql-";
    private static final String COPY = "copy";

    /**
     * The lock file. It sorts before the copy and is therefore deleted last, so a partly deleted directory is still
     * recognized as a leftover.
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
        Path unnamed = root.resolve("new"); // renamed only after it is locked
        FileChannel lock = FileChannel.open(unnamed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            lock.lock();
            Files.move(unnamed, root.resolve(LOCK));
            Files.createDirectory(root.resolve(COPY));
            return new CopyDirectory(root, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            delete(root);
            throw e;
        }
    }

    /** Returns the initially empty directory for the copy. */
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
     * Returns whether a directory is an unlocked leftover. Symbolic links and other users' directories are skipped,
     * because they could be planted to get other data deleted.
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
            return false; // it is being created or deleted
        }
    }

    private static void deleteIfPossible(Path directory) {
        try {
            delete(directory);
        } catch (IOException | UncheckedIOException e) {
            // The next command retries the deletion.
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            delete(root);
        }
    }
}
