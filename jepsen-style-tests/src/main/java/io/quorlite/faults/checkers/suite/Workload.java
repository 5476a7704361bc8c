package io.quorlite.faults.checkers.suite;

import java.util.Locale;

/** The kinds of client load that a fault-injection run can generate. */
public enum Workload {
    /**
     * A workload of reads, writes and compare-and-sets by value of single keys under {@link CheckerSuite#REGISTERS}.
     */
    REGISTER,
    /** A workload that adds unique elements to sets, and reads entire sets. */
    SET,
    /** Jepsen's list-append workload: transactions that read lists and append unique elements to them. */
    APPEND,
    /** A workload that transfers money between accounts, whose total must stay constant. */
    BANK,
    /**
     * A workload that imitates kube-apiserver: optimistic updates by modification revision, and paginated lists at one
     * revision.
     */
    KUBERNETES,
    /** A workload that opens watches from past, current and future revisions, during compactions. */
    WATCH,
    /** A workload that grants leases and then renews them, revokes them or lets them expire. */
    LEASE,
    /** A workload that acquires, renews and releases locks. Each lock is a key that is attached to a lease. */
    LOCK,
    /** The {@link #REGISTER} workload during membership changes. */
    MEMBERSHIP,
    /** The {@link #APPEND} workload in an SQL database. */
    SQL_APPEND,
    /** The {@link #BANK} workload in an SQL database. */
    SQL_BANK,
    /** The {@link #REGISTER} workload in an SQL database. */
    SQL_REGISTER,
    /** A workload in which clients write and read while an operator restores backups and imports keys from etcd. */
    RESTORE,
    /**
     * The {@link #REGISTER} workload on nodes with small heaps, concurrent with transactions that have huge results and
     * with SQL that is designed to exhaust or crash a node.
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
