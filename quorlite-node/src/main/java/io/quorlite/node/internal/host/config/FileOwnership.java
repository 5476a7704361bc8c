package io.quorlite.node.internal.host.config;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.FileModes;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Changes the owner of root-owned files in a node's data directory to the service account, which could not open them
 * otherwise.
 */
public final class FileOwnership {
    /** Recoveries do not write these files, and the backups may be on a share that root cannot read. */
    private static final Set<DataFile> UNCHANGED = Set.of(DataFile.BACKUPS, DataFile.OLD_DATA);

    private FileOwnership() {}

    /** Gives the node's own files that root owns to the owner of the node's data. Skips the operator's files. */
    public static void returnToOwner(DataFolder folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder.root())) {
            for (Path entry : entries.toList()) {
                if (DataFile.named(String.valueOf(entry.getFileName()))
                        .filter(file -> !UNCHANGED.contains(file))
                        .isPresent()) {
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
     * Changes the owner of {@code path} and of all directories and regular files below it that root owns. Follows no
     * symbolic link, even if the service account replaces a directory with a link in the meantime.
     */
    public static void transferTo(int user, int group, Path path) throws IOException {
        UserPrincipalLookupService names = path.getFileSystem().getUserPrincipalLookupService();
        var transfer = new Transfer(
                names.lookupPrincipalByName("root"),
                names.lookupPrincipalByName(Integer.toString(user)),
                names.lookupPrincipalByGroupName(Integer.toString(group)));
        Path entry = path.toAbsolutePath().normalize();
        try (var parent = (SecureDirectoryStream<Path>) Files.newDirectoryStream(requireNonNull(entry.getParent()))) {
            transfer.visit(parent, entry);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private record Transfer(UserPrincipal root, UserPrincipal user, GroupPrincipal group) {
        void visit(SecureDirectoryStream<Path> parent, Path entry) throws IOException {
            Path name = entry.getFileName();
            try {
                var view = parent.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS);
                PosixFileAttributes found = view.readAttributes();
                if (found.isDirectory()) {
                    try (SecureDirectoryStream<Path> directory = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
                        for (Path child : directory) {
                            visit(directory, child);
                        }
                    }
                }
                if (found.owner().equals(root) && (found.isDirectory() || isOnlyLink(found, entry))) {
                    view.setGroup(group);
                    view.setOwner(user);
                }
            } catch (NoSuchFileException e) {
                return; // deleted in the meantime
            }
        }

        /** The service account could gain any of root's files by hard-linking it into the data directory. */
        private static boolean isOnlyLink(PosixFileAttributes found, Path file) throws IOException {
            return found.isRegularFile() && Integer.valueOf(1).equals(Files.getAttribute(file, "unix:nlink"));
        }
    }
}
