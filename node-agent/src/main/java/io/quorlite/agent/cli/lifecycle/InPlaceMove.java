package io.quorlite.agent.cli.lifecycle;

import io.quorlite.internal.storage.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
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
final class InPlaceMove {
    private static final String JOURNAL = ".moving";
    private static final String OLD_OUT = "out";
    private static final String NEW_IN = "in";

    /**
     * The names in a data directory that are never moved: {@code lost+found}, the lock file, the journal of the move,
     * the staging directories of {@code join} and {@code restore}, and directories of old data.
     */
    private static final Pattern FIXED =
            Pattern.compile("lost\\+found|lock|\\.moving(\\.new)?|\\.joining|\\.restoring|old-\\d{8}-\\d{6}(-\\d+)?");

    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_COLUMN = 4;

    private InPlaceMove() {}

    /**
     * Returns whether the data directory {@code root} exists and its contents must be replaced file by file. That is
     * the case if renaming the directory would fail, or if its replacement would no longer be on the mounted or
     * symlinked disk.
     */
    static boolean isNeeded(Path root) throws IOException {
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

    static boolean isInterrupted(Path root) {
        return Files.exists(root.resolve(JOURNAL));
    }

    /**
     * Moves the files of the data directory {@code root} into {@code aside}, then moves the files of {@code staging}
     * into {@code root}. The caller holds the data directory's lock.
     *
     * @param aside the subdirectory of {@code root} to create for the old files
     * @param staging the subdirectory of {@code root} with the new files; null to leave {@code root} empty
     */
    static void run(Path root, Path aside, @Nullable Path staging) throws IOException {
        write(
                root,
                OLD_OUT,
                String.valueOf(aside.getFileName()),
                staging == null ? "" : String.valueOf(staging.getFileName()));
        finish(root);
    }

    /**
     * Performs the remaining renames of a data directory replacement, as recorded in the journal file in {@code root}.
     * The caller holds the data directory's lock.
     */
    static void finish(Path root) throws IOException {
        List<String> journal = Files.readAllLines(root.resolve(JOURNAL));
        if (journal.size() != 3
                || !List.of(OLD_OUT, NEW_IN).contains(journal.get(0))
                || !FIXED.matcher(journal.get(1)).matches()
                || !(journal.get(2).isEmpty() || FIXED.matcher(journal.get(2)).matches())) {
            throw new IOException("cannot finish moving the data in " + root + ", because the journal file " + JOURNAL
                    + " is corrupt; complete the move between its subdirectories by hand, then delete that file");
        }
        if (journal.get(0).equals(OLD_OUT)) {
            Path aside = root.resolve(journal.get(1));
            DurableFile.makePrivateDirectory(aside);
            moveEntries(root, aside);
            write(root, NEW_IN, journal.get(1), journal.get(2));
        }
        Path staging = root.resolve(journal.get(2));
        if (!journal.get(2).isEmpty() && Files.exists(staging)) {
            moveEntries(staging, root);
            Files.deleteIfExists(staging.resolve("lock"));
            Files.delete(staging);
        }
        DurableFile.delete(root.resolve(JOURNAL));
    }

    private static void write(Path root, String phase, String aside, String staging) throws IOException {
        DurableFile.replace(root.resolve(JOURNAL), phase + "\n" + aside + "\n" + staging + "\n");
    }

    private static void moveEntries(Path from, Path to) throws IOException {
        for (Path entry : entries(from)) {
            Files.move(entry, to.resolve(String.valueOf(entry.getFileName())), StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFile.syncDirectory(to);
        DurableFile.syncDirectory(from);
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry ->
                            !FIXED.matcher(String.valueOf(entry.getFileName())).matches())
                    .toList();
        }
    }
}
