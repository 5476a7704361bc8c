package io.quorlite.jdbc.internal.conversion;

import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.session.Condition;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One preview or conversion, on a connection of its own. The caller closes the connection afterwards, which rolls back
 * whatever is not committed.
 *
 * <p>A conversion is one transaction that holds the write lock from before the survey. No write can therefore fall
 * between the survey, the undo copy and the commit. The same transaction records the form {@code utc}, which tells a
 * later conversion that the text is final.
 */
public final class ConversionRun {
    private static final String PRAGMA = "PRAGMA quorlite_date_class";

    /** @param undoFile null if no copy was saved, because there was nothing to undo */
    public record Outcome(
            DatabaseSurvey survey,
            boolean committed,
            @Nullable Path undoFile) {}

    private final Connection connection;
    private final Queries sql;

    public ConversionRun(Connection connection) {
        this.connection = connection;
        this.sql = new Queries(connection);
    }

    /** Surveys a snapshot of the database, without blocking writers. */
    public Outcome preview(OldFormat old, Map<String, ColumnRule> rules) throws SQLException {
        connection.setReadOnly(true);
        connection.setAutoCommit(false);
        boolean marked = isMarkedOnAnyRelease();
        return new Outcome(new DatabaseSurvey(sql, new DateInterpreter(old, marked), rules, marked), false, null);
    }

    private boolean isMarkedOnAnyRelease() throws SQLException {
        try {
            return isMarked();
        } catch (SQLException e) {
            if (!is(e, Condition.REFUSED)) {
                throw e;
            }
            return false; // the member still runs release 0.6
        }
    }

    private static boolean is(SQLException failure, Condition condition) {
        return condition.sqlState().equals(failure.getSQLState());
    }

    private boolean isMarked() throws SQLException {
        return sql.column(PRAGMA).equals(List.of("utc"));
    }

    /** Takes the write lock and records the form, without committing. Returns whether the record existed. */
    public boolean begin() throws SQLException {
        lock();
        try {
            boolean marked = isMarked();
            sql.execute(PRAGMA + " = utc");
            return marked;
        } catch (SQLException e) {
            // A leader that still runs release 0.6 rejects the pragma as unknown.
            if (!is(e, Condition.DATE_CLASS) && !is(e, Condition.REFUSED)) {
                throw e;
            }
            throw new SQLException(
                    "cannot convert dates until the upgrade to 0.7 is finalized, because release 0.6 would misread them;"
                            + " upgrade all members, and then call Datastore.finalizeUpgrade() or run: "
                            + Step.of("upgrade finalize"),
                    Condition.DATE_CLASS.sqlState(),
                    e);
        }
    }

    private void lock() throws SQLException {
        sql.execute("PRAGMA foreign_keys = OFF"); // a changed parent key must not run ON UPDATE or ON DELETE actions
        sql.execute("BEGIN IMMEDIATE");
    }

    /** Runs the steps of a conversion that can fail, except the export and the record, and rolls them back. */
    public Outcome rehearse(OldFormat old, Map<String, ColumnRule> rules, Path undoDirectory)
            throws SQLException, IOException {
        lock();
        boolean marked = isMarkedOnAnyRelease();
        DateInterpreter dates = new DateInterpreter(old, marked);
        DatabaseSurvey survey = new DatabaseSurvey(sql, dates, rules, marked);
        if (survey.isReady() && !survey.candidates().isEmpty()) {
            try {
                UndoCopy.requireWritable(undoDirectory);
            } catch (IOException e) {
                throw cannotSave(undoDirectory, e);
            }
            rewrite(survey, dates);
        }
        sql.execute("ROLLBACK");
        return new Outcome(survey, false, null);
    }

    private static IOException cannotSave(Path undoDirectory, IOException cause) {
        return new IOException(
                "cannot save the undo copy in " + undoDirectory.toAbsolutePath() + " (" + cause
                        + "); choose a writable directory with space for the database",
                cause);
    }

    /** Converts the database if the survey finds no obstacle, and otherwise changes nothing. */
    public Outcome convert(OldFormat old, Map<String, ColumnRule> rules, Path undoDirectory, UndoCopy.Source source)
            throws SQLException, IOException {
        boolean marked = begin();
        DateInterpreter dates = new DateInterpreter(old, marked);
        DatabaseSurvey survey = new DatabaseSurvey(sql, dates, rules, marked);
        if (!survey.isReady() || (marked && survey.changing().isEmpty())) {
            return new Outcome(survey, false, null);
        }
        if (survey.candidates().isEmpty()) {
            sql.execute("COMMIT");
            return new Outcome(survey, true, null);
        }
        String url = connection.getMetaData().getURL(); // ends with the database's name
        UndoCopy undo;
        try {
            undo = UndoCopy.save(sql, url.substring(url.lastIndexOf('/') + 1), undoDirectory, source);
        } catch (IOException e) {
            throw cannotSave(undoDirectory, e);
        }
        try {
            rewrite(survey, dates);
            sql.execute("COMMIT");
        } catch (SQLException e) {
            if (is(e, Condition.OUTCOME_UNKNOWN)) {
                throw new SQLException(
                        "the conversion may or may not be committed (" + e.getMessage()
                                + "); run it again, which is safe. The undo copy is " + undo.file(),
                        e.getSQLState(),
                        e);
            }
            undo.discard(e);
            throw e;
        }
        return new Outcome(survey, true, undo.file());
    }

    private void rewrite(DatabaseSurvey survey, DateInterpreter dates) throws SQLException {
        ForeignKeyGuard foreignKeys = new ForeignKeyGuard(sql, survey.changing());
        Map<TableLayout, List<ColumnSurvey>> tables = survey.changing().stream()
                .collect(Collectors.groupingBy(ColumnSurvey::table, LinkedHashMap::new, Collectors.toList()));
        for (Map.Entry<TableLayout, List<ColumnSurvey>> table : tables.entrySet()) {
            new TableRewrite(sql, dates, table.getKey(), table.getValue()).run();
        }
        for (String index : survey.fullTextIndexes()) {
            sql.execute("INSERT INTO %1$s (%1$s) VALUES ('rebuild')".formatted(Queries.identifier(index)));
        }
        foreignKeys.requireNoNewViolation();
    }
}
