package io.quorlite.agent.sql.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints one table's rows as the {@code INSERT} statements of a dump. Not thread-safe. */
final class DumpedRows {
    /**
     * The most bytes of TEXT and BLOB values in one statement. In hex, they fit a node's limit of 1,000,000 bytes of
     * SQL.
     */
    private static final int STATEMENT_VALUE_BYTES_MAX = 384 << 10;

    /** The size of the rows that are formatted while the next ones are fetched. It exceeds a page of the driver. */
    private static final int BATCH_BYTES = 2 << 20;

    private static final int VALUE_BYTES = 32;
    private static final int OUTPUT_CHARS = 8 << 10;

    private final String table;
    private final List<String> columns;
    private final @Nullable String rowidName;
    private final Consumer<String> out;
    private final String into;
    private final String staging;
    private final StringBuilder lines = new StringBuilder();
    private boolean staged;
    private long lastRowid;

    /**
     * @param columns the quoted names of the stored columns
     * @param rowidName the name of the implicit rowid; null if the dump need not keep it
     * @param out prints one or more statements, and a line break after them
     */
    DumpedRows(String table, List<String> columns, @Nullable String rowidName, Consumer<String> out) {
        this.table = Names.quoted(table);
        this.columns = columns;
        this.rowidName = rowidName;
        this.out = out;
        this.into = "INSERT INTO " + this.table;
        this.staging = "temp." + Names.quoted("large values of " + table);
    }

    /** @param stopped returns true if the user has cancelled the command, or if the output is closed */
    void print(Connection connection, BooleanSupplier stopped) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query());
                Background background = new Background()) {
            for (List<@Nullable Object[]> next; !(next = batch(rows)).isEmpty(); ) {
                List<@Nullable Object[]> batch = next;
                background.await();
                if (stopped.getAsBoolean()) {
                    throw new AgentException(
                            ErrorKind.USAGE, "CANCELLED", "The dump was interrupted, and is incomplete.", "");
                }
                background.start(() -> batch.forEach(this::printRow));
            }
        }
        flush();
        if (staged) {
            out.accept("DROP TABLE " + staging + ";");
        }
    }

    /**
     * Reads TEXT and BLOB values as bytes, prefixed with 't' or 'b' for the type, because the driver returns invalid
     * UTF-8 as a BLOB.
     */
    private String query() {
        return columns.stream()
                .map(
                        "CASE typeof(%1$s) WHEN 'text' THEN CAST('t' || %1$s AS BLOB) WHEN 'blob' THEN CAST('b' || %1$s AS BLOB) ELSE %1$s END"
                                ::formatted)
                .collect(Collectors.joining(
                        ",",
                        "SELECT ",
                        (rowidName == null ? "" : "," + rowidName) + " FROM main." + table + " NOT INDEXED"));
    }

    /** Returns the next rows, or none at the end. A row's last element is its rowid, or null. */
    private List<@Nullable Object[]> batch(ResultSet rows) throws SQLException {
        List<@Nullable Object[]> batch = new ArrayList<>();
        int width = columns.size();
        for (long bytes = 0; bytes < BATCH_BYTES && rows.next(); ) {
            @Nullable Object[] row = new Object[width + 1];
            for (int i = 0; i < (rowidName == null ? width : width + 1); i++) {
                row[i] = rows.getObject(i + 1);
                bytes += VALUE_BYTES + (row[i] instanceof byte[] tagged ? tagged.length : 0);
            }
            batch.add(row);
        }
        return batch;
    }

    /** Virtual tables refer to rowids, so a row has its rowid unless SQLite would assign the same. */
    private void printRow(@Nullable Object[] row) {
        int width = columns.size();
        int inlineBytes = 0;
        for (int i = 0; i < width; i++) {
            if (row[i] instanceof byte[] tagged) {
                if (inlineBytes + tagged.length > STATEMENT_VALUE_BYTES_MAX) {
                    row[i] = new Expression(printInChunks(i + 1, tagged));
                } else {
                    inlineBytes += tagged.length;
                }
            }
        }
        long rowid = row[width] instanceof Number stored ? stored.longValue() : lastRowid + 1;
        lines.append(lines.isEmpty() ? "" : "\n").append(into);
        lines.append(
                rowid == lastRowid + 1
                        ? " VALUES("
                        : "(" + rowidName + "," + String.join(",", columns) + ") VALUES(" + rowid + ",");
        lastRowid = rowid;
        for (int i = 0; i < width; i++) {
            appendLiteral(row[i]);
            lines.append(i + 1 < width ? ',' : ')');
        }
        if (lines.append(';').length() >= OUTPUT_CHARS) {
            flush();
        }
    }

    private record Expression(String sql) {}

    private void flush() {
        if (!lines.isEmpty()) {
            out.accept(lines.toString());
            lines.setLength(0);
        }
    }

    /**
     * Prints the statements that assemble a large value in a temporary table, and returns an expression for the value.
     */
    private String printInChunks(int column, byte[] tagged) {
        flush();
        if (!staged) {
            out.accept("CREATE TABLE " + staging + "(i INTEGER PRIMARY KEY,v);");
            staged = true;
        }
        out.accept("REPLACE INTO " + staging + " VALUES(" + column + ",x'');");
        for (int at = 1; at < tagged.length; at += STATEMENT_VALUE_BYTES_MAX) {
            byte[] chunk = Arrays.copyOfRange(tagged, at, Math.min(tagged.length, at + STATEMENT_VALUE_BYTES_MAX));
            out.accept(
                    "UPDATE " + staging + " SET v=CAST(v||" + CellText.of(chunk) + " AS BLOB) WHERE i=" + column + ";");
        }
        return "(SELECT " + (tagged[0] == 't' ? "CAST(v AS TEXT)" : "v") + " FROM " + staging + " WHERE i=" + column
                + ")";
    }

    private void appendLiteral(@Nullable Object value) {
        if (value instanceof byte[] tagged && tagged[0] == 't') {
            appendText(lines, tagged, 1);
        } else if (value instanceof byte[] tagged) {
            lines.append(CellText.of(Arrays.copyOfRange(tagged, 1, tagged.length)));
        } else if (value instanceof Expression large) {
            lines.append(large.sql());
        } else if (value instanceof Double real && Double.isFinite(real)) {
            lines.append(real.doubleValue());
        } else {
            lines.append(value == null ? "NULL" : CellText.of(value));
        }
    }

    /** Returns an SQL expression for a TEXT value. */
    static String text(String text) {
        StringBuilder sql = new StringBuilder();
        appendText(sql, text.getBytes(UTF_8), 0);
        return sql.toString();
    }

    /**
     * Appends the TEXT value that starts at {@code from}: a quoted literal or, if a script file or a terminal could
     * alter any byte or the node would take the text for a reserved name, a hex literal cast to TEXT.
     */
    private static void appendText(StringBuilder sql, byte[] bytes, int from) {
        String text = new String(bytes, from, bytes.length - from, UTF_8);
        if (text.indexOf('\ufffd') < 0
                && CellText.visible(text, true).equals(text)
                && !text.regionMatches(true, 0, ReservedNames.PREFIX, 0, ReservedNames.PREFIX.length())) {
            sql.append('\'')
                    .append(text.indexOf('\'') < 0 ? text : text.replace("'", "''"))
                    .append('\'');
        } else {
            sql.append("CAST(")
                    .append(CellText.of(Arrays.copyOfRange(bytes, from, bytes.length)))
                    .append(" AS TEXT)");
        }
    }
}
