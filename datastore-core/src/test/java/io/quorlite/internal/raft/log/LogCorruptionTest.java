package io.quorlite.internal.raft.log;

import static io.quorlite.internal.raft.log.TestEntries.assertHolds;
import static io.quorlite.internal.raft.log.TestEntries.data;
import static io.quorlite.internal.raft.log.TestEntries.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that states a crash can cause are repaired, and that other corruption is rejected. The log has five entries,
 * each from its own append.
 */
class LogCorruptionTest {
    private static final Path DIRECTORY = Path.of("log");
    private static final Path FIRST = DIRECTORY.resolve("00000000000000000001.segment");
    private static final LogOptions OPTIONS = new LogOptions(4096, 1024, 16, 1 << 20);
    private static final int ENTRY_BYTES = 50;
    private static final int RECORD_BYTES = RecordHeader.BYTES + 56;
    private static final int LAST_RECORD_AT = SegmentHeader.BYTES + 4 * RECORD_BYTES;
    private static final int END = LAST_RECORD_AT + RECORD_BYTES;

    private final List<Throwable> failures = new ArrayList<>();
    private final SimulatedDisk disk = new SimulatedDisk();
    private int salt = 1000;

    @BeforeEach
    void appendFiveEntries() throws IOException {
        SegmentedLogStorage log = open(disk);
        for (long index = 1; index <= 5; index++) {
            assertThat(log.appendEntry(data(index, 1, ENTRY_BYTES))).isTrue();
        }
        disk.restartProcess();
        assertThat(disk.content(FIRST)).hasSizeGreaterThan(END + RecordHeader.BYTES);
    }

    private SegmentedLogStorage open(SimulatedDisk on) throws IOException {
        return SegmentedLogStorage.open(on, DIRECTORY, OPTIONS, Runnable::run, () -> ++salt, failures::add);
    }

    private SimulatedDisk with(Path file, byte[] content) throws IOException {
        SimulatedDisk changed = disk.copy();
        changed.replace(file, content);
        return changed;
    }

    /** Returns the first segment's content with all bytes from {@code from} on zeroed. */
    private byte[] zeroedFrom(int from) throws IOException {
        byte[] content = disk.content(FIRST);
        Arrays.fill(content, from, content.length, (byte) 0);
        return content;
    }

    private static byte[] flipped(byte[] content, int bit) {
        byte[] changed = content.clone();
        changed[bit / 8] ^= (byte) (1 << bit % 8);
        return changed;
    }

    /**
     * Asserts that the log opens with the given number of entries, and still works: appends two more and reopens it.
     */
    private void assertOpensWith(SimulatedDisk changed, int entries) throws IOException {
        List<LogEntry> expected = new ArrayList<>(run(1, entries, 1, ENTRY_BYTES));
        SegmentedLogStorage log = open(changed);
        assertHolds(log, 1, expected);
        expected.addAll(run(entries + 1, entries + 2, 2, 20));
        assertThat(log.appendEntries(expected.subList(entries, entries + 2))).isEqualTo(2);
        changed.restartProcess();
        assertHolds(open(changed), 1, expected);
    }

