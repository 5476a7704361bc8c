package io.quorlite.agent.host.service;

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
final class FileOwnership {
    private static final String ATTRIBUTES = "unix:uid,nlink";

    private FileOwnership() {}

    /**
     * Changes the owner of {@code directory} and of all files below it that root owns. Does not follow symbolic links.
     */
    static void transferTo(int user, int group, Path directory) throws IOException {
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
