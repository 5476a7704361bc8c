package io.quorlite.agent.data.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.BackupCatalog.Entry;
import io.quorlite.node.internal.data.backup.DownloadedBackup;
import io.quorlite.node.internal.data.backup.Retention;
import io.quorlite.node.internal.data.backup.Retention.Stored;
import io.quorlite.node.internal.data.backup.ScheduledFiles;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the backups that are older than each cluster's newest {@code keep} intact backups. Unlike the scheduler,
 * which trusts the backup that it has just written, this verifies every backup that it keeps. A backup is deleted only
 * if a kept one is proven to descend from it.
 *
 * @param passphrases returns the passphrase of the encrypted backup at a location; null to count encrypted backups as
 *     intact
 * @param skipped called with the name of each file that is neither counted nor deleted, and the reason
 */
public record BackupPruning(
        BackupCatalog catalog,
        int keep,
        @Nullable Function<String, Passphrase> passphrases,
        DownloadedBackup.Listener downloads,
        Consumer<String> skipped) {
    private static final String UNPROVEN = "no kept backup is known to descend from it, so it may have the only copy"
            + " of some writes. To delete it anyway, add --force";

    /** @param counted the number of backups that were considered, including the {@code surplus} */
    public record Outcome(int counted, List<Entry> surplus) {}

    /**
     * Selects the surplus backups, and deletes them unless {@code dryRun} is set.
     *
     * @param all whether manual backups count too, and not only scheduled ones
     * @param force whether to also delete old backups that are not proven to be ancestors of a kept one
     */
    public Outcome prune(boolean all, boolean force, boolean dryRun) throws IOException {
        List<Entry> surplus = new ArrayList<>();
        Map<String, Entry> entries = new HashMap<>();
        Map<Long, List<Stored>> clusters = new TreeMap<>();
        for (Entry entry : catalog.entries(name -> true)) {
            if (entry.backup() == null) {
                skip(
                        entry,
                        Objects.requireNonNullElse(entry.problem(), "an uncompressed backup in S3 is never pruned"));
                continue;
            }
            Stored one = new Stored(entry.object().name(), entry.backup());
            if (all || ScheduledFiles.isScheduledBackup(one)) {
                entries.put(one.name(), entry);
                clusters.computeIfAbsent(one.backup().clusterId(), id -> new ArrayList<>())
                        .add(one);
            }
        }
        for (List<Stored> cluster : clusters.values()) {
            List<Entry> newestFirst = Retention.newestFirst(cluster).stream()
                    .map(one -> Objects.requireNonNull(entries.get(one.name())))
                    .toList();
            surplus.addAll(surplus(newestFirst, force));
        }
        if (!dryRun) {
            catalog.target()
                    .delete(surplus.stream().map(entry -> entry.object().name()).toList());
            discardAbandonedUploads(catalog.target());
        }
        return new Outcome(entries.size(), surplus);
    }

    private void discardAbandonedUploads(BackupTarget target) {
        Instant before = Instant.now().minus(ScheduledFiles.UPLOAD_AGE_MAX);
        try {
            for (String prefix :
                    List.of(ScheduledFiles.PREFIX, BackupCatalog.MANUAL_PREFIX, BackupCatalog.ETCD_PREFIX)) {
                target.discardUnfinished(prefix, before);
            }
        } catch (IOException e) {
            skipped.accept("unfinished uploads: " + ErrorTranslator.describe(e));
        }
    }

    /**
     * Returns the backups of one cluster that can be deleted: the ancestors of its newest {@link #keep} intact backups.
     */
    private List<Entry> surplus(List<Entry> newestFirst, boolean force) throws IOException {
        List<BackupLineage> kept = new ArrayList<>();
        List<Entry> rest = newestFirst;
        while (kept.size() < keep && rest.size() > keep - kept.size()) {
            if (isIntact(rest.get(0))) {
                kept.add(BackupLineage.of(backupOf(rest.get(0))));
            }
            rest = rest.subList(1, rest.size());
        }
        Predicate<Backup> isAncestor = BackupLineage.ancestorsOf(
                kept, newestFirst.stream().map(BackupPruning::backupOf).toList());
        List<Entry> surplus = new ArrayList<>();
        for (Entry entry : kept.size() < keep ? List.<Entry>of() : rest) {
            if (force || isAncestor.test(backupOf(entry))) {
                surplus.add(entry);
            } else {
                skip(entry, UNPROVEN);
            }
        }
        return surplus;
    }

    private static Backup backupOf(Entry entry) {
        return Objects.requireNonNull(entry.backup());
    }

    private boolean isIntact(Entry entry) throws IOException {
        Passphrase key = null;
        if (entry.encrypted()) {
            if (passphrases == null) {
                return true;
            }
            key = passphrases.apply(entry.location());
        }
        Path file = catalog.file(entry.object().name());
        try {
            if (file != null) {
                PackedBackup.check(file, key, Throttle.none());
            } else {
                try (DownloadedBackup copy = DownloadedBackup.of(catalog.target(), entry.object(), downloads)) {
                    PackedBackup.check(copy.file(), key, Throttle.none());
                }
            }
            return true;
        } catch (NoSuchFileException e) {
            skip(entry, "it was deleted meanwhile");
        } catch (DamagedBackupException e) {
            skip(entry, e.getMessage());
        } catch (ArchivedObjectException e) {
            skip(entry, ArchivedObjectException.PROBLEM);
        } catch (WrongPassphraseException e) {
            skip(entry, "it was encrypted with a different passphrase");
        }
        return false;
    }

    private void skip(Entry entry, @Nullable String reason) {
        skipped.accept(entry.location() + ": " + reason);
    }
}