    private void assertRefused(SimulatedDisk changed, String what) {
        assertThatThrownBy(() -> open(changed)).as(what).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void truncatesLastRecordTornAtAnyByte() throws IOException {
        for (int at = LAST_RECORD_AT; at < END; at++) {
            boolean whole = isZero(disk.content(FIRST), at, END);
            assertOpensWith(with(FIRST, zeroedFrom(at)), whole ? 5 : 4);
            assertOpensWith(with(FIRST, Arrays.copyOf(disk.content(FIRST), at)), 4);
        }
    }

    private static boolean isZero(byte[] content, int from, int to) {
        return Arrays.equals(content, from, to, new byte[to - from], 0, to - from);
    }

    @Test
    void keepsTheLastRecordWithoutItsMark() throws IOException {
        for (int at = END; at < END + RecordHeader.BYTES; at++) {
            assertOpensWith(with(FIRST, zeroedFrom(at)), 5);
            assertOpensWith(with(FIRST, Arrays.copyOf(disk.content(FIRST), at)), 5);
        }
    }

    @Test
    void rejectsBitFlipInAnyRecordButTheLast() throws IOException {
        // Without the mark, only the next append proves that the earlier ones were durable.
        byte[] content = zeroedFrom(END);
        for (int bit = 0; bit < LAST_RECORD_AT * 8; bit++) {
            assertRefused(with(FIRST, flipped(content, bit)), "bit " + bit);
        }
    }

    @Test
    void rejectsBitFlipInLastRecordIfMarkIsPresent() throws IOException {
        byte[] content = disk.content(FIRST);
        for (int bit = LAST_RECORD_AT * 8; bit < END * 8; bit++) {
            assertRefused(with(FIRST, flipped(content, bit)), "bit " + bit);
        }
    }

    /**
     * A known limitation: the mark is not synced. Without it, a flipped bit in the last record looks like a torn,
     * unacknowledged append, which must be truncated so that the log opens after a crash.
     */
    @Test
    void truncatesCorruptLastRecordIfMarkIsMissing() throws IOException {
        byte[] content = zeroedFrom(END);
        for (int bit = LAST_RECORD_AT * 8; bit < END * 8; bit += 5) {
            assertOpensWith(with(FIRST, flipped(content, bit)), 4);
        }
    }

    @Test
    void corruptMarkLosesNoEntries() throws IOException {
        byte[] content = disk.content(FIRST);
        for (int bit = END * 8; bit < (END + RecordHeader.BYTES) * 8; bit++) {
            assertOpensWith(with(FIRST, flipped(content, bit)), 5);
        }
    }

    @Test
    void rejectsRecordOverwrittenByZerosOrNoise() throws IOException {
        for (int record = 0; record < 5; record++) {
            int at = SegmentHeader.BYTES + record * RECORD_BYTES;
            byte[] zeros = disk.content(FIRST);
            Arrays.fill(zeros, at, at + RECORD_BYTES, (byte) 0);
            assertRefused(with(FIRST, zeros), "zeros over record " + record);
            byte[] noise = disk.content(FIRST);
            Arrays.fill(noise, at + 3, at + RECORD_BYTES - 5, (byte) 0xa5);
            assertRefused(with(FIRST, noise), "noise over record " + record);
        }
    }

    @Test
    void reportsFileOffsetAndIndexOfCorruption() throws IOException {
        SimulatedDisk changed =
                with(FIRST, flipped(disk.content(FIRST), (SegmentHeader.BYTES + RECORD_BYTES + 60) * 8));

        assertThatThrownBy(() -> open(changed))
                .hasMessageContaining("00000000000000000001.segment")
                .hasMessageContaining("offset " + (SegmentHeader.BYTES + RECORD_BYTES))
                .hasMessageContaining("index 2");
    }

    /**
     * The pages of one write reach the disk in any order, so a later record of the same append does not prove
     * durability.
     */
    @Test
    void truncatesTornAppendWhoseLaterRecordsReachedDisk() throws IOException {
        SegmentedLogStorage log = open(disk);
        log.appendEntries(run(6, 8, 1, ENTRY_BYTES));
        disk.restartProcess();
        byte[] content = zeroedFrom(END + 3 * RECORD_BYTES);
        Arrays.fill(content, END, END + RECORD_BYTES, (byte) 0);
        assertOpensWith(with(FIRST, content), 5);

        byte[] middle = zeroedFrom(END + 3 * RECORD_BYTES);
        Arrays.fill(middle, END + RECORD_BYTES + 40, END + RECORD_BYTES + 50, (byte) 0);
        assertOpensWith(with(FIRST, middle), 6);
    }

    @Test
    void neverMistakesRemainsOfTornAppendForEntries() throws IOException {
        SegmentedLogStorage log = open(disk);
        log.appendEntries(run(6, 8, 1, ENTRY_BYTES));
        disk.restartProcess();
        byte[] content = zeroedFrom(END + 3 * RECORD_BYTES);
        Arrays.fill(content, END, END + 8, (byte) 0);
        // A new entry 6 of the same size ends exactly where the old entry 7 starts.
        LogEntry other = data(60, 1, ENTRY_BYTES);
        other.setId(new LogId(6, 1));
        List<LogEntry> expected = new ArrayList<>(run(1, 5, 1, ENTRY_BYTES));
        expected.add(other);

        for (int seed = 0; seed < 20; seed++) {
            SimulatedDisk torn = with(FIRST, content);
            assertThat(open(torn).appendEntry(other)).isTrue();
            torn.restartAfterPowerLoss(new Random(seed)); // the mark that overwrites the old entry 7 may be lost
            assertHolds(open(torn), 1, expected);
        }
    }

    @Test
    void truncatedEntriesDoNotReappearAfterNewAppend() throws IOException {
        SegmentedLogStorage log = open(disk);
        assertThat(log.truncateSuffix(2)).isTrue();
        assertThat(log.appendEntry(data(3, 2, ENTRY_BYTES))).isTrue();
        disk.restartProcess();

        List<LogEntry> expected = new ArrayList<>(run(1, 2, 1, ENTRY_BYTES));
        expected.add(data(3, 2, ENTRY_BYTES));
        assertHolds(open(disk), 1, expected);
    }

    @Test
    void rejectsCorruptTruncatedOrMissingSegments() throws IOException {
        SegmentedLogStorage log = open(disk);
        log.appendEntries(run(6, 200, 1, ENTRY_BYTES));
        log.shutdown();
        List<String> names =
                disk.list(DIRECTORY).stream().filter(Segment::isName).toList();
        assertThat(names).hasSizeGreaterThan(3);

        for (String name : names) {
            Path path = DIRECTORY.resolve(name);
            assertRefused(with(path, flipped(disk.content(path), 3 * 8)), "head of " + name);
            assertRefused(with(path, flipped(disk.content(path), 1500 * 8)), "middle of " + name);
            SimulatedDisk lost = disk.copy();
            lost.delete(path);
            assertRefused(lost, "loss of " + name);
            assertRefused(with(path, new byte[0]), "empty " + name);
        }
        for (String name : names.subList(0, names.size() - 1)) {
            Path path = DIRECTORY.resolve(name);
            assertRefused(with(path, Arrays.copyOf(disk.content(path), 2000)), "cut " + name);
        }
    }

    @Test
    void rejectsMissingOrCorruptStateFile() throws IOException {
        Path state = DIRECTORY.resolve("state");
        SimulatedDisk lost = disk.copy();
        lost.delete(state);
        assertRefused(lost, "no state");
        assertRefused(with(state, Arrays.copyOf(disk.content(state), 100)), "short state");
        assertRefused(with(state, new byte[8192]), "zeroed state");
    }

    @Test
    void rejectsLogThatEndsBeforeItsFirstIndex() throws IOException {
        SegmentedLogStorage log = open(disk);
        log.truncatePrefix(5);
        disk.restartProcess();
        byte[] content = disk.content(FIRST);
        Arrays.fill(content, SegmentHeader.BYTES, content.length, (byte) 0);

        assertRefused(with(FIRST, content), "entry 5 is gone");
    }

    @Test
    void ignoresBitFlipsOnlyInCompactedRecords() throws IOException {
        assertThat(open(disk).truncatePrefix(4)).isTrue();
        disk.restartProcess();
        for (int bit = SegmentHeader.BYTES * 8; bit < END * 8; bit += 13) {
            SimulatedDisk changed = with(FIRST, flipped(disk.content(FIRST), bit));
            if (bit / 8 < SegmentHeader.BYTES + 3 * RECORD_BYTES) {
                assertHolds(open(changed), 4, run(4, 5, 1, ENTRY_BYTES));
            } else {
                assertRefused(changed, "bit " + bit);
            }
        }
    }

    @Test
    void rejectsRenamedSegment() throws IOException {
        SimulatedDisk changed = disk.copy();
        changed.rename(FIRST, DIRECTORY.resolve("00000000000000000002.segment"));

        assertRefused(changed, "renamed");
    }

    @Test
    void stopsOnCorruptionFoundAtRunTime() throws IOException {
        SegmentedLogStorage log = SegmentedLogStorage.open(
                disk, DIRECTORY, new LogOptions(4096, 1024, 1, 0), Runnable::run, () -> ++salt, failures::add);
        disk.replace(FIRST, flipped(disk.content(FIRST), (SegmentHeader.BYTES + 60) * 8));

        assertThat(log.getEntry(1)).isNull();

        assertThat(failures).hasSize(1).first().isInstanceOf(CorruptLogException.class);
        assertThat(log.appendEntry(data(6, 1, 1))).isFalse();
    }
}
