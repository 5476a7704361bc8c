package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Copies a SQLite file into a database, by uploading its pages. Not thread-safe. */
public final class Transfer implements AutoCloseable {

    /** A callback that receives the amount of data copied or compared so far. */
    public interface Progress {
        /** Reports the bytes uploaded. The count restarts at 0 after a leader change. */
        void uploaded(long bytes, long totalBytes);

        void compared(String table, long rows);

        /**
         * Reports an index of the file that differed from its table.
         *
         * @param problem why the leader could not rebuild the index; null if it has rebuilt the index
         * @param suspect whether no function or collation explains the difference, so that the table may be corrupt
         */
        void staleIndex(String name, @Nullable String problem, boolean suspect);
    }

    private final SqliteFile source;
    private final ImportTarget target;
    private final Progress progress;

    public Transfer(SqliteFile source, DataSource target, Progress progress) {
        this.source = source;
        this.target = new ImportTarget(target);
        this.progress = progress;
    }

    /** Returns the row count of each source table, by table name. */
    public Map<String, Long> contents() {
        return source.rowCounts();
    }

    /**
     * Checks that the target database is empty.
     *
     * @throws AgentException if it contains any schema object
     */
    public void requireEmpty() {
        try {
            String table = target.text("SELECT name FROM sqlite_schema LIMIT 1");
            if (table != null) {
                throw new AgentException(
                        ErrorKind.CONFLICT,
                        "NOT_EMPTY",
                        "The target database is not empty: it already contains " + table + ". Nothing was changed.",
                        "Choose another database name, or drop the existing database first.");
            }
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Copies the schema, the rows, the AUTOINCREMENT counters, {@code user_version} and {@code application_id}. */
    public void copy() {
        try {
            target.upload(source.compact(), progress);
        } catch (SQLException e) {
            throw rejection(e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write or read the temporary copy of " + source.path(), e);
        }
    }

    /** Replaces the target database's whole content with the file, in one transaction. */
    public void replace() {
        try {
            target.replace(source.compact(), progress);
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write or read the temporary copy of " + source.path(), e);
        }
    }

    /** Adds an error code and advice to the reason for rejecting the file. */
    private static AgentException rejection(SQLException failure) {
        AgentException plain = SqlErrors.of(failure);
        String message = String.valueOf(plain.getMessage());
        if (Condition.FOREIGN_KEY.sqlState().equals(failure.getSQLState())
                || message.contains("foreign key mismatch")) {
            return new AgentException(
                    ErrorKind.CORRUPTION,
                    "FOREIGN_KEYS",
                    message,
                    "To keep all rows in a database that does not enforce foreign keys, add --no-foreign-keys."
                            + " Or fix the keys in a copy of the file; 'PRAGMA foreign_key_check' lists the violations.");
        }
        return Condition.TOO_LARGE.sqlState().equals(failure.getSQLState())
                ? new AgentException(ErrorKind.USAGE, "TOO_LARGE", message, "")
                : plain;
    }

    /**
     * Compares all tables with the source file.
     *
     * @throws AgentException if a table differs, naming the first differing row
     */
    public void compare() {
        try {
            for (SourceTable table : source.tables()) {
                new TableComparison(source, target, progress).compare(table);
            }
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public void close() {
        target.close();
    }
}
