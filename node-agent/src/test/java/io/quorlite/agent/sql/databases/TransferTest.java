package io.quorlite.agent.sql.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.sql.databases.Transfer.Progress;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Function;

/** Tests importing SQLite files, with all kinds of schema objects, into a replicated database. */
@Timeout(120)
@Full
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
        INSERT INTO photo VALUES (randomblob(20000000));
        INSERT INTO notes(rowid, body) VALUES (9, 'hello world');
        ANALYZE;
        PRAGMA user_version = 12;
        """;

    /**
     * Like the Sakila sample database: store and staff reference each other, and the large tables are below that cycle.
     */
    private static final String RENTALS = """
        CREATE TABLE payment(id INTEGER PRIMARY KEY, rental REFERENCES rental, staff REFERENCES staff, amount);
        CREATE TABLE rental(id INTEGER PRIMARY KEY AUTOINCREMENT, staff REFERENCES staff, film REFERENCES film(code));
        CREATE TABLE store(id INTEGER PRIMARY KEY, manager NOT NULL REFERENCES staff);
        CREATE TABLE staff(id INTEGER PRIMARY KEY, store NOT NULL REFERENCES store, name TEXT);
        CREATE TABLE film(title TEXT PRIMARY KEY, code) WITHOUT ROWID;
        CREATE TABLE log(line);
        CREATE UNIQUE INDEX film_code ON film(code);
        CREATE INDEX payment_rental ON payment(rental);
        CREATE VIRTUAL TABLE film_text USING fts5(title);
        INSERT INTO store VALUES (1, 1);
        INSERT INTO staff VALUES (1, 1, 'Zoë');
        INSERT INTO film VALUES ('Academy Dinosaur', 7);
        INSERT INTO film_text VALUES ('Academy Dinosaur');
        INSERT INTO log(rowid, line) VALUES (5, 'five'), (90, 'ninety');
        INSERT INTO rental WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 501) SELECT i, 1, 7 FROM n;
        DELETE FROM rental WHERE id = 501;
        INSERT INTO payment SELECT id, id, 1, 2.99 FROM rental;
        PRAGMA user_version = 3;
        PRAGMA application_id = 4;
        """;

    private final Map<String, String> staleIndexes = new TreeMap<>();

    private final Progress progress = new Progress() {
        @Override
        public void staleIndex(String name, @Nullable String problem, boolean suspect) {
            staleIndexes.put(name, (problem == null ? "rebuilt" : problem) + (suspect ? ", suspect" : ""));
        }

        @Override
        public void uploaded(long bytes, long totalBytes) {}

        @Override
        public void compared(String table, long rows) {}
    };

    @TempDir
    private Path folder;

    private Path file;
    private MemberStore store;
    private DataSource target;

    @BeforeEach
    void open() throws Exception {
        file = folder.resolve("a shop.db");
        store = MemberStore.open(DatastoreConfig.builder(folder.resolve("data"))
                .sqlFunction("same", 1, true, arguments -> arguments.get(0))
                .sqlCollation("backwards", Comparator.<String>reverseOrder())
                .build());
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
        try (SqliteFile source = SqliteFile.open(file, folder, bytes -> true);
                Transfer transfer = new Transfer(source, target, progress)) {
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
    void importKeepsForeignKeySettingOfExportedDatabase() throws Exception {
        try (Connection connection = store.databases().dataSource("old").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA quorlite_foreign_keys = OFF; CREATE TABLE p(a PRIMARY KEY);"
                    + " CREATE TABLE c(a REFERENCES p); INSERT INTO c VALUES (1)");
        }
        store.databases().export("old", file);
        importFile();
        assertThat(value("PRAGMA foreign_keys")).isEqualTo("0");
        assertThat(value("INSERT INTO c VALUES (2) RETURNING a")).isEqualTo("2");

        store.databases().drop("shop").get();
        store.databases().create("shop").get();
        assertThat(value("PRAGMA foreign_keys")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"utc", "explicit"})
    void importKeepsDateRecordOfExportedDatabase(String form) throws Exception {
        try (Connection connection = store.databases().dataSource("old").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA quorlite_date_class = " + form + "; CREATE TABLE t AS SELECT 1");
        }
        store.databases().export("old", file);

        importFile();

        assertThat(value("PRAGMA quorlite_date_class")).isEqualTo(form);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void importedFileDoesNotGetTheDefaultFormOfDates(String encoding) throws Exception {
        write("PRAGMA encoding = '" + encoding + "';\nCREATE TABLE t AS SELECT 1580702706789 AS at");

        importFile();

        assertThat(value("PRAGMA quorlite_date_class")).isEqualTo("none");
    }

    @Test
    void importsUtf16FileWhoseLastAutoincrementTableWasDropped() throws Exception {
        write("""
                PRAGMA encoding = 'UTF-16';
                CREATE TABLE old(id INTEGER PRIMARY KEY AUTOINCREMENT);
                DROP TABLE old;
                CREATE TABLE t AS SELECT 7 AS n""");

        importFile();

        assertThat(value("SELECT n FROM t")).isEqualTo("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void importsAllSchemaObjectsAndRows(String encoding) throws Exception {
        write("PRAGMA encoding = '" + encoding + "';\n" + SHOP);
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

    @Test
    void importsAndVerifiesTextThatIsNotUtf8() throws Exception {
        write("CREATE TABLE t(v);\nINSERT INTO t VALUES (CAST(x'5a6feb' AS TEXT))");
        importFile();
        assertThat(value("SELECT typeof(v) || hex(v) FROM t")).isEqualTo("text5A6FEB");
    }

    private void assertHasRentals() throws SQLException {
        assertThat(value("SELECT count(*) FROM payment JOIN rental ON rental.id = rental"))
                .isEqualTo("500");
        assertThat(value("SELECT name FROM staff")).isEqualTo("Zoë");
        assertThat(value("SELECT title FROM film_text('dinosaur')")).isEqualTo("Academy Dinosaur");
        assertThat(value("SELECT group_concat(rowid) FROM log")).isEqualTo("5,90");
        assertThat(value("PRAGMA user_version") + value("PRAGMA application_id"))
                .isEqualTo("34");
        assertThat(value("INSERT INTO rental(staff) VALUES (1) RETURNING id")).isEqualTo("502");
        assertThat(value("PRAGMA integrity_check")).isEqualTo("ok");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "page_size = 512",
                "page_size = 8192",
                "page_size = 65536",
                "journal_mode = WAL",
                "auto_vacuum = FULL",
                "encoding = 'UTF-16'"
            })
    void importsForeignKeyCycleFromAnyFileFormat(String format) throws Exception {
        write("PRAGMA " + format + ";\n" + RENTALS);
        importFile();
        assertHasRentals();
    }

    /** The SQLite of macOS reserves 12 bytes at the end of each page. */
    @Test
    void importsFileWithReservedBytes() throws Exception {
        write("PRAGMA page_size = 4096;\nPRAGMA user_version = 1");
        ByteBuffer empty = ByteBuffer.wrap(Files.readAllBytes(file));
        Files.write(
                file,
                empty.put(20, (byte) 12).putShort(105, (short) (4096 - 12)).array());
        write(RENTALS);
        importFile();
        assertHasRentals();
    }

    private void restoreFile() {
        try (SqliteFile source = SqliteFile.open(file, folder, bytes -> true);
                Transfer transfer = new Transfer(source, target, progress)) {
            assertThat(source.rowCounts()).isNotEmpty();
            transfer.replace();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(a, b, c AS (a REGEXP '7$') NOT NULL)",
                "(a, b, c INTEGER AS (same(b)), d AS (same(a)) STORED UNIQUE)",
                "(a UNIQUE, b, d AS (same(a)) STORED REFERENCES t(a)); CREATE UNIQUE INDEX i ON t(same(a))",
                "(a, b, d AS (power(b, 2) + log(b + 1)))",
                "(a TEXT COLLATE backwards UNIQUE, b); CREATE INDEX i ON t(b DESC, a) WHERE same(b)",
                "(a, b, PRIMARY KEY (b DESC, a COLLATE backwards)) WITHOUT ROWID; CREATE INDEX i ON t(a)"
            })
    void importsAndRestoresSchemaThatOnlyTheNodeCanEvaluate(String definition) throws Exception {
        try (Connection connection = store.databases().dataSource("old").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t" + definition + "; INSERT INTO t(a, b) WITH RECURSIVE n(i) AS"
                    + " (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 1500) SELECT 'name ' || i, i % 5 FROM n");
        }
        store.databases().export("old", file);
        for (Runnable way : List.<Runnable>of(this::importFile, this::restoreFile)) {
            way.run();
            close();
            open();
            assertThat(value("SELECT b FROM t WHERE a = 'name 77'")).isEqualTo("2");
            assertThat(value("DELETE FROM t WHERE a = 'name 77' RETURNING b")).isEqualTo("2");
            assertThat(value("PRAGMA integrity_check")).isEqualTo("ok");
        }
    }

    @Test
    void nodeRejectsImportButAcceptsRestoreIfItLacksModule() throws Exception {
        write("""
                CREATE TABLE v_rows AS SELECT 7 AS a;
                PRAGMA writable_schema = ON;
                INSERT INTO sqlite_schema VALUES ('table', 'v', 'v', 0, 'CREATE VIRTUAL TABLE v USING absent(a)');
                """);
        assertThatThrownBy(this::importFile).hasMessageContainingAll("no such module: absent", "storage.sqlExtensions");
        restoreFile();
        assertThat(value("SELECT a FROM v_rows")).isEqualTo("7");
    }

    @Test
    void importsRowsThatViolateCheckConstraint() throws Exception {
        write("CREATE TABLE t(a CHECK (a > 0));\nPRAGMA ignore_check_constraints = ON;\nINSERT INTO t VALUES (-1)");
        importFile();
        assertThat(value("SELECT a FROM t")).isEqualTo("-1");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, p", "UTF-8, p(code)", "UTF-8, missing", "UTF-16, p", "UTF-16, p(code)"})
    void importsBrokenForeignKeyOnlyWithOptionThatErrorNames(String encoding, String parent) throws Exception {
        write("PRAGMA encoding = '" + encoding + "';\nCREATE TABLE p(id INTEGER PRIMARY KEY, code);\n"
                + "CREATE TABLE c(a REFERENCES " + parent + ");\nINSERT INTO c VALUES (7)");
        assertThatThrownBy(this::importFile).isInstanceOfSatisfying(AgentException.class, e -> {
            assertThat(e.code()).isEqualTo("FOREIGN_KEYS");
            assertThat(e.hint()).contains("--no-foreign-keys");
        });
        target = store.databases().dataSource("second");
        try (SqliteFile source = SqliteFile.open(file, folder, bytes -> true);
                Transfer transfer = new Transfer(source, target, progress)) {
            source.turnForeignKeysOff();
            transfer.copy();
            transfer.compare();
        }
        assertThat(value("UPDATE c SET a = a + 1 RETURNING a")).isEqualTo("8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEFAULT 7", "AS (b + 1)"})
    void reportsOrphanRowsAndImportsNothing(String key) throws Exception {
        write("CREATE TABLE p(id INTEGER PRIMARY KEY);\nCREATE TABLE c(b, a " + key
                + " REFERENCES p);\nINSERT INTO c(b) VALUES (6)");
        assertThatThrownBy(this::importFile)
                .hasMessageContaining("c violates a foreign key")
                .isInstanceOfSatisfying(
                        AgentException.class, e -> assertThat(e.code()).isEqualTo("FOREIGN_KEYS"));
        assertThat(value("SELECT count(*) FROM sqlite_schema")).isEqualTo("0");
    }

    @Test
    void acceptsForeignKeyThatMatchesOnlyWithNodesCollation() throws Exception {
        try (Connection connection = store.databases().dataSource("old").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE p(a TEXT COLLATE backwards PRIMARY KEY); CREATE TABLE c(a REFERENCES p);"
                    + " INSERT INTO p VALUES ('a'), ('b'), ('c'); INSERT INTO c SELECT a FROM p");
        }
        store.databases().export("old", file);
        importFile();
        assertThat(value("SELECT count(*) FROM c")).isEqualTo("3");
    }

    /** The compaction would copy the rows of a page that two tables share into both. */
    @Test
    void rejectsCorruptionThatCompactionWouldHide() throws Exception {
        write("""
                CREATE TABLE a AS SELECT 1 AS x;
                CREATE TABLE b AS SELECT 2 AS x;
                PRAGMA writable_schema = ON;
                UPDATE sqlite_schema SET rootpage = 2;
                """);
        assertThatThrownBy(this::importFile).hasMessageContainingAll("is corrupt", "2nd reference");
    }

    @Test
    void importsEmptyFile() throws Exception {
        Files.createFile(file);
        importFile();
        assertThat(value("SELECT count(*) FROM sqlite_schema")).isEqualTo("0");
    }

    @Test
    void importsSchemaThatCallsFunctionOfApplication() throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            Function twice = new Function() {
                @Override
                protected void xFunc() throws SQLException {
                    result(2 * value_int(0));
                }
            };
            Function.create(connection, "twice", twice, Function.FLAG_DETERMINISTIC);
            statement.executeUpdate(
                    "CREATE TABLE t(a CHECK (twice(a) > 0)); CREATE INDEX i ON t(twice(a)); INSERT INTO t VALUES (4)");
        }
        importFile();
        assertThat(value("SELECT a FROM t")).isEqualTo("4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resolvesUnknownOutcome(boolean committed) throws Exception {
        write(RENTALS);
        AtomicInteger attempts = new AtomicInteger();
        target = Interception.of(target, ImportStatements.FINISH, execution -> {
            boolean first = attempts.incrementAndGet() == 1;
            if (committed || !first) {
                execution.execute();
            }
            if (first) {
                throw new SQLException("the response was lost", "08007");
            }
        });
        importFile();
        assertThat(attempts).hasValue(committed ? 1 : 2);
        assertHasRentals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"57P02", "08007"})
    void doesNotRetryStatementThatMayHaveStoppedTheLeader(String state) throws Exception {
        write(RENTALS);
        AtomicInteger attempts = new AtomicInteger();
        target = Interception.of(target, ImportStatements.FINISH, execution -> {
            if (attempts.incrementAndGet() == 1) {
                throw new SQLException("the response was lost; " + RequestEffects.SUSPICION, state);
            }
            execution.execute();
        });
        assertThatThrownBy(this::importFile).hasMessageContaining("may have crashed or hung");
        assertThat(attempts).hasValue(1);
    }

    @Test
    @RealTime
    void restartsUploadThroughFollowerAfterLeaderChange() throws Exception {
        write(RENTALS + "INSERT INTO staff VALUES (2, 1, randomblob(3000000))");
        try (LoopbackCluster cluster = new LoopbackCluster(folder.resolve("cluster"), settings -> {}).startAll()) {
            int leader = cluster.leader();
            AtomicInteger chunks = new AtomicInteger();
            DataSource follower = cluster.member(cluster.follower()).databases().dataSource("shop");
            target = Interception.of(follower, ImportStatements.APPEND, execution -> {
                if (chunks.incrementAndGet() == 3) {
                    cluster.stop(leader);
                }
                execution.execute();
            });
            importFile();
            assertThat(chunks).hasValueGreaterThanOrEqualTo(6); // 3 calls until the leader stops, then all 3 MB again
            cluster.start(leader);
            for (MemberStore member : cluster.members()) {
                target = member.databases().dataSource("shop");
                assertThat(value("SELECT length(name) FROM staff WHERE id = 2")).isEqualTo("3000000");
            }
            assertHasRentals();
        }
    }

    /** Wraps a data source so that a test controls the executions of one prepared statement. */
    private interface Interception {
        void run(PreparedStatement execution) throws SQLException;

        static DataSource of(DataSource source, String sql, Interception interception) {
            return proxy(DataSource.class, (unused, getConnection, none) -> {
                Connection connection = source.getConnection();
                return proxy(Connection.class, (self, method, arguments) -> {
                    Object result = invoke(connection, method, arguments);
                    return result instanceof PreparedStatement statement && sql.equals(arguments[0])
                            ? interception.wrap(statement)
                            : result;
                });
            });
        }

        private PreparedStatement wrap(PreparedStatement statement) {
            return proxy(PreparedStatement.class, (self, method, arguments) -> {
                if (!method.getName().equals("execute")) {
                    return invoke(statement, method, arguments);
                }
                run(statement);
                return false;
            });
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(
                    Proxy.newProxyInstance(Interception.class.getClassLoader(), new Class<?>[] {type}, handler));
        }

        private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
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
    void copiesStaleAndContentlessFullTextIndexesUnchanged() throws Exception {
        write("""
                CREATE VIRTUAL TABLE words USING fts5(body, content='');
                INSERT INTO words(rowid, body) VALUES (7, 'seven');
                CREATE VIRTUAL TABLE notes USING fts5(body);
                INSERT INTO notes VALUES ('hello world');
                UPDATE notes_content SET c0 = 'other words';
                """);
        importFile();
        assertThat(value("SELECT rowid FROM words('seven')")).isEqualTo("7");
        assertThat(value("SELECT body FROM notes('hello')")).isEqualTo("other words");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CREATE TABLE a(x REFERENCES b(y));\\nCREATE TABLE b(y PRIMARY KEY);\\nINSERT INTO a VALUES (1) | reference rows that do not exist",
                "PRAGMA encoding = 'UTF-16';\\nCREATE TABLE a(x);\\nPRAGMA writable_schema = ON;\\nUPDATE sqlite_schema SET sql = 'CREATE TABLE a(x CHECK (same(x)))' | cannot be converted from UTF-16"
            })
    void reportsContentThatCannotBeImported(String script, String message) throws Exception {
        write(script.replace("\\n", "\n"));
        assertThatThrownBy(this::importFile).hasMessageContaining(message);
    }

    @Test
    void rejectsValueThatNoClientCouldRead() throws Exception {
        write("CREATE TABLE a(x);\nINSERT INTO a VALUES (zeroblob(67108865))");
        assertThatThrownBy(this::importFile)
                .hasMessageContaining("a value in column x of table a is too large: 67108865 bytes");
    }

    /** Most applications use no WAL, so they leave no side file between transactions. */
    @ParameterizedTest
    @ValueSource(strings = {"DELETE", "WAL"})
    void importsStableViewWithoutBlockingConcurrentWriters(String journal) throws Exception {
        String rows =
                "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT 1, zeroblob(1000) FROM n";
        write("PRAGMA journal_mode = " + journal + ";\nCREATE TABLE a(x, y);\nINSERT INTO a " + rows);
        try (Connection program = DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=100");
                Statement statement = program.createStatement();
                SqliteFile source = SqliteFile.open(file, folder, bytes -> true);
                Transfer transfer = new Transfer(source, target, progress)) {
            statement.execute("UPDATE a SET x = 2");
            transfer.copy();
            statement.execute("UPDATE a SET x = 3");
            transfer.compare();
        }
        assertThat(value("SELECT min(x) || max(x) FROM a")).isEqualTo("11");
        try (var left = Files.list(folder)) {
            assertThat(left).hasSize(2);
        }
        assertThatThrownBy(() -> SqliteFile.open(file, folder, bytes -> bytes < 10_000_000))
                .hasMessageContaining("Not enough free disk space");
    }

    @Test
    void rejectsLockedFileInsteadOfImportingItAsEmpty() throws Exception {
        write("CREATE TABLE a(x)");
        try (Connection program = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = program.createStatement()) {
            statement.execute("BEGIN EXCLUSIVE");
            assertThatThrownBy(() -> SqliteFile.open(file, folder, bytes -> true))
                    .hasMessageContaining("locked");
        }
    }

    @Test
    void detectsChangedTargetRowAndUnreadableSource() throws Exception {
        write("CREATE TABLE a(x);\nINSERT INTO a VALUES (1), (2)");
        try (SqliteFile source = SqliteFile.open(file, folder, bytes -> true);
                Transfer transfer = new Transfer(source, target, progress)) {
            transfer.copy();
            value("UPDATE a SET x = 2.0 WHERE x = 2 RETURNING x");
            assertThatThrownBy(transfer::compare).hasMessageContaining("at row 2.");
        }
        Files.writeString(file, "no database, but a text that is long enough to be taken for one");
        assertThatThrownBy(() -> SqliteFile.open(file, folder, bytes -> true)).hasMessageContaining("cannot be read");
    }

    /** Writes the file, and then changes its schema, which has the same effect as a changed function or collation. */
    private void writeStale(String script, String written, String read) throws SQLException {
        write(script + ";\nPRAGMA writable_schema = ON;\nUPDATE sqlite_schema SET sql = replace(sql, '" + written
                + "', '" + read + "')");
    }

    @Test
    void restoresOwnExportWhoseIndexIsStale() throws Exception {
        try (Connection connection = store.databases().dataSource("old").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE t(a); CREATE INDEX i ON t(a) WHERE a LIKE 'a%'; CREATE INDEX intact ON t(a);"
                            + " PRAGMA case_sensitive_like = ON; INSERT INTO t VALUES ('Alice')");
        }
        store.databases().export("old", file);
        restoreFile();
        assertThat(staleIndexes).isEqualTo(Map.of("i", "rebuilt"));
        assertThat(value("SELECT a FROM t INDEXED BY i WHERE a LIKE 'a%'")).isEqualTo("Alice");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (upper(a))         | upper  | lower
            (b)                | upper  | lower
            (a COLLATE BINARY) | BINARY | backwards
            """)
    void importRebuildsEveryStaleIndex(String key, String written, String read) throws Exception {
        writeStale(
                "CREATE TABLE t(a, b AS (upper(a)));\nCREATE INDEX i ON t" + key + ";\nCREATE INDEX \"j j\" ON t" + key
                        + ";\nINSERT INTO t WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 300)"
                        + " SELECT 'x' || i FROM n",
                written,
                read);
        importFile();
        assertThat(staleIndexes).isEqualTo(Map.of("i", "rebuilt", "j j", "rebuilt"));
        assertThat(value("PRAGMA integrity_check")).isEqualTo("ok");
    }

    @Test
    void restoreSortsTableWithoutRowidForChangedCollation() throws Exception {
        writeStale(
                "CREATE TABLE t(a COLLATE BINARY PRIMARY KEY, b UNIQUE) WITHOUT ROWID;\n"
                        + "INSERT INTO t VALUES ('a', 1), ('b', 2), ('c', 3)",
                "BINARY",
                "backwards");
        restoreFile();
        assertThat(staleIndexes).containsEntry("sqlite_autoindex_t_1", "rebuilt");
        assertThat(value("PRAGMA integrity_check")).isEqualTo("ok");
        assertThat(value("SELECT group_concat(a) FROM t")).isEqualTo("c,b,a");
    }

    @Test
    void onlyRestoreKeepsStaleIndexThatCannotBeRebuilt() throws Exception {
        writeStale(
                "CREATE TABLE t(a);\nCREATE UNIQUE INDEX i ON t(trim(a));\nINSERT INTO t VALUES ('a'), ('A')",
                "trim",
                "upper");
        assertThatThrownBy(this::importFile).hasMessageContainingAll("index i", "UNIQUE constraint failed");
        restoreFile();
        assertThat(staleIndexes.get("i")).contains("UNIQUE constraint failed");
        try (Connection connection = target.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("DROP INDEX i");
        }
        assertThat(value("SELECT group_concat(a) FROM t")).isEqualTo("a,A");
    }

    @Test
    void onlyRestoreRebuildsIndexThatLacksEntries() throws Exception {
        writeStale(
                "CREATE TABLE t(a);\nCREATE INDEX i ON t(a) WHERE a > 1;\nINSERT INTO t VALUES (1), (2)",
                " WHERE a > 1",
                "");
        assertThatThrownBy(this::importFile).hasMessageContaining("run REINDEX");
        restoreFile();
        assertThat(value("PRAGMA integrity_check")).isEqualTo("ok");
    }

    @Test
    void restoreReportsTableAsSuspectIfItsPlainIndexDiffers() throws Exception {
        write("CREATE TABLE t(a);\nINSERT INTO t VALUES ('balance 100');\nCREATE INDEX i ON t(a)");
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("balance 100") + 8] = '9'; // in the table's page
        Files.write(file, bytes);
        assertThatThrownBy(this::importFile).hasMessageContaining("missing from index i");
        restoreFile();
        assertThat(staleIndexes).isEqualTo(Map.of("i", "rebuilt, suspect"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UNIQUE ON CONFLICT REPLACE)",
                "UNIQUE ON CONFLICT IGNORE)",
                "PRIMARY KEY ON CONFLICT REPLACE) WITHOUT ROWID"
            })
    void restoreKeepsRowsThatBecameDuplicates(String constraint) throws Exception {
        writeStale(
                "CREATE TABLE t(a COLLATE BINARY " + constraint + ";\nINSERT INTO t VALUES ('A'), ('B'), ('a')",
                "BINARY",
                "NOCASE");
        restoreFile();
        assertThat(staleIndexes.get("sqlite_autoindex_t_1")).contains("UNIQUE constraint failed");
        assertThat(value("SELECT group_concat(a) FROM t NOT INDEXED")).isEqualTo("A,B,a");
    }

    @Test
    @RealTime
    void reportsRebuiltIndexThroughFollowerAndReplicatesIt() throws Exception {
        writeStale("CREATE TABLE t(a);\nCREATE INDEX i ON t(upper(a));\nINSERT INTO t VALUES ('a')", "upper", "lower");
        try (LoopbackCluster cluster = new LoopbackCluster(folder.resolve("cluster"), settings -> {}).startAll()) {
            target = cluster.member(cluster.follower()).databases().dataSource("shop");
            importFile();
            assertThat(staleIndexes).isEqualTo(Map.of("i", "rebuilt"));
            for (MemberStore member : cluster.members()) {
                target = member.databases().dataSource("shop");
                assertThat(value("SELECT a FROM t INDEXED BY i WHERE lower(a) = 'a'"))
                        .isEqualTo("a");
            }
        }
    }
}
