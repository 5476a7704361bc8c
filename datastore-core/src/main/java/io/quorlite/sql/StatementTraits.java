package io.quorlite.sql;

/**
 * What a statement does, as {@link StatementClassifier} knows it.
 *
 * @param sql what is to run; for a few statements it is not what was asked
 * @param counts whether it tells how many rows it changed: an {@code INSERT}, {@code UPDATE} or {@code DELETE}
 * @param timeless the functions that must not ask for the present in it, as {@link TimeFunction#bit}s
 * @param asksSession whether {@code last_insert_rowid()} or {@code changes()} are in it
 * @param rowid what it does to the answer of {@code last_insert_rowid()}
 * @param mayFailHalfway whether a constraint may leave rows behind: {@code OR FAIL} and its like
 * @param changesSchema whether statements may mean something else afterwards, or run in another way
 * @param defersConstraints whether from it on constraints may be checked by the commit alone
 * @param writesVirtualTable whether the statement or one of its triggers writes to a virtual table
 * @param valueBytesMax the limit for one value or row when a client runs the statement. SQLite cannot be interrupted between two expressions, so
 *     only this limit bounds the memory of a statement with many of them
 */
record StatementTraits(
        Role role,
        String sql,
        boolean counts,
        int timeless,
        boolean asksSession,
        Rowid rowid,
        boolean mayFailHalfway,
        boolean changesSchema,
        boolean defersConstraints,
        boolean writesVirtualTable,
        int valueBytesMax) {
    /** What becomes of it. */
    enum Role {
        QUERY,
        WRITE,
        /** {@code SAVEPOINT}, {@code RELEASE}, {@code ROLLBACK TO}: part of a transaction, without a change of its own. */
        SAVEPOINT,
        /** {@code ANALYZE} without a name, which goes through the tables in an order that a restart changes. */
        ANALYZE_ALL,
        BEGIN,
        COMMIT,
        ROLLBACK,
        /** Has nothing to do. */
        NOTHING
    }

    /** What becomes of {@code last_insert_rowid()}. */
    enum Rowid {
        STAYS,
        /** It says a row of this statement's where that changed one. */
        SET,
        DEPENDS
    }

    static StatementTraits of(Role role, String sql) {
        return new StatementTraits(
                role, sql, false, 0, false, Rowid.STAYS, false, false, false, false, SqlWriter.VALUE_BYTES_MAX);
    }

    /** The same about another text. */
    StatementTraits as(String text) {
        return new StatementTraits(
                role,
                text,
                counts,
                timeless,
                asksSession,
                rowid,
                mayFailHalfway,
                changesSchema,
                defersConstraints,
                writesVirtualTable,
                valueBytesMax);
    }

    /** Whether SQLite does it, or a part of it, already when it prepares it: then it must not be prepared for a look at it. */
    boolean isDoneWhenPrepared() {
        return role == Role.WRITE && Pragma.isOne(sql);
    }

    /** Whether all members run it. */
    boolean isReplicated() {
        return role == Role.WRITE || role == Role.SAVEPOINT;
    }
}
