package io.quorlite.internal.kvstore.salvage;

import io.quorlite.internal.kvstore.table.Checksum;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The records in one version of a corrupt database that pass their checksums. Corrects a single flipped bit near the
 * start of a record.
 */
final class RecordScan {
    /**
     * The bytes in which a flipped bit is sought. Other corruption passes one of the attempts with a probability of 2
     * in a million.
     */
    private static final int CORRECTED_BYTES = 1024;

    /** The number of corrupt records after which no more corrections are attempted. */
    private static final int ATTEMPTS_MAX = 16;

    private static final int HISTORY_COLUMNS = 7;
    private static final int LEASE_OR_SYSTEM_COLUMNS = 4;
    private static final int META_COLUMNS = 11;

    /** A history row whose head is intact. */
    record Row(long packed, KeyValue kv, long checksum, boolean valueIntact) {}

    final DatabaseImage image;
    final SortedMap<Long, Lease> leases = new TreeMap<>();
    final SortedMap<String, SystemRecord> records = new TreeMap<>();
    final RecordSum sum = new RecordSum();

    @Nullable PositionRow meta;

    long newestRevision = 1;

    private final LeafPages pages;
    private final Consumer<Row> rows;
    private final Checksum checksums = new Checksum();
    private boolean valuesIntact = true;
    private int attempts;

    /** Scans all pages, and passes the history rows to {@code rows}, in no particular order. */
    RecordScan(DatabaseImage image, Consumer<Row> rows) throws IOException {
        this.image = image;
        this.rows = rows;
        this.pages = new LeafPages(image);
        pages.visit(this::add);
    }

    /** Returns the applied index, or -1 if it is unreadable. */
    long appliedIndex() {
        return meta == null ? -1 : meta.appliedIndex();
    }

    boolean matchesTotals() {
        return meta != null && sum.records() == meta.records() && sum.sum() == meta.recordSum();
    }

    boolean isIntact() {
        return valuesIntact && matchesTotals();
    }

    private void add(byte[] page, int offset) throws IOException {
        Record found = verified(pages.decode(page, offset, true));
        if (!isWhole(found) && attempts++ < ATTEMPTS_MAX) {
            found = corrected(page.clone(), offset, found);
        }
        if (found instanceof Row row) {
            sum.add(row.checksum);
            valuesIntact &= row.valueIntact;
            newestRevision = Math.max(newestRevision, row.kv.modRevision());
            rows.accept(row);
        } else if (found instanceof Lease lease) {
            sum.add(checksums.ofNumbers(lease.id(), lease.ttlSeconds(), lease.remainingSeconds()));
            leases.put(lease.id(), lease);
        } else if (found instanceof SystemRecord record) {
            sum.add(checksums.ofRecord(record));
            records.merge(record.name(), record, (one, other) -> one.version() > other.version() ? one : other);
        } else if (found instanceof PositionRow position
                && position.appliedIndex()
                        > Math.max(
                                0, appliedIndex())) { // A failed start replaces a missing database with an empty one,
            // whose totals prove nothing.
            meta = position;
        }
    }

    private static boolean isWhole(@Nullable Record found) {
        return found instanceof Row row ? row.valueIntact : found != null;
    }

    private @Nullable Record corrected(byte[] page, int offset, @Nullable Record original) throws IOException {
        Record best = original;
        for (int at = offset; at < Math.min(page.length, offset + CORRECTED_BYTES); at++) {
            byte stored = page[at];
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                page[at] = (byte) (stored ^ (1 << bit));
                Record found = verified(pages.decode(page, offset, false));
                if (isWhole(found) || (found != null && best == null)) {
                    best = verified(pages.decode(page, offset, true));
                }
                if (isWhole(best)) {
                    return best;
                }
            }
            page[at] = stored;
        }
        return best;
    }

    /** Returns the record whose columns and checksum a cell has, or null. */
    private @Nullable Record verified(LeafPages.@Nullable Cell cell) {
        if (cell == null) {
            return null;
        }
        return switch (cell.columns().size()) {
            case HISTORY_COLUMNS -> row(cell);
            case LEASE_OR_SYSTEM_COLUMNS -> leaseOrSystemRecord(cell);
            case META_COLUMNS -> position(cell);
            default -> null;
        };
    }

    private @Nullable Row row(LeafPages.Cell cell) {
        long stored = cell.number(5);
        if (stored
                != checksums.ofRow(
                        cell.rowId(), cell.bytes(1), cell.number(2), cell.number(3), cell.number(4), (int) stored)) {
            return null;
        }
        KeyValue kv = new KeyValue(
                cell.bytes(1),
                cell.bytes(6),
                cell.number(2),
                Revision.mainOf(cell.rowId()),
                cell.number(3),
                cell.number(4));
        return new Row(cell.rowId(), kv, stored, stored == checksums.ofRow(cell.rowId(), kv));
    }

    private @Nullable Record leaseOrSystemRecord(LeafPages.Cell cell) {
        if (cell.number(3) == checksums.ofNumbers(cell.rowId(), cell.number(1), cell.number(2))) {
            return new Lease(cell.rowId(), cell.number(1), cell.number(2));
        }
        SystemRecord record = new SystemRecord(
                new String(cell.bytes(0).unsafeArray(), StandardCharsets.UTF_8), cell.bytes(3), cell.number(1));
        return cell.number(2) == checksums.ofRecord(record) ? record : null;
    }

    private @Nullable PositionRow position(LeafPages.Cell cell) {
        long[] n = IntStream.range(1, META_COLUMNS - 1).mapToLong(cell::number).toArray();
        return cell.number(META_COLUMNS - 1) == checksums.ofNumbers(n)
                ? new PositionRow(n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7], n[8])
                : null;
    }
}
