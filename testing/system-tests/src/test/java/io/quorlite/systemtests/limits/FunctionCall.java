package io.quorlite.systemtests.limits;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * A generated call of an SQL function with extreme arguments.
 *
 * @param shape says what is extreme about the call
 * @param query a query with the column {@code v}; its only parameter is the size of the large value, in bytes
 */
record FunctionCall(String function, String shape, Delivery delivery, String query) {
    /** The largest odd number within sqlite-jdbc's limit. Most JSON functions need an odd number. */
    private static final int ARGUMENTS_MAX = 99;

    private static final int NESTING_MAX = 450;

    /** The number of leading arguments that are varied if a function takes any number. */
    private static final int VARIED_MAX = 3;

    private static final List<String> SMALL_VALUES = List.of("1", "'a'", "'now'", "'$'");

    /** The way in which a client runs the query. */
    enum Delivery {
        READ,
        UNREAD,
        WRITE
    }

    /** The large values, as expressions of their size. */
    private enum Value {
        TEXT("printf('%.*c', ?1, 'a')"),
        UNICODE("printf('%.*c', ?1, 'a') || char(8364)"),
        BLOB("zeroblob(?1)"),
        NUMBER("?1 + 0"),
        FORMAT("replace(printf('%.*c', ?1 / 2000, 'x'), 'x', '" + "%J".repeat(1000) + "')"),
        LIST("'[' || replace(printf('%.*c', ?1 / 2000, 'x'), 'x', '" + "1,".repeat(1000) + "') || '1]'"),
        BRACKETS("printf('%.*c%.*c', ?1 / 2, '[', ?1 / 2, ']')");

        private final String sql;

        Value(String sql) {
            this.sql = sql;
        }
    }

    /** Generates the calls of every function that the connection lists, in a random order. */
    static List<FunctionCall> generate(Connection connection, Random random) throws SQLException {
        List<FunctionCall> calls = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet functions = statement.executeQuery(
                        "SELECT name, narg, max(type <> 's'), max(type = 'w') FROM pragma_function_list"
                                + " GROUP BY 1, 2 ORDER BY 1, 2")) {
            while (functions.next()) {
                new Signature(
                                functions.getString(1),
                                functions.getInt(2),
                                functions.getBoolean(3),
                                functions.getBoolean(4),
                                random)
                        .addCalls(calls);
            }
        }
        Collections.shuffle(calls, random);
        return calls;
    }

    @Override
    public String toString() {
        return function + "() with " + shape + ", " + delivery;
    }

    /** A function with its number of arguments, which is negative if the function takes any number. */
    private record Signature(String name, int arguments, boolean aggregates, boolean windows, Random random) {
        void addCalls(List<FunctionCall> calls) {
            int varied = arguments < 0 ? VARIED_MAX : arguments;
            for (int position = 0; position < varied; position++) {
                int count = arguments < 0 ? Math.max(2, position + 1) : arguments;
                for (Value value : Value.values()) {
                    calls.add(on(value, value + " as argument " + (position + 1), call(count, position, "a")));
                }
            }
            if (varied > 1) {
                List<String> all = Collections.nCopies(arguments < 0 ? ARGUMENTS_MAX : arguments, "a");
                calls.add(on(Value.UNICODE, "all arguments large", call(all)));
                for (String almost : List.of("substr(a, ?1 / 2) || 'b'", "printf('%.*ca', ?1 / 2, 'b')")) {
                    calls.add(on(
                            Value.TEXT,
                            "a near match",
                            call(List.of("a", almost, "'c'").subList(0, Math.min(varied, 3)))));
                }
            }
            addMultiplyingCalls(calls, varied);
            if (aggregates) {
                String rows = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?1) SELECT ";
                String call = call(varied, 0, "i");
                calls.add(of("many rows", rows + call + " AS v FROM n"));
                calls.add(of(
                        "many groups",
                        rows + "(SELECT " + call(varied, 0, "j")
                                + " FROM (SELECT i AS j)) AS v FROM n WHERE v = 'none'"));
            } else if (varied > 0) {
                String nested = "a";
                for (int level = 0; level < NESTING_MAX; level++) {
                    nested = call(varied, 0, nested);
                }
                calls.add(on(Value.TEXT, "deep nesting", nested));
            }
        }

        /** Adds calls whose result may repeat an argument many times, and so needs no value of the largest size. */
        private void addMultiplyingCalls(List<FunctionCall> calls, int varied) {
            if (varied > 0) {
                String deep = "printf('%.900c%s%.900c', '[', a, ']')";
                calls.add(on(Value.LIST, "a multiplying depth", call(varied, 0, deep)));
            }
            if (varied > 1) {
                calls.add(on(Value.LIST, "a multiplying separator", call(List.of("a", "a"))));
            }
            if (arguments < 0) {
                String large = "SELECT printf('\"%.*c\"', min(16 * ?1, 16000000), 'a') AS a LIMIT 1";
                String paths = "a" + ", '$'".repeat(ARGUMENTS_MAX - 1);
                calls.add(of("a multiplying count", "SELECT " + call(List.of(paths)) + " AS v FROM (" + large + ")"));
            }
        }

        private String call(int count, int position, String large) {
            List<String> values = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                values.add(i == position ? large : SMALL_VALUES.get(random.nextInt(SMALL_VALUES.size())));
            }
            return call(values);
        }

        private String call(List<String> values) {
            return '"' + name + "\"(" + String.join(", ", values) + ")";
        }

        /** Evaluates the expression for three rows, so that a client can leave some unread. */
        private FunctionCall on(Value value, String shape, String expression) {
            return of(
                    shape,
                    "SELECT " + expression + (windows ? " OVER ()" : "") + " AS v FROM (SELECT " + value.sql
                            + " AS a LIMIT 1), (VALUES (1), (2), (3))");
        }

        private FunctionCall of(String shape, String query) {
            return new FunctionCall(name, shape, Delivery.values()[random.nextInt(Delivery.values().length)], query);
        }
    }
}
