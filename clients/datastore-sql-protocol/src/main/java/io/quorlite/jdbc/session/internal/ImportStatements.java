package io.quorlite.jdbc.session.internal;

/**
 * The internal statements with which {@code sql import} uploads a database file to the leader. They are not SQL, so
 * they cannot collide with an application's statements. Drivers and followers forward them like any write. They must be
 * sent exactly as written here, in auto-commit mode, on one connection. After a conflict (SQLState 40001), the client
 * must restart at offset 0.
 */
public final class ImportStatements {
    public static final String VERB = "IMPORT";

    /**
     * Appends a chunk. The parameters are the chunk's offset in the file, and its bytes. Offset 0 starts a new upload.
     */
    public static final String APPEND = VERB + " APPEND ?, ?";

    /**
     * Checks the uploaded file, and replaces the empty database with it. The parameter is the file's size in bytes. If
     * indexes differed from their tables, returns a row for each: its name; null if the leader has rebuilt the index,
     * or else the reason why not; and 1 if the table may be corrupt, or else 0.
     */
    public static final String FINISH = VERB + " FINISH ?";

    /** Like {@link #FINISH}, but replaces a database that need not be empty. A partial restore uses it. */
    public static final String REPLACE = VERB + " REPLACE ?";

    private ImportStatements() {}

    public static boolean includes(String sql) {
        return sql.equals(APPEND) || sql.equals(FINISH) || sql.equals(REPLACE);
    }
}
