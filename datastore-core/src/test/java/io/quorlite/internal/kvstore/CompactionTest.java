package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.storage.sqlite.DatabasePages;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionTest {
    private static final int LARGE_BYTES = 4 << 20;

    @TempDir
    Path directory;

    @Test
    void newerCompactionIsSweptBeforeAllFreePagesAreReleased() {
        try (StoreFixture fixture = new StoreFixture(directory.resolve("store.db"))) {
            fixture.txn("key=" + "v".repeat(LARGE_BYTES));
            compactAndDeleteRows(fixture);

            compactAndDeleteRows(fixture);

            assertThat(fixture.store.size().totalBytes()).isGreaterThan(LARGE_BYTES);
            while (!fixture.store.compactStep(1_000)) {
                // run to completion
            }
            assertThat(fixture.store.size().totalBytes()).isLessThan(LARGE_BYTES / 2);
        }
    }

    @Test
    void stepReleasesFewerPagesIfTheFreeListIsLong() {
        assertThat(DatabasePages.releasableAtOnce(12, 1_000)).isEqualTo(12);
        assertThat(DatabasePages.releasableAtOnce(12, 500_000)).isEqualTo(2);
        assertThat(DatabasePages.releasableAtOnce(12, 2_000_000)).isEqualTo(1);
    }

    private static void compactAndDeleteRows(StoreFixture fixture) {
        fixture.compact(fixture.txn("key=small"));
        while (fixture.store.contentHash() == 0) {
            fixture.store.compactStep(200);
        }
    }
}
