package io.quorlite.internal.migration.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kvstore.StoreFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the content hashes of two stores that apply the same changes but delete compacted rows at different times.
 */
class ContentHashTest {
    @TempDir
    Path directory;

    private StoreFixture one;
    private StoreFixture other;

    @BeforeEach
    void open() {
        one = new StoreFixture(directory.resolve("one.db"));
        other = new StoreFixture(directory.resolve("other.db"));
        for (StoreFixture each : List.of(one, other)) {
            each.txn("a=1", "b=1");
            each.txn("a=2", "-b");
            each.txn("a=3", "c=1");
        }
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void equalContentHasEqualHashAfterSweep() {
        assertThat(one.store.contentHash()).isEqualTo(other.store.contentHash()).isNotZero();
        one.compact(3);
        other.compact(3);
        assertThat(one.store.contentHash()).as("rows are left to remove").isZero();

        one.sweep();
        one.txn("b=2");
        other.txn("b=2");
        other.compact(4);
        other.sweep();
        one.compact(4);
        one.sweep();

        assertThat(one.store.contentHash()).isEqualTo(other.store.contentHash()).isNotZero();
        one.reopen();
        assertThat(one.store.contentHash()).isEqualTo(other.store.contentHash());
    }

    @Test
    void differentValueKeepsHashesDifferentAfterLaterWrites() {
        one.txn("hidden=1");
        other.txn("hidden=2");
        for (int i = 0; i < 10; i++) {
            assertThat(one.store.contentHash()).isNotEqualTo(other.store.contentHash());
            one.txn("a=" + i);
            other.txn("a=" + i);
        }
    }
}
