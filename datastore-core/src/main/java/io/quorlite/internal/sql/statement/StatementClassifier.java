package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.function.TimeFunction;
import io.quorlite.internal.sql.statement.StatementTraits.Effect;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.internal.sql.statement.StatementTraits.Rowid;
import io.quorlite.jdbc.session.internal.ConstantInsert;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines the traits of statements, and rejects those that would reach beyond the database. Results are cached by
 * SQL string until the schema changes. Belongs to one connection; not thread-safe.
 */
final class StatementClassifier {

    private static final int ALTER_COLUMN_TOKENS_MAX = 9; // the tokens in: ALTER TABLE main.t ALTER COLUMN c TO

    private static final int TEXTS_MAX = 256;
    private static final int TEXT_LENGTH_MAX = 16 << 10;

    private static final Set<String> ROW_VERBS = Set.of("INSERT", "REPLACE", "UPDATE", "DELETE", "WITH");

    private static final String TRIGGERS_ON_STATISTICS =
            "SELECT EXISTS(SELECT 1 FROM (SELECT type, sql FROM main.sqlite_schema"
                    + " UNION ALL SELECT type, sql FROM temp.sqlite_schema) WHERE type = 'trigger' AND instr(lower(sql), 'sqlite_stat'))";

    private static final Map<String, String> REFUSED_FUNCTIONS = Map.of(
            "sqlite_attach", "ATTACH is not replicated; open the other database by its own JDBC URL",
            "sqlite_detach", "DETACH is not replicated; open the other database by its own JDBC URL",
            "load_extension", "load_extension() is not supported, because it would run native code from the host",
            "fts3_tokenizer",
                    "fts3_tokenizer() is not supported, because it accesses native code outside the database;"
                            + " use SQLite's built-in tokenizers");

    private final Connection connection;
    private final RepeatedArguments repeatedArguments;

    /** Whether the connection belongs to one session, so that its settings may differ from the defaults. */
    private boolean dedicated;

    /** Whether the current schema has passed {@link Fts5Guard#rejectForeignVocabularies}. */
    private boolean vocabulariesChecked;

