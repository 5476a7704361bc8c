package io.quorlite.internal.sql.write;

import io.quorlite.internal.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Generates random statements that cover many SQLite features and interfere with each other. */
final class StatementGenerator {
    static final List<String> SCHEMA = List.of(
            "CREATE TABLE item(id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE, amount REAL CHECK (amount < 90),"
                    + " made TEXT DEFAULT CURRENT_TIMESTAMP, code TEXT DEFAULT (hex(randomblob(3))),"
                    + " size INTEGER GENERATED ALWAYS AS (length(name)) STORED, half GENERATED ALWAYS AS (amount / 2))",
            "CREATE TABLE part(id INTEGER PRIMARY KEY, item INTEGER REFERENCES item ON DELETE CASCADE ON UPDATE"
                    + " CASCADE, weight, made DEFAULT (datetime('now', '+1 day')))",
            "CREATE TABLE pair(a, b, note, PRIMARY KEY (a, b)) WITHOUT ROWID",
            "CREATE TABLE event(at TEXT, what TEXT, chance INTEGER)",
            "CREATE INDEX part_item ON part(item)",
            "CREATE INDEX item_day ON item(date(made))",
            "CREATE VIRTUAL TABLE word USING fts5(text, tokenize = 'porter')",
            "CREATE TRIGGER item_gone AFTER DELETE ON item BEGIN"
                    + " INSERT INTO event VALUES (datetime('now'), 'gone ' || old.name, random()); END",
            "CREATE TRIGGER item_new AFTER INSERT ON item BEGIN"
                    + " INSERT INTO word(text) VALUES (new.name || ' running ' || new.code);"
                    + " INSERT INTO event VALUES (new.made, last_insert_rowid() || ' ' || changes(), random()); END",
            "CREATE TRIGGER part_heavy BEFORE INSERT ON part WHEN new.weight > 95 BEGIN"
                    + " SELECT raise(ROLLBACK, 'too heavy'); END");

    /** One statement with its parameters. */
    record Generated(String sql, @Nullable Object... parameters) {}

    private static final List<String> INDEXES =
            List.of("event(what)", "part(weight)", "item(amount DESC, name)", "event(chance)");

    /** Statements that stopped or crashed a member in version 0.2. */
    static final List<String> HOSTILE = List.of(
            "RELEASE '_quorlite'",
            "ROLLBACK TO '_quorlite'",
            "DROP TABLE word_idx",
            "CREATE TRIGGER word_loop BEFORE INSERT ON word_data BEGIN SELECT raise(ABORT, 'no'); END",
            "INSERT INTO event(what) SELECT replicate('x', 4294967297)",
            "INSERT INTO event(chance) SELECT upper_quartile(id) FROM part",
            "UPDATE pair SET note = length(a" + "||a".repeat(989) + ") WHERE a = 1");

    private final Simulation random;

    StatementGenerator(Simulation random) {
        this.random = random;
    }

