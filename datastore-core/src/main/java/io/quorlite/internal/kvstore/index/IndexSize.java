package io.quorlite.internal.kvstore.index;

import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Estimates the heap that the key index and the lease table take, for a JVM with compressed pointers. */
public final class IndexSize {
    /**
     * The heap overhead per key in the key index: object headers, fields and references, excluding the key's bytes and
     * {@link #VERSION_BYTES} for each version.
     */
    private static final int KEY_BYTES = 98;

    /**
     * The heap bytes per version of a key: an 8-byte revision and a 4-byte size, plus the spare capacity of an array
     * that grows by 50%.
     */
    private static final int VERSION_BYTES = 18;

    /** The heap bytes per lease, for its entry in the lease table and its expiry deadline on the leader. */
    private static final int LEASE_BYTES = 300;

    /** The heap bytes per key that is attached to a lease: two tree entries, and often a second copy of the key. */
    private static final int ATTACHMENT_BYTES = 160;

    private IndexSize() {}

    /**
     * Returns the heap bytes of {@code keys} keys whose lengths sum to {@code keyBytes}, with {@code versions} versions
     * in total.
     */
    public static long of(long keys, long keyBytes, long versions) {
        return keys * KEY_BYTES + keyBytes + versions * VERSION_BYTES;
    }

    public static long ofLeases(long leases, long attachedKeys) {
        return leases * LEASE_BYTES + attachedKeys * ATTACHMENT_BYTES;
    }

    /**
     * Estimates the heap bytes that a member needs for the key index and lease table of a database file or backup. The
     * estimate itself needs little heap, because SQLite groups the keys on disk.
     */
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
