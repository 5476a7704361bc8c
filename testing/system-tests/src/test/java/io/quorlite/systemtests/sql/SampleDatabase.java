package io.quorlite.systemtests.sql;

import io.quorlite.node.QuorliteNode;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * A database that uses one group of SQLite's features.
 *
 * @param script creates and fills the database
 * @param write a statement that adds one row through those features
 * @param queries queries that depend on those features, and each return a row
 */
record SampleDatabase(String name, String script, String write, List<String> queries) {
    static final List<SampleDatabase> WITHOUT_EXTENSIONS = List.of(
            new SampleDatabase(
                    "application",
                    """
                CREATE TABLE word(w TEXT COLLATE backwards UNIQUE, n AS (twice(length(w))) STORED, CHECK (twice(1) = 2));
                CREATE INDEX by_length ON word(twice(length(w)));
                CREATE TABLE sorted(w TEXT COLLATE backwards PRIMARY KEY) WITHOUT ROWID;
                INSERT INTO word VALUES ('ash'), ('birch'), ('cedar');
                INSERT INTO sorted SELECT w FROM word""",
                    "INSERT INTO word VALUES ('elm')",
                    List.of(
                            "SELECT * FROM word ORDER BY w",
                            "SELECT * FROM sorted",
                            "SELECT w FROM word INDEXED BY by_length WHERE twice(length(w)) = 6")),
            new SampleDatabase(
                    "search",
                    """
                CREATE TABLE note(body);
                INSERT INTO note(rowid, body) VALUES (7, 'red fox'), (40, 'grey fox'), (41, 'owl');
                CREATE VIRTUAL TABLE external USING fts5(body, content = note);
                CREATE VIRTUAL TABLE bare USING fts5(body, content = '');
                CREATE VIRTUAL TABLE older USING fts4(body);
                INSERT INTO external(external) VALUES ('rebuild');
                INSERT INTO bare(rowid, body) SELECT rowid, body FROM note;
                INSERT INTO older(rowid, body) SELECT rowid, body FROM note;
                CREATE VIRTUAL TABLE area USING rtree(id, low, high, +label);
                INSERT INTO area VALUES (3, 0.1, 2.5, 'near'), (9, 70, 80, 'far')""",
                    "INSERT INTO older VALUES ('hare')",
                    List.of(
                            "SELECT rowid, body, rank FROM external('fox')",
                            "SELECT rowid FROM bare('grey')",
                            "SELECT rowid, snippet(older) FROM older WHERE older MATCH 'owl'",
                            "SELECT * FROM area WHERE low < 1")),
            new SampleDatabase(
                    "columns",
                    """
                CREATE TABLE event(id INTEGER PRIMARY KEY AUTOINCREMENT, at, day AS (date(at)) STORED, recent AS (at REGEXP '^202'));
                CREATE INDEX by_recent ON event(recent, sin(id));
                CREATE TABLE pair(a TEXT, b ANY, PRIMARY KEY (a, b DESC)) STRICT, WITHOUT ROWID;
                CREATE TRIGGER pairing AFTER INSERT ON event BEGIN INSERT INTO pair VALUES (new.day, new.id / 3.0); END;
                CREATE VIEW latest AS SELECT * FROM event WHERE recent;
                INSERT INTO event(at) VALUES ('1999-12-31 23:59'), ('2026-02-03 04:05'), ('2027-01-01');
                DELETE FROM event WHERE id = 3;
                PRAGMA user_version = 12""",
                    "INSERT INTO event(at) VALUES ('2028-01-01')",
                    List.of(
                            "SELECT * FROM latest",
                            "SELECT * FROM pair",
                            "SELECT * FROM sqlite_sequence",
                            "PRAGMA user_version")),
            new SampleDatabase(
                    "large",
                    """
                CREATE TABLE file(content);
                INSERT INTO file VALUES (randomblob(1500000)), (replicate('Grüße', 200000) || char(0) || 'end')""",
                    "INSERT INTO file VALUES (x'00')",
                    List.of("SELECT typeof(content), CAST(content AS BLOB) FROM file")),
            new SampleDatabase(
                    "orphans",
                    """
                PRAGMA quorlite_foreign_keys = OFF;
                CREATE TABLE parent(id INTEGER PRIMARY KEY);
                CREATE TABLE child(parent REFERENCES parent ON DELETE CASCADE);
                INSERT INTO child VALUES (404)""",
                    "INSERT INTO child VALUES (405)",
                    List.of("SELECT * FROM child", "PRAGMA foreign_key_check", "PRAGMA quorlite_foreign_keys")));

    /** A database that needs sqlite-vec. */
    static final SampleDatabase VECTORS = new SampleDatabase(
            "vectors",
            """
                CREATE VIRTUAL TABLE item USING vec0(embedding float[384], shelf TEXT, +title TEXT);
                INSERT INTO item(rowid, embedding, shelf, title)
                  SELECT value, '[' || replicate('0,', 383) || value || ']', 'shelf ' || value, 'title ' || value FROM json_each('[5, 20, 700]');
                DELETE FROM item WHERE rowid = 5""",
            "INSERT INTO item(rowid, embedding, shelf, title) VALUES (9, zeroblob(1536), 'a', 'b')",
            List.of("SELECT rowid, distance, shelf, title FROM item WHERE embedding MATCH zeroblob(1536) AND k = 5"));

    /** Adds the function and the collation that the samples use. */
    static QuorliteNode.Builder withApplicationCode(QuorliteNode.Builder node) {
        return node.sqlFunction("twice", 1, true, arguments -> 2 * (Long) Objects.requireNonNull(arguments.get(0)))
                .sqlCollation("backwards", Comparator.reverseOrder());
    }
}
