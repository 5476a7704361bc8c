package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kvstore.table.HistoryHash;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that defragmentation reclaims the gaps between rows and does not change the rows. */
final class PageDefragmenterTest {
    private static final int KEYS = 6_000;

    @TempDir
    Path directory;

    private StoreFixture fixture;

    @BeforeEach
    void fill() {
        fixture = new StoreFixture(directory.resolve("store.db"));
        fixture.batch(() -> {
            for (int i = 0; i < KEYS; i++) {
                fixture.change("k" + i + "=" + value(i));
            }
        });
    }

    @AfterEach
    void close() {
        fixture.close();
        assertThat(fixture.fatal).isEmpty();
    }

    private static String value(int i) {
        return "v".repeat(i % 3_000 == 0 ? 20_000 : 100);
    }

    private void pack() {
        while (!fixture.store.defragmentStep(true)) {
            // run to completion
        }
    }

    /** SQLite does not merge half-empty pages automatically. */
    @Test
    void reclaimsGapsBetweenRemainingRows() {
        long full = fixture.store.size().inUseBytes();
        fixture.batch(() -> {
            for (int i = 0; i < KEYS; i++) {
                if (i % 2 == 1) {
                    fixture.change("-k" + i);
                }
            }
        });
        long revision = fixture.store.position().revision();
        fixture.compact(revision);
        fixture.sweep();
        assertThat(fixture.store.size().inUseBytes()).isGreaterThan(full * 8 / 10);
        String rows = fixture.dump(revision);
        HistoryHash hash = fixture.store.hash(0);

        pack();

        assertThat(fixture.store.size().totalBytes())
                .isEqualTo(fixture.store.size().inUseBytes())
                .isLessThan(full * 65 / 100);
        assertThat(fixture.dump(revision)).isEqualTo(rows);
        assertThat(fixture.store.hash(0)).isEqualTo(hash);
        fixture.reopen(); // reopening verifies the row count and checksums
        assertThat(fixture.dump(revision)).isEqualTo(rows);
    }

    @Test
    void leavesDenseDatabaseUnchanged() {
        long full = fixture.store.size().totalBytes();

        pack();
        pack();

        assertThat(fixture.store.size().totalBytes()).isEqualTo(full);
    }

    @Test
    void releasesOnlyFreePagesIfRowsMayNotMove() {
        long full = fixture.store.size().totalBytes();
        fixture.batch(() -> {
            for (int i = 0; i < KEYS / 2; i++) {
                fixture.change("-k" + i);
            }
        });
        fixture.compact(fixture.store.position().revision());
        fixture.sweep();
        long used = fixture.store.size().inUseBytes();

        while (!fixture.store.defragmentStep(false)) {
            // run to completion
        }

        assertThat(fixture.store.size().totalBytes()).isEqualTo(used).isLessThan(full * 7 / 10);
    }
}
