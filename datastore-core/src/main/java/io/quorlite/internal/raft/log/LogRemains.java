package io.quorlite.internal.raft.log;

import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Reads every valid record of a corrupt log, including compacted entries that are still in a segment. Changes nothing.
 */
public final class LogRemains {
    private static final int SALT_AT = 12;

    /** Receives entries in index order. The indexes may have gaps. */
    public interface Visitor {
        void entry(LogEntry entry) throws IOException;
    }

    /**
     * The end of a log.
     *
     * @param last the newest entry that is known to have existed, readable or not
     * @param certain false if the newest segment is missing or unreadable, so that later entries may have existed
     */
    public record End(LogId last, boolean certain) {}

    private LogRemains() {}

    /** Passes the entries after {@code index} in a member's Raft directory to {@code visitor}. */
    public static End read(Path raft, long index, Visitor visitor) throws IOException {
        Path directory = raft.resolve("log");
        Disk disk = new ReadOnlyDisk();
        List<String> names = Files.isDirectory(directory)
                ? disk.list(directory).stream().filter(Segment::isName).toList()
                : List.of();
        LogId last = new LogId(0, 0);
        boolean readable = false;
        for (String name : names) {
            try (DiskFile file = disk.open(directory.resolve(name))) {
                SegmentScanner scanner;
                try {
                    scanner = new SegmentScanner(
                            file,
                            SegmentHeader.read(directory.resolve(name), file).salt());
                    readable = true;
                } catch (CorruptLogException e) {
                    ByteBuffer salt = ByteBuffer.allocate(Integer.BYTES);
                    file.read(salt, SALT_AT);
                    scanner = new SegmentScanner(file, new SegmentScanner(file, salt.getInt(0)).saltOfMark());
                    readable = false;
                }
                for (long at = scanner.nextRecord(SegmentHeader.BYTES); at >= 0; ) {
                    RecordHeader record = Objects.requireNonNull(scanner.record(at));
                    readable = true;
                    if (record.index() > last.getIndex()) {
                        last = new LogId(record.index(), record.term());
                        if (record.kind() == RecordHeader.ENTRY && record.index() > index) {
                            visitor.entry(EntryCodec.decode(record, scanner.payload(at, record)));
                        }
                    }
                    at = scanner.nextRecord(at + record.recordBytes());
                }
            }
        }
        LogId noted = new SyncedEnd(raft).read();
        return new End(noted.compareTo(last) > 0 ? noted : last, readable && hasNewest(disk, directory, names));
    }

    private static boolean hasNewest(Disk disk, Path directory, List<String> names) throws IOException {
        try (LogState state = LogState.open(disk, directory)) {
            long newest = state.value().newestSegment();
            return newest == 0 || names.contains(Segment.nameOf(newest));
        } catch (CorruptLogException e) {
            return true; // the corrupt state file explains why the log does not open
        }
    }
}
