package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.function.TimeFunction;

/**
 * The properties of an SQL statement, as determined by {@link StatementClassifier}.
 *
 * @param sql the SQL to run, which for a few statements is a rewrite of the client's SQL
 * @param countsChanges whether the statement reports a changed-row count, as {@code INSERT}, {@code UPDATE} and
 *     {@code DELETE} do
 * @param clockFreeFunctions the date functions that must not read the current time in this statement, as a mask of
 *     {@link TimeFunction#bit}s
 * @param readsSessionState whether it calls {@code last_insert_rowid()} or {@code changes()}
 * @param rowid its effect on {@code last_insert_rowid()}
 * @param mayFailHalfway whether it can fail and still keep earlier row changes, as with {@code OR FAIL}
 * @param changesSchema whether it can change the meaning or the plan of later statements
 * @param defersConstraints whether it can cause constraints to be checked only at commit
 * @param writesVirtualTable whether the statement or one of its triggers writes to a virtual table
 * @param valueBytesMax the size limit for one value or row when a client runs the statement. This limit bounds the
 *     memory of a statement with many large expressions, which SQLite cannot interrupt between two expressions
 */
public record StatementTraits(
        Role role,
        String sql,
        boolean countsChanges,
        int clockFreeFunctions,
        boolean readsSessionState,
        Rowid rowid,
        boolean mayFailHalfway,
        boolean changesSchema,
        boolean defersConstraints,
        boolean writesVirtualTable,
        int valueBytesMax) {
    /** The kind of statement, which determines how it is run. */
    public enum Role {
        QUERY,
        WRITE,
        /**
         * {@code SAVEPOINT}, {@code RELEASE} or {@code ROLLBACK TO}: replicated with its transaction, but not itself a
         * change.
         */
        SAVEPOINT,
        /**
         * An {@code ANALYZE} of all tables. It is run table by table in name order, because the order that SQLite would
         * choose can differ between members.
         */
        ANALYZE_ALL,
        BEGIN,
        COMMIT,
        ROLLBACK,
        /** An empty statement or an ignored pragma. */
        NOTHING
    }

    /** A statement's effect on {@code last_insert_rowid()}. */
    public enum Rowid {
        STAYS,
        /** The statement sets {@code last_insert_rowid()} whenever it changes a row, as a plain INSERT does. */
        SET,
        DEPENDS
    }

    public static StatementTraits of(Role role, String sql) {
        return new StatementTraits(
                role, sql, false, 0, false, Rowid.STAYS, false, false, false, false, StatementLimits.VALUE_BYTES_MAX);
    }

    /** Returns a copy of these traits with a different SQL string. */
    StatementTraits withSql(String text) {
        return new StatementTraits(
                role,
                text,
                countsChanges,
                clockFreeFunctions,
                readsSessionState,
                rowid,
                mayFailHalfway,
                changesSchema,
                defersConstraints,
                writesVirtualTable,
                valueBytesMax);
    }

    /**
     * Returns whether preparing the statement already has side effects, so that it must not be prepared just to
     * describe it.
     */
    boolean runsWhenPrepared() {
        return role == Role.WRITE && Pragma.isPragma(sql);
    }

    /** Returns whether the statement goes into the log and runs on all members. */
    public boolean isReplicated() {
        return role == Role.WRITE || role == Role.SAVEPOINT;
    }
}
