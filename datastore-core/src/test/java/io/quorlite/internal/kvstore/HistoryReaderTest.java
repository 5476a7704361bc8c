package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.index.IndexBuilder;
import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.Schema;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryReaderTest {
    /**
     * A compaction can delete the rows while an accepted read waits for a connection. That must not be reported as
     * corruption.
     */
    @Test
    void reportsCompactedIfRowsWereSweptBeforeReadStarted(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("store.db");
        StorePosition position;
        try (StoreFixture fixture = new StoreFixture(file)) {
            fixture.txn("a=1");
            fixture.txn("a=2");
            fixture.txn("a=3");
            fixture.txn("a=4");
            fixture.compact(4);
            fixture.sweep();
            position = fixture.store.position();
        }

        try (SqliteDatabase<HistoryRowReader> database = SqliteDatabase.open(file, Schema.TABLES, 1)) {
            assertThatThrownBy(() -> read(database, position, 2))
                    .isInstanceOfSatisfying(
                            MvccException.class,
                            refusal -> assertThat(refusal.kind()).isEqualTo(MvccException.Kind.COMPACTED));
            assertThat(read(database, position, 5).events()).hasSize(1);
        }
    }

    private static HistoryBatch read(SqliteDatabase<HistoryRowReader> database, StorePosition position, long from) {
        return database.readers()
                .read(rows -> new HistoryReader(
                                new IndexBuilder().build(),
                                rows,
                                () -> position,
                                key -> true,
                                false,
                                100,
                                Long.MAX_VALUE)
                        .read(from, position.revision()));
    }
}
