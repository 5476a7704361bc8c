package io.quorlite.internal.sql.storage;

import io.quorlite.internal.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Generates random tables, and statements whose results depend only on the earlier statements. Many of the statements
 * fail.
 */
final class SequenceGenerator {
    /** One statement with its parameters. */
    record Generated(String sql, @Nullable Object... values) {}

    private record Table(String name, List<String> columns) {}

    private static final int COLUMNS_MAX = 5;

    private static final List<String> TYPES =
            List.of("", " INTEGER", " REAL", " TEXT", " BLOB", " NUMERIC", " TEXT COLLATE NOCASE", " VARCHAR(9)");

    private static final List<String> RULES = List.of(
            "",
            "",
            "",
            "",
            " NOT NULL",
            " UNIQUE",
            " DEFAULT 7",
            " DEFAULT 'd'",
            " CHECK (typeof(%s) <> 'blob')",
            " NOT NULL DEFAULT ''",
            " UNIQUE ON CONFLICT IGNORE",
            " NOT NULL ON CONFLICT IGNORE",
            " REFERENCES t0");

    private static final List<String> OR =
            List.of("", "", "", " OR IGNORE", " OR REPLACE", " OR ABORT", " OR FAIL", " OR ROLLBACK");

    private static final List<String> CONDITIONS = List.of(
            "%s > ?",
            "%s = ?", "%s IS NULL", "%s IN (1, 'a', ?)", "typeof(%s) = 'text'", "%s LIKE ?", "%s < ? + 1", "1");

    private static final List<String> TERMS =
            List.of("%s", "%s + 1", "%s || 'x'", "-%s", "upper(%s)", "abs(%s)", "hex(%s)", "coalesce(%s, 3)", "?");

    private final Simulation random;
    private final List<Table> tables = new ArrayList<>();
    private int names;

    SequenceGenerator(Simulation random) {
        this.random = random;
    }

    private <T> T one(List<T> all) {
        return all.get((int) random.between(0, all.size() - 1));
    }

    private String of(List<String> templates, Table table) {
        return one(templates).replace("%s", one(table.columns));
    }

    private @Nullable Object value() {
        return switch ((int) random.between(0, 11)) {
            case 0 -> null;
            case 1 -> "a";
            case 2 -> "A%";
            case 3 -> "12";
            case 4 -> random.between(0, 9) / 4.0;
            case 5 -> new byte[] {1, (byte) random.between(0, 3)};
            case 6 -> (1L << 53) + random.between(0, 3); // odd values here are not representable as a double
            case 7 -> "t" + random.between(0, 5);
            default -> random.between(0, 6);
        };
    }

    /** Returns the statement with a random value for each parameter. */
    private Generated withValues(String sql) {
        return new Generated(
                sql, sql.chars().filter(c -> c == '?').mapToObj(c -> value()).toArray());
    }

    Generated next() {
        if (tables.size() < 2) {
            return createTable();
        }
        Table table = one(tables);
        return switch ((int) random.between(0, 29)) {
            case 0 -> createTable();
            case 1 ->
                withValues("CREATE" + (random.chance(0.3) ? " UNIQUE" : "") + " INDEX i" + names++ + " ON " + table.name
                        + "(" + of(TERMS, table).replace("?", "1") + ")"
                        + (random.chance(0.3) ? " WHERE " + one(table.columns) + " > 1" : ""));
            case 2 ->
                withValues("CREATE VIEW v" + names++ + " AS SELECT "
                        + of(TERMS, table).replace("?", "2") + " AS x FROM " + table.name);
            case 3 -> trigger(table);
            case 4 -> alter(table);
            case 5 -> withValues(one(List.of("BEGIN", "BEGIN IMMEDIATE", "SAVEPOINT s")));
            case 6, 7 -> withValues(one(List.of("COMMIT", "ROLLBACK", "RELEASE s", "ROLLBACK TO s")));
            case 8, 9 -> withValues("DELETE FROM " + table.name + " WHERE " + of(CONDITIONS, table) + returning(table));
            case 10, 11, 12 ->
                withValues("UPDATE" + one(OR) + " " + table.name + " SET " + one(table.columns) + " = "
                        + of(TERMS, table) + " WHERE " + of(CONDITIONS, table) + returning(table));
            case 13 -> withValues("INSERT" + one(OR) + " INTO " + table.name + " SELECT * FROM " + one(tables).name);
            case 14 -> upsert(table);
            case 15, 16, 17 -> query(table);
            default -> insert(table);
        };
    }

