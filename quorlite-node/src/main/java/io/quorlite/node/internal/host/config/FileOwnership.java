package io.quorlite.node.internal.host.config;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.FileModes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Changes the owner of root-owned files in a node's data directory to the service account, which could not open them
 * otherwise.
 */
public final class FileOwnership {
    private static final String ATTRIBUTES = "unix:uid,nlink";

    private FileOwnership() {}

    /** Gives the node's own files that root owns to the owner of the node's data. Skips the operator's files. */
    public static void returnToOwner(DataFolder folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder.root())) {
            for (Path entry : entries.toList()) {
                if (DataFile.named(String.valueOf(entry.getFileName())).isPresent()) {
                    returnToOwner(folder, entry);
                }
            }
        }
    }

    /**
     * Gives {@code path}, and the files below it, to the owner of the data in {@code folder}. Does nothing unless root
     * runs this process, and another user owns that data.
     */
    public static void returnToOwner(DataFolder folder, Path path) throws IOException {
        if (!FileModes.POSIX || !System.getProperty("user.name").equals("root") || !Files.exists(path)) {
            return;
        }
        // The databases' directory shows the node's user even after a command has replaced the files around it.
        Path databases = DataFile.DATABASES.in(folder.root());
        Path owned = Files.exists(databases) ? databases : folder.root();
        int user = (Integer) Files.getAttribute(owned, "unix:uid");
        if (user != 0) {
            transferTo(user, (Integer) Files.getAttribute(owned, "unix:gid"), path);
        }
    }

    /**
     * Changes the owner of {@code directory} and of all files below it that root owns. Does not follow symbolic links.
     */
    public static void transferTo(int user, int group, Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                chown(user, group, file);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void chown(int user, int group, Path file) throws IOException {
        try {
            Map<String, Object> found = Files.readAttributes(file, ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
            // Skip files with several hard links: otherwise the service account could gain ownership of any root-owned
            // file by hard-linking it into this directory.
            boolean own = Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
                    || Integer.valueOf(1).equals(found.get("nlink"));
            if (own && Integer.valueOf(0).equals(found.get("uid"))) {
                Files.setAttribute(file, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(file, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
            }
        } catch (NoSuchFileException e) {
            return; // deleted in the meantime
        }
    }
}
