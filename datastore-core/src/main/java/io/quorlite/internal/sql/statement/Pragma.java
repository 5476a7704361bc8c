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
        /** The pragma changes the database, like any write. */
        WRITE,
        /** The pragma is accepted but ignored, because it only tunes performance or lock waits. */
        NOTHING,
        /**
         * The pragma assigns a setting that Quorlite manages. It is ignored if that is harmless or changes nothing, and
         * otherwise rejected.
         */
        FIXED_SETTING,
        /** The pragma assigns a setting of the client's connection. */
        CONNECTION_SETTING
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
            "table_info",
            "table_list",
            "table_xinfo",
            "user_version");

    private static final Set<String> WRITES =
            Set.of("application_id", "defer_foreign_keys", "schema_version", "user_version");

    /** Pragmas that write even without an argument. */
    private static final Set<String> COMMANDS = Set.of("incremental_vacuum", "optimize");

    /** The settings that a client may change for its own connection, with their defaults. */
    private static final Map<String, String> CONNECTION_SETTINGS = Map.of(
            "automatic_index",
            "1",
            "case_sensitive_like",
            "0",
            "cell_size_check",
            "0",
            "ignore_check_constraints",
            "0",
            "legacy_alter_table",
            "0",
            "recursive_triggers",
            "0",
            "reverse_unordered_selects",
            "0",
            "secure_delete",
            "0",
            "trusted_schema",
            "1",
            "writable_schema",
            "0");

    /**
     * Pragmas that are accepted but have no effect. Lock timeouts are irrelevant, because clients never wait for
     * SQLite's locks. Each member chooses its own performance settings.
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
            "soft_heap_limit",
            "temp_store",
            "threads",
            "wal_autocheckpoint");

    /** Settings that Quorlite manages. */
    private static final Set<String> SETTINGS = Set.of(
            "auto_vacuum",
            "count_changes",
            "empty_result_callbacks",
            "encoding",
            "foreign_keys",
            "full_column_names",
            "journal_mode",
            "locking_mode",
            "max_page_count",
            "page_size",
            "query_only",
            "read_uncommitted",
            "short_column_names",
            "synchronous");

    /**
     * Settings that a client may assign any value, without effect. Either SQLite ignores them for an existing database
     * (such as {@code page_size}), or replication makes them irrelevant (such as {@code synchronous}).
     */
    private static final Set<String> IGNORED_SETTINGS = Set.of(
            "auto_vacuum", "encoding", "journal_mode", "locking_mode", "page_size", "read_uncommitted", "synchronous");

    /** The numeric settings that SQLite returns when they are assigned, with the names of their result columns. */
    private static final Map<String, String> RETURNED_NUMBERS = Map.of(
            "analysis_limit", "analysis_limit",
            "busy_timeout", "timeout",
            "journal_size_limit", "journal_size_limit",
            "max_page_count", "max_page_count",
            "mmap_size", "mmap_size",
            "soft_heap_limit", "soft_heap_limit",
            "threads", "threads",
            "wal_autocheckpoint", "wal_autocheckpoint");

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
            Map.entry("reset", "0"),
            Map.entry("full", "2"),
            Map.entry("incremental", "2"),
            Map.entry("memory", "2"),
            Map.entry("extra", "3"));

    /** The values that clients read for ignored settings that differ between the read and write connections. */
    static final Map<String, Integer> REPORTED =
            Map.of("cache_size", -2000, "cache_spill", 1, "wal_autocheckpoint", 1000);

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
        int argument = name + 2; // the argument follows the name and a "=" or "("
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
        if (name.equals("shrink_memory")) {
            return Handling.NOTHING;
        }
        if (COMMANDS.contains(name) || argument != null && WRITES.contains(name)) {
            return Handling.WRITE;
        }
        if (IGNORED.contains(name)) {
            return argument == null ? Handling.READ : Handling.NOTHING;
        }
        if (CONNECTION_SETTINGS.containsKey(name)) {
            return argument == null ? Handling.READ : Handling.CONNECTION_SETTING;
        }
        if (SETTINGS.contains(name)) {
            return argument == null ? Handling.READ : Handling.FIXED_SETTING;
        }
        if (READS.contains(name) || WRITES.contains(name)) {
            return Handling.READ;
        }
        throw refusal();
    }

    /** Returns whether this pragma sets a setting of the connection to its default value. */
    boolean restoresDefault() {
        return matches(CONNECTION_SETTINGS.get(name));
    }

    /** Returns whether this pragma is ignored, whatever value it assigns. */
    boolean isIgnoredSetting() {
        return IGNORED_SETTINGS.contains(name);
    }

    /**
     * Returns a query that replaces this ignored assignment, or null if SQLite returns no row for the assignment. For
     * {@code journal_mode} and {@code locking_mode}, the query returns the actual mode. For a numeric setting, it
     * returns the assigned number, because the actual value may differ between the read and write connections, which
     * would make a transaction that writes later fail with a conflict.
     */
    @Nullable String resultQuery() {
        if (name.equals("journal_mode") || name.equals("locking_mode")) {
            return "PRAGMA " + name;
        }
        String column = RETURNED_NUMBERS.get(name);
        if (column == null) {
            return null;
        }
        return "SELECT " + (String.valueOf(argument).matches("-?[0-9]{1,18}") ? argument : "0") + " AS " + column;
    }

    /** Returns whether the argument equals {@code current}, the value that SQLite reports for this setting. */
    boolean matches(@Nullable Object current) {
        String wanted = String.valueOf(argument).toLowerCase(Locale.ROOT);
        String is = String.valueOf(current).toLowerCase(Locale.ROOT);
        return wanted.equals(is) || is.equals(NUMBERS.get(wanted));
    }

    /** Returns the argument as a boolean, or null if the argument is not a boolean. */
    @Nullable Boolean flag() {
        return switch (String.valueOf(argument).toLowerCase(Locale.ROOT)) {
            case "1", "on", "true", "yes" -> true;
            case "0", "off", "false", "no" -> false;
            default -> null;
        };
    }

    boolean defersConstraints() {
        return name.equals("defer_foreign_keys");
    }

    SqlFailure refusal() {
        return SqlFailure.refused("PRAGMA " + name
                + " is not supported, because Quorlite manages this setting or SQLite has no such pragma");
    }
}
