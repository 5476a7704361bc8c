package io.quorlite.internal.raft.log;

import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;

/**
 * Recovers a Raft log when it is opened: verifies every record that {@link SegmentSummaries} does not cover, finishes
 * operations that a crash interrupted, and rejects states that a crash cannot cause. Used once, by one thread.
 *
 * <p>It repairs leftover temporary files, segments entirely below the first index, an unfinished truncation recorded in
 * the state file, and a torn append at the end of the newest segment. It skips corrupt entries that are compacted.
 * Everything else is corruption.
 *
 * <p><b>Limitation.</b> A corrupt record at the end is distinguished from a torn append by evidence that it had been
 * synced: later records, or the sync marker written after the newest record (see {@link RecordHeader}). That marker is
 * not synced itself. If a power failure loses the marker and the disk later corrupts records of the last append, they
 * are treated as torn and truncated.
 */
final class LogRecovery {
    private static final Logger log = Loggers.getLogger(LogRecovery.class);

    private final Disk disk;
    private final Path directory;
    private final LogOptions options;
    private final RecordWriter writer;
    private final LogState state;
    private final Deque<Segment> segments = new ArrayDeque<>();
    private final TermRuns terms = new TermRuns();
    private final List<LogEntry> configurations = new ArrayList<>();

    private LogRecovery(Disk disk, Path directory, LogOptions options, RecordWriter writer, LogState state) {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.writer = writer;
        this.state = state;
    }

    /** The recovered log. Segments and configurations are in index order. */
    record Recovered(LogState state, Deque<Segment> segments, TermRuns terms, List<LogEntry> configurations) {}

    static Recovered open(Disk disk, Path directory, LogOptions options, RecordWriter writer) throws IOException {
        disk.createDirectories(directory);
        List<String> names = segmentNames(disk, directory);
        if (!names.isEmpty() && !LogState.exists(disk, directory)) {
            throw new CorruptLogException("the Raft log in " + directory + " has segments but no state file");
        }
        LogState state = LogState.open(disk, directory);
        LogRecovery recovery = new LogRecovery(disk, directory, options, writer, state);
        try {
            recovery.run(names);
            return new Recovered(state, recovery.segments, recovery.terms, recovery.configurations);
        } catch (IOException | RuntimeException e) {
            recovery.closeQuietly();
            throw e;
        }
    }

