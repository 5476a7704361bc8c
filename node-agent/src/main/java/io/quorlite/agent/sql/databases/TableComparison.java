package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.databases.Transfer.Progress;
import io.quorlite.agent.sql.shell.Names;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Verifies, value by value, that a table in the target database equals the table in the source file. */
final class TableComparison {
    private static final int FETCH_ROWS = 2_000;
    private static final int PROGRESS_ROWS = 10_000;

    private final SqliteFile source;
    private final ImportTarget target;
    private final Progress progress;

    TableComparison(SqliteFile source, ImportTarget target, Progress progress) {
        this.source = source;
        this.target = target;
        this.progress = progress;
    }

    /**
     * Compares one table.
     *
     * @throws AgentException if the tables differ, naming the first differing row
     */
    void compare(SourceTable table) throws SQLException {
        long count = 0;
        try (Statement ours = source.connection().createStatement();
                Statement theirs = target.connection().createStatement()) {
            theirs.setFetchSize(FETCH_ROWS);
            try (ResultSet wanted = ours.executeQuery(table.select());
                    ResultSet found = theirs.executeQuery(table.select())) {
                while (true) {
                    boolean more = wanted.next();
                    count++;
                    if (more != found.next() || more && !areEqual(wanted, found)) {
                        throw differs(table, "at row " + count);
                    }
                    if (!more) {
                        break;
                    }
                    if (count % PROGRESS_ROWS == 0) {
                        progress.compared(table.name(), count);
                    }
                }
            }
        }
        String length = lengthOf(table);
        if (!Objects.equals(source.text(length), target.text(length))) {
            throw differs(table, "in TEXT values that are not valid UTF-8");
        }
        progress.compared(table.name(), count - 1);
    }

    private static boolean areEqual(ResultSet wanted, ResultSet found) throws SQLException {
        @Nullable Object[] ours = read(wanted);
        @Nullable Object[] theirs = read(found);
        for (int i = 0; i < Math.min(ours.length, theirs.length); i++) {
            if (theirs[i] instanceof byte[] && ours[i] instanceof String text && text.indexOf('\ufffd') >= 0) {
                ours[i] = wanted.getBytes(i + 1); // Quorlite returns a TEXT value that is not valid UTF-8 as bytes
            }
        }
        return Arrays.deepEquals(ours, theirs);
    }

    /** Reads the current row, in types that are the same for both JDBC drivers. */
    private static @Nullable Object[] read(ResultSet rows) throws SQLException {
        @Nullable Object[] row = new Object[rows.getMetaData().getColumnCount()];
        for (int i = 0; i < row.length; i++) {
            Object value = rows.getObject(i + 1);
            row[i] = value instanceof Integer number ? Long.valueOf(number) : value;
        }
        return row;
    }

    /**
     * Returns a query for the total byte length of each column. sqlite-jdbc decodes invalid UTF-8 to replacement
     * characters, so an import that changed such text would pass the row comparison, but not a comparison of these
     * lengths.
     */
    private static String lengthOf(SourceTable table) {
        return "SELECT "
                + table.columns().stream()
                        .map(column -> "coalesce(sum(octet_length(" + Names.quoted(column) + ")), 0)")
                        .collect(Collectors.joining(" || ',' || "))
                + " FROM " + table.from();
    }

    private static AgentException differs(SourceTable table, String where) {
        return new AgentException(
                ErrorKind.CORRUPTION,
                "DIFFERENT",
                "Verification failed: table " + table.name() + " differs from the source file " + where + ".",
                "Check whether another client is writing to the database.");
    }
}
