package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.DateStorage;
import io.quorlite.jdbc.internal.value.DateStorage.DateClass;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The URL options that the driver itself implements, including those of sqlite-jdbc.
 *
 * @param transaction the initial settings of a connection's transactions
 * @param pragmas the statements to run on each new connection
 */
public record DriverOptions(Transaction transaction, ConnectionDates dates, List<String> pragmas) {
    public static final DriverOptions DEFAULT =
            new DriverOptions(Transaction.DEFERRED.guardDrops(true), ConnectionDates.DEFAULT, List.of());

    private static final int OPEN_READONLY = 1;
    private static final int OPEN_CREATE = 4;

    private static final List<String> BOOLEAN_PRAGMAS = List.of(
            "case_sensitive_like",
            "legacy_alter_table",
            "recursive_triggers",
            "reverse_unordered_selects",
            "secure_delete");

    private static final List<String> INTEGER_PRAGMAS = List.of("application_id", "user_version");

    /**
     * The options of sqlite-jdbc that tune files, locks, caches or limits, all of which the cluster manages, or that
     * are obsolete.
     */
    private static final Set<String> IGNORED = Set.of("""
            auto_vacuum automatic_index busy_timeout cache cache_size cache_spill count_changes
            default_cache_size defer_foreign_keys
            empty_result_callback enable_load_extension encoding full_column_names fullsync hexkey_mode
            incremental_vacuum jdbc.explicit_readonly jdbc.get_generated_keys journal_mode journal_size_limit
            legacy_file_format limit_attached limit_column limit_compound_select limit_expr_depth limit_function_arg
            limit_length limit_like_pattern_length limit_page_count limit_sql_length limit_trigger_depth
            limit_variable_number limit_vdbe_op limit_worker_threads locking_mode max_page_count mmap_size page_size
            read_uncommitted shared_cache short_column_names synchronous temp_store temp_store_directory
            wal_autocheckpoint""".split("\\s+"));

