package io.quorlite.agent.sql.shell;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The rows of a CSV file in a staging table, from which one statement appends them to an existing table. The staging
 * table has the file's line numbers, so that an error can name the line that caused it.
 *
 * @param staging the quoted name of the staging table
 * @param columns the target table's columns that receive the cells
 */
record StagedRows(ImportTransactions transactions, ImportOptions options, String staging, List<String> columns) {
    /** SQLite's primary result codes that a row's values can cause: ERROR, TOOBIG, CONSTRAINT and MISMATCH. */
    private static final List<Integer> ROW_ERRORS = List.of(1, 18, 19, 20);

    private static final String NO_PARENT = "FOREIGN KEY constraint failed";

    /** Creates the staging table. Its first column is the line number, and the others are the cells. */
    void create() throws SQLException {
        transactions.execute("CREATE TABLE " + staging + " (line INTEGER PRIMARY KEY, " + cells() + ")");
    }

    /** Appends the rows up to and including a line to the target table. */
    void append(long lastLine) throws SQLException {
        transactions.execute("INSERT INTO " + options.qualified(options.table()) + " (" + quoted(columns) + ") SELECT "
                + cells() + " FROM " + staging + " WHERE line <= " + lastLine + " ORDER BY line");
    }

    /**
     * Returns the first line that causes {@code failure}, or nothing if no single line does. Changes no table.
     *
     * @param prepare runs before each attempt, in its transaction; the staging table must then be filled
     */
    OptionalLong lineOf(SQLException failure, long lastLine, ImportTransactions.Work prepare) throws IOException {
        if (!ROW_ERRORS.contains(failure.getErrorCode() & 0xff)) {
            return OptionalLong.empty();
        }
        try {
            return message(failure).contains(NO_PARENT)
                    ? firstOrphan(prepare)
                    : bisect(message(failure), lastLine, prepare);
        } catch (SQLException e) {
            return OptionalLong.empty(); // the caller reports the original failure
        }
    }

    private OptionalLong bisect(String message, long lastLine, ImportTransactions.Work prepare)
            throws SQLException, IOException {
        if (fails(message, 0, prepare)) {
            return OptionalLong.empty();
        }
        long good = 0;
        long bad = lastLine + 1;
        while (bad - good > 1) {
            long middle = (good + bad) / 2;
            if (fails(message, middle, prepare)) {
                bad = middle;
            } else {
                good = middle;
            }
        }
        return bad > lastLine ? OptionalLong.empty() : OptionalLong.of(bad);
    }

    /**
     * Returns whether appending the rows up to a line fails with {@code message}. Rethrows any other error except a
     * foreign key violation, because the attempt is then inconclusive.
     */
    private boolean fails(String message, long lastLine, ImportTransactions.Work prepare)
            throws SQLException, IOException {
        try {
            transactions.tentatively(() -> {
                prepare.run();
                append(lastLine);
            });
            return false;
        } catch (SQLException e) {
            if (!message(e).equals(message) && !message(e).contains(NO_PARENT)) {
                throw e;
            }
            return message(e).equals(message);
        }
    }

    /**
     * Returns the line of the first CSV row that violates a foreign key. A binary search over the lines cannot find
     * that row, because a parent row may follow its child in the file, and because a deferred foreign key fails only at
     * commit.
     */
    private OptionalLong firstOrphan(ImportTransactions.Work prepare) throws SQLException, IOException {
        Catalog catalog = new Catalog(transactions.connection());
        List<String> conditions = new ArrayList<>(List.of("0"));
        for (Catalog.ForeignKey key : catalog.foreignKeys(options.schema(), options.table())) {
            conditions.add(lacksParent(key));
        }
        List<String> lines = new ArrayList<>();
        transactions.tentatively(() -> {
            prepare.run();
            lines.addAll(catalog.texts("SELECT line FROM " + staging + " s WHERE " + String.join(" OR ", conditions)
                    + " ORDER BY line LIMIT 1"));
        });
        return lines.stream().mapToLong(Long::parseLong).findFirst();
    }

    /** Returns the condition that a row of the staging table {@code s} has no parent in the database or in the file. */
    private String lacksParent(Catalog.ForeignKey key) {
        List<String> child = key.from().stream().map(this::cell).toList();
        String matches = IntStream.range(0, child.size())
                .mapToObj(i -> "p." + Names.quoted(key.to().get(i)) + " = " + child.get(i))
                .collect(Collectors.joining(" AND "));
        String condition = String.join(" NOTNULL AND ", child) + " NOTNULL AND NOT EXISTS (SELECT 1 FROM "
                + options.qualified(key.parent()) + " p WHERE " + matches + ")";
        if (!key.parent().equalsIgnoreCase(options.table())) {
            return condition;
        }
        return condition + " AND ((" + asText(key.from()) + ") IN (SELECT " + asText(key.to()) + " FROM " + staging
                + " s)) IS NOT TRUE";
    }

    /** Returns the columns' cells as text, because the same key is staged as a number only for a numeric column. */
    private String asText(List<String> names) {
        return names.stream().map(name -> "CAST(" + cell(name) + " AS TEXT)").collect(Collectors.joining(", "));
    }

    /** Returns the expression for a target column's value in the staging table {@code s}. */
    private String cell(String column) {
        return IntStream.range(0, columns.size())
                .filter(i -> columns.get(i).equalsIgnoreCase(column))
                .mapToObj(i -> "s.c" + i)
                .findFirst()
                .orElse("NULL");
    }

    private String cells() {
        return IntStream.range(0, columns.size()).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    }

    private static String quoted(List<String> names) {
        return names.stream().map(Names::quoted).collect(Collectors.joining(", "));
    }

    private static String message(SQLException failure) {
        return Objects.toString(failure.getMessage(), "");
    }
}
