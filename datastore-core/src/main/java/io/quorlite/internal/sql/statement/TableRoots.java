package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The names that a change of each b-tree affects: its table, and the virtual tables and views that are built on that
 * table. Belongs to one schema version. Immutable.
 */
public final class TableRoots {
    private final Map<Integer, String> tables = new HashMap<>();
    private final Map<String, Set<String>> dependents = new HashMap<>();

    public TableRoots(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT rootpage, ifnull(tbl_name, '') FROM main.sqlite_schema WHERE rootpage > 0")) {
            while (rows.next()) {
                tables.put(rows.getInt(1), rows.getString(2).toLowerCase(Locale.ROOT));
            }
        }
        for (SchemaObject object : SchemaObject.readAll(connection)) {
            if (object.is("virtual")) { // stores its rows in shadow tables
                tables.values().stream()
                        .filter(table -> table.startsWith(object.table() + "_"))
                        .forEach(table -> depends(object, table));
            }
            if (object.is("virtual") || object.is("view")) {
                for (SqlTokens tokens = new SqlTokens(object.sql()); tokens.next(); ) {
                    depends(object, tokens.name().toLowerCase(Locale.ROOT));
                }
            }
        }
    }

    private void depends(SchemaObject object, String on) {
        dependents.computeIfAbsent(on, name -> new HashSet<>()).add(object.table());
    }

    /** Returns the affected names in lower case, or none if a root page is unknown. */
    public Set<String> affectedBy(Set<Integer> roots) {
        Deque<String> pending = new ArrayDeque<>();
        for (int root : roots) {
            String table = tables.get(root);
            if (table == null) {
                return Set.of();
            }
            pending.add(table);
        }
        Set<String> affected = new HashSet<>();
        for (String name = pending.poll(); name != null; name = pending.poll()) {
            if (affected.add(name)) {
                pending.addAll(dependents.getOrDefault(name, Set.of()));
            }
        }
        return affected;
    }
}