    private static List<String> segmentNames(Disk disk, Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(".tmp")) {
                disk.delete(directory.resolve(name));
            } else if (Segment.isName(name)) {
                names.add(name);
            }
        }
        return names;
    }

    private void run(List<String> names) throws IOException {
        for (String name : names) {
            segments.addLast(Segment.open(disk, directory.resolve(name), options));
        }
        SegmentSummaries summaries = SegmentSummaries.take(disk, directory);
        // Sync the directory: after a process crash, the files just listed may exist only in the page cache.
        disk.syncDirectory(directory);
        deleteDroppedSegments();
        requireNewestSegment();
        readSegments(summaries);
        updateState();
    }

    /**
     * Deletes the segment files that an interrupted truncation or compaction left. The order of deletion does not
     * matter, because the state file keeps the log's bounds until all of those files are deleted.
     */
    private void deleteDroppedSegments() throws IOException {
        long truncateTo = state.value().truncateTo();
        boolean truncating = truncateTo != LogState.Value.NO_TRUNCATION;
        boolean emptied = truncating && truncateTo < state.value().firstIndex();
        int before = segments.size();
        while (!segments.isEmpty()
                && truncating
                && (emptied || segments.getLast().firstIndex() > truncateTo)) {
            segments.removeLast().delete();
        }
        while (secondSegmentReachesFirstIndex()) {
            segments.removeFirst().delete();
        }
        if (segments.size() < before) {
            disk.syncDirectory(directory);
        }
    }

    private boolean secondSegmentReachesFirstIndex() {
        return segments.size() > 1
                && segments.stream().skip(1).findFirst().orElseThrow().firstIndex()
                        <= state.value().firstIndex();
    }

    private void requireNewestSegment() throws IOException {
        long newest = state.value().newestSegment();
        if (newest != 0 && segments.stream().noneMatch(segment -> segment.firstIndex() == newest)) {
            throw new CorruptLogException(
                    "the Raft log in " + directory + " lacks the segment that starts at index " + newest);
        }
    }

    private void readSegments(SegmentSummaries summaries) throws IOException {
        long firstIndex = state.value().firstIndex();
        if (!segments.isEmpty() && segments.getFirst().firstIndex() > firstIndex) {
            throw new CorruptLogException("the Raft log in " + directory + " lacks the entries from index " + firstIndex
                    + " to " + (segments.getFirst().firstIndex() - 1));
        }
        List<Segment> inOrder = List.copyOf(segments);
        for (int i = 0; i + 1 < inOrder.size(); i++) {
            if (inOrder.get(i + 1).firstIndex() - 1 <= options.unverifiedIndexMax()) {
                adoptSummary(summaries, inOrder.get(i), inOrder.get(i + 1));
            }
            // A segment is created only after the previous one is completely durable.
            readTo(inOrder.get(i), inOrder.get(i + 1).firstIndex() - 1);
        }
        if (!segments.isEmpty()) {
            readNewest(segments.getLast());
            if (segments.getLast().lastIndex() < firstIndex - 1) {
                throw corruption(segments.getLast(), "the log ends before its first index " + firstIndex);
            }
        }
        terms.dropBefore(firstIndex);
    }

    private void adoptSummary(SegmentSummaries summaries, Segment segment, Segment next) throws IOException {
        summaries.replay(segment, next, (bytes, term, configuration) -> {
            segment.adopt(bytes, configuration);
            terms.add(segment.lastIndex(), term);
            if (configuration && segment.lastIndex() >= state.value().firstIndex()) {
                configurations.add(segment.read(segment.lastIndex()));
            }
        });
    }

    /** Reads a segment that is known to be durable up to {@code lastIndex}. */
    private void readTo(Segment segment, long lastIndex) throws IOException {
        readRecords(segment, segment.scanner(), lastIndex);
        if (segment.lastIndex() < lastIndex) {
            throw corruption(
                    segment,
                    "the record is invalid, although the records up to index " + lastIndex + " had been synced");
        }
        segment.force();
    }

    private void readNewest(Segment segment) throws IOException {
        long truncateTo = state.value().truncateTo();
        if (truncateTo != LogState.Value.NO_TRUNCATION) {
            // A truncation was interrupted, so the records after truncateTo are partly erased. Everything up to
            // truncateTo was durable before the truncation began.
            readTo(segment, truncateTo);
            segment.eraseTail();
            segment.force();
            return;
        }
        SegmentScanner scanner = segment.scanner();
        int lastAppend = readRecords(segment, scanner, Long.MAX_VALUE);
        SegmentScanner.Tail tail = scanner.tail(segment.end(), segment.lastIndex());
        if (tail.proof() >= 0) {
            throw corruption(
                    segment,
                    "the record is invalid, and the later record at offset " + tail.proof()
                            + " shows that it had been synced, so this is not a torn write");
        }
        if (!tail.clean()) {
            log.info(
                    "discarded a torn write at the end of the Raft log segment {}, at offset {} after index {}",
                    segment.path(),
                    segment.end(),
                    segment.lastIndex());
        }
        if (!tail.marked() || !tail.clean()) {
            // Erase the remains of a torn append: they could later follow a new record and look valid there.
            segment.eraseTail();
            // Nothing proves that the last append is durable. A failed sync leaves pages that look clean but are not on
            // disk, and another sync alone would not write them.
            segment.rewriteFrom(lastAppend);
        }
        segment.force();
        segment.mark(writer, terms.last());
    }

    /**
     * Scans a segment file and registers its records with {@code segment}, stopping at the first invalid record or
     * after {@code lastIndex}. Returns the file offset at which the last append (batch of records) began.
     */
    private int readRecords(Segment segment, SegmentScanner scanner, long lastIndex) throws IOException {
        int lastAppend = segment.end();
        while (segment.lastIndex() < lastIndex) {
            int offset = segment.end();
            RecordHeader record = scanner.record(offset);
            if (record == null && skipCompacted(segment, scanner)) {
                lastAppend = segment.end();
                continue;
            }
            if (record == null || record.kind() == RecordHeader.MARK) {
                return lastAppend;
            }
            if (record.index() != segment.lastIndex() + 1
                    || record.term() < terms.last()
                    || record.syncedOffset() > offset) {
                throw corruption(
                        segment,
                        "found an out-of-sequence record with index " + record.index() + " and term " + record.term());
            }
            boolean configuration = record.entryType() == EntryType.ENTRY_TYPE_CONFIGURATION_VALUE;
            if (configuration && record.index() >= state.value().firstIndex()) {
                configurations.add(EntryCodec.decode(record, scanner.payload(offset, record)));
            }
            segment.adopt(record.recordBytes(), configuration);
            terms.add(record.index(), record.term());
            lastAppend = record.syncedOffset();
        }
        return lastAppend;
    }

    /** Skips the corrupt records at the end of the scanned part if all of them precede the log's first index. */
    private boolean skipCompacted(Segment segment, SegmentScanner scanner) throws IOException {
        long firstIndex = state.value().firstIndex();
        long corruptIndex = segment.lastIndex() + 1;
        long offset = corruptIndex < firstIndex ? scanner.nextRecord(segment.end()) : -1;
        RecordHeader next = offset < 0 ? null : scanner.record(offset);
        long nextIndex = next == null ? 0 : next.index() + (next.kind() == RecordHeader.MARK ? 1 : 0);
        if (nextIndex <= corruptIndex || nextIndex > firstIndex) {
            return false;
        }
        log.warn(
                "ignoring corrupt entries at offset {} of {}, which are compacted; check the disk",
                segment.end(),
                segment.path());
        while (segment.lastIndex() + 1 < nextIndex) {
            segment.adopt(offset - segment.end(), false);
        }
        return true;
    }

    /**
     * Updates the state file to match the segments. Runs last, so that a crash before it repeats the whole recovery.
     */
    private void updateState() throws IOException {
        LogState.Value found = state.value();
        long newest = segments.isEmpty() ? 0 : segments.getLast().firstIndex();
        if (newest != found.newestSegment() || found.truncateTo() != LogState.Value.NO_TRUNCATION) {
            state.write(found.firstIndex(), newest);
        }
    }

    private static CorruptLogException corruption(Segment segment, String why) {
        return new CorruptLogException("the Raft log segment " + segment.path() + " is corrupt at offset "
                + segment.end() + ", index " + (segment.lastIndex() + 1) + ": " + why);
    }

    private void closeQuietly() {
        for (Segment segment : segments) {
            close(segment);
        }
        close(state);
    }

    private static void close(Closeable file) {
        try {
            file.close();
        } catch (IOException e) {
            log.warn("cannot close a Raft log file", e);
        }
    }
}
