package io.quorlite.internal.kvstore.salvage;

import io.quorlite.internal.kvstore.file.StoreFileWriter;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.WalFrames;
import io.quorlite.internal.storage.sqlite.WalRecovery;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * A new key-value database with the newest intact records of a corrupt one. Its history is compacted.
 *
 * @param appliedIndex the log entry up to which the database has the data; -1 if unknown
 * @param lostValues the keys whose value is lost, with their revisions
 * @param unidentified the number of lost records of which not even the name is known; -1 if that number is unknown
 * @param gaps the first and last revisions of the ranges in which such records are known to be
 */
public record SalvagedStore(
        long appliedIndex, SortedMap<Bytes, Long> lostValues, long unidentified, SortedMap<Long, Long> gaps) {
    /**
     * Writes {@code target}, and only reads {@code source}. Writes nothing if the log alone has all data.
     *
     * @param replayableFrom whether the log has all entries after an index
     */
    public static SalvagedStore of(Path source, Path target, LongPredicate replayableFrom) throws IOException {
        try (WalFrames frames = WalFrames.of(source)) {
            List<RecordScan> scans = new ArrayList<>();
            for (DatabaseImage image : frames.candidates()) {
                RecordScan scan = new RecordScan(image, row -> {});
                if (scan.isIntact() && replayableFrom.test(scan.appliedIndex())) {
                    return write(image, source, target, true);
                }
                scans.add(scan);
            }
            if (replayableFrom.test(0)) {
                return new SalvagedStore(0, new TreeMap<>(), 0, new TreeMap<>());
            }
            Path keptWal = WalRecovery.keptWal(source);
            if (Files.notExists(keptWal) || scans.stream().anyMatch(scan -> replayableFrom.test(scan.appliedIndex()))) {
                return write(best(scans), source, target, true);
            }
            try (WalFrames kept = WalFrames.of(source, keptWal)) {
                scans.addAll(continuedByLog(kept, replayableFrom, scans.stream().anyMatch(RecordScan::matchesTotals)));
                return write(best(scans), source, target, true);
            }
        }
    }

    /**
     * Returns the newest version. A corrupt page is preferred to its older copy, which could bring back deleted keys
     * and former passwords.
     */
    private static DatabaseImage best(List<RecordScan> scans) {
        return Collections.max(
                        scans,
                        Comparator.comparingLong(RecordScan::appliedIndex)
                                .thenComparing(RecordScan::isIntact)
                                .thenComparing(RecordScan::matchesTotals))
                .image;
    }

    /**
     * Returns the versions in a kept WAL that the log continues. An outdated WAL mixes pages of different ages, so a
     * version whose totals do not match is used only if its WAL is known to be newer than the database.
     *
     * @param comparable whether the database's own position is reliable
     */
    private static List<RecordScan> continuedByLog(WalFrames kept, LongPredicate replayableFrom, boolean comparable)
            throws IOException {
        List<RecordScan> scans = new ArrayList<>();
        for (DatabaseImage image : kept.candidates()) {
            RecordScan scan = new RecordScan(image, row -> {});
            if (replayableFrom.test(scan.appliedIndex()) && (comparable || scan.matchesTotals())) {
                scans.add(scan);
            }
        }
        return scans;
    }

    /** Writes {@code target} from a closed database that no log continues, and omits the keys whose value is lost. */
    public static SalvagedStore withoutLostKeys(Path source, Path target) throws IOException {
        try (WalFrames frames = WalFrames.of(source)) {
            return write(frames.candidates().get(0), source, target, false);
        }
    }

    private static SalvagedStore write(DatabaseImage image, Path source, Path target, boolean keepsLost)
            throws IOException {
        Path scratch = DatabaseFiles.sibling(target, ".rows");
        Files.deleteIfExists(scratch);
        try (SalvagedRows rows = new SalvagedRows(scratch);
                StoreFileWriter store = StoreFileWriter.open(target)) {
            RecordScan scan = new RecordScan(image, row -> rows.add(row, false));
            PositionRow meta = scan.meta;
            if (meta != null && !scan.matchesTotals()) {
                rows.addHeads(new SavedIndex(source), meta, scan.sum);
            }
            long revision = meta == null ? scan.newestRevision : meta.revision();
            scan.leases.values().forEach(store::lease);
            store.records(List.copyOf(scan.records.values()));
            SortedMap<Bytes, Long> lost = rows.writeNewest(store, revision, keepsLost);
            store.finishAsDatabase(
                    Math.max(0, scan.appliedIndex()), meta == null ? 0 : meta.appliedTerm(), revision, revision);
            long missing = meta == null ? 0 : meta.records() - scan.sum.records();
            return new SalvagedStore(
                    scan.appliedIndex(),
                    lost,
                    scan.matchesTotals() ? 0 : missing > 0 ? missing : -1,
                    meta == null ? new TreeMap<>() : rows.gaps(meta.compactRevision(), revision));
        } catch (SQLException e) {
            throw StorageException.of("salvaging " + source, e);
        } finally {
            Files.deleteIfExists(scratch);
        }
    }
}
