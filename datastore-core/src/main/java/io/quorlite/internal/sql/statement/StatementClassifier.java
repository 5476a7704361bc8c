package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.function.TimeFunction;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.internal.sql.statement.StatementTraits.Rowid;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Determines the traits of statements, and rejects those that cannot be replicated deterministically. Results are
 * cached by SQL string until the schema changes. Belongs to one connection; not thread-safe.
 */
final class StatementClassifier {
    /** The statement that runs in place of {@code VACUUM}, which could renumber rowids differently on each member. */
    static final String VACUUM = "PRAGMA incremental_vacuum";

    /**
     * The total memory for the values that one statement computes at the same time. Dividing it by the number of such
     * values gives the size limit of each, which is never below {@link #VALUE_BYTES_MIN}.
     */
    private static final int COMPUTED_BYTES_MAX = 512 << 20;

    private static final int VALUE_BYTES_MIN = 256 << 10;

    private static final int TEXTS_MAX = 256;
    private static final int TEXT_LENGTH_MAX = 16 << 10;

    private static final Set<String> ROW_VERBS = Set.of("INSERT", "REPLACE", "UPDATE", "DELETE", "WITH");

    /** Functions whose result depends on the SQLite build or on the connection. */
    private static final List<String> LOCAL_FUNCTIONS = List.of(
            "total_changes",
            "sqlite_version",
            "sqlite_source_id",
            "sqlite_compileoption_get",
            "sqlite_compileoption_used",
            "fts5_source_id");

    private static final Map<String, String> REFUSED_FUNCTIONS = Map.of(
            "sqlite_attach", "ATTACH is not replicated; open the other database by its own JDBC URL",
            "sqlite_detach", "DETACH is not replicated; open the other database by its own JDBC URL",
            "load_extension",
                    "load_extension() is not supported, because every member would need the same native library",
            "fts3_tokenizer",
                    "fts3_tokenizer() is not supported, because it accesses native code outside the database;"
                            + " use SQLite's built-in tokenizers");

    private final Connection connection;

