package io.quorlite.spring;

import io.quorlite.datastore.Databases;
import io.quorlite.datastore.Datastore;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.DateConversion;
import io.quorlite.jdbc.DateReport;
import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.locks.FencedLock;
import io.quorlite.locks.Locks;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The properties {@code quorlite.convert-dates.*}, and the {@link DateConversion} that they request. It runs before the
 * node becomes a bean, so that no migration and no JPA provider has used the database.
 *
 * @param undoDirectory empty for {@code quorlite.directory}
 * @param allowEmpty whether to finalize the upgrade although the database has no rows, as a mistyped name would
 */
record StartupConversion(
        @DefaultValue("") String dateClass,
        @Nullable String datePrecision,
        @Nullable String dateStringFormat,
        @DefaultValue("") String zone,
        @DefaultValue List<String> columns,
        @DefaultValue("") String undoDirectory,
        boolean allowEmpty) {
    private static final Logger LOG = Loggers.getLogger(StartupConversion.class);
    private static final String PREFIX = "quorlite.convert-dates";

    /** The time after which another instance takes over from one that died while it converted. */
    private static final Duration LOCK_TTL = Duration.ofSeconds(30);

    /** Converts the application's database, unless it already has the form {@code utc}. Blocks. */
    void run(Datastore store, QuorliteProperties properties, Environment environment)
            throws InterruptedException, TimeoutException {
        requireDefaultForm(environment);
        String name = properties.database();
        DataSource database = store.databases().dataSource(name);
        try {
            if (isConverted(database)) {
                LOG.info("the database {} has the form utc, so you can remove the properties {}.*", name, PREFIX);
                return;
            }
            DateConversion conversion = StartFailure.naming(PREFIX, this::conversion);
            Path undo = Path.of(undoDirectory.isBlank() ? properties.directory() : undoDirectory);
            LOG.info("converting the dates of the database {}, or waiting for the instance that does", name);
            // Concurrent attempts to finalize interrupt each other, and a wait for the write lock is limited.
            try (FencedLock unused = Locks.of(store).lock("quorlite/spring/convert-dates/" + name, LOCK_TTL)) {
                if (!store.version().isAtLeast(0, 7)) {
                    // Finalizing rules out a rollback, so everything that can fail is tried first.
                    if (hasRows(database)) {
                        requireReady(conversion.rehearse(database, undo), name);
                    } else if (!allowEmpty) {
                        throw new SQLException("the database " + name + " has no rows, so there is nothing to preview."
                                + " Nothing was changed. Check quorlite.database; the cluster has the databases "
                                + store.databases().names() + ". If the name is right, set " + PREFIX
                                + ".allow-empty=true to finalize the upgrade, which rules out a return to 0.6");
                    }
                    finalizeUpgrade(store, properties.readyTimeout());
                } else if (rejectsDates(database)) {
                    requireReady(conversion.preview(database), name);
                }
                if (rejectsDates(database)) {
                    convert(store.databases(), name, conversion, undo);
                }
            }
        } catch (SQLException | IOException e) {
            throw new StartFailure(PREFIX + ": " + e.getMessage(), e);
        }
    }

    /** Throws if a property gives the driver a date option that the converted database would reject. */
    private static void requireDefaultForm(Environment environment) {
        String url = ExistingData.url(environment);
        List<String> properties = new ArrayList<>(List.of("quorlite.options"));
        if (url.isBlank() || url.startsWith("jdbc:quorlite:")) {
            properties.addAll(DataSourceSettings.driverOptionProperties());
            for (String option : url.split("[?&]", -1)) {
                String[] parts = option.split("=", 2);
                requireDefaultForm("spring.datasource.url's ", parts[0], parts.length > 1 ? parts[1] : "");
            }
        }
        for (String property : properties) {
            Binder.get(environment)
                    .bind(property, Bindable.mapOf(String.class, String.class))
                    .orElse(Map.of())
                    .forEach((option, value) -> requireDefaultForm(property + ".", option, value));
        }
    }

    private static void requireDefaultForm(String origin, String option, String value) {
        if (option.matches("date[._-].*") && !value.isBlank() && !"utc".equalsIgnoreCase(value.strip())) {
            throw new StartFailure(PREFIX + ": a converted database rejects the option " + origin + option
                    + "; move its value to " + PREFIX + "." + option.replaceAll("[._]", "-"));
        }
    }

    private DateConversion conversion() {
        if (dateClass.isBlank() || !ZoneId.getAvailableZoneIds().contains(zone) && !zone.matches("[+-]\\d\\d:\\d\\d")) {
            throw new IllegalArgumentException(
                    "set date-class (integer, unless the application set date_class) and zone"
                            + " (the time zone of the JVM that wrote the dates, such as UTC or Asia/Tokyo)");
        }
        Map<String, String> options = new HashMap<>(Map.of("date_class", dateClass));
        if (datePrecision != null) {
            options.put("date_precision", datePrecision);
        }
        if (dateStringFormat != null) {
            options.put("date_string_format", dateStringFormat);
        }
        return new DateConversion(options, ZoneId.of(zone), columns);
    }

    private static boolean isConverted(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("PRAGMA quorlite_date_class")) {
            return row.next() && "utc".equals(row.getString(1));
        }
    }

    private static boolean hasRows(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            List<String> tables = new ArrayList<>();
            try (ResultSet row = connection.getMetaData().getTables(null, null, null, new String[] {"TABLE"})) {
                while (row.next()) {
                    tables.add(row.getString("TABLE_NAME").replace("\"", "\"\""));
                }
            }
            for (String table : tables) {
                try (ResultSet row = statement.executeQuery("SELECT 1 FROM \"" + table + "\" LIMIT 1")) {
                    if (row.next()) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    /**
     * Returns whether a database of a finalized cluster needs the conversion. A new database does not: it lacks the
     * named columns, and gets the form with its first write.
     */
    private static boolean rejectsDates(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.unwrap(SessionConnection.class).requireUtcDates();
            return false;
        } catch (SQLException e) {
            if (!Condition.DATE_CLASS.sqlState().equals(e.getSQLState())) {
                throw e;
            }
            return true;
        }
    }

    private static void requireReady(DateReport preview, String name) throws SQLException {
        if (preview.ready()) {
            return;
        }
        StringBuilder text = new StringBuilder(
                        "the dates of the database " + name + " need your decision. Nothing was changed.\n\n")
                .append(preview)
                .append(
                        "\n\nSet these properties on all instances. Replace any MEANING with one of those above, or with keep.\n");
        List<String> columns = preview.columnsToConfirm();
        for (int i = 0; i < columns.size(); i++) {
            text.append("\n" + PREFIX + ".columns[" + i + "]=" + columns.get(i));
        }
        throw new SQLException(text.toString());
    }

    /** Retries until every member has confirmed that it runs this release. */
    private static void finalizeUpgrade(Datastore store, @Nullable Duration timeout)
            throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        // A later release must not finalize its own upgrade because of leftover properties.
        while (!store.version().isAtLeast(0, 7)) {
            try {
                store.finalizeUpgrade().get();
                LOG.info("finalized the upgrade, so that the dates can be converted");
                return;
            } catch (ExecutionException e) {
                String reason = (e.getCause() == null ? e : e.getCause()).getMessage();
                if (timeout != null && System.nanoTime() - start > timeout.toNanos()) {
                    throw new TimeoutException(
                            "cannot convert the dates, because the upgrade cannot be finalized: " + reason);
                }
                LOG.warn("the conversion of dates is waiting for all instances to run this release: {}", reason);
                TimeUnit.SECONDS.sleep(2);
            }
        }
    }

    private static void convert(Databases databases, String name, DateConversion conversion, Path directory)
            throws SQLException, IOException {
        DateReport report =
                conversion.convert(databases.dataSource(name), directory, file -> databases.export(name, file));
        LOG.info("converted the dates of the database {}:\n{}", name, report);
        if (report.undoFile() != null) {
            LOG.info("the undo copy is {}; delete it after you have checked the dates", report.undoFile());
        }
    }
}
