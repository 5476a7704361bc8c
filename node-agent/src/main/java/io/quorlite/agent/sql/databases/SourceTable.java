package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.shell.Names;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table in the SQLite file that {@code sql import} reads.
 *
 * @param columns the writable columns; generated columns are excluded
 * @param rowid the name by which SQL can select the implicit rowid, such as {@code _rowid_}; null if the table has no
 *     rowid or an INTEGER PRIMARY KEY column is its alias
 * @param scan the clause that makes SQLite read the table's own b-tree, and not an index
 */
record SourceTable(
        String name, List<String> columns, @Nullable String rowid, String scan) {
    /**
     * Returns the names of the columns that the import copies, in order, starting with the implicit rowid if there is
     * one.
     */
    List<String> values() {
        return rowid == null
                ? columns
                : Stream.concat(Stream.of(rowid), columns.stream()).toList();
    }

    /** Returns a query for all rows in the order of their keys. The query does not sort by a collation. */
    String select() {
        return "SELECT " + list() + " FROM " + from() + (rowid == null ? "" : " ORDER BY " + rowid);
    }

    String from() {
        return Names.quoted(name) + " " + scan;
    }

    private String list() {
        return values().stream().map(this::quoted).collect(Collectors.joining(", "));
    }

    /**
     * Quotes a column name. The implicit rowid stays unquoted, because SQLite might read a quoted name that is not a
     * column as a string literal.
     */
    private String quoted(String value) {
        return value.equals(rowid) ? value : Names.quoted(value);
    }

    String insertRow() {
        return "INSERT INTO " + Names.quoted(name) + " (" + list() + ") VALUES ("
                + Stream.generate(() -> "?").limit(values().size()).collect(Collectors.joining(", ")) + ")";
    }
}