    Generated change() {
        Long number = random.between(0, 99);
        String name = "n" + random.between(0, 40);
        return switch ((int) random.between(0, 33)) {
            case 0, 1, 2 -> new Generated("INSERT INTO item(name, amount) VALUES (?, ?)", name, number / 7.0);
            case 3 ->
                new Generated("INSERT OR REPLACE INTO item(name, amount) VALUES (?, ?) RETURNING id, code", name, 1.5);
            case 4 -> new Generated("INSERT OR IGNORE INTO item(name, amount) VALUES (?, ?), ('n1', 2)", name, number);
            case 5 ->
                new Generated("INSERT OR FAIL INTO item(name, amount) VALUES ('x' || random() % 50, 1), (?, 3)", name);
            case 6 -> new Generated("INSERT OR ROLLBACK INTO item(name, amount) VALUES (?, ?)", name, number);
            case 7 ->
                new Generated(
                        "INSERT INTO item(name, amount) VALUES (?, 1) ON CONFLICT (name) DO UPDATE SET amount = amount"
                                + " + 1",
                        name);
            case 8, 9 -> new Generated("INSERT INTO part(item, weight) SELECT id, ? FROM item LIMIT 3", number);
            case 10 -> new Generated("INSERT INTO part(item, weight) VALUES (last_insert_rowid(), ?)", number);
            case 11 ->
                new Generated("INSERT INTO event SELECT datetime(), 'none changed', changes() WHERE changes() < 2");
            case 12 ->
                new Generated("UPDATE item SET amount = exp(amount / 50) * sin(id) WHERE id % 7 = ?", number % 7);
            case 13 -> new Generated("UPDATE item SET id = id + 1000 WHERE name = ?", name);
            case 14 -> new Generated("UPDATE part SET weight = random() % 90 WHERE item = ? RETURNING *", number);
            case 15 -> new Generated("DELETE FROM item WHERE name = ?", name);
            case 16 -> new Generated("DELETE FROM item WHERE id IN (SELECT item FROM part LIMIT 2)");
            case 17 -> new Generated("DELETE FROM part WHERE weight = ? ORDER BY id LIMIT 2", number);
            case 18, 19 -> new Generated("INSERT OR REPLACE INTO pair VALUES (?, ?, uuid())", number % 9, name);
            case 20 -> new Generated("UPDATE pair SET a = a + 1 WHERE a < ?", number % 9);
            case 21 -> new Generated("DELETE FROM pair WHERE a = ?", number % 9);
            case 22 -> new Generated("INSERT INTO word(text) VALUES (? || ' ran and runs')", name);
            case 23 -> new Generated("DELETE FROM word WHERE rowid = (SELECT min(rowid) FROM word)");
            case 24 -> new Generated("UPDATE word SET text = text || ' ' || ? WHERE word MATCH ?", number, name);
            case 25 ->
                new Generated("CREATE INDEX IF NOT EXISTS i" + number % 4 + " ON " + INDEXES.get((int) (number % 4)));
            case 26 -> new Generated("DROP INDEX IF EXISTS i" + number % 4);
            case 27 -> new Generated(number < 30 ? "ANALYZE" : "ANALYZE part");
            case 28 -> new Generated("CREATE TABLE extra" + number % 3 + " AS SELECT * FROM part LIMIT 5");
            case 29 -> new Generated("DROP TABLE IF EXISTS extra" + number % 3);
            case 30 -> new Generated("INSERT INTO event SELECT what, at, chance FROM event LIMIT ?", number % 4);
            case 31 -> new Generated("DELETE FROM event WHERE rowid % 3 = 0 AND (SELECT count(*) FROM event) > 200");
            case 32 -> new Generated("UPDATE item SET name = name || 'x' WHERE id > ? AND length(name) < 9", number);
            default -> new Generated(number < 30 ? "VACUUM" : HOSTILE.get((int) (number % HOSTILE.size())));
        };
    }

    Generated query() {
        Long number = random.between(0, 99);
        return switch ((int) random.between(0, 5)) {
            case 0 -> new Generated("SELECT count(*), sum(amount), random() FROM item");
            case 1 -> new Generated("SELECT rowid FROM word WHERE word MATCH 'run'");
            case 2 -> new Generated("SELECT last_insert_rowid(), changes(), datetime('now', 'localtime')");
            case 3 -> new Generated("SELECT * FROM item JOIN part ON part.item = item.id WHERE weight < ?", number);
            case 4 -> new Generated("SELECT no_such_column FROM item");
            default -> new Generated("SELECT max(a), abs(?) FROM pair", number);
        };
    }

    /** Returns the statements of a savepoint block, which is rolled back half of the time. */
    List<Generated> savepoint() {
        List<Generated> part = new ArrayList<>(List.of(new Generated("SAVEPOINT s"), change(), change()));
        if (random.chance(0.5)) {
            part.add(new Generated("ROLLBACK TO s"));
        }
        part.add(new Generated("RELEASE s"));
        return part;
    }
}
