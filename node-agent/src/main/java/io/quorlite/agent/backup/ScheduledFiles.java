package io.quorlite.agent.backup;

import io.quorlite.agent.backup.Retention.Stored;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One cluster's scheduled backup files in a directory that may also contain unrelated files and other clusters'
 * backups. The files are identified by name and by the cluster ID in their metadata; all others are left alone.
 */
public final class ScheduledFiles {
    private static final String PREFIX = "scheduled-";
    private static final String TIME = "-\\d{8}-\\d{6}\\.db(\\.enc)?";
    private static final DateTimeFormatter FILE_NAME_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Path directory;
    private final long clusterId;

    ScheduledFiles(Path directory, long clusterId) {
        this.directory = directory;
        this.clusterId = clusterId;
    }

    /** Returns whether the file's name marks it as a scheduled backup of the cluster that it belongs to. */
    public static boolean isScheduledBackup(Stored stored) {
        return name(stored.file()).matches(prefix(stored.backup().clusterId()) + TIME);
    }

    /**
     * Returns the path for the next backup. Creates the directory with mode 0700 if it is missing, and deletes partial
     * files left by interrupted attempts.
     */
    Path next(Instant now, boolean encrypted) throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        if (!Files.exists(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        String unfinished = name(BackupFiles.temporaryPath(Path.of("")));
        for (Path file : files(TIME + Pattern.quote(unfinished))) {
            Files.deleteIfExists(file);
        }
        return directory.resolve(
                prefix(clusterId) + "-" + FILE_NAME_TIME.format(now) + (encrypted ? ".db.enc" : ".db"));
    }

    /**
     * Deletes all except the newest {@code keep} backups. Never deletes {@code verified}, the backup that was just
     * verified.
     */
    void prune(int keep, Path verified) throws IOException {
        for (Stored one : Retention.surplus(stored(), keep, verified)) {
            Files.delete(one.file());
        }
    }

    private List<Stored> stored() throws IOException {
        List<Stored> stored = new ArrayList<>();
        for (Path file : files(TIME)) {
            try {
                Stored one = new Stored(file, BackupFiles.read(file));
                if (one.backup().clusterId() == clusterId) {
                    stored.add(one);
                }
            } catch (DamagedBackupException e) {
                continue; // keep the corrupt file: an operator searching for a backup will want to see it
            }
        }
        return stored;
    }

    /**
     * Lists the regular files with this cluster's name prefix.
     *
     * @param ending a regular expression for the rest of the file name
     */
    private List<Path> files(String ending) throws IOException {
        String names = prefix(clusterId) + ending;
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> name(file).matches(names) && Files.isRegularFile(file))
                    .toList();
        }
    }

    private static String prefix(long clusterId) {
        return PREFIX + String.format(Locale.ROOT, "%016x", clusterId).substring(0, 8);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
