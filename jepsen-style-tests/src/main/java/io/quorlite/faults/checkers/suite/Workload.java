package io.quorlite.faults.checkers.suite;

import java.util.Locale;

/** The kinds of client load that a run can generate. */
public enum Workload {
    /** Reads, writes and compare-and-sets by value of single keys under {@link CheckerSuite#REGISTERS}. */
    REGISTER,
    /** Additions of unique elements to sets, and reads of whole sets. */
    SET,
    /** Transactions over lists. */
    APPEND,
    /** Transfers between accounts. */
    BANK,
    /** Optimistic updates by modification revision, and paginated lists at one revision. */
    KUBERNETES,
    /** Watches from past, current and future revisions, during compactions. */
    WATCH,
    /** Leases that are granted, renewed, revoked or left to expire. */
    LEASE,
    /** Locks that are attached to leases. */
    LOCK,
    /** The {@link #REGISTER} workload during membership changes. */
    MEMBERSHIP,
    /** The {@link #APPEND} workload in an SQL database. */
    SQL_APPEND,
    /** The {@link #BANK} workload in an SQL database. */
    SQL_BANK,
    /** The {@link #REGISTER} workload in an SQL database. */
    SQL_REGISTER,
    /** Writes and reads while an operator restores backups and imports keys. */
    RESTORE,
    /**
     * The {@link #REGISTER} workload on small heaps, concurrent with transactions that have huge results and with
     * hostile SQL.
     */
    HOSTILE;

    /** Returns whether this is one of the workloads that keep their data in an SQL database. */
    public boolean isSql() {
        return this == SQL_APPEND || this == SQL_BANK || this == SQL_REGISTER;
    }

    /** Returns the workload's name on the command line. */
    public String argument() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
