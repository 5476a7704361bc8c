package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.StatementDemand;
import java.util.EnumSet;
import java.util.Set;

/**
 * The properties of an SQL statement, as determined by {@link StatementClassifier}.
 *
 * @param sql the SQL to run, which for a few statements is a rewrite of the client's SQL
 * @param functions the names of the functions that the statement calls, directly or through the schema
 * @param clockFreeFunctions the date functions that must not read the current time in this statement, as a mask of
 *     {@link TimeFunction#bit}s
 * @param rowid its effect on {@code last_insert_rowid()}
 */
public record StatementTraits(
        Role role,
        String sql,
        Set<Effect> effects,
        Set<String> functions,
        int clockFreeFunctions,
        Rowid rowid,
        StatementDemand demand) {
    /** The statement that releases free pages. It runs in place of a {@code VACUUM} that cannot rebuild the file. */
    public static final String INCREMENTAL_VACUUM = "PRAGMA incremental_vacuum";

    /** The kind of statement, which determines how it is run. */
    public enum Role {
        QUERY,
        WRITE,
        /** {@code SAVEPOINT}, {@code RELEASE} or {@code ROLLBACK TO}: runs like a write, but is not itself a change. */
        SAVEPOINT,
        /** A pragma that changes a setting of the connection. */
        SETTING,
        VACUUM,
        /** An empty statement or an ignored pragma. */
        NOTHING
    }

    /** Something that a statement may do. */
    enum Effect {
        COUNTS_CHANGES,
        FAILS_HALFWAY,
        CHANGES_SCHEMA,
        EDITS_SCHEMA,
        ANALYZES,
        EDITS_STATISTICS,
        WRITES_AS_QUERY,
        DEFERS_CONSTRAINTS,
        CREATES_VIRTUAL_TABLE,
        WRITES_VIRTUAL_TABLE,
        CONFIGURES_FULL_TEXT,
        WRITES_TEMP,
        LITERAL_ROWS
    }

    /** A statement's effect on {@code last_insert_rowid()}. */
    public enum Rowid {
        STAYS,
        /** The statement sets {@code last_insert_rowid()} whenever it changes a row, as a plain INSERT does. */
        SET,
        DEPENDS
    }

    public static StatementTraits of(Role role, String sql) {
        return of(role, sql, Set.of());
    }

    static StatementTraits of(Role role, String sql, Set<Effect> effects) {
        return new StatementTraits(role, sql, effects, Set.of(), 0, Rowid.STAYS, StatementDemand.NONE);
    }

    /** Returns a copy of these traits with a different SQL string. */
    StatementTraits withSql(String text) {
        return new StatementTraits(role, text, effects, functions, clockFreeFunctions, rowid, demand);
    }

    /** Returns the traits of {@code text}, which has rows of literals where this {@code INSERT} has parameters. */
    StatementTraits withLiteralRows(String text) {
        Set<Effect> all = EnumSet.of(Effect.LITERAL_ROWS);
        all.addAll(effects);
        return new StatementTraits(role, text, all, functions, clockFreeFunctions, rowid, demand);
    }

    /** Returns whether the statement is an {@code INSERT} of literals, and thus has no parameters. */
    boolean hasLiteralRows() {
        return effects.contains(Effect.LITERAL_ROWS);
    }

    /**
     * Returns whether the statement reports a changed-row count, as {@code INSERT}, {@code UPDATE} and {@code DELETE}
     * do.
     */
    public boolean countsChanges() {
        return effects.contains(Effect.COUNTS_CHANGES);
    }

    /**
     * Returns whether the statement calls {@code last_insert_rowid()}, {@code changes()} or {@code total_changes()}.
     */
    public boolean readsSessionState() {
        return functions.contains("last_insert_rowid")
                || functions.contains("changes")
                || functions.contains("total_changes");
    }

    /** Returns whether the statement can fail and still keep earlier row changes, as with {@code OR FAIL}. */
    public boolean mayFailHalfway() {
        return effects.contains(Effect.FAILS_HALFWAY);
    }

    /** Returns whether the statement can change the meaning or the plan of later statements. */
    public boolean changesSchema() {
        return effects.contains(Effect.CHANGES_SCHEMA);
    }

    /**
     * Returns whether the statement writes to the schema table or sets its version directly, bypassing SQLite's checks.
     */
    public boolean editsSchema() {
        return effects.contains(Effect.EDITS_SCHEMA);
    }

    /** Returns whether the statement may run {@code ANALYZE}, which makes its connection use the new statistics. */
    public boolean analyzes() {
        return effects.contains(Effect.ANALYZES);
    }

    /**
     * Returns whether the statement may change the query planner's statistics, with {@code ANALYZE} or by writing to
     * their tables.
     */
    public boolean changesStatistics() {
        return analyzes() || effects.contains(Effect.EDITS_STATISTICS);
    }

    /** Returns whether the statement is one of the {@link WritingQueries}. */
    public boolean writesAsQuery() {
        return effects.contains(Effect.WRITES_AS_QUERY);
    }

    /** Returns whether the statement can cause constraints to be checked only at commit. */
    public boolean defersConstraints() {
        return effects.contains(Effect.DEFERS_CONSTRAINTS);
    }

    public boolean createsVirtualTable() {
        return effects.contains(Effect.CREATES_VIRTUAL_TABLE);
    }

    /** Returns whether the statement or one of its triggers writes to a virtual table. */
    public boolean writesVirtualTable() {
        return effects.contains(Effect.WRITES_VIRTUAL_TABLE);
    }

    /** Returns whether the statement may change the options of an FTS5 table. */
    public boolean configuresFullText() {
        return effects.contains(Effect.CONFIGURES_FULL_TEXT);
    }

    /** Returns whether the statement changes state that belongs to its connection: a setting or a TEMP object. */
    public boolean changesConnection() {
        return role == Role.SETTING || effects.contains(Effect.WRITES_TEMP);
    }

    /** Returns whether this is the pragma with the lower-case name {@code name}. */
    public boolean isPragma(String name) {
        Pragma pragma = Pragma.of(sql);
        return pragma != null && pragma.name().equals(name);
    }

    /**
     * Returns whether preparing the statement already has side effects, so that it must not be prepared just to
     * describe it.
     */
    boolean runsWhenPrepared() {
        return role != Role.QUERY && Pragma.isPragma(sql);
    }
}
