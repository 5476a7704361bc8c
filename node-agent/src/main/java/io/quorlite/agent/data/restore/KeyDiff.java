package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.ComparedKey;
import io.quorlite.agent.data.keys.KeyMerge;
import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.data.keys.SortedKeys;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.kubernetes.ApiServerPrefixes;
import io.quorlite.node.internal.support.kubernetes.KubernetesLayout;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The changes that turn the current keys into the wanted keys. The wanted keys and the changes are stored in a
 * temporary database, so memory use does not depend on the number of keys. Add all wanted keys, then call
 * {@link #compare} for each prefix. Not thread-safe.
 */
final class KeyDiff implements AutoCloseable {
    private static final int BYTES_PER_SPACE_CHECK = 8 << 20;
    private static final int ROW_OVERHEAD_BYTES = 100;

    private final ScratchSpace scratch;
    private final SortedKeys wanted;
    private final PreparedStatement putChange;
    private final PreparedStatement getChange;
    private final ApiServerPrefixes apiServers = new ApiServerPrefixes();
    private long uncheckedBytes;
    private long untouched;

    /** Receives the key and the kind of each difference. */
    interface ChangeVisitor {
        void visit(long id, Bytes key, ChangeSummary.Kind kind) throws SQLException, IOException;
    }

    KeyDiff(ScratchSpace scratch) throws SQLException {
        this.scratch = scratch;
        this.wanted = newKeys();
        try {
            // the "created" column is the key's create revision in the backup or, if the key is not there, in the
            // cluster
            execute("CREATE TABLE changes (id INTEGER PRIMARY KEY, key BLOB, kind, created,"
                    + " current_created, current_modified, current_lease, current_value BLOB)");
            putChange = connection().prepareStatement("INSERT INTO changes VALUES (NULL, ?, ?, ?, ?, ?, ?, ?)");
            getChange = connection().prepareStatement("SELECT * FROM changes WHERE id = ?");
        } catch (SQLException | RuntimeException e) {
            wanted.close();
            throw e;
        }
    }

    /** Opens an empty set of keys in the scratch space. Fill the set with {@link #add}. */
    SortedKeys newKeys() {
        return SortedKeys.open(e -> new AgentException(
                ErrorKind.INTERNAL_ERROR, "cannot store keys in " + scratch.directory() + ": " + e.getMessage()));
    }

    SortedKeys wanted() {
        return wanted;
    }

    /** Adds a version of a key to {@code keys}, and throws if the scratch space is running out. */
    void add(SortedKeys keys, KeyValue kv) throws IOException {
        keys.add(kv);
        if (!kv.isTombstone()) {
            apiServers.add(kv.key());
            countSpace(kv);
        }
    }

    private void countSpace(KeyValue stored) throws IOException {
        uncheckedBytes += ROW_OVERHEAD_BYTES + 2L * stored.key().length() + stored.valueLength();
        if (uncheckedBytes >= BYTES_PER_SPACE_CHECK) {
            uncheckedBytes = 0;
            scratch.require();
        }
    }

    /**
     * Finds the differences among the keys with a prefix. The prefixes of several calls must not overlap.
     *
     * @param current the current keys with the prefix; this method closes the reader
     * @param deletes whether current keys that are not wanted are to be deleted
     */
    void compare(Bytes prefix, KeyReader current, boolean deletes) throws SQLException, IOException {
        try (current;
                KeyReader wantedKeys = wanted.read(prefix, 0)) {
            KeyMerge merge = new KeyMerge(wantedKeys, current);
            for (ComparedKey key = merge.next(); key != null; key = merge.next()) {
                apiServers.add(key.key());
                if (key.isEqual() || (key.wanted() == null && !deletes)) {
                    untouched++;
                } else {
                    addChange(key);
                }
            }
        }
    }

    private void addChange(ComparedKey change) throws SQLException, IOException {
        ChangeSummary.Kind kind = change.wanted() == null
                ? ChangeSummary.Kind.DELETED
                : change.current() == null ? ChangeSummary.Kind.CREATED : ChangeSummary.Kind.CHANGED;
        KeyValue current = Objects.requireNonNullElse(change.current(), KeyValue.tombstone(change.key(), 0));
        putChange.setBytes(1, change.key().unsafeArray());
        putChange.setString(2, kind.name());
        putChange.setLong(
                3, Objects.requireNonNullElse(change.wanted(), current).createRevision());
        putChange.setLong(4, current.createRevision());
        putChange.setLong(5, current.modRevision());
        putChange.setLong(6, current.lease());
        putChange.setBytes(7, current.value().unsafeArray());
        putChange.executeUpdate();
        countSpace(current);
    }

    /**
     * Counts the differences that {@link #compare} has found.
     *
     * @param etcdPrefixes the key prefixes of Kubernetes API servers, in addition to the prefixes detected in the
     *     compared keys
     */
    ChangeSummary summary(List<String> etcdPrefixes) throws SQLException, IOException {
        ChangeTally tally = new ChangeTally(kubernetesKeys(etcdPrefixes));
        forEachChange((id, key, kind) -> tally.add(key, kind));
        return tally.summary(untouched);
    }

    /**
     * Returns a parser for Kubernetes keys under {@code etcdPrefixes}, and under the API server prefixes detected in
     * the compared keys.
     */
    KubernetesLayout kubernetesKeys(List<String> etcdPrefixes) {
        return new KubernetesLayout(Stream.concat(etcdPrefixes.stream(), apiServers.found().stream())
                .toList());
    }

    /** Visits the puts and then the deletions, each in key order. */
    void forEachChange(ChangeVisitor visitor) throws SQLException, IOException {
        try (Statement statement = connection().createStatement();
                ResultSet rows = statement.executeQuery("SELECT id, key, kind FROM changes WHERE kind <> 'DELETED'"
                        + " UNION ALL SELECT id, key, kind FROM changes WHERE kind = 'DELETED'")) {
            while (rows.next()) {
                visitor.visit(
                        rows.getLong(1), SortedKeys.bytes(rows, 2), ChangeSummary.Kind.valueOf(rows.getString(3)));
            }
        }
    }

    /** Reads a difference with its values. */
    ComparedKey change(long id) throws SQLException {
        getChange.setLong(1, id);
        try (ResultSet row = getChange.executeQuery()) {
            row.next();
            Bytes key = SortedKeys.bytes(row, 2);
            KeyValue current = ChangeSummary.Kind.valueOf(row.getString(3)) == ChangeSummary.Kind.CREATED
                    ? null
                    : new KeyValue(key, SortedKeys.bytes(row, 8), row.getLong(5), row.getLong(6), 1, row.getLong(7));
            return new ComparedKey(key, wanted.get(key), current);
        }
    }

    /** Returns the temporary database, for work tables that can be as large as the comparison. */
    Connection connection() {
        return wanted.connection();
    }

    void execute(String script) throws SQLException {
        try (Statement statement = connection().createStatement()) {
            statement.executeUpdate(script);
        }
    }

    @Override
    public void close() {
        wanted.close();
    }
}
