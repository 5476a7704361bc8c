package io.quorlite.jdbc.internal.conversion;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The parts of a table's definition that a conversion needs.
 *
 * @param key the rowid, or the primary key of a table without one
 * @param fields the columns, except the generated ones
 */
record TableLayout(
        String name, boolean strict, boolean hasRowid, List<KeyPart> key, List<Field> fields, List<String> generated) {
    /**
     * A column that stores values.
     *
     * @param type the declared type in upper case
     * @param fallback the SQL of the default value; empty if there is none
     * @param isRowid whether the column is an {@code INTEGER PRIMARY KEY}
     */
    record Field(String name, String type, String fallback, boolean isRowid) {}

    /** A column of the key by which a table is stored. */
    record KeyPart(String name, String collation, boolean descending) {
        static KeyPart rowid(String name) {
            return new KeyPart(name, "BINARY", false);
        }

        String collated() {
            return Queries.identifier(name) + " COLLATE " + Queries.identifier(collation);
        }
    }

    /**
     * Reads the layout of every table that stores the application's values. These include the full-text tables that
     * have their own content, but no other virtual tables.
     */
    static List<TableLayout> readAll(Queries sql) throws SQLException {
        List<TableLayout> tables = new ArrayList<>();
        for (List<String> table : sql.texts("SELECT l.name, l.type, l.wr, l.strict, s.sql FROM pragma_table_list l"
                + " JOIN sqlite_schema s ON s.name = l.name AND s.type = 'table'"
                + " WHERE l.schema = 'main' AND l.type IN ('table', 'virtual') ORDER BY l.name")) {
            String name = table.get(0);
            String definition = table.get(4);
            boolean fullText = definition.matches("(?is).*\\busing\\s+fts[345]\\b.*")
                    && !definition.matches("(?is).*\\bcontent\\s*=.*");
            if (!name.matches("(?is)(sqlite_|_quorlite).*") && (table.get(1).equals("table") || fullText)) {
                tables.add(
                        read(sql, name, table.get(2).equals("0"), table.get(3).equals("1")));
            }
        }
        return tables;
    }

    private static TableLayout read(Queries sql, String name, boolean hasRowid, boolean strict) throws SQLException {
        List<KeyPart> primaryKey = sql
                .texts(
                        "SELECT x.name, x.coll, x.\"desc\" FROM pragma_index_list(?) i, pragma_index_xinfo(i.name) x"
                                + " WHERE i.origin = 'pk' AND x.key ORDER BY x.seqno",
                        name)
                .stream()
                .map(part -> new KeyPart(part.get(0), part.get(1), part.get(2).equals("1")))
                .toList();
        List<Field> fields = new ArrayList<>();
        List<String> generated = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (List<String> column :
                sql.texts("SELECT name, type, dflt_value, pk, hidden FROM pragma_table_xinfo(?)", name)) {
            names.add(column.get(0).toLowerCase(Locale.ROOT));
            if (column.get(4).equals("0")) {
                boolean isRowid = !column.get(3).equals("0") && primaryKey.isEmpty();
                fields.add(new Field(column.get(0), column.get(1).toUpperCase(Locale.ROOT), column.get(2), isRowid));
            } else if (!column.get(4).equals("1")) { // 1 marks a virtual table's hidden column
                generated.add(column.get(0));
            }
        }
        if (!hasRowid) {
            return new TableLayout(name, strict, false, primaryKey, fields, generated);
        }
        String rowid = Stream.concat(
                        fields.stream().filter(Field::isRowid).map(Field::name),
                        Stream.of("rowid", "_rowid_", "oid").filter(alias -> !names.contains(alias)))
                .findFirst()
                .orElseThrow(() -> new SQLException("cannot address the rows of the table " + name
                        + ", because its columns hide rowid, _rowid_ and oid; rename one of these columns"));
        return new TableLayout(name, strict, true, List.of(KeyPart.rowid(rowid)), fields, generated);
    }
}
