package io.quorlite.internal.sql.function;

import java.util.Locale;

/** SQLite's date and time functions. */
public enum TimeFunction {
    DATE,
    TIME,
    DATETIME,
    JULIANDAY,
    UNIXEPOCH,
    STRFTIME,
    TIMEDIFF;

    /**
     * Returns this function's bit in a bit mask of date and time functions. Such masks are stored in the Raft log, so
     * the enum constants must not be reordered.
     */
    public int bit() {
        return 1 << ordinal();
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the index of the time value argument. The arguments after it are modifiers. */
    int timeArgument() {
        return this == STRFTIME ? 1 : 0;
    }
}
