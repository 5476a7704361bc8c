package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.CorruptRowException;
import io.quorlite.internal.storage.sqlite.MissingRowException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The history row at a cursor's position. All columns except the value are read and verified immediately; the value is
 * read on demand. Valid only until the cursor advances.
 */
public final class HistoryRow {
    /** The columns that {@link #of} reads, in its order; the value comes last. */
    public static final String COLUMNS = "revision, key, create_revision, version, lease, checksum, value";

    private static final int VALUE = 7;

    private final long packed;
    private final KeyValue head;
    private final long checksum;
    // the source of the value column; null if the field head already includes the value
    private final @Nullable ResultSet cursor;
    private final Checksum verifier;

    private HistoryRow(long packed, KeyValue head, long checksum, @Nullable ResultSet cursor, Checksum verifier) {
        this.packed = packed;
        this.head = head;
        this.checksum = checksum;
        this.cursor = cursor;
        this.verifier = verifier;
    }

    static HistoryRow of(ResultSet cursor, Checksum verifier) throws SQLException {
        long packed = cursor.getLong(1);
        KeyValue head = new KeyValue(
                bytes(cursor, 2),
                Bytes.EMPTY,
                cursor.getLong(3),
                Revision.mainOf(packed),
                cursor.getLong(4),
                cursor.getLong(5));
        long checksum = cursor.getLong(6);
        if (!verifier.headMatches(checksum, packed, head)) {
            throw failed(packed, null);
        }
        return new HistoryRow(packed, head, checksum, cursor, verifier);
    }

    /** Wraps a row that is already in memory, including its value. */
    static HistoryRow of(long packed, KeyValue kv, Checksum checksum) {
        return new HistoryRow(packed, kv, checksum.ofRow(packed, kv), null, checksum);
    }

    public long packed() {
        return packed;
    }

    /** Returns the row's key and metadata. The value may be absent; use {@link #withValue} for it. */
    public KeyValue head() {
        return head;
    }

    public long checksum() {
        return checksum;
    }

    /** Returns the row including its verified value. */
    public KeyValue withValue() {
        if (cursor == null) {
            return head;
        }
        try {
            return verified(head, bytes(cursor, VALUE), checksum, packed, verifier);
        } catch (SQLException e) {
            throw StorageException.of("reading a value from the history table", e);
        }
    }

    static KeyValue verified(KeyValue head, Bytes value, long checksum, long packed, Checksum verifier) {
        if (!verifier.valueMatches(checksum, value)) {
            throw failed(packed, head.key());
        }
        return new KeyValue(head.key(), value, head.createRevision(), head.modRevision(), head.version(), head.lease());
    }

    @SuppressWarnings("NullAway") // the driver returns null for a NULL in a corrupt row; the checksum catches it
    static Bytes bytes(ResultSet cursor, int column) throws SQLException {
        byte[] array = cursor.getBytes(column);
        return array == null ? Bytes.EMPTY : Bytes.wrap(array);
    }

    static CorruptDatabaseException failed(long packed, @Nullable Bytes key) {
        return new CorruptRowException(
                "history row " + Revision.mainOf(packed) + "." + Revision.subOf(packed) + " fails its checksum",
                packed,
                key == null ? null : key.unsafeArray());
    }

    public static MissingRowException missing(long packed) {
        return new MissingRowException(
                "history row " + Revision.mainOf(packed) + "." + Revision.subOf(packed) + " is missing");
    }
}
