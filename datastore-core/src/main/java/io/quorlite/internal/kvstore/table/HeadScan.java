package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Locale;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/**
 * Reads and verifies history rows, without their values.
 *
 * <p>Without a saved index, this scan dominates startup time, and it runs before the JIT compiler has warmed up. It
 * therefore reads columns through the driver's low-level SQLite interface, because JDBC would allocate an object per
 * column. Single use.
 */
public final class HeadScan {
    // SQLite takes the length of a blob from the row's header, and does not read the value's overflow pages for it.
    private static final String QUERY = "SELECT revision, key, create_revision, version, lease, checksum, length(value)"
            + " FROM history WHERE revision BETWEEN %d AND %d ORDER BY revision";

    private final Checksum checksum = new Checksum();
    private final Visitor visitor;

    private HeadScan(Visitor visitor) {
        this.visitor = visitor;
    }

    /** Visits all rows in revision order. */
    public static void visit(SQLiteConnection connection, Visitor visitor) {
        visit(connection, Long.MIN_VALUE, Long.MAX_VALUE, visitor);
    }

    /** Visits the rows from the packed revision {@code from} to {@code to} inclusive, in revision order. */
    public static void visit(SQLiteConnection connection, long from, long to, Visitor visitor) {
        try (PreparedStatement query = connection.prepareStatement(String.format(Locale.ROOT, QUERY, from, to))) {
            HeadScan scan = new HeadScan(visitor);
            ((CoreStatement) query).pointer.safeRunConsume(scan::run);
        } catch (SQLException e) {
            throw StorageException.of("scanning the history", e);
        }
    }

    /** Returns whether the history has a row at the packed revision {@code packed}. */
    public static boolean exists(SQLiteConnection connection, long packed) {
        try {
            return SqliteDatabase.queryLong(connection, "SELECT count(*) FROM history WHERE revision = " + packed) > 0;
        } catch (SQLException e) {
            throw StorageException.of("looking up a row of the history", e);
        }
    }

    private void run(DB database, long statement) throws SQLException {
        int status = database.step(statement);
        while (status == Codes.SQLITE_ROW) {
            row(database, statement);
            status = database.step(statement);
        }
        if (status != Codes.SQLITE_DONE) {
            database.throwex(status);
        }
    }

    @SuppressWarnings("NullAway") // the driver returns null for a NULL in a corrupt row; the checksum catches it
    private void row(DB database, long statement) throws SQLException {
        long packed = database.column_long(statement, 0);
        byte[] array = database.column_blob(statement, 1);
        Bytes key = array == null ? Bytes.EMPTY : Bytes.wrap(array);
        long createRevision = database.column_long(statement, 2);
        long version = database.column_long(statement, 3);
        long lease = database.column_long(statement, 4);
        long stored = database.column_long(statement, 5);
        if (!checksum.headMatches(stored, packed, key, createRevision, version, lease)) {
            throw HistoryRow.failed(packed, null);
        }
        visitor.head(packed, key, createRevision, version, lease, database.column_int(statement, 6), stored);
    }

    /** Receives the columns of each row, in revision order. */
    @FunctionalInterface
    public interface Visitor {
        void head(
                long packed, Bytes key, long createRevision, long version, long lease, int valueLength, long checksum);
    }
}
