package io.quorlite.benchmarks.servers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskWorkTest {
    private final DiskWork work = new DiskWork();

    @Test
    void countsDirtyPageOncePerSync() {
        work.add("12 pwrite64(5</d/log>, \"\"..., 100, 4000) = 100"); // spans two pages
        work.add("12 pwrite64(5</d/log>, \"\"..., 100, 4100 <unfinished ...>");
        work.add("13 fdatasync(5</d/log> <unfinished ...>");
        work.add("12 <... pwrite64 resumed>) = 100");
        work.add("13 <... fdatasync resumed>) = 0");
        work.add("12 pwrite64(5</d/log>, \"\"..., 10, 4200) = 10"); // not synced

        assertThat(work.syncs()).isEqualTo(1);
        assertThat(work.bytes()).isEqualTo(3 * 4096);
    }

    @Test
    void writesWithoutOffsetAppendAndSocketsAreIgnored() {
        work.add("12 write(5</d/wal>, \"\"..., 4096) = 4096");
        work.add("12 write(5</d/wal>, \"\"..., 4096) = 4096");
        work.add("12 write(6<socket:[77]>, \"\"..., 9000) = 9000");

        assertThat(work.bytes()).isEqualTo(2 * 4096);
    }
}