    /**
     * Parses the driver's options, and leaves only the session provider's options in {@code options}.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public static DriverOptions extract(Map<String, String> options) {
        options.keySet().removeAll(IGNORED);
        List<String> pragmas = new ArrayList<>();
        for (String name : BOOLEAN_PRAGMAS) {
            if (Objects.requireNonNullElse(flag(options, name), false)) {
                pragmas.add("PRAGMA " + name + " = ON");
            }
        }
        Transaction transaction = transaction(options);
        for (String name : INTEGER_PRAGMAS) {
            Integer value = integer(options, name);
            if (value != null) {
                if (transaction.readOnly()) {
                    throw new IllegalArgumentException(
                            name + " writes to the database; remove it from a read-only URL");
                }
                pragmas.add("PRAGMA " + name + " = " + value);
            }
        }
        return new DriverOptions(transaction, dates(options), List.copyOf(pragmas));
    }

    /** Parses options that must all be the driver's own. */
    public static DriverOptions of(Map<String, String> options) {
        Map<String, String> unknown = new TreeMap<>(options);
        DriverOptions parsed = extract(unknown);
        unknown.keySet().retainAll(options.keySet());
        unknown.keySet().removeAll(Set.of(ClientInfo.READ_LEVEL, ClientInfo.TRANSACTION_MODE));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown driver options " + unknown.keySet() + "; see docs/reference/jdbc-driver.md");
        }
        return parsed;
    }

    public DriverOptions with(Transaction changed) {
        return new DriverOptions(changed, dates, pragmas);
    }

    /** Runs the pragmas on a new session. Closes the session if that fails. */
    public void initialize(Session session) throws SessionException {
        try {
            for (String pragma : pragmas) {
                session.execute(Request.of(pragma));
            }
        } catch (SessionException e) {
            session.close();
            throw e;
        }
    }

    private static Transaction transaction(Map<String, String> options) {
        Transaction transaction =
                DEFAULT.transaction.immediate(!choice(options, "transaction_mode", "deferred", "immediate", "exclusive")
                        .equals("deferred"));
        for (String name : List.of(ClientInfo.READ_LEVEL, ClientInfo.TRANSACTION_MODE)) {
            if (options.containsKey(name)) {
                transaction = ClientInfo.with(transaction, name, options.get(name));
            }
        }
        Boolean foreignKeys = flag(options, "foreign_keys");
        if (foreignKeys != null) {
            transaction = transaction.foreignKeys(foreignKeys).guardDrops(!foreignKeys);
        }
        boolean modeIsStated = isStated(options, "mode", "open_mode");
        String mode = choice(options, "mode", "rwc", "rw", "ro");
        int openMode = Objects.requireNonNullElse(integer(options, "open_mode"), OPEN_CREATE);
        if (modeIsStated) {
            options.putIfAbsent("create", String.valueOf(mode.equals("rwc") && (openMode & OPEN_CREATE) != 0));
        }
        return transaction.readOnly(mode.equals("ro") || (openMode & OPEN_READONLY) != 0);
    }

    private static ConnectionDates dates(Map<String, String> options) {
        // As in sqlite-jdbc, a precision or a format without a class refers to the class integer.
        boolean refined = isStated(options, "date_precision", "date_string_format");
        String dateClass = refined
                ? choice(options, "date_class", "integer", "real", "text", "iso")
                : choice(options, "date_class", "utc", "integer", "real", "text", "iso", "shell");
        boolean seconds =
                choice(options, "date_precision", "milliseconds", "seconds").equals("seconds");
        String pattern = Objects.requireNonNullElse(take(options, "date_string_format"), DateStorage.DEFAULT.pattern());
        if (!pattern.equals(DateStorage.DEFAULT.pattern())) {
            try {
                var unused = new SimpleDateFormat(pattern, Locale.US);
            } catch (IllegalArgumentException e) {
                throw invalid("date_string_format", "a SimpleDateFormat pattern", pattern);
            }
        }
        return switch (dateClass) {
            case "utc" -> ConnectionDates.DEFAULT;
            case "shell" -> ConnectionDates.SHELL;
            default ->
                new ConnectionDates(
                        Request.Dates.EXPLICIT,
                        new DateStorage(DateClass.valueOf(dateClass.toUpperCase(Locale.ROOT)), seconds, pattern));
        };
    }

    private static boolean isStated(Map<String, String> options, String... names) {
        return Stream.of(names).anyMatch(name -> !options.getOrDefault(name, "").isBlank());
    }

    /** Removes an option, and returns its value. Returns null if the option is missing or, as in sqlite-jdbc, empty. */
    private static @Nullable String take(Map<String, String> options, String name) {
        String value = options.remove(name);
        return value == null || value.isBlank() ? null : value.strip();
    }

    /**
     * Removes an option, and returns its value in lower case. Returns the first of {@code choices} if the option is
     * missing.
     */
    private static String choice(Map<String, String> options, String name, String... choices) {
        String value = Objects.requireNonNullElse(take(options, name), choices[0]);
        String chosen = value.toLowerCase(Locale.ROOT);
        if (!List.of(choices).contains(chosen)) {
            throw invalid(name, "one of " + String.join(", ", choices), value);
        }
        return chosen;
    }

    private static @Nullable Boolean flag(Map<String, String> options, String name) {
        String value = take(options, name);
        if (value == null) {
            return null;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> true;
            case "off", "false", "no", "0" -> false;
            default -> throw invalid(name, "on or off", value);
        };
    }

    private static @Nullable Integer integer(Map<String, String> options, String name) {
        String value = take(options, name);
        if (value == null) {
            return null;
        }
        try {
            return Integer.valueOf(value);
        } catch (NumberFormatException e) {
            throw invalid(name, "a 32-bit integer", value);
        }
    }

    private static IllegalArgumentException invalid(String name, String expected, String value) {
        return new IllegalArgumentException(name + " must be " + expected + ", not \"" + value + "\"");
    }
}
