package io.quorlite.internal.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An SQL statement with the inputs that every member needs to run it deterministically.
 *
 * @param delayMillis the current time that the statement sees, as an offset from {@link CommitGroup#timeMillis};
 *     negative if the client issued the statement before its commit group began
 * @param countsChanges whether the number of changed rows is part of the result
 * @param clockFreeFunctions a bit mask of the SQL functions that must not read the current time in this statement
 * @param sessionState the values of {@code last_insert_rowid()} and {@code changes()} at the start of the statement;
 *     null if the statement does not use them
 * @param resultCode SQLite's result code, 0 on success. A failed statement may still have changed rows.
 */
public record SqlStatement(
        String text,
        long delayMillis,
        boolean countsChanges,
        int clockFreeFunctions,
        @Nullable SessionState sessionState,
        int resultCode,
        List<SqlValue> parameters) {
    public SqlStatement {
        parameters = List.copyOf(parameters);
    }

    /**
     * An upper bound for the bytes that a statement takes in a log entry, not counting its SQL string and parameters.
     */
    private static final int NUMBERS_BYTES = 40;

    /**
     * Returns an upper bound for the bytes that this statement takes in a Raft log entry. Excludes the SQL string,
     * which an entry stores only once for all statements that use it.
     */
    public long bytes() {
        long bytes = NUMBERS_BYTES;
        for (SqlValue parameter : parameters) {
            bytes += parameter.bytes();
        }
        return bytes;
    }

    /** Returns the length of {@code text} in UTF-8 bytes. */
    public static long textBytes(String text) {
        long bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
        }
        return bytes;
    }

    /**
     * The values of {@code last_insert_rowid()} and {@code changes()} that the client's earlier statements produced.
     *
     * @param totalChanges the value of {@code total_changes()}; log entries do not store it
     */
    public record SessionState(long lastRowid, long changes, long totalChanges) {
        public SessionState(long lastRowid, long changes) {
            this(lastRowid, changes, 0);
        }

        public SessionState withTotalChanges(long total) {
            return new SessionState(lastRowid, changes, total);
        }
    }
}
