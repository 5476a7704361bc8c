package io.quorlite.jdbc;

import io.quorlite.jdbc.internal.conversion.ColumnRule;
import io.quorlite.jdbc.internal.conversion.ConversionRun;
import io.quorlite.jdbc.internal.conversion.OldFormat;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionSource;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;

/**
 * A conversion of the dates that an old {@code date_class} stored to the default form, {@code utc}.
 * {@code docs/operations/convert-dates.md} describes the meanings and options of a column.
 *
 * <pre>{@code
 * var conversion = new DateConversion(
 *         Map.of("date_class", "integer"), ZoneId.of("America/New_York"), List.of("orders.placed=instant"));
 * System.out.println(conversion.preview(databases.dataSource("shop")));
 * conversion.convert(databases.dataSource("shop"), Path.of("."), file -> databases.export("shop", file));
 * }</pre>
 *
 * <p>Each method opens a connection of its own, without the data source's driver options, and blocks. Thread-safe.
 */
public final class DateConversion {
    /** A writer of the database's committed content to a new SQLite file, such as {@code Databases.export}. */
    @FunctionalInterface
    public interface Exporter {
        /** Creates the file. Runs on another thread, while the conversion holds the write lock. */
        void exportTo(Path file) throws IOException;
    }

    private final OldFormat old;
    private final Map<String, ColumnRule> rules = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /**
     * Describes a conversion.
     *
     * @param oldOptions the writer's {@code date_class}, and its {@code date_precision} and {@code date_string_format}
     *     if it had set them. The class was {@code integer} by default
     * @param zone the default time zone of the JVM that wrote the dates
     * @param columns the columns to convert or keep, each as {@code TABLE.COLUMN=MEANING[:OPTION]...}
     * @throws IllegalArgumentException if an option or a column's description is invalid
     */
    public DateConversion(Map<String, String> oldOptions, ZoneId zone, List<String> columns) {
        old = OldFormat.of(oldOptions, zone);
        for (String column : columns) {
            int equals = column.lastIndexOf('=');
            try {
                if (equals < 0) {
                    throw new IllegalArgumentException("write it as TABLE.COLUMN=MEANING");
                }
                if (rules.put(column.substring(0, equals).strip(), ColumnRule.parse(column.substring(equals + 1)))
                        != null) {
                    throw new IllegalArgumentException("name each column only once");
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("invalid column " + column + ": " + e.getMessage(), e);
            }
        }
    }

    /** Reports what the conversion would do. Only reads, and also works before the upgrade is finalized. */
    public DateReport preview(DataSource database) throws SQLException {
        try (Connection connection = connect(database)) {
            return DateReport.of(new ConversionRun(connection).preview(old, rules));
        }
    }

    /**
     * Checks the undo directory, and converts the dates in a transaction that is rolled back. Also works before the
     * upgrade is finalized, and finds the constraints that reject the new values. Other writers wait meanwhile.
     *
     * @throws SQLException if a constraint prevents the conversion; the report has the findings that need a decision
     * @throws IOException if the undo directory is not writable
     */
    public DateReport rehearse(DataSource database, Path undoDirectory) throws SQLException, IOException {
        try (Connection connection = connect(database)) {
            return DateReport.of(new ConversionRun(connection).rehearse(old, rules, undoDirectory));
        }
    }

    /**
     * Checks that the cluster allows a conversion, and changes nothing.
     *
     * @throws SQLException with SQLState {@code 55000} if the upgrade to 0.7 is not finalized
     */
    public static void requireFinalized(DataSource database) throws SQLException {
        try (Connection connection = connect(database)) {
            var unused = new ConversionRun(connection).begin();
        }
    }

    /**
     * Saves an undo copy, converts the named columns, and records the form {@code utc}, in one transaction. Other
     * writers wait meanwhile. A repeated or concurrent call never converts a value twice.
     *
     * @param undoDirectory an existing directory, in which the conversion creates a private one for the undo copy
     * @throws SQLException if nothing was changed, or, with SQLState {@code 08007}, if the outcome is unknown. The
     *     SQLState is {@code 22007}, and the message has the preview, if a column or a value needs a decision
     * @throws IOException if the undo copy cannot be saved; nothing was changed
     */
    public DateReport convert(DataSource database, Path undoDirectory, Exporter exporter)
            throws SQLException, IOException {
        try (Connection connection = connect(database)) {
            DateReport report =
                    DateReport.of(new ConversionRun(connection).convert(old, rules, undoDirectory, exporter::exportTo));
            if (!report.ready()) {
                throw new SQLException(
                        "cannot convert the dates, because these findings need a decision:\n" + report, "22007");
            }
            return report;
        }
    }

    private static Connection connect(DataSource database) throws SQLException {
        if (!database.isWrapperFor(SessionSource.class)) {
            throw new SQLException(
                    "cannot convert dates through a " + database.getClass().getName()
                            + ", because the conversion opens a connection of its own; pass a QuorliteDataSource, from"
                            + " Databases.dataSource or QuorliteDataSource.forUrl",
                    Condition.REFUSED.sqlState());
        }
        return new QuorliteDataSource(database.unwrap(SessionSource.class)).getConnection();
    }
}
