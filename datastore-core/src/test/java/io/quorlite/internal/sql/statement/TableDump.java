package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.CommitGroupTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Dumps a database's contents as strings, for comparison. */
public final class TableDump {
    private TableDump() {}

    /**
     * Returns the rows of every table in storage order, including shadow tables, plus the schema and the integrity
     * check's result.
     */
    public static Map<String, List<String>> of(SqlWriter writer) throws SQLException {
        Map<String, List<String>> tables = new TreeMap<>();
        for (String name : rows(
                writer,
                "SELECT name FROM sqlite_schema WHERE type = 'table' AND name <> '" + CommitGroupTable.NAME + "'")) {
            tables.put(name, rows(writer, "SELECT * FROM \"" + name + "\""));
        }
        tables.put("the schema", rows(writer, "SELECT type, name, sql FROM sqlite_schema"));
        tables.put("its check", rows(writer, "PRAGMA integrity_check"));
        return tables;
    }

    /** Returns the rows of a query, with values separated by {@code |}. */
    public static List<String> rows(SqlWriter writer, String query) throws SQLException {
        RowSink.Buffer answers = new RowSink.Buffer();
        writer.run(query, List.of(), answers);
        SqlRows rows = answers.rows();
        List<String> texts = new ArrayList<>();
        for (@Nullable Object[] row : rows == null ? List.<@Nullable Object[]>of() : rows.rows()) {
            texts.add(Stream.of(row).map(TableDump::text).collect(Collectors.joining("|")));
        }
        return texts;
    }

    private static String text(@Nullable Object value) {
        return value instanceof byte[] blob ? HexFormat.of().formatHex(blob) : String.valueOf(value);
    }
}