    private final Map<String, StatementTraits> cache = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, StatementTraits> eldest) {
            return size() > TEXTS_MAX;
        }
    };

    StatementClassifier(Connection connection) {
        this.connection = connection;
    }

    /** Returns whether the traits of {@code sql} are cached. */
    boolean isCached(String sql) {
        return cache.containsKey(sql);
    }

    /** Clears the cache, because a schema change can change what statements do. */
    void schemaChanged() {
        cache.clear();
    }

    /**
     * Returns the traits of a statement.
     *
     * @param sql a single statement
     * @throws SqlFailure if SQLite cannot prepare it, or a replicated database does not support it
     */
    StatementTraits traits(String sql) throws SqlFailure {
        StatementTraits traits = cache.get(sql);
        if (traits == null) {
            traits = classified(sql);
            if (sql.length() <= TEXT_LENGTH_MAX) {
                cache.put(sql, traits);
            }
        }
        return traits;
    }

    private StatementTraits classified(String sql) throws SqlFailure {
        List<String> words = SqlTokens.first(sql, 4);
        if (words.isEmpty() || words.get(0).equals(";")) {
            return StatementTraits.of(Role.NOTHING, sql);
        }
        ReservedNames.reject(sql);
        if (words.get(0).equalsIgnoreCase("ANALYZE") && analyzesAllTables(words)) {
            return StatementTraits.of(Role.ANALYZE_ALL, sql);
        }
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
            StatementTraits traits = classified(sql, verb, StatementAnalysis.of(connection, sql));
            if (traits.changesSchema()) {
                ShadowTables.rejectChange(connection, sql);
            }
            if (traits.writesVirtualTable()) {
                ShadowTables.rejectAttachments(connection);
            }
            return traits.role() == Role.QUERY ? hideReservedNames(sql, traits) : traits;
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    /**
     * Returns the traits with the query rewritten so that it does not see Quorlite's internal tables in SQLite's schema
     * tables. Keeps the original query if the rewritten one is invalid, for example because it selects a rowid, which
     * the filtering views lack.
     */
    private StatementTraits hideReservedNames(String sql, StatementTraits traits) {
        String shown = ReservedNames.rewrite(sql);
        if (shown.equals(sql)) {
            return traits;
        }
        try (PreparedStatement prepared = connection.prepareStatement(shown)) {
            return traits.withSql(shown);
        } catch (SQLException e) {
            return traits;
        }
    }

    private static boolean analyzesAllTables(List<String> words) {
        return words.size() == 1
                || words.get(1).equals(";")
                || words.size() == 2 && SqlTokens.unquoted(words.get(1)).equalsIgnoreCase("main");
    }

    private StatementTraits classified(String sql, Pragma pragma) throws SqlFailure, SQLException {
        return switch (pragma.handling()) {
            case READ ->
                StatementTraits.of(
                        Role.QUERY, pragma.argument() == null ? ReservedNames.rewrite(sql, pragma.name()) : sql);
            case WRITE ->
                new StatementTraits(
                        Role.WRITE,
                        sql,
                        false,
                        0,
                        false,
                        Rowid.STAYS,
                        false,
                        false,
                        pragma.defersConstraints(),
                        false,
                        StatementLimits.VALUE_BYTES_MAX);
            case NOTHING -> StatementTraits.of(Role.NOTHING, sql);
            case SETTING -> {
                String query = "PRAGMA " + pragma.name();
                if (!pragma.isIgnoredSetting() && !pragma.matches(queryValue(query))) {
                    throw pragma.refusal();
                }
                // Only journal_mode returns its value when it is assigned.
                yield StatementTraits.of(pragma.name().equals("journal_mode") ? Role.QUERY : Role.NOTHING, query);
            }
        };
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

    private static StatementTraits classified(String sql, String verb, StatementAnalysis program) throws SqlFailure {
        refuse(program);
        if (program.isVacuum()) {
            return StatementTraits.of(Role.WRITE, VACUUM);
        }
        Role transaction = program.transactionRole();
        if (transaction != null) {
            return StatementTraits.of(transaction, sql);
        }
        if (program.writesTemp() && !verb.equals("ALTER")) {
            // allow ALTER, whose bytecode always opens the temp schema to update references there
            throw SqlFailure.refused("temporary tables and other TEMP objects are not supported, because they are not"
                    + " replicated; use a regular table or a WITH clause");
        }
        String savepoint = program.savepoint();
        if (savepoint != null) {
            ReservedNames.rejectName(savepoint);
            return StatementTraits.of(Role.SAVEPOINT, sql);
        }
        if (program.writes()) {
            ReservedNames.rejectIncludingLiterals(sql);
            refuseLocalFunctions(program);
        }
        return new StatementTraits(
                program.writes() ? Role.WRITE : Role.QUERY,
                sql,
                program.writes() && ROW_VERBS.contains(verb),
                timeless(program),
                program.calls("last_insert_rowid") || program.calls("changes"),
                program.maySetRowid() ? Rowid.DEPENDS : program.setsRowid() ? Rowid.SET : Rowid.STAYS,
                program.mayFail(),
                program.changesSchema(),
                program.changesSchema() && sql.toUpperCase(Locale.ROOT).contains("DEFERRED"),
                program.writesVirtualTable(),
                Math.max(
                        VALUE_BYTES_MIN,
                        Math.min(
                                StatementLimits.VALUE_BYTES_MAX,
                                COMPUTED_BYTES_MAX / Math.max(1, program.computedValues()))));
    }

    private static void refuse(StatementAnalysis program) throws SqlFailure {
        if (program.isVacuumInto()) {
            throw SqlFailure.refused("VACUUM INTO is not supported, because it writes a file outside the database; use"
                    + " \"node-agent backup\"");
        }
        for (Map.Entry<String, String> refused : REFUSED_FUNCTIONS.entrySet()) {
            if (program.calls(refused.getKey())) {
                throw SqlFailure.refused(refused.getValue());
            }
        }
    }

    private static void refuseLocalFunctions(StatementAnalysis program) throws SqlFailure {
        for (String function : LOCAL_FUNCTIONS) {
            if (program.calls(function)) {
                throw SqlFailure.refused(function
                        + "() is not allowed in a write statement, because its result could differ between members");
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
