package io.quorlite.node.internal.data.backup;

import io.quorlite.backup.Backup;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.node.internal.data.backup.Retention.Stored;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * One cluster's scheduled backups in a directory or S3 prefix that may also contain unrelated files and other clusters'
 * backups. The backups are identified by name and by the cluster ID in their metadata; all others are left alone.
 */
public final class ScheduledFiles {
    /** The start of every scheduled backup's name. */
    public static final String PREFIX = "scheduled-";

    /** The age after which an unfinished upload counts as abandoned. Another node may be working on a newer one. */
    public static final Duration UPLOAD_AGE_MAX = Duration.ofDays(1);

    private static final String TIME = "-\\d{8}-\\d{6}\\.db(\\.enc|\\.zst)?";
    private static final DateTimeFormatter FILE_NAME_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final BackupCatalog catalog;
    private final long clusterId;

    ScheduledFiles(BackupCatalog catalog, long clusterId) {
        this.catalog = catalog;
        this.clusterId = clusterId;
    }

    /** Returns whether the name marks a scheduled backup of the cluster that the backup belongs to. */
    public static boolean isScheduledBackup(Stored stored) {
        return stored.name().matches(prefix(stored.backup().clusterId()) + TIME);
    }

    /** Returns whether the name is that of any cluster's scheduled backup. */
    static boolean isScheduledName(String name) {
        return name.matches(PREFIX + "\\p{XDigit}{8}" + TIME);
    }

    /**
     * Returns the name for the next backup, and deletes partial files left by interrupted attempts.
     *
     * @param suffix the end of the name, such as {@code .db}
     * @throws IOException if the directory is missing or the S3 server cannot be used
     */
    String next(Instant now, String suffix) throws IOException {
        String unfinished = prefix(clusterId)
                + TIME
                + Pattern.quote(BackupFiles.temporaryPath(Path.of("")).toString());
        List<String> partial = new ArrayList<>();
        catalog.target().forEach("", object -> {
            if (object.name().matches(unfinished)) {
                partial.add(object.name());
            }
        });
        catalog.target().delete(partial);
        return prefix(clusterId) + "-" + FILE_NAME_TIME.format(now) + suffix;
    }

    /** Discards the parts of this cluster's uploads that a killed node left. */
    void discardAbandonedUploads(Instant now) throws IOException {
        catalog.target().discardUnfinished(prefix(clusterId), now.minus(UPLOAD_AGE_MAX));
    }

    /**
     * The cluster's intact scheduled backups, by their relation to its data. An archived backup is in no list, because
     * its metadata cannot be read.
     *
     * @param diverged the names of the backups from another history of the cluster
     * @param unknown the names of the backups whose relation is unknown
     */
    record Survey(List<Stored> ancestors, List<String> diverged, List<String> unknown) {
        static final Survey EMPTY = new Survey(List.of(), List.of(), List.of());
    }

    /**
     * Compares the backups with the cluster's data.
     *
     * @param lineage reads the cluster's lineage linearizably. It is called after the listing, so that it has the ID of
     *     a backup that another node has just written
     */
    Survey survey(LineageSource lineage) throws IOException {
        List<Stored> all = new ArrayList<>();
        for (BackupCatalog.Entry entry : catalog.entries(name -> name.matches(prefix(clusterId) + TIME))) {
            if (entry.backup() != null && entry.backup().clusterId() == clusterId) {
                all.add(new Stored(entry.object().name(), entry.backup()));
            }
        }
        BackupLineage cluster = lineage.read();
        Predicate<Backup> isAncestor = BackupLineage.ancestorsOf(
                List.of(cluster), all.stream().map(Stored::backup).toList());
        Survey survey = new Survey(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Stored one : all) {
            if (isAncestor.test(one.backup())) {
                survey.ancestors.add(one);
            } else {
                (cluster.hasDivergedFrom(one.backup()) ? survey.diverged : survey.unknown).add(one.name());
            }
        }
        return survey;
    }

    /** The source of the cluster's lineage. */
    @FunctionalInterface
    interface LineageSource {
        BackupLineage read() throws IOException;
    }

    /**
     * Deletes all ancestors of the cluster's data except the newest {@code keep}. Never deletes {@code verified}, the
     * backup that was just verified, or a corrupt backup, which stays for the operator to examine.
     */
    void prune(int keep, String verified, Survey survey) throws IOException {
        catalog.target()
                .delete(Retention.surplus(survey.ancestors, keep, verified).stream()
                        .map(Stored::name)
                        .toList());
    }

    private static String prefix(long clusterId) {
        return PREFIX + String.format(Locale.ROOT, "%016x", clusterId).substring(0, 8);
    }
}
