package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.host.config.TextLines;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The SQL shell's {@code .import} command: imports a CSV file into a table atomically. By default, the first row names
 * the columns. A new table has TEXT columns, so values such as "007", "1,50" and "01/02/2024" stay as they are.
 * {@link CsvNumbers} converts the cells for an existing table's numeric columns.
 */
final class CsvImport {
    /** The most characters of a batch. A number counts as eight. */
    private static final int BATCH_CHARS = 512 << 10;

    /** The most values of one statement. Several rows share a statement, because each execution has a fixed cost. */
    private static final int STATEMENT_VALUES = 256;

    private final Connection connection;
    private final long transactionBytesMax;
    private final Catalog catalog;
    private final ImportTransactions transactions;
    private final AtomicBoolean cancelled = new AtomicBoolean();

    /**
     * Creates the importer.
     *
     * @param transactionBytesMax the size in bytes of the largest file to import in one transaction; a larger file is
     *     first loaded into a staging table, in many transactions
     */
    CsvImport(Connection connection, long transactionBytesMax) {
        this.connection = connection;
        this.transactionBytesMax = transactionBytesMax;
        this.catalog = new Catalog(connection);
        this.transactions = new ImportTransactions(connection);
    }

    /** Runs the import and returns a summary for the user. */
    String run(List<String> arguments) throws SQLException, IOException {
        cancelled.set(false); // ignore a cancellation that arrived before this import started
        ImportOptions options = ImportOptions.parse(arguments);
        CsvContent.Table table = new CsvContent.Table(
                catalog.columns(options.schema(), options.table(), false),
                catalog.types(options.schema(), options.table()),
                catalog.columns(options.schema(), options.table(), true),
                "utc".equals(catalog.dateClass()));
        try (TextLines lines = options.file().open()) {
            CsvContent content = new CsvContent(lines, options, table);
            boolean large = options.file().sizeBytes() > transactionBytesMax;
            if (table.stored().isEmpty()) {
                intoNewTable(content, options, large);
            } else if (large) {
                appendLarge(content, options);
            } else {
                appendSmall(content, options, table);
            }
            return content.summary();
        }
    }

    /** Cancels the running import. May be called from any thread. */
    void cancel() {
        cancelled.set(true);
    }

    private void intoNewTable(CsvContent content, ImportOptions options, boolean large)
            throws SQLException, IOException {
        String table = large ? stagingTable(options) : options.qualified(options.table());
        ImportTransactions.Work load = () -> {
            transactions.execute("CREATE TABLE " + table + " ("
                    + content.columns().stream()
                            .map(name -> Names.quoted(name) + " TEXT")
                            .collect(Collectors.joining(", "))
                    + ")");
            copy(content, table, false, options);
        };
        if (!large) {
            transactions.atomically(load);
            return;
        }
        withStagingTable(table, () -> {
            load.run();
            transactions.atomically(() -> {
                requireOwn(table, content, options);
                transactions.execute("ALTER TABLE " + table + " RENAME TO " + Names.quoted(options.table()));
            });
        });
    }

    private void appendLarge(CsvContent content, ImportOptions options) throws SQLException, IOException {
        StagedRows rows = new StagedRows(transactions, options, stagingTable(options), content.columns());
        withStagingTable(rows.staging(), () -> {
            stage(content, rows);
            append(content, rows, () -> requireOwn(rows.staging(), content, options), () -> requireActive(options));
        });
    }

    /**
     * Appends a small CSV file to an existing table in one transaction, through a staging table. The staging table is
     * never committed, so it cannot disturb another import.
     */
    private void appendSmall(CsvContent content, ImportOptions options, CsvContent.Table table)
            throws SQLException, IOException {
        String staging = options.qualified("append to " + options.table());
        StagedRows rows = new StagedRows(transactions, options, staging, content.columns());
        append(content, rows, () -> stage(content, rows), () -> {
            try (TextLines lines = options.file().open()) {
                stage(new CsvContent(lines, options, table), rows);
            }
        });
    }