    private final Map<String, StatementTraits> cache = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, StatementTraits> eldest) {
            return size() > TEXTS_MAX;
        }
    };

    private WeakReference<StatementTraits> lastLong = new WeakReference<>(null);

    StatementClassifier(Connection connection) {
        this.connection = connection;
        this.repeatedArguments = new RepeatedArguments(connection);
    }

    /** Notes that the connection now belongs to one session. */
    void dedicate() {
        dedicated = true;
        cache.clear();
        lastLong.clear();
    }

    /** Returns whether the traits of {@code sql} are cached. */
    boolean isCached(String sql) {
        return cache.containsKey(sql);
    }

    /** Clears the cache, because a schema change can change what statements do. */
    void schemaChanged() {
        vocabulariesChecked = false;
        repeatedArguments.schemaChanged();
        cache.clear();
        lastLong.clear();
    }

    /**
     * Returns the traits of a statement.
     *
     * @param sql a single statement
     * @throws SqlFailure if SQLite cannot prepare it, or a replicated database does not support it
     */
    StatementTraits traits(String sql) throws SqlFailure {
        if (sql.length() > TEXT_LENGTH_MAX) {
            return ofLongText(sql);
        }
        StatementTraits traits = cache.get(sql);
        if (traits == null) {
            traits = ofLiteralRows(sql);
            traits = traits == null ? classified(sql) : traits;
            cache.put(sql, traits);
        }
        return traits;
    }

    /** A statement's traits are needed twice in a row, and a long statement takes long to classify. */
    private StatementTraits ofLongText(String sql) throws SqlFailure {
        StatementTraits traits = lastLong.get();
        if (traits == null || !traits.sql().equals(sql)) {
            traits = ofLiteralRows(sql);
            traits = traits == null ? classified(sql) : traits;
            lastLong = new WeakReference<>(traits);
        }
        return traits;
    }

    /**
     * Returns the traits of an {@code INSERT} of literals into an ordinary table, or null for any other statement. They
     * are those of the same statement with parameters, which the cache has.
     */
    private @Nullable StatementTraits ofLiteralRows(String sql) throws SqlFailure {
        ConstantInsert insert = ConstantInsert.parse(sql);
        if (insert == null
                || !insert.literal()
                || insert.table().toLowerCase(Locale.ROOT).startsWith("sqlite_")) {
            return null;
        }
        ReservedNames.rejectIncludingLiterals(sql);
        try {
            StatementTraits template = traits(insert.template(sql));
            return template.writesVirtualTable() ? null : template.withLiteralRows(sql);
        } catch (SqlFailure e) {
            return null; // the statement itself may have an earlier error
        }
    }

    private StatementTraits classified(String sql) throws SqlFailure {
        List<String> words = SqlTokens.first(sql, 4);
        if (words.isEmpty() || words.get(0).equals(";")) {
            return StatementTraits.of(Role.NOTHING, sql);
        }
        ReservedNames.reject(sql);

        try {
            StackGuard.rejectTooDeep(connection, sql);
            Pragma pragma = Pragma.of(sql);
            if (pragma != null) {
                return classified(sql, pragma);
            }
            if (words.get(0).equalsIgnoreCase("EXPLAIN")) {
                return explaining(sql, words);
            }
            String verb = words.get(0).toUpperCase(Locale.ROOT);
            StatementAnalysis program = StatementAnalysis.of(connection, sql);
            StatementTraits traits = classified(sql, verb, program);
            FullTextGuard.check(connection, sql, program, traits.editsSchema());
            if (!vocabulariesChecked
                    && (program.writesVirtualTable() || !program.virtualTables().isEmpty())) {
                Fts5Guard.rejectForeignVocabularies(connection);
                vocabulariesChecked = true;
            }
            if (traits.changesSchema()) {
                ShadowTables.rejectChange(connection, sql);
            }
            if (traits.writesVirtualTable()) {
                ShadowTables.rejectAttachments(connection);
            }
            return traits.role() == Role.QUERY ? hideReservedNames(sql, traits) : traits;
        } catch (SQLException e) {
            throw explained(sql, SqliteError.of(e));
        }
    }

    /**
     * Adds advice on what to use instead to the syntax error that SQLite reports for libSQL's {@code ALTER TABLE t
     * ALTER COLUMN c TO definition}. Returns other errors unchanged.
     */
    private static SqlFailure explained(String sql, SqliteError error) {
        List<String> words = SqlTokens.first(sql, ALTER_COLUMN_TOKENS_MAX).stream()
                .map(word -> word.toUpperCase(Locale.ROOT))
                .toList();
        int alter = words.lastIndexOf("ALTER");
        if (!error.message().endsWith("syntax error")
                || !words.get(0).equals("ALTER")
                || alter == 0
                || words.lastIndexOf("TO") < alter) {
            return error.failure();
        }
        return SqlFailure.ofStatement(
                error.code(),
                error.message() + ". ALTER COLUMN ... TO is an extension of libSQL, and Quorlite runs SQLite. Use"
                        + " ALTER COLUMN ... SET NOT NULL or DROP NOT NULL, or else rebuild the table. With drizzle-kit,"
                        + " generate the migration with dialect \"sqlite\" instead of \"turso\"");
    }

    /**
     * Returns the traits with the query rewritten so that it does not see Quorlite's internal tables in SQLite's schema
     * tables. Keeps the original query if no rewritten one is valid.
     */
    private StatementTraits hideReservedNames(String sql, StatementTraits traits) {
        String withViews = ReservedNames.rewrite(sql);
        if (!withViews.equals(sql) && isValid(withViews)) {
            return traits.withSql(withViews);
        }
        String withJoins = ReservedNames.rewriteKeepingRowids(sql);
        return !withJoins.equals(sql) && isValid(withJoins) ? traits.withSql(withJoins) : traits;
    }

    private boolean isValid(String sql) {
        try (PreparedStatement prepared = connection.prepareStatement(sql)) {
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private StatementTraits classified(String sql, Pragma pragma) throws SqlFailure, SQLException {
        if (pragma.name().equals("wal_checkpoint")) { // ignored: each member checkpoints its WAL automatically
            return StatementTraits.of(Role.QUERY, "SELECT 0 AS busy, 0 AS log, 0 AS checkpointed");
        }
        if (pragma.argument() == null && Pragma.REPORTED.containsKey(pragma.name())) {
            return StatementTraits.of(
                    Role.QUERY, "SELECT " + Pragma.REPORTED.get(pragma.name()) + " AS " + pragma.name());
        }
        if (pragma.name().equals("integrity_check")
                || pragma.name().equals("quick_check")
                || pragma.name().equals("schema_version") && pragma.argument() != null) {
            FullTextGuard.rejectTables(connection); // these pragmas make SQLite check the full-text indexes
            Fts5Guard.rejectForeignVocabularies(connection);
        }
        if (DatabaseForeignKeys.includes(pragma)) {
            return DatabaseForeignKeys.traits(pragma);
        }
        if (pragma.name().equals(DatabaseDates.PRAGMA) || pragma.name().equals(DatabaseDates.DUMP_PRAGMA)) {
            return DatabaseDates.traits(pragma);
        }
        return switch (pragma.handling()) {
            case READ ->
                StatementTraits.of(
                        Role.QUERY, pragma.argument() == null ? ReservedNames.rewrite(sql, pragma.name()) : sql);
            case WRITE -> writingPragma(sql, pragma);
            case CONNECTION_SETTING ->
                StatementTraits.of(dedicated || !pragma.restoresDefault() ? Role.SETTING : Role.NOTHING, sql);
            case NOTHING -> ignoredPragma(pragma);
            case FIXED_SETTING -> {
                if (!pragma.isIgnoredSetting() && !pragma.matches(queryValue("PRAGMA " + pragma.name()))) {
                    throw pragma.refusal();
                }
                yield ignoredPragma(pragma);
            }
        };
    }

    private static StatementTraits ignoredPragma(Pragma pragma) {
        String query = pragma.resultQuery();
        return query == null
                ? StatementTraits.of(Role.NOTHING, "PRAGMA " + pragma.name())
                : StatementTraits.of(Role.QUERY, query);
    }

    private static StatementTraits writingPragma(String sql, Pragma pragma) throws SqlFailure {
        // The schema version must not wrap around: connections use it to detect a schema change, and 0 marks a new
        // file.
        if (pragma.name().equals("schema_version")
                && !String.valueOf(pragma.argument()).matches("[0-9]{1,9}")) {
            throw SqlFailure.refused(
                    "PRAGMA schema_version needs a number from 0 to 999999999, but got " + pragma.argument());
        }
        // By default, PRAGMA optimize considers only the tables that its own connection has queried, but queries run on
        // other connections.
        boolean optimizesAll = pragma.name().equals("optimize") && pragma.argument() == null;
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        addIf(effects, Effect.DEFERS_CONSTRAINTS, pragma.defersConstraints());
        addIf(effects, Effect.EDITS_SCHEMA, pragma.name().equals("schema_version"));
        addIf(effects, Effect.ANALYZES, pragma.name().equals("optimize"));
        return StatementTraits.of(Role.WRITE, optimizesAll ? "PRAGMA optimize = 0x10012" : sql, effects);
    }

    private Object queryValue(String query) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query);
                ResultSet row = statement.executeQuery()) {
            return row.next() ? row.getString(1) : "";
        }
    }

    /** Classifies an {@code EXPLAIN} statement. Rejects it for a {@code PRAGMA}, which SQLite would execute anyway. */
    private static StatementTraits explaining(String sql, List<String> words) throws SqlFailure {
        int explained = words.size() > 1 && words.get(1).equalsIgnoreCase("QUERY") ? 3 : 1;
        if (words.size() > explained && words.get(explained).equalsIgnoreCase("PRAGMA")) {
            throw SqlFailure.refused("EXPLAIN PRAGMA is not supported, because SQLite would execute the PRAGMA");
        }
        return StatementTraits.of(Role.QUERY, sql);
    }

    private StatementTraits classified(String sql, String verb, StatementAnalysis program)
            throws SqlFailure, SQLException {
        refuse(program);
        if (program.isVacuum()) {
            return StatementTraits.of(Role.VACUUM, sql);
        }
        if (program.controlsTransaction()) {
            return StatementTraits.of(Role.NOTHING, sql); // the session handles these statements itself
        }
        String savepoint = program.savepoint();
        if (savepoint != null) {
            ReservedNames.rejectName(savepoint);
            return StatementTraits.of(Role.SAVEPOINT, sql);
        }
        if (ROW_VERBS.contains(verb) && program.writesSchemaTable() && program.writesTemp()) {
            throw SqlFailure.refused(
                    "cannot edit sqlite_temp_schema, because it also defines Quorlite's internal objects;"
                            + " use DROP and CREATE instead");
        }
        boolean writes = program.writes() || program.writesTemp();
        if (writes) {
            ReservedNames.rejectIncludingLiterals(sql);
        }
        Set<Effect> effects = writes ? effects(sql, verb, program) : EnumSet.noneOf(Effect.class);
        addIf(effects, Effect.ANALYZES, writes && program.analyzes() || WritingQueries.analyzes(connection, program));
        addIf(effects, Effect.WRITES_VIRTUAL_TABLE, WritingQueries.optimizesIndex(program));
        addIf(effects, Effect.EDITS_STATISTICS, writes && mayEditStatistics(sql, program));
        addIf(effects, Effect.CONFIGURES_FULL_TEXT, writes && Fts5Guard.mayConfigure(connection, sql, program));
        if (!writes && !effects.isEmpty()) {
            if (!SqlText.namesOptimize(sql)) { // a follower would miss the write, and not forward it to the leader
                throw SqlFailure.refused("the query writes to the database through a view that uses optimize() or"
                        + " pragma_optimize, which is not supported; run the view's SELECT directly");
            }
            effects.add(Effect.WRITES_AS_QUERY);
        }
        return new StatementTraits(
                writes || !effects.isEmpty() ? Role.WRITE : Role.QUERY,
                sql,
                effects,
                program.calledFunctions(),
                timeless(program),
                program.maySetRowid() ? Rowid.DEPENDS : program.setsRowid() ? Rowid.SET : Rowid.STAYS,
                program.demand(repeatedArguments.of(sql, program)));
    }

    private boolean mayEditStatistics(String sql, StatementAnalysis program) throws SQLException {
        return sql.toLowerCase(Locale.ROOT).contains("sqlite_stat")
                || program.hasTriggers() && queryValue(TRIGGERS_ON_STATISTICS).equals("1");
    }

    private static Set<Effect> effects(String sql, String verb, StatementAnalysis program) {
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        boolean changesRows = ROW_VERBS.contains(verb);
        addIf(effects, Effect.COUNTS_CHANGES, changesRows);
        addIf(effects, Effect.FAILS_HALFWAY, program.mayFail());
        addIf(effects, Effect.CHANGES_SCHEMA, program.changesSchema());
        addIf(effects, Effect.EDITS_SCHEMA, changesRows && program.writesSchemaTable());
        addIf(
                effects,
                Effect.DEFERS_CONSTRAINTS,
                program.changesSchema() && sql.toUpperCase(Locale.ROOT).contains("DEFERRED"));
        addIf(effects, Effect.WRITES_VIRTUAL_TABLE, program.writesVirtualTable());
        addIf(effects, Effect.CREATES_VIRTUAL_TABLE, program.createsVirtualTable());
        // The bytecode of ALTER always opens the temp schema, to update references there.
        addIf(effects, Effect.WRITES_TEMP, program.writesTemp() && !verb.equals("ALTER"));
        return effects;
    }

    private static void addIf(Set<Effect> effects, Effect effect, boolean condition) {
        if (condition) {
            effects.add(effect);
        }
    }

    private static void refuse(StatementAnalysis program) throws SqlFailure {
        if (program.isVacuumInto()) {
            throw SqlFailure.refused("VACUUM INTO is not supported, because it writes a file outside the database; run:"
                    + " " + Step.of("backup create"));
        }
        for (Map.Entry<String, String> refused : REFUSED_FUNCTIONS.entrySet()) {
            if (program.calledFunctions().contains(refused.getKey())) {
                throw SqlFailure.refused(refused.getValue());
            }
        }
    }

    private static int timeless(StatementAnalysis program) {
        int timeless = 0;
        for (TimeFunction function : TimeFunction.values()) {
            timeless |= program.callsOnlyPure(function.sqlName()) ? function.bit() : 0;
        }
        return timeless;
    }
}
