package io.quorlite.spring;

import io.quorlite.datastore.Datastore;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.session.Condition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.util.ClassUtils;

/**
 * The check that stops the start if binding a date would fail, and the report that Spring Boot prints for that error,
 * also if a dialect has raised it.
 */
final class DateFormCheck extends AbstractFailureAnalyzer<SQLException> {
    private static final Logger LOG = Loggers.getLogger(DateFormCheck.class);

    private static final List<String> SCHEMA_TOOLS =
            List.of("org.flywaydb.core.Flyway", "liquibase.Liquibase", "jakarta.persistence.EntityManager");

    /** Returns false for an application that uses no SQL, so that it can be upgraded member by member. */
    static boolean appliesTo(Datastore store, String database) {
        if (store.version().isAtLeast(0, 7)
                || SCHEMA_TOOLS.stream().anyMatch(tool -> ClassUtils.isPresent(tool, null))) {
            return true;
        }
        try {
            return ExistingData.hasTables(store.databases(), database);
        } catch (IllegalStateException unreadable) {
            return true; // the check reports the error, and leaves the node running
        }
    }

    /**
     * Throws if the data source's date options do not fit its database. Any other error leaves the node running,
     * because only a running node recovers from a full disk or a corrupt replica.
     */
    static void require(DataSource source) {
        try (Connection connection = source.getConnection()) {
            connection.unwrap(SessionConnection.class).requireDateClass();
        } catch (SQLException e) {
            if (concernsDates(e)) {
                throw new StartFailure(describe(e), e);
            }
            LOG.warn("cannot check the form of the database's dates at the start: {}", e.getMessage());
        }
    }

    private static boolean concernsDates(SQLException error) {
        // Other databases use the same SQLState.
        return Condition.DATE_CLASS.sqlState().equals(error.getSQLState())
                && String.valueOf(error.getMessage()).contains("date_class");
    }

    private static String describe(SQLException error) {
        return String.valueOf(error.getMessage()).replace("node-agent ", "quorlite ")
                + ".\nFor the starter's data source, date_class is the property quorlite.options.date_class."
                + " It suits plain JDBC; JPA and Spring Data JDBC need a database in the form utc."
                + " The properties quorlite.convert-dates.* finalize the upgrade and convert the database.";
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable root, SQLException error) {
        return concernsDates(error)
                ? new FailureAnalysis("Quorlite cannot start: " + describe(error), null, error)
                : null;
    }
}
