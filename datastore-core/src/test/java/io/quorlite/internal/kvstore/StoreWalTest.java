package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kvstore.file.StoreFileReader;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.Checkpointer;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreWalTest {
    @TempDir
    Path directory;

    @Test
    @Full
    void walStaysBoundedUnderASteadyLoadWithReaders() throws Exception {
        try (StoreFixture fixture = new StoreFixture(directory.resolve("store.db"))) {
            // 160 MiB are written in total
            assertThat(largestWal(fixture, 640)).isLessThan(2 * Checkpointer.WAL_BYTES_MAX);
            assertThat(fixture.fatal).isEmpty();
        }
    }

    @Test
    void lowDiskModeTruncatesWalAndKeepsItSmall() throws Exception {
        try (StoreFixture fixture = new StoreFixture(directory.resolve("store.db"))) {
            assertThat(largestWal(fixture, 200)).isGreaterThan(4 * Checkpointer.WAL_BYTES_LOW_DISK);

            fixture.store.minimizeDiskUse(true);

            assertThat(Files.size(wal(fixture))).isZero();
            assertThat(largestWal(fixture, 200)).isLessThan(2 * Checkpointer.WAL_BYTES_LOW_DISK);
            assertThat(fixture.fatal).isEmpty();
        }
    }

    @Test
    @Full
    void walShrinksAfterLongRead() throws Exception {
        try (StoreFixture fixture = new StoreFixture(directory.resolve("store.db"))) {
            try (StoreFileReader reader = fixture.store.openFileReader()) {
                assertThat(largestWal(fixture, 320)).isGreaterThan(2 * Checkpointer.WAL_BYTES_MAX);
                assertThat(reader.position().revision()).isOne();
            }

            for (int round = 0; round < 200 && Files.size(wal(fixture)) > 2 * Checkpointer.WAL_BYTES_MAX; round++) {
                var unused = largestWal(fixture, 10);
            }

            assertThat(Files.size(wal(fixture))).isLessThanOrEqualTo(2 * Checkpointer.WAL_BYTES_MAX);
            assertThat(fixture.fatal).isEmpty();
        }
    }

    private static Path wal(StoreFixture fixture) {
        return DatabaseFiles.sibling(fixture.file, "-wal");
    }

    /** Writes the given number of 256 KiB values, reads each back, and returns the largest WAL size seen. */
    private static long largestWal(StoreFixture fixture, int values) throws Exception {
        byte[] value = new byte[256 << 10];
        long largest = 0;
        for (int i = 0; i < values; i++) {
            fixture.batch(() -> {
                KeySpace keys = fixture.store.keySpace();
                long main = keys.currentRevision() + 1;
                keys.append(new Revision(main, 0), StoreFixture.put(keys, Bytes.utf8("k"), Bytes.wrap(value), 0));
                keys.complete(main);
            });
            fixture.store.read(keys -> keys.get(Bytes.utf8("k"), KeySpace.LATEST) != null);
            largest = Math.max(largest, Files.size(wal(fixture)));
        }
        return largest;
    }
}
