package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.sqlite.PinnedFile;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.util.List;

/** Reads the state that a pinned key-value database file contains. Stateless. */
public final class PinnedDatabase {
    private PinnedDatabase() {}

    /** Returns the applied index and revisions. */
    public static StorePosition position(PinnedFile file) throws IOException {
        return file.query(connection -> StorePosition.of(MetaTable.read(connection)));
    }

    /** Returns the system records, sorted by name. */
    public static List<SystemRecord> records(PinnedFile file) throws IOException {
        return file.query(connection -> SqliteRecords.load(connection, new RecordSum()));
    }
}
