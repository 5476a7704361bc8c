package io.quorlite.datastore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A member's settings for running SQL. Set them with the methods of {@link DatastoreConfig.Builder} that start with
 * {@code sql}. Immutable.
 *
 * @param statementTimeout the time after which the leader cancels a statement of a write transaction; 1 ms to 365 days
 * @param functions the application's scalar functions; no two may have the same name and argument count
 * @param collations the application's collations; no two may have the same name
 * @param extensions the libraries of native SQLite extensions
 */
public record SqlOptions(
        Duration statementTimeout, List<Function> functions, List<Collation> collations, List<Path> extensions) {
    private static final Duration STATEMENT_TIMEOUT_MAX = Duration.ofDays(365);
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,254}");

    /** A statement timeout of 10 minutes, and no functions or collations. */
    public static final SqlOptions DEFAULT = new SqlOptions(Duration.ofMinutes(10), List.of(), List.of(), List.of());

    public SqlOptions {
        extensions = List.copyOf(extensions);
        functions = List.copyOf(functions);
        collations = List.copyOf(collations);
        if (statementTimeout.compareTo(Duration.ofMillis(1)) < 0
                || statementTimeout.compareTo(STATEMENT_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("sqlStatementTimeout must be 1 ms to 365 days: " + statementTimeout);
        }
        Set<String> seen = new HashSet<>();
        for (Function function : functions) {
            requireNew(
                    seen,
                    "function " + lowerCase(function.name()) + " with argument count " + function.argumentCount());
        }
        for (Collation collation : collations) {
            requireNew(seen, "collation " + lowerCase(collation.name()));
        }
    }

    /** An application's scalar SQL function. {@link DatastoreConfig.Builder#sqlFunction} describes the components. */
    public record Function(String name, int argumentCount, boolean deterministic, ScalarFunction body) {
        /** The argument count of a function that accepts any number of arguments. */
        public static final int ANY_ARGUMENT_COUNT = -1;

        private static final int ARGUMENTS_MAX = 100;

        /**
         * The names of the built-in SQL functions that an application cannot replace, because Quorlite tracks their
         * values for each session.
         */
        private static final Set<String> RESERVED = Set.of("changes", "last_insert_rowid");

        public Function {
            requireName("function", name, RESERVED);
            Objects.requireNonNull(body, "body");
            if (argumentCount < ANY_ARGUMENT_COUNT || argumentCount > ARGUMENTS_MAX) {
                throw new IllegalArgumentException("the argument count of the SQL function " + name + " must be 0 to "
                        + ARGUMENTS_MAX + ", or -1 for any: " + argumentCount);
            }
        }
    }

    /** An application's collation. {@link DatastoreConfig.Builder#sqlCollation} describes the components. */
    public record Collation(String name, Comparator<String> order) {
        private static final Set<String> RESERVED = Set.of("binary", "nocase", "rtrim");

        public Collation {
            requireName("collation", name, RESERVED);
            Objects.requireNonNull(order, "order");
        }
    }

    private static void requireName(String kind, String name, Set<String> reserved) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("the name of an SQL " + kind
                    + " must be 1 to 255 ASCII letters, digits and underscores, and must not start with a digit: '"
                    + name + "'");
        }
        if (reserved.contains(lowerCase(name))) {
            throw new IllegalArgumentException(
                    "the built-in SQL " + kind + " " + name + " cannot be replaced; choose another name");
        }
    }

    private static void requireNew(Set<String> seen, String description) {
        if (!seen.add(description)) {
            throw new IllegalArgumentException("the SQL " + description + " is registered twice");
        }
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
