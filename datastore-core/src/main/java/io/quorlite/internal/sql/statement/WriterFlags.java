package io.quorlite.internal.sql.statement;

/** The signals that other threads give to all write connections of one database. Thread-safe. */
public final class WriterFlags {
    private volatile boolean discarding;
    private volatile boolean ending;
    private volatile long graceNanos;

    /**
     * Sets whether the open SQLite transaction is about to be rolled back as a whole, so that the thread that is
     * running that transaction can skip further work on it.
     */
    public void setDiscarding(boolean now) {
        discarding = now;
    }

    boolean isDiscarding() {
        return discarding;
    }

    /**
     * Aborts the application of log entries from now on, because the database is closing.
     *
     * @param clientGraceNanos how long an interrupted client may take to release the write connection
     */
    public void end(long clientGraceNanos) {
        graceNanos = clientGraceNanos;
        ending = true;
    }

    public long graceNanos() {
        return graceNanos;
    }

    public boolean isEnding() {
        return ending;
    }
}
