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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
    /** @param counted the number of backups that were considered, including the {@code surplus} */
    public record Outcome(int counted, List<Entry> surplus) {}

    /**
     * Selects the surplus backups, and deletes them unless {@code dryRun} is set.
     *
     * @param all whether manual backups count too, and not only scheduled ones
     * @param force whether to also delete old backups that have no lineage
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
     * Returns the backups of one cluster that can be deleted. After a rollback or a copy of a disk, the cluster has
     * several histories, and each keeps at least its newest intact backup.
     */
    private List<Entry> surplus(List<Entry> newestFirst, boolean force) throws IOException {
        List<Backup> all = newestFirst.stream().map(BackupPruning::backupOf).toList();
        List<Entry> surplus = new ArrayList<>();
        Deque<Entry> open = new ArrayDeque<>(newestFirst);
        for (boolean first = true; !open.isEmpty(); first = false) {
            List<Backup> kept = new ArrayList<>();
            while (kept.size() < keep && !open.isEmpty()) {
                Entry entry = open.remove();
                // a backup need not be verified if no older one can be deleted
                if (open.size() < keep - kept.size() || isIntact(entry)) {
                    kept.add(backupOf(entry));
                    if (!first) {
                        skip(
                                entry,
                                "no newer backup is known to have all its writes; delete it yourself if you do not need them");
                    }
                }
            }
            Predicate<Backup> isSuperseded = supersededBy(kept, all);
            for (Entry entry : List.copyOf(open)) {
                boolean unrecorded = backupOf(entry).lineage().isEmpty();
                if (unrecorded ? force : isSuperseded.test(backupOf(entry))) {
                    surplus.add(entry);
                } else if (unrecorded) {
                    skip(entry, "it does not record its ancestry; to delete it anyway, add --force");
                } else {
                    continue;
                }
                open.remove(entry);
            }
        }
        return surplus;
    }

    /** Returns the test whether one of the {@code kept} backups has all data of a backup, or later data. */
    private static Predicate<Backup> supersededBy(List<Backup> kept, List<Backup> all) {
        Predicate<Backup> superseded = backup -> false;
        for (Map.Entry<List<String>, List<BackupLineage>> lacking : kept.stream()
                .collect(Collectors.groupingBy(
                        Backup::leftOut, Collectors.mapping(BackupLineage::of, Collectors.toList())))
                .entrySet()) {
            superseded = superseded.or(BackupLineage.ancestorsOf(lacking.getValue(), all)
                    .and(backup -> Collections.disjoint(backup.databases(), lacking.getKey())));
        }
        return superseded;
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