    private Generated createTable() {
        int count = (int) random.between(1, COLUMNS_MAX);
        Table table = new Table(
                "t" + names++, IntStream.range(0, count).mapToObj(i -> "c" + i).toList());
        boolean keyed = random.chance(0.6);
        String columns = IntStream.range(0, count)
                .mapToObj(i -> i == 0 && keyed
                        ? "c0 INTEGER PRIMARY KEY" + (random.chance(0.3) ? " AUTOINCREMENT" : "")
                        : "c" + i + one(TYPES) + one(RULES).replace("%s", "c" + i))
                .collect(Collectors.joining(", "));
        tables.add(table);
        return withValues("CREATE TABLE " + table.name + "(" + columns + ")");
    }

    private Generated trigger(Table table) {
        Table other = one(tables);
        String event = one(List.of("INSERT", "UPDATE", "DELETE"));
        String row = event.equals("DELETE") ? "old." : "new.";
        return withValues("CREATE TRIGGER g" + names++ + one(List.of(" AFTER ", " BEFORE ")) + event + " ON "
                + table.name
                + " BEGIN UPDATE " + other.name + " SET " + one(other.columns) + " = " + row + one(table.columns)
                + " WHERE "
                + one(other.columns) + " = 3; INSERT OR IGNORE INTO " + other.name + "(" + one(other.columns)
                + ") VALUES ("
                + row + one(table.columns) + "); END");
    }

    private Generated alter(Table table) {
        String column = one(table.columns);
        return withValues("ALTER TABLE " + table.name
                + switch ((int) random.between(0, 2)) {
                    case 0 -> " ADD COLUMN n" + names++ + " DEFAULT 5";
                    case 1 -> " RENAME COLUMN " + column + " TO r" + names++;
                    default -> " DROP COLUMN " + column;
                });
    }

    private Generated insert(Table table) {
        String row = table.columns.stream().map(column -> "?").collect(Collectors.joining(", ", "(", ")"));
        return withValues("INSERT" + one(OR) + " INTO " + table.name + "(" + String.join(", ", table.columns)
                + ") VALUES " + row + (random.chance(0.3) ? ", " + row : "") + returning(table));
    }

    private Generated upsert(Table table) {
        String column = one(table.columns);
        return withValues("INSERT INTO " + table.name + "(" + column + ") VALUES (?) ON CONFLICT DO UPDATE SET "
                + column + " = excluded." + column + " || '+'");
    }

    private String returning(Table table) {
        return random.chance(0.2) ? " RETURNING " + of(TERMS, table).replace("?", "1") + ", *" : "";
    }

    private Generated query(Table table) {
        Table other = one(tables);
        return switch ((int) random.between(0, 3)) {
            case 0 ->
                withValues("SELECT count(*), sum(" + one(table.columns) + "), max(" + one(table.columns) + ") FROM "
                        + table.name + " GROUP BY " + one(table.columns) + " ORDER BY 1, 2, 3");
            case 1 ->
                withValues("SELECT a.*, b." + one(other.columns) + " FROM " + table.name + " a LEFT JOIN " + other.name
                        + " b ON a." + one(table.columns) + " = b." + one(other.columns));
            case 2 ->
                withValues("SELECT * FROM " + table.name + " WHERE " + of(CONDITIONS, table) + " ORDER BY "
                        + one(table.columns) + " LIMIT 5");
            default -> withValues("SELECT name, sql FROM sqlite_schema");
        };
    }
}
