package io.quorlite.agent.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.databases.Transfer.Progress;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests importing SQLite files, with all kinds of schema objects, into a replicated database. */
@Timeout(120)
class TransferTest {
    private static final String SHOP = """
        CREATE TABLE customer(id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL, born REAL, boss REFERENCES customer(id));
        CREATE TABLE product(sku TEXT PRIMARY KEY, price INTEGER CHECK (price >= 0), twice AS (price * 2)) WITHOUT ROWID;
        CREATE TABLE "order line"(customer REFERENCES customer(id), sku REFERENCES product, rowid DEFAULT 5, any);
        CREATE UNIQUE INDEX by_name ON customer(lower(name));
        CREATE TRIGGER shout AFTER INSERT ON customer BEGIN UPDATE customer SET name = name || '!' WHERE id = new.id; END;
        CREATE VIEW totals AS SELECT customer, count(*) AS n FROM "order line" GROUP BY 1;
        CREATE VIRTUAL TABLE search USING fts5(name, content='customer', content_rowid='id');
        CREATE VIRTUAL TABLE notes USING fts5(body);
        INSERT INTO customer(id, name, boss) WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 5000)
            SELECT i, 'Ana ' || i || ' é😀', CASE WHEN i < 4000 THEN i + 1000 END FROM n;
        DELETE FROM customer WHERE id = 5000;
        INSERT INTO product VALUES ('a', 3), ('b', NULL);
        INSERT INTO "order line" VALUES (7, 'a', 1, x'00ff'), (8, 'b', 1, 2.5), (7, NULL, 2, 9007199254740993);
        INSERT INTO search(search) VALUES ('rebuild');
        CREATE TABLE photo(content);
        INSERT INTO photo VALUES (randomblob(7900000));
        INSERT INTO notes(rowid, body) VALUES (9, 'hello world');
        ANALYZE;
        PRAGMA user_version = 12;
        """;

    private static final Progress NO_PROGRESS = new Progress() {
        @Override
        public void copied(String table, long rows) {}

        @Override
        public void compared(String table, long rows) {}
    };

    @TempDir
    private Path folder;

    private Path file;
    private Datastore store;
    private DataSource target;

