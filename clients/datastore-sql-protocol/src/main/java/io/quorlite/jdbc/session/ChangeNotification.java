package io.quorlite.jdbc.session;

import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * A notice that one or more commits have changed an SQL database, and are readable on the member that sends the notice.
 *
 * @param position the Raft log index of the newest commit that the member has applied to the database, or 0
 * @param all whether anything may have changed, as in a listener's first notification and after DDL, a snapshot or a
 *     restore
 * @param tables the tables and views that may have changed, in lower case; empty if {@code all} is set
 */
public record ChangeNotification(long position, boolean all, Set<String> tables) {
    public ChangeNotification {
        tables = Collections.unmodifiableSet(new TreeSet<>(tables));
    }

    /** Returns whether a table or view may have changed. The name is case-insensitive. */
    public boolean affects(String table) {
        return all || tables.contains(table.toLowerCase(Locale.ROOT));
    }
}
