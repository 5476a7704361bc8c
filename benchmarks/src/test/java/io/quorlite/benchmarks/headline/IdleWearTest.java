package io.quorlite.benchmarks.headline;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.benchmarks.headline.IdleWear.Counters;
import io.quorlite.benchmarks.headline.IdleWear.Day;
import io.quorlite.internal.raft.log.LogOptions;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdleWearTest {
    @Test
    void extrapolatesTheIncreaseToADay() {
        Counters before = new Counters(7, 5 << 20, 100, 1_000);
        Counters after = new Counters(7 + TimeUnit.HOURS.toNanos(6), 8 << 20, 110, 1_020);

        assertThat(after.since(before)).isEqualTo(new Day(12, 40, 80));
    }

    @Test
    void countsInterruptedSyncsOnce() {
        String trace = """
                101 fdatasync(12)                   = 0
                101 fdatasync(12 <unfinished ...>
                102 fsync(9)                        = 0
                101 <... fdatasync resumed>)        = 0
                103 +++ exited with 0 +++
                """;

        assertThat(MeteredDisk.countSyncs(trace.lines())).isEqualTo(3);
    }

    @Test
    void findsTheZerosThatTheRaftLogUses(@TempDir Path data) throws IOException {
        LogOptions options = new LogOptions(1 << 20, 64 << 10, 1, 0);
        SegmentedLogStorage log = SegmentedLogStorage.open(data.resolve("raft"), options, failure -> {});
        try {
            append(log, 1);
            long before = MeteredDisk.preallocatedBytes(data);
            append(log, 2);

            assertThat(before - MeteredDisk.preallocatedBytes(data)).isBetween(1_000L, 1_100L);
        } finally {
            log.shutdown();
        }
    }

    private static void append(SegmentedLogStorage log, long index) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, 1));
        entry.setData(ByteBuffer.allocate(1_000));
        assertThat(log.appendEntry(entry)).isTrue();
    }
}
