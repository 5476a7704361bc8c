package io.quorlite.faults.checkers.suite;

import java.util.Locale;

/** What the processes of a run do. */
public enum Workload {
    /** Reads, writes and compare-and-sets by value of single keys under {@link CheckerSuite#REGISTERS}. */
    REGISTER,
    /** Unique elements added to sets, which are read whole. */
    SET,
    /** Transactions over lists. */
    APPEND,
    /** Transfers between accounts. */
    BANK,
    /** Optimistic updates by modification revision, and lists in pages at one revision. */
    KUBERNETES,
    /** Watches from the past, now and the future, with compactions under way. */
    WATCH,
    /** Leases granted, renewed, revoked and left to end. */
    LEASE,
    /** Locks that hang on leases. */
    LOCK,
    /** As {@link #REGISTER}, while members go and come. */
    MEMBERSHIP,
    /** As {@link #APPEND}, in an SQL database. */
    SQL_APPEND,
    /** As {@link #BANK}, in an SQL database. */
    SQL_BANK,
    /** As {@link #REGISTER}, in an SQL database. */
    SQL_REGISTER,
    /** Writes and reads while an operator restores backups and imports keys. */
    RESTORE,
    /** As {@link #REGISTER}, on small heaps, beside transactions with huge results and hostile SQL. */
    HOSTILE;

    /** Whether it is the SQL databases that are tried, and the keys beside them. */
    public boolean isSql() {
        return this == SQL_APPEND || this == SQL_BANK || this == SQL_REGISTER;
    }

    /** The workload's name on a command line. */
    public String argument() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