    /**
     * Appends the staged rows to the table, and drops the staging table.
     *
     * @param prepare runs first, in the same transaction
     * @param prepareRetry runs before each attempt to find the line that has caused an error
     */
    private void append(
            CsvContent content, StagedRows rows, ImportTransactions.Work prepare, ImportTransactions.Work prepareRetry)
            throws SQLException, IOException {
        try {
            transactions.atomically(() -> {
                prepare.run();
                rows.append(content.lastLine());
                requireActive(rows.options());
                transactions.execute("DROP TABLE " + rows.staging());
            });
        } catch (SQLException e) {
            OptionalLong line = rows.lineOf(e, content.lastLine(), prepareRetry);
            if (line.isEmpty()) {
                throw e;
            }
            AgentException error = SqlErrors.of(e);
            throw new AgentException(
                    error.kind(),
                    error.code(),
                    "Line " + line.getAsLong() + " of " + rows.options().file().path() + ": " + error.getMessage(),
                    "No row was imported.");
        }
    }

    private static String stagingTable(ImportOptions options) {
        return options.qualified("import into " + options.table());
    }

    /** Runs {@code work}, which creates the staging table and must drop or rename it if it succeeds. */
    private void withStagingTable(String staging, ImportTransactions.Work work) throws SQLException, IOException {
        // an import that was killed may have left its staging table behind
        transactions.execute("DROP TABLE IF EXISTS " + staging);
        boolean done = false;
        try {
            work.run();
            done = true;
        } finally {
            if (!done) {
                transactions.cleanUp("DROP TABLE IF EXISTS " + staging);
            }
        }
    }

    /**
     * Throws if a concurrent import has replaced the staging table. That can happen because an import cannot
     * distinguish a staging table in use from one that a killed import left.
     */
    private void requireOwn(String staging, CsvContent content, ImportOptions options) throws SQLException {
        if (Long.parseLong(catalog.texts("SELECT count(*) FROM " + staging).get(0)) != content.count()) {
            throw new AgentException(
                    ErrorKind.OVERTAKEN,
                    "Another .import into " + options.table() + " ran at the same time, so no row of "
                            + options.file().path() + " was imported; retry after it has finished.");
        }
    }

    private void stage(CsvContent content, StagedRows rows) throws SQLException, IOException {
        rows.create();
        copy(content, rows.staging(), true, rows.options());
    }

    /** Inserts all rows into a table that has exactly their columns, preceded by the line number if requested. */
    private void copy(CsvContent content, String table, boolean withLine, ImportOptions options)
            throws SQLException, IOException {
        int width = content.columns().size() + (withLine ? 1 : 0);
        int rowsTogether = Math.max(1, STATEMENT_VALUES / width);
        String row = "(?" + ",?".repeat(width - 1) + ")";
        String sql = "INSERT INTO " + table + " VALUES " + row;
        try (PreparedStatement single = connection.prepareStatement(sql);
                PreparedStatement several = connection.prepareStatement(sql + ("," + row).repeat(rowsTogether - 1));
                Background background = new Background()) {
            for (List<@Nullable Object> next; !(next = batch(content, withLine, rowsTogether)).isEmpty(); ) {
                List<@Nullable Object> values = next;
                int whole = values.size() - values.size() % (width * rowsTogether);
                requireActive(options);
                background.start(() -> {
                    insert(several, values.subList(0, whole), width * rowsTogether);
                    insert(single, values.subList(whole, values.size()), width);
                });
            }
        }
        requireActive(options);
    }

    /**
     * Returns the values of the next rows, or none at the end. Unless the rows are large, they fill whole statements.
     */
    private static List<@Nullable Object> batch(CsvContent content, boolean withLine, int rowsTogether)
            throws IOException {
        List<@Nullable Object> batch = new ArrayList<>();
        long chars = 0;
        for (int rows = 0; chars < (rows % rowsTogether == 0 ? BATCH_CHARS / 2 : BATCH_CHARS); rows++) {
            List<@Nullable Object> values = content.next();
            if (values == null) {
                break;
            }
            if (withLine) {
                batch.add(content.lastLine());
            }
            for (Object value : values) {
                batch.add(value);
                chars += value instanceof String text ? text.length() + 1 : Long.BYTES;
            }
        }
        return batch;
    }

    private static void insert(PreparedStatement statement, List<@Nullable Object> values, int parameters)
            throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) instanceof String text) {
                statement.setString(i % parameters + 1, text);
            } else {
                statement.setObject(i % parameters + 1, values.get(i));
            }
            if ((i + 1) % parameters == 0) {
                statement.addBatch();
            }
        }
        statement.executeBatch();
    }

    private void requireActive(ImportOptions options) {
        if (cancelled.get()) {
            throw new AgentException(
                    ErrorKind.INTERRUPTED,
                    "Interrupted: no row of " + options.file().path() + " was imported.");
        }
    }
}
