package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code PRAGMA} statement. SQLite executes many pragmas while preparing them, so they are classified by name
 * before SQLite sees them.
 *
 * @param name the name in lower case
 * @param argument the argument without quotes; null if there is none
 */
record Pragma(String name, @Nullable String argument) {
    /** How a pragma is handled. */
    enum Handling {
        /** The pragma only reads, and runs as a query on any connection. */
        READ,
        /** The pragma changes the database, and is replicated like any write. */
        WRITE,
        /** The pragma is accepted but ignored, because it only tunes performance or lock waits. */
        NOTHING,
        /**
         * The pragma assigns a setting that must be the same on all members. It is ignored if it would change nothing,
         * and otherwise rejected.
         */
        SETTING
    }

    private static final int TOKENS_MAX = 8;

    private static final Set<String> READS = Set.of(
            "application_id",
            "collation_list",
            "compile_options",
            "data_version",
            "database_list",
            "foreign_key_check",
            "foreign_key_list",
            "freelist_count",
            "function_list",
            "index_info",
            "index_list",
            "index_xinfo",
            "integrity_check",
            "module_list",
            "page_count",
            "pragma_list",
            "quick_check",
            "schema_version",
            "table_info",
            "table_list",
            "table_xinfo",
            "user_version");

    private static final Set<String> WRITES = Set.of("application_id", "defer_foreign_keys", "user_version");

    /**
     * Pragmas that are accepted but have no effect. Lock timeouts are irrelevant, because clients never wait for
     * SQLite's locks. Each member chooses its own performance settings. {@code PRAGMA optimize} is ignored too; clients
     * should run ANALYZE instead.
     */
    private static final Set<String> IGNORED = Set.of(
            "analysis_limit",
            "busy_timeout",
            "cache_size",
            "cache_spill",
            "checkpoint_fullfsync",
            "fullfsync",
            "journal_size_limit",
            "mmap_size",
            "optimize",
            "soft_heap_limit",
            "temp_store",
            "threads",
            "wal_autocheckpoint");

    /** Settings that affect the results or plans of statements, and so must be the same on every member. */
    private static final Set<String> SETTINGS = Set.of(
            "auto_vacuum",
            "automatic_index",
            "encoding",
            "foreign_keys",
            "ignore_check_constraints",
            "journal_mode",
            "legacy_alter_table",
            "locking_mode",
            "page_size",
            "read_uncommitted",
            "recursive_triggers",
            "reverse_unordered_selects",
            "secure_delete",
            "synchronous",
            "trusted_schema",
            "writable_schema");

    /**
     * Settings that a client may assign any value, without effect. Either SQLite ignores them for an existing database
     * (such as {@code page_size}), or replication makes them irrelevant (such as {@code synchronous}).
     */
    private static final Set<String> IGNORED_SETTINGS =
            Set.of("auto_vacuum", "encoding", "journal_mode", "locking_mode", "page_size", "synchronous");

    /** Keyword arguments, mapped to the numbers that SQLite reports for them. */
    private static final Map<String, String> NUMBERS = Map.ofEntries(
            Map.entry("on", "1"),
            Map.entry("true", "1"),
            Map.entry("yes", "1"),
            Map.entry("normal", "1"),
            Map.entry("off", "0"),
            Map.entry("false", "0"),
            Map.entry("no", "0"),
            Map.entry("none", "0"),
            Map.entry("default", "0"),
            Map.entry("full", "2"),
            Map.entry("incremental", "2"),
            Map.entry("memory", "2"),
            Map.entry("extra", "3"));

    static boolean isPragma(String sql) {
        SqlTokens tokens = new SqlTokens(sql);
        return tokens.next() && tokens.word().equals("PRAGMA");
    }

    /** Parses {@code sql}, or returns null if it is not a {@code PRAGMA}. */
    static @Nullable Pragma of(String sql) {
        if (!isPragma(sql)) {
            return null;
        }
        List<String> tokens = SqlTokens.first(sql, TOKENS_MAX);
        int name = tokens.size() > 2 && tokens.get(2).equals(".") ? 3 : 1;
        if (name >= tokens.size()) {
            return new Pragma("", null);
        }
        int argument = name + 2; // after "=" or "("
        boolean signed = argument < tokens.size() && "+-".contains(tokens.get(argument));
        String sign = signed && tokens.get(argument).equals("-") ? "-" : "";
        int value = signed ? argument + 1 : argument;
        return new Pragma(
                SqlTokens.unquoted(tokens.get(name)).toLowerCase(Locale.ROOT),
                value < tokens.size() ? sign + SqlTokens.unquoted(tokens.get(value)) : null);
    }

    /**
     * Returns how this pragma is handled.
     *
     * @throws SqlFailure if a replicated database does not support it
     */
    Handling handling() throws SqlFailure {
        if (IGNORED.contains(name)) {
            return argument != null || name.equals("optimize") ? Handling.NOTHING : Handling.READ;
        }
        if (argument != null && WRITES.contains(name)) {
            return Handling.WRITE;
        }
        if (argument == null && SETTINGS.contains(name) || READS.contains(name) && !name.equals("schema_version")) {
            return Handling.READ;
        }
        if (name.equals("schema_version") && argument == null) {
            return Handling.READ;
        }
        if (argument != null && SETTINGS.contains(name)) {
            return Handling.SETTING;
        }
        throw refusal();
    }

    /** Returns whether this pragma is ignored, whatever value it assigns. */
    boolean isIgnoredSetting() {
        return IGNORED_SETTINGS.contains(name);
    }

    /** Returns whether the argument equals {@code current}, the value that SQLite reports for this setting. */
    boolean matches(@Nullable Object current) {
        String wanted = String.valueOf(argument).toLowerCase(Locale.ROOT);
        String is = String.valueOf(current).toLowerCase(Locale.ROOT);
        return wanted.equals(is) || is.equals(NUMBERS.get(wanted));
    }

    boolean defersConstraints() {
        return name.equals("defer_foreign_keys");
    }

    SqlFailure refusal() {
        return SqlFailure.refused("PRAGMA " + name
                + " is not allowed here: the cluster manages SQLite's settings, which must be the same on"
                + " every member");
    }
}