    @BeforeEach
    void open() throws Exception {
        file = folder.resolve("a shop.db");
        store = Datastore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        target = store.databases().dataSource("shop");
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void write(String script) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            for (String sql : script.split(";\n")) {
                statement.execute(sql);
            }
        }
    }

    private void importFile() {
        try (SqliteFile source = SqliteFile.open(file, bytes -> true);
                Transfer transfer = new Transfer(source, target, NO_PROGRESS)) {
            transfer.requireEmpty();
            transfer.copy();
            transfer.compare();
        }
    }

    private String value(String sql) throws SQLException {
        try (Connection connection = target.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "none";
        }
    }

    @Test
    @Full
    void importsAllSchemaObjectsAndRows() throws Exception {
        write(SHOP);
        importFile();
        assertThat(value("SELECT count(*) FROM customer WHERE name LIKE '%!'")).isEqualTo("4999");
        assertThat(value("SELECT name FROM search WHERE search MATCH '4999'")).isEqualTo("Ana 4999 é😀!");
        assertThat(value("SELECT rowid FROM notes WHERE notes MATCH 'world'")).isEqualTo("9");
        assertThat(value("SELECT twice FROM product")).isEqualTo("6");
        assertThat(value("SELECT group_concat(n) FROM totals")).isEqualTo("2,1");
        assertThat(value("PRAGMA user_version")).isEqualTo("12");
        assertThat(value("SELECT count(*) > 0 FROM sqlite_stat1")).isEqualTo("1");
        assertThat(value("INSERT INTO customer(name) VALUES ('new') RETURNING id"))
                .isEqualTo("5001");
        assertThat(value("SELECT name FROM customer WHERE id = 5001")).isEqualTo("new!");
        assertThatThrownBy(this::importFile).hasMessageContaining("is not empty: it already contains");
        try (var left = Files.list(folder)) {
            assertThat(left).hasSize(2);
        }
    }

    /** The file is what SQLite's {@code .recover} produces from a member's database. */
    @Test
    void skipsInternalTableOfRecoveredDatabase() throws Exception {
        write("""
                CREATE TABLE _quorlite(format INTEGER, sequence INTEGER, hash INTEGER, applied_index INTEGER, applied_term INTEGER);
                INSERT INTO _quorlite VALUES (1, 7, 8, 9, 2);
                CREATE TABLE t(a);
                INSERT INTO t VALUES ('saved');
                """);
        importFile();
        assertThat(value("SELECT a FROM t")).isEqualTo("saved");
        assertThat(value("SELECT group_concat(name) FROM sqlite_schema")).isEqualTo("t");
    }

    @Test
    void rebuildsStaleFullTextIndex() throws Exception {
        write("""
                CREATE VIRTUAL TABLE notes USING fts5(body);
                INSERT INTO notes VALUES ('hello world');
                UPDATE notes_content SET c0 = 'other words';
                """);
        importFile();
        assertThat(value("SELECT body FROM notes WHERE notes MATCH 'other'")).isEqualTo("other words");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CREATE TABLE a(x REFERENCES b(y));\\nCREATE TABLE b(y PRIMARY KEY);\\nINSERT INTO a VALUES (1) | reference rows that do not exist",
                "CREATE TABLE a(x);\\nINSERT INTO a VALUES (1), (zeroblob(8100000)) | Row 2 of table a is too large: 8100018 bytes",
                "CREATE VIRTUAL TABLE a USING fts5(x, content='') | does not store the indexed text"
            })
    void reportsContentThatCannotBeImported(String script, String message) throws Exception {
        write(script.replace("\\n", "\n"));
        assertThatThrownBy(this::importFile).hasMessageContaining(message);
    }

    /** Most applications use no WAL, so they leave no side file between transactions. */
    @ParameterizedTest
    @ValueSource(strings = {"DELETE", "WAL"})
    @Full
    void importsStableViewWithoutBlockingConcurrentWriters(String journal) throws Exception {
        String rows =
                "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT 1, zeroblob(1000) FROM n";
        write("PRAGMA journal_mode = " + journal + ";\nCREATE TABLE a(x, y);\nINSERT INTO a " + rows);
        try (Connection program = DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=100");
                Statement statement = program.createStatement();
                SqliteFile source = SqliteFile.open(file, bytes -> true);
                Transfer transfer = new Transfer(source, target, NO_PROGRESS)) {
            statement.execute("UPDATE a SET x = 2");
            transfer.copy();
            statement.execute("UPDATE a SET x = 3");
            transfer.compare();
        }
        assertThat(value("SELECT min(x) || max(x) FROM a")).isEqualTo("11");
        try (var left = Files.list(folder)) {
            assertThat(left).hasSize(2);
        }
        assertThatThrownBy(() -> SqliteFile.open(file, bytes -> bytes < 10_000_000))
                .hasMessageContaining("Not enough free disk space");
    }

    @Test
    @Full
    void rejectsLockedFileInsteadOfImportingItAsEmpty() throws Exception {
        write("CREATE TABLE a(x)");
        try (Connection program = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = program.createStatement()) {
            statement.execute("BEGIN EXCLUSIVE");
            assertThatThrownBy(() -> SqliteFile.open(file, bytes -> true)).hasMessageContaining("locked");
        }
    }

    @Test
    void detectsChangedTargetRowAndUnreadableSource() throws Exception {
        write("CREATE TABLE a(x);\nINSERT INTO a VALUES (1), (2)");
        try (SqliteFile source = SqliteFile.open(file, bytes -> true);
                Transfer transfer = new Transfer(source, target, NO_PROGRESS)) {
            transfer.copy();
            value("UPDATE a SET x = 2.0 WHERE x = 2 RETURNING x");
            assertThatThrownBy(transfer::compare).hasMessageContaining("at row 2.");
        }
        Files.writeString(file, "no database, but a text that is long enough to be taken for one");
        assertThatThrownBy(() -> SqliteFile.open(file, bytes -> true)).hasMessageContaining("cannot be read");
    }
}
