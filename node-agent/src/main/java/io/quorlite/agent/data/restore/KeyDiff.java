package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.support.kubernetes.ApiServerPrefixes;
import io.quorlite.agent.support.kubernetes.KubernetesLayout;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * Compares the wanted state of keys with their current state. Both are kept in a private SQLite database, so memory
 * use does not depend on the number of keys. SQLite deletes the database's file as soon as it has opened it. Add all
 * wanted keys, then all current keys, and then call {@link #compare}. Not thread-safe.
 */
final class KeyDiff implements AutoCloseable {
    private static final String PRIVATE = "jdbc:sqlite:file:?mode=rwc";
    private static final int CACHE_KIB = 32 << 10;
    private static final int BYTES_PER_SPACE_CHECK = 8 << 20;
    private static final int ROW_OVERHEAD_BYTES = 100;

    /** The columns of both states. In {@code wanted}, a null digest means that the key must not exist. */
    private static final String COLUMNS =
            "(id INTEGER PRIMARY KEY, key BLOB UNIQUE, digest BLOB, lease, created, modified, value BLOB)";

    private final Connection connection;
    private final ScratchSpace scratch;
    private final boolean keepsValues;
    private final MessageDigest sha256;
    private final PreparedStatement putWanted;
    private final PreparedStatement removeWanted;
    private final PreparedStatement putCurrent;
    private final PreparedStatement removeCurrent;
    private final PreparedStatement putLease;
    private final PreparedStatement getLease;
    private final PreparedStatement getChange;
    private final ApiServerPrefixes apiServers = new ApiServerPrefixes();
    private long uncheckedBytes;

    /** Receives the key and the kind of each difference. */
    interface ChangeVisitor {
        void visit(long id, Bytes key, ChangeSummary.Kind kind) throws SQLException, IOException;
    }

    private KeyDiff(Connection connection, ScratchSpace scratch, boolean keepsValues) throws SQLException {
        this.connection = connection;
        this.scratch = scratch;
        this.keepsValues = keepsValues;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
        execute("PRAGMA journal_mode = OFF; PRAGMA cache_size = -" + CACHE_KIB + "; PRAGMA temp_store = FILE");
        connection.setAutoCommit(false);
        execute("CREATE TABLE wanted " + COLUMNS + "; CREATE TABLE current " + COLUMNS
                + "; CREATE TABLE leases (id INTEGER PRIMARY KEY, ttl)"
                + "; CREATE TABLE changes (id INTEGER PRIMARY KEY, key BLOB, wanted, current, created)");
        putWanted = connection.prepareStatement("REPLACE INTO wanted VALUES (NULL, ?, ?, ?, ?, ?, ?)");
        removeWanted = connection.prepareStatement("DELETE FROM wanted WHERE key = ?");
        // a current value is needed only to undo its replacement
        putCurrent = connection.prepareStatement("REPLACE INTO current VALUES (NULL, ?1, ?2, ?3, ?4, ?5,"
                + " iif(EXISTS (SELECT 1 FROM wanted WHERE key = ?1 AND digest = ?2 AND lease = ?3), NULL, ?6))");
        removeCurrent = connection.prepareStatement("DELETE FROM current WHERE key = ?");
        putLease = connection.prepareStatement("REPLACE INTO leases VALUES (?, ?)");
        getLease = connection.prepareStatement("SELECT ttl FROM leases WHERE id = ?");
        getChange = connection.prepareStatement(
                "SELECT d.key, c.id, c.value, c.created, c.modified, c.lease, w.id, w.value, w.created, w.modified, w.lease"
                        + " FROM changes d LEFT JOIN current c ON c.id = d.current"
                        + " LEFT JOIN wanted w ON w.id = d.wanted WHERE d.id = ?");
    }

    /** Opens an empty comparison. Without {@code keepsValues}, it can only count differences. */
    static KeyDiff open(ScratchSpace scratch, boolean keepsValues) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setGetGeneratedKeys(false); // the driver would run a query after each insert
        Connection connection = config.createConnection(PRIVATE);
        try {
            return new KeyDiff(connection, scratch, keepsValues);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Adds a version of a wanted key. A later version supersedes an earlier one, and a tombstone removes the key. */
    void addWanted(KeyValue kv) throws IOException {
        add(kv, putWanted, removeWanted);
    }

    /** Adds a version of a current key, like {@link #addWanted}. */
    void addCurrent(KeyValue kv) throws IOException {
        add(kv, putCurrent, removeCurrent);
    }

    /** Records that a key is to be deleted, even if unlisted keys are kept. */
    void addUnwanted(Bytes key) throws SQLException {
        putWanted.clearParameters();
        putWanted.setBytes(1, key.unsafeArray());
        putWanted.executeUpdate();
    }

    private void add(KeyValue kv, PreparedStatement put, PreparedStatement remove) throws IOException {
        try {
            if (kv.isTombstone()) {
                remove.setBytes(1, kv.key().unsafeArray());
                remove.executeUpdate();
                return;
            }
            apiServers.add(kv.key());
            put.setBytes(1, kv.key().unsafeArray());
            put.setBytes(2, sha256.digest(kv.value().unsafeArray()));
            put.setLong(3, kv.lease());
            put.setLong(4, kv.createRevision());
            put.setLong(5, kv.modRevision());
            put.setBytes(6, keepsValues ? kv.value().unsafeArray() : null);
            put.executeUpdate();
        } catch (SQLException e) {
            throw new IOException("cannot store keys in " + scratch.directory() + ": " + e.getMessage(), e);
        }
        uncheckedBytes += ROW_OVERHEAD_BYTES + 2L * kv.key().length() + (keepsValues ? kv.valueLength() : 0);
        if (uncheckedBytes >= BYTES_PER_SPACE_CHECK) {
            uncheckedBytes = 0;
            scratch.require();
        }
    }

    /** Records the TTL of a lease to which wanted keys are attached. */
    void addLease(long id, long ttlSeconds) throws SQLException {
        putLease.setLong(1, id);
        putLease.setLong(2, ttlSeconds);
        putLease.executeUpdate();
    }

    /** Returns the TTL that {@link #addLease} recorded, or 0. */
    long leaseTtlSeconds(long id) throws SQLException {
        getLease.setLong(1, id);
        try (ResultSet row = getLease.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Returns whether a wanted key satisfies the condition. Only keys with the prefix are tested. */
    boolean anyWanted(Bytes prefix, Predicate<Bytes> condition) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("SELECT key FROM wanted WHERE key >= ? ORDER BY key")) {
            select.setBytes(1, prefix.unsafeArray());
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    Bytes key = bytes(rows, 1);
                    if (!key.startsWith(prefix)) {
                        return false;
                    }
                    if (condition.test(key)) {
                        return true;
                    }
                }
                return false;
            }
        }
    }

    /**
     * Finds the differences, and counts them.
     *
     * @param deletesUnlisted whether current keys that were not added as wanted are to be deleted
     * @param etcdPrefixes prefixes of API servers, in addition to those that the added keys reveal
     */
    ChangeSummary compare(boolean deletesUnlisted, List<String> etcdPrefixes) throws SQLException, IOException {
        execute("""
                INSERT INTO changes
                SELECT NULL, w.key, iif(w.digest IS NULL, NULL, w.id), c.id, coalesce(w.created, c.created)
                FROM wanted w LEFT JOIN current c USING (key)
                WHERE w.digest IS NOT c.digest OR w.lease IS NOT c.lease ORDER BY w.key""");
        if (deletesUnlisted) {
            execute("""
                    INSERT INTO changes SELECT NULL, key, NULL, id, created FROM current c
                    WHERE NOT EXISTS (SELECT 1 FROM wanted w WHERE w.key = c.key) ORDER BY key""");
        }
        ChangeTally counter = new ChangeTally(kubernetesKeys(etcdPrefixes));
        forEachChange((id, key, kind) -> counter.add(key, kind));
        return counter.summary(count("current") - count("changes WHERE current IS NOT NULL"));
    }

    /** Returns a parser for the keys of the given API servers, and of those that the added keys reveal. */
    KubernetesLayout kubernetesKeys(List<String> etcdPrefixes) {
        return new KubernetesLayout(Stream.concat(etcdPrefixes.stream(), apiServers.found().stream())
                .toList());
    }

    void forEachChange(ChangeVisitor visitor) throws SQLException, IOException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id, key, wanted, current FROM changes")) {
            while (rows.next()) {
                ChangeSummary.Kind kind = rows.getLong(3) == 0
                        ? ChangeSummary.Kind.DELETED
                        : rows.getLong(4) == 0 ? ChangeSummary.Kind.CREATED : ChangeSummary.Kind.CHANGED;
                visitor.visit(rows.getLong(1), bytes(rows, 2), kind);
            }
        }
    }

    /** Reads a difference with its values. */
    KeyChange change(long id) throws SQLException {
        getChange.setLong(1, id);
        try (ResultSet row = getChange.executeQuery()) {
            row.next();
            Bytes key = bytes(row, 1);
            return new KeyChange(key, version(key, row, 2), version(key, row, 7));
        }
    }

    private static @Nullable KeyValue version(Bytes key, ResultSet row, int at) throws SQLException {
        return row.getLong(at) == 0
                ? null
                : new KeyValue(
                        key, bytes(row, at + 1), row.getLong(at + 2), row.getLong(at + 3), 1, row.getLong(at + 4));
    }

    static Bytes bytes(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column);
        return bytes == null ? Bytes.EMPTY : Bytes.wrap(bytes);
    }

    private long count(String rows) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + rows)) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Returns the private database, for work tables that can be as large as the comparison. */
    Connection connection() {
        return connection;
    }

    void execute(String script) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(script);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
