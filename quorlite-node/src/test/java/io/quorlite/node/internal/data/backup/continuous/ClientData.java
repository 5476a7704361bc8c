package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The data that clients can read from a store.
 *
 * @param rows by database name, a digest of each row of the table {@code t}
 */
record ClientData(List<KeyValue> keys, List<Long> leases, Map<String, List<String>> rows) {
    static ClientData of(MemberStore store) throws Exception {
        List<KeyValue> keys = keysAt(store, 0);
        Map<String, List<String>> rows = new TreeMap<>();
        for (String name : store.databases().names()) {
            rows.put(name, rowsOf(store, name));
        }
        return new ClientData(keys, get(store.leases()).stream().sorted().toList(), rows);
    }

    static List<KeyValue> keysAt(MemberStore store, long revision) throws Exception {
        return get(store.range(Op.Range.of(KeyRange.all(), revision, 0), ReadLevel.LINEARIZABLE))
                .kvs();
    }

    private static List<String> rowsOf(MemberStore store, String database) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = store.databases().dataSource(database).getConnection();
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT id, length(v), hex(substr(v, -16)) FROM t ORDER BY id")) {
            while (row.next()) {
                rows.add(row.getLong(1) + " " + row.getLong(2) + " " + row.getString(3));
            }
        }
        return rows;
    }

    static void execute(MemberStore store, String database, String sql) throws SQLException {
        try (Connection connection = store.databases().dataSource(database).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
