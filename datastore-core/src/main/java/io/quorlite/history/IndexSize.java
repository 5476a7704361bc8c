package io.quorlite.history;

import io.quorlite.sqlite.DatabaseCopies;
import io.quorlite.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Estimates the heap that the key index and the lease table take, for a JVM with compressed pointers. */
public final class IndexSize {
    /** A key's objects and its two references in a chunk, apart from its bytes and versions. */
    private static final int KEY_BYTES = 104;

    /** A packed revision in an array that grows by half. */
    private static final int VERSION_BYTES = 12;

    /** A lease in the lease table and in the leader's deadlines. */
    private static final int LEASE_BYTES = 300;

    /** Two tree entries, and often a second copy of the key. */
    private static final int ATTACHMENT_BYTES = 160;

    private IndexSize() {}

    /** Returns the heap bytes of {@code keys} keys whose lengths sum to {@code keyBytes}, with {@code versions} versions in total. */
    public static long of(long keys, long keyBytes, long versions) {
        return keys * KEY_BYTES + keyBytes + versions * VERSION_BYTES;
    }

    public static long ofLeases(long leases, long attachedKeys) {
        return leases * LEASE_BYTES + attachedKeys * ATTACHMENT_BYTES;
    }

    /** Returns the heap bytes that a member needs to open a database file or a backup. SQLite sorts the keys on disk. */
    public static long ofFile(Path file) throws IOException {
        try (Connection connection = DatabaseCopies.open(file);
                Statement statement = connection.createStatement();
                ResultSet sums = statement.executeQuery(
                        "SELECT count(*), sum(length(key)), sum(versions), sum(lease <> 0), (SELECT count(*) FROM lease)"
                                + " FROM (SELECT key, count(*) AS versions, max(revision), lease FROM history GROUP BY key)")) {
            sums.next();
            return of(sums.getLong(1), sums.getLong(2), sums.getLong(3)) + ofLeases(sums.getLong(5), sums.getLong(4));
        } catch (SQLException e) {
            throw StorageException.of("counting the keys in " + file, e);
        }
    }
}
