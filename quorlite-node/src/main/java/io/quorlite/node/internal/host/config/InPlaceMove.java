package io.quorlite.node.internal.host.config;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the contents of a data directory that cannot be renamed, such as a mount point. The old files move into one
 * subdirectory, and the new files move up from a staging subdirectory. That takes many renames, so a journal file lets
 * the next command finish an interrupted move.
 *
 * <p>The journal has three lines: the phase, the subdirectory for the old files, and the staging subdirectory (an empty
 * line if there is none).
 */
public final class InPlaceMove {
    public static final String JOURNAL = DataFile.MOVE_JOURNAL.fileName();
    private static final String OLD_OUT = "out";
    private static final String NODE_OUT = "node-out";
    private static final String DATA_OUT = "data-out";
    private static final String NEW_IN = "in";

    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_COLUMN = 4;

    private InPlaceMove() {}

    /**
     * Returns whether the data directory {@code root} exists and its contents must be replaced file by file. That is
     * the case if renaming the directory would fail, or if its replacement would no longer be on the mounted or
     * symlinked disk.
     */
    public static boolean isNeeded(Path root) throws IOException {
        Path parent = root.getParent();
        return Files.exists(root)
                && (parent == null
                        || Files.isSymbolicLink(root)
                        || !Files.isWritable(parent)
                        || !Files.getFileStore(parent).equals(Files.getFileStore(root))
                        || isMountPoint(root.toRealPath()));
    }

    /**
     * Returns whether the directory is a mount point. Also detects bind mounts, which have the same file store as their
     * parent.
     */
    private static boolean isMountPoint(Path directory) throws IOException {
        String escaped = directory
                .toString()
                .replace("\\", "\\134")
                .replace(" ", "\\040")
                .replace("\t", "\\011");
        return Files.isReadable(MOUNTS)
                && new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
                        .lines()
                        .anyMatch(line -> line.split(" ", -1)[MOUNT_POINT_COLUMN].equals(escaped));
    }

    public static boolean isInterrupted(Path root) {
        return Files.exists(root.resolve(JOURNAL));
    }

    /**
     * Moves the files of the data directory {@code root} into {@code aside}, then moves the files of {@code staging}
     * into {@code root}. The caller holds the data directory's lock.
     *
     * @param aside the subdirectory of {@code root} to create for the old files
     * @param staging the subdirectory of {@code root} with the new files; null to leave {@code root} empty
     */
    public static void run(Path root, Path aside, @Nullable Path staging) throws IOException {
        write(
                root,
                OLD_OUT,
                String.valueOf(aside.getFileName()),
                staging == null ? "" : String.valueOf(staging.getFileName()));
        finish(root);
    }

    /**
     * Moves only the node's data and identity into a new subdirectory of {@code root}, and returns that subdirectory.
     * The caller holds the data directory's lock.
     */
    public static Path moveNodeAside(Path root) throws IOException {
        return replaceNode(root, null);
    }

    /**
     * Does the same as {@link #moveNodeAside}, and then adds the files of the subdirectory {@code staging} unless it is
     * null.
     */
    public static Path replaceNode(Path root, @Nullable Path staging) throws IOException {
        Path aside = unused(DataFile.OLD_DATA.in(root));
        write(
                root,
                NODE_OUT,
                String.valueOf(aside.getFileName()),
                staging == null ? "" : String.valueOf(staging.getFileName()));
        finish(root);
        return aside;
    }

    /**
     * Replaces only the datastore's files with those in the subdirectory {@code staging}, and returns the subdirectory
     * with the old files. The caller holds the data directory's lock.
     */
    public static Path replaceData(Path root, Path staging) throws IOException {
        Path aside = unused(DataFile.OLD_DATA.in(root));
        write(root, DATA_OUT, String.valueOf(aside.getFileName()), String.valueOf(staging.getFileName()));
        finish(root);
        return aside;
    }

    /**
     * Adds the files of the subdirectory {@code staging} to a data directory that has no node. The caller holds the
     * data directory's lock.
     */
    public static void moveIn(Path root, Path staging) throws IOException {
        String name = String.valueOf(staging.getFileName());
        write(root, NEW_IN, name, name);
        finish(root);
    }

    /** Returns a path that does not exist yet: {@code prefix} followed by a timestamp and, if needed, a counter. */
    public static Path unused(Path prefix) {
        String name = prefix + LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));
        Path path = Path.of(name);
        for (int number = 2; Files.exists(path); number++) {
            path = Path.of(name + "-" + number);
        }
        return path;
    }

    /**
     * Performs the remaining renames of a data directory replacement, as recorded in the journal file in {@code root}.
     * The caller holds the data directory's lock.
     */
    public static void finish(Path root) throws IOException {
        List<String> journal = Files.readAllLines(root.resolve(JOURNAL));
        if (journal.size() != 3
                || !List.of(OLD_OUT, NODE_OUT, DATA_OUT, NEW_IN).contains(journal.get(0))
                || !isFixed(journal.get(1))
                || !(journal.get(2).isEmpty() || isFixed(journal.get(2)))) {
            throw new IOException("cannot finish moving the data in " + root + ", because the journal file " + JOURNAL
                    + " is corrupt; complete the move between its subdirectories by hand, then delete that file");
        }
        if (!journal.get(0).equals(NEW_IN)) {
            Path aside = root.resolve(journal.get(1));
            DurableFile.makePrivateDirectory(aside);
            moveEntries(
                    root,
                    aside,
                    switch (journal.get(0)) {
                        case NODE_OUT ->
                            name -> hasScope(name, DataFile.Scope.STORE, DataFile.Scope.TRACE, DataFile.Scope.MEMBER);
                        case DATA_OUT -> name -> hasScope(name, DataFile.Scope.STORE);
                        default -> name -> true;
                    });
            write(root, NEW_IN, journal.get(1), journal.get(2));
        }
        Path staging = root.resolve(journal.get(2));
        if (!journal.get(2).isEmpty() && Files.exists(staging)) {
            moveEntries(staging, root, name -> true);
            Files.deleteIfExists(DataFile.LOCK.in(staging));
            Files.delete(staging);
        }
        DurableFile.delete(root.resolve(JOURNAL));
    }

    private static void write(Path root, String phase, String aside, String staging) throws IOException {
        DurableFile.replace(root.resolve(JOURNAL), phase + "\n" + aside + "\n" + staging + "\n");
    }

    private static void moveEntries(Path from, Path to, Predicate<String> selected) throws IOException {
        for (Path entry : entries(from)) {
            String name = String.valueOf(entry.getFileName());
            if (!selected.test(name)) {
                continue;
            }
            if (Files.isDirectory(to.resolve(name))) {
                moveEntries(entry, to.resolve(name), any -> true);
                Files.delete(entry);
            } else {
                DurableFile.rename(entry, to.resolve(name));
            }
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !isFixed(String.valueOf(entry.getFileName())))
                    .toList();
        }
    }

    private static boolean isFixed(String name) {
        if (name.startsWith(DataFile.OLD_DATA.fileName())) {
            return name.matches("\\w+-\\d{8}-\\d{6}(-\\d+)?"); // without a timestamp, the file is the operator's
        }
        return name.equals("lost+found") || hasScope(name, DataFile.Scope.FIXED);
    }

    private static boolean hasScope(String name, DataFile.Scope... scopes) {
        return DataFile.named(name)
                .filter(file -> List.of(scopes).contains(file.scope()))
                .isPresent();
    }
}
