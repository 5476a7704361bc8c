package io.quorlite.internal.kvstore.table;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.SqliteStore;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.nio.file.Path;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriterTest {
    @TempDir
    Path temp;

    /** The commit may have failed on another thread that has not reported the error yet. */
    @Test
    void beginRethrowsEarlierCommitFailure() throws Exception {
        SqliteDatabase<HistoryRowReader> database = SqliteStore.openLoaded(temp.resolve("a.db"), 1);
        try (Statement statement = database.writer().createStatement()) {
            statement.execute("PRAGMA foreign_keys = ON");
            statement.execute("CREATE TABLE parent(a INTEGER PRIMARY KEY)");
            statement.execute("CREATE TABLE child(a REFERENCES parent DEFERRABLE INITIALLY DEFERRED)");
            Writer writer = new Writer(database.writer(), MetaTable.read(database.writer()));
            writer.begin();
            statement.execute("INSERT INTO child VALUES (1)"); // violates a deferred constraint, so the commit fails
            writer.endBatch();

            assertThatThrownBy(writer::save).isInstanceOf(StorageException.class);

            assertThatThrownBy(writer::begin)
                    .isInstanceOf(StorageException.class)
                    .hasMessage("error while committing a transaction")
                    .hasStackTraceContaining("FOREIGN KEY");
        } finally {
            database.abandon();
        }
    }
}
