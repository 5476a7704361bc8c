package io.quorlite.internal.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.entity.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SegmentSummariesTest {
    private static final Path DIRECTORY = Path.of("log");
    private static final Path SUMMARIES = DIRECTORY.resolve("summaries");

    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<LogEntry> entries = new ArrayList<>();
    private int salt;

    private SegmentedLogStorage open(long unverifiedIndexMax) throws IOException {
        return SegmentedLogStorage.open(
                disk,
                DIRECTORY,
                new LogOptions(4096, 1024, 1, 0, unverifiedIndexMax),
                Runnable::run,
                () -> ++salt,
                failures::add);
    }

    private void fill(SegmentedLogStorage log, long term, int bytes) {
        while (entries.size() < 20) {
            LogEntry entry = TestEntries.data(entries.size() + 1, term, bytes);
            entries.add(entry);
            assertThat(log.appendEntry(entry)).isTrue();
        }
        log.shutdown();
    }

    private void flip(Path file, int offset) throws IOException {
        byte[] content = disk.content(file);
        content[offset] ^= 1;
        disk.replace(file, content);
    }

    @BeforeEach
    void write() throws IOException {
        fill(open(0), 1, 700);
    }

    @Test
    void leavesAppliedSegmentsUnreadUntilAReadFindsCorruption() throws IOException {
        flip(DIRECTORY.resolve(Segment.nameOf(1)), 200);

        SegmentedLogStorage log = open(20);
        assertThat(log.getEntry(2)).isNotNull();
        assertThat(log.getEntry(1)).isNull();
        assertThat(failures).singleElement().isInstanceOf(CorruptLogException.class);
        log.shutdown();

        assertThatThrownBy(() -> open(20)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void verifiesASegmentWithUnappliedEntries() throws IOException {
        flip(DIRECTORY.resolve(Segment.nameOf(1)), 200);

        assertThatThrownBy(() -> open(3)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void ignoresACorruptOrTruncatedFile() throws IOException {
        byte[] intact = disk.content(SUMMARIES);
        for (int i = 0; i < 2 * intact.length; i++) {
            if (i < intact.length) {
                flip(SUMMARIES, i);
            } else {
                disk.replace(SUMMARIES, Arrays.copyOf(intact, i - intact.length));
            }
            SegmentedLogStorage log = open(20);
            TestEntries.assertHolds(log, 1, entries);
            log.shutdown();
        }
    }

    /** An older release does not delete the file. */
    @Test
    void ignoresASummaryFromBeforeATruncation() throws IOException {
        byte[] stale = disk.content(SUMMARIES);
        SegmentedLogStorage log = open(0);
        log.truncateSuffix(2);
        entries.subList(2, 20).clear();
        fill(log, 2, 690);
        disk.replace(SUMMARIES, stale);

        TestEntries.assertHolds(open(20), 1, entries);
    }
}
