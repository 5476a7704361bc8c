package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names and finds the old database files that an online restore has replaced. They are kept unchanged next to the live
 * database until they are converted into backups. Each file name ends with the first revision after the restore.
 * Stateless.
 */
public final class ReplacedDatabases {
    private static final String BEFORE = ".before-";
    private static final Pattern BACKUP = Pattern.compile("before-(\\d{1,18})(-partial)?\\.db");

    private ReplacedDatabases() {}

    /**
     * Returns the path at which the database {@code file} is kept after a restore whose data starts at
     * {@code revision}.
     */
    public static Path nameOf(Path file, long revision) {
        return DatabaseFiles.sibling(file, BEFORE + revision);
    }

    /**
     * Returns the directory in which a restore kept the old SQL databases, next to the old key-value database
     * {@code former}. The directory does not exist if the restore did not replace the SQL databases.
     */
    public static Path databasesOf(Path former) {
        return DatabaseFiles.sibling(former, "-sql");
    }

    /**
     * Deletes {@code former}, an old key-value database that a restore replaced, and the old SQL databases kept with
     * it.
     */
    public static void delete(Path former) throws IOException {
        deleteDirectory(databasesOf(former));
        Files.deleteIfExists(former);
    }

    static void deleteDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }

    /**
     * Returns the path of {@code before-REVISION.db} next to the live database {@code file}: the backup of the data
     * that a restore replaced.
     *
     * @param revision the first revision after that restore
     */
    public static Path backupOf(Path file, long revision) {
        return file.resolveSibling("before-" + revision + ".db");
    }

    /** Returns the path that replaces {@link #backupOf} if corrupt data is missing from that backup. */
    public static Path partialBackupOf(Path file, long revision) {
        return file.resolveSibling("before-" + revision + "-partial.db");
    }

    /** Returns the old copies of the live database {@code file} that restores have set aside, oldest first. */
    public static List<Path> of(Path file) throws IOException {
        return matching(file, Pattern.compile(Pattern.quote(file.getFileName() + BEFORE) + "(\\d{1,18})"));
    }

    /**
     * Returns the {@code before-REVISION.db} files next to the live database {@code file}, oldest first. Each is a
     * backup of the data that a restore replaced.
     */
    public static List<Path> backups(Path file) throws IOException {
        return matching(file, BACKUP);
    }

    /**
     * Returns the first revision after the restore that replaced the old database {@code former}, parsed from its file
     * name.
     */
    public static long revisionAfter(Path former) {
        String name = String.valueOf(former.getFileName());
        return Long.parseLong(name.substring(name.lastIndexOf('-') + 1));
    }

    private static List<Path> matching(Path file, Pattern name) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(one -> matcher(name, one).matches())
                    .sorted(Comparator.comparingLong(one -> revision(name, one)))
                    .toList();
        }
    }

    private static long revision(Pattern name, Path file) {
        Matcher matcher = matcher(name, file);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }

    private static Matcher matcher(Pattern name, Path file) {
        return name.matcher(String.valueOf(file.getFileName()));
    }
}
