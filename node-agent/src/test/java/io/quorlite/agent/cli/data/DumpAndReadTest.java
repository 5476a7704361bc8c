package io.quorlite.agent.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.sql.shell.Mode;
import io.quorlite.agent.sql.shell.Shell;
import io.quorlite.agent.sql.shell.ShellSettings;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.Full;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the shell commands {@code .dump} and {@code .read} on replicated databases. */
@Timeout(120)
class DumpAndReadTest {
    private static final String SCHEMA = """
    CREATE TABLE child(parent REFERENCES "my ""table"(id), twice AS (parent * 2), note);
    CREATE TABLE "my ""table"(id INTEGER PRIMARY KEY AUTOINCREMENT, v);
    CREATE VIRTUAL TABLE search USING fts5(body);
    CREATE TRIGGER indexing AFTER INSERT ON child BEGIN INSERT INTO search VALUES (new.note); END;
    CREATE VIEW found AS SELECT * FROM search('fox');
    CREATE INDEX by_note ON child(note);
    INSERT INTO "my ""table"(v) VALUES (NULL), (''), (x''), (x'00ff'), (-9223372036854775808), (0.1 + 0.2), (1e7), (-9e999), (5e-324),
      ('it''s; Zoë 😀'), (char(10) || '.quit' || char(10)), (char(13, 10, 0, 27)), (CAST(x'c328' AS TEXT)), ('007'), ('last');
    DELETE FROM "my ""table" WHERE v = 'last';
    INSERT INTO child VALUES (1, 'red fox');
    """;

    private static final String CONTENTS = """
    SELECT id, typeof(v), iif(typeof(v) = 'real', v, hex(v)) FROM "my ""table";
    SELECT * FROM child, found, sqlite_sequence;
    SELECT sql FROM sqlite_schema ORDER BY name;
    PRAGMA integrity_check;
    """;

    @TempDir
    Path temp;

    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private String run(String database, String script) throws Exception {
        return run(store.databases().dataSource(database).getConnection(), script);
    }

    private static String run(Connection connection, String script) throws Exception {
        StringWriter out = new StringWriter();
        try (ClusterDatabase database = new ClusterDatabase(connection, () -> connection)) {
            Shell shell =
                    new Shell(database, new PrintWriter(out), ShellSettings.forPipe(Mode.CSV, false), () -> false);
            shell.run(script);
            shell.requireFinished();
        }
        return out.toString();
    }

    @Test
    void dumpRestoresEveryValueInQuorliteAndInSqlite() throws Exception {
        String expected = run("source", SCHEMA + CONTENTS);
        String restore =
                ".read " + Files.writeString(temp.resolve("dump.sql"), run("source", ".dump")) + "\n" + CONTENTS;

        assertThat(run("copy", restore)).isEqualTo(expected).contains("red fox");
        assertThat(run(DriverManager.getConnection("jdbc:sqlite::memory:"), restore))
                .isEqualTo(expected);
    }

    @Test
    void dumpCarriesTheFormOfItsDatesAndNeverMixesForms() throws Exception {
        String form = "PRAGMA quorlite_date_class;";
        run(
                "old",
                "PRAGMA quorlite_date_class = explicit; CREATE TABLE a(d TIMESTAMP); INSERT INTO a VALUES (4070926800000);");
        run("new", "CREATE TABLE b(d TIMESTAMP); INSERT INTO b VALUES ('2099-01-01 05:00:00');");
        run("empty", "CREATE TABLE c(d);");

        assertThatThrownBy(() -> run("old", run("new", ".dump"))).hasMessageContaining("convert-dates");
        assertThatThrownBy(() -> run("new", run("old", ".dump a"))).hasMessageContaining("convert-dates");
        assertThat(run("empty", run("old", ".dump") + form)).contains("explicit");
        assertThat(run("copy", run("new", ".dump") + form)).contains("utc");
    }

    @Test
    void importStoresOnlyIsoDatesInTheDefaultForm() throws Exception {
        run("new", "CREATE TABLE b(d TIMESTAMP);");
        Path csv = temp.resolve("b.csv");
        for (String cell : new String[] {"4070926800000", "02/01/2030", "08:30"}) {
            Files.writeString(csv, "d\n" + cell + "\n");
            assertThatThrownBy(() -> run("new", ".import " + csv + " b"))
                    .hasMessageContaining("not a date in ISO format");
        }
        Files.writeString(csv, "d\n2024-02-01T08:30+01:00\n2024-02-02\n2024-02-03 08:30:00.5\n");

        assertThat(run("new", ".import " + csv + " b\nSELECT group_concat(d, '/') FROM b;"))
                .contains("2024-02-01 07:30:00/2024-02-02 00:00:00/2024-02-03 08:30:00.500");
    }

    /** The text of a day is less than the text of its midnight, so only one of them equals the driver's parameter. */
    @Test
    void importStoresMidnightInTheFormOfTheColumnsType() throws Exception {
        Path csv = Files.writeString(temp.resolve("c.csv"), """
                day,at
                2024-02-01 00:00:00,2024-02-01
                2024-02-02T00:00+01:00,2024-02-02 08:30:00+01
                2024-02-03 08:30,2024-02-03T08:30:00.5-0130
                """);

        assertThat(run(
                        "new",
                        "CREATE TABLE c(day DATE, at DATETIME);\n.import " + csv + " c\n"
                                + "SELECT group_concat(day, '/'), group_concat(at, '/') FROM c;"))
                .contains(
                        "2024-02-01/2024-02-02/2024-02-03 08:30:00",
                        "2024-02-01 00:00:00/2024-02-02 07:30:00/2024-02-03 10:00:00.500");
    }

    @Test
    void printsTextThatIsNotUtf8AsBytes() throws Exception {
        assertThat(run("source", "SELECT CAST(x'5a6feb' AS TEXT) AS v")).contains("x'5a6feb'");
    }

    @Test
    void dumpsSelectedTablesAndLeavesTransactionStateUnchanged() throws Exception {
        assertThat(run("source", SCHEMA + ".dump search\nDELETE FROM search;"))
                .contains("search_data")
                .doesNotContain("child");
        assertThat(run("source", "BEGIN; UPDATE child SET note = 'new';\n.dump chi%\nROLLBACK;"))
                .contains("VALUES(1,'new')", "by_note", "indexing")
                .doesNotContain("search_data");
        assertThatThrownBy(() -> run("source", ".dump missing")).hasMessageContaining("matches missing");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "CREATE TABLE t(rowid PRIMARY KEY); INSERT INTO t(oid, rowid) VALUES (-3, 1), (-2, 2), (9, 3) | SELECT oid, * FROM t",
                "CREATE TABLE t(a INTEGER PRIMARY KEY DESC); INSERT INTO t(oid, a) VALUES (5, 1) | SELECT oid, * FROM t",
                "CREATE TABLE t(a); INSERT INTO t(oid, a) VALUES (2, 'fox'), (3, 'hen'); CREATE VIRTUAL TABLE f USING fts5(a, content=t);"
                        + " INSERT INTO f(f) VALUES ('rebuild') | SELECT a FROM f('fox')",
                "CREATE TABLE t(a CHECK (a > 0)); PRAGMA ignore_check_constraints = ON; INSERT INTO t VALUES (0);"
                        + " PRAGMA ignore_check_constraints = OFF | SELECT a FROM t; PRAGMA ignore_check_constraints",
                "CREATE TABLE t AS SELECT concat('_', 'Quorlite') AS a | SELECT a FROM t",
                "PRAGMA user_version = 3; PRAGMA application_id = 4; PRAGMA quorlite_foreign_keys = OFF"
                        + " | PRAGMA user_version; PRAGMA application_id; PRAGMA quorlite_foreign_keys"
            })
    void dumpLoadsExactly(String script, String query) throws Exception {
        String expected = run("source", script + ";" + query);
        assertThat(run("copy", run("source", ".dump") + query))
                .isEqualTo(expected)
                .isNotEmpty();
    }

    @Test
    void dumpOfVirtualTableIncludesShadowTablesThatItsModuleDoesNotDeclare() throws Exception {
        assertThat(run("source", """
                CREATE TABLE v_chunks(a); CREATE TABLE vault(a); CREATE VIRTUAL TABLE f USING fts5(a); CREATE TABLE f_notes(a);
                PRAGMA writable_schema = ON;
                INSERT INTO sqlite_schema VALUES ('table', 'v', 'v', 0, 'CREATE VIRTUAL TABLE v USING absent(a)');
                PRAGMA writable_schema = RESET;
                .dump v f
                """)).contains("v_chunks", "f_data").doesNotContain("vault", "f_notes");
    }

    @Test
    @Full
    void valuesThatExceedOneStatementLoadInQuorliteAndInSqlite() throws Exception {
        String query = "SELECT typeof(a), typeof(b), * FROM t; SELECT name FROM sqlite_temp_schema;";
        String expected = run(
                "source",
                "CREATE TABLE t(a, b); INSERT INTO t VALUES (randomblob(900000), replicate('€xy', 200000) || '€'),"
                        + " (randomblob(300000), randomblob(300000));" + query);
        String restore = run("source", ".dump") + query;
        assertThat(run("copy", restore).equals(expected))
                .as("equal in Quorlite")
                .isTrue();
        assertThat(run(DriverManager.getConnection("jdbc:sqlite::memory:"), restore)
                        .equals(expected))
                .as("equal in SQLite")
                .isTrue();
    }

    @Test
    void refusesDumpThatWouldNotLoadExactly() throws Exception {
        try (Connection connection = store.databases().dataSource("source").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(a DEFAULT 'x\r\ny')");
        }
        assertThatThrownBy(() -> run("source", ".dump"))
                .hasMessageContaining("Cannot dump t")
                .isInstanceOfSatisfying(
                        AgentException.class, e -> assertThat(e.hint()).contains("sql export"));
    }

    @Test
    void readHonoursByteOrderMarkAndReportsPlaceOfError() throws Exception {
        Path script = temp.resolve("script.sql");
        for (String charset : List.of("UTF-8", "UTF-16")) {
            Files.writeString(script, "-- names\r\nSELECT 'Zoë'", Charset.forName(charset));
            assertThat(run("db", ".read " + script + "\nSELECT 2;")).isEqualTo("Zoë\n2\n");
        }
        Files.writeString(script, "SELECT 'Zoë'", Charset.forName("x-MacRoman"));
        assertThatThrownBy(() -> run("db", ".read " + script)).hasMessageContaining("is not valid UTF-8");
        assertThat(run("db", ".read --encoding MacRoman " + script)).isEqualTo("Zoë\n");
        Files.writeString(script, "SELECT 1;\nSELECT * FROM missing;");
        assertThatThrownBy(() -> run("db", ".read " + script)).hasMessage(script + ", line 2: no such table: missing");
        Files.writeString(script, ".read " + script);
        assertThatThrownBy(() -> run("db", ".read " + script)).hasMessageContaining("reads itself");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE shelf(id PRIMARY KEY); INSERT INTO book VALUES (7);",
                "INSERT INTO book VALUES (7); CREATE TABLE shelf(id PRIMARY KEY);",
                "CREATE TABLE shelf(id); INSERT INTO book VALUES (7); CREATE UNIQUE INDEX i ON shelf(id);"
            })
    void dumpWithChildTableFirstFailsWithAdviceThatWorks(String middle) throws Exception {
        String dump = "BEGIN;\nCREATE TABLE book(shelf REFERENCES shelf(id));\n" + middle
                + "\nINSERT INTO shelf VALUES (7);\nCOMMIT;\n";
        String query = "SELECT * FROM book, shelf;";
        String expected = run(DriverManager.getConnection("jdbc:sqlite::memory:"), dump + query);

        assertThatThrownBy(() -> run("db", dump))
                .isInstanceOfSatisfying(
                        AgentException.class,
                        e -> assertThat(e.hint()).contains("PRAGMA foreign_keys = OFF;", "PRAGMA foreign_key_check;"));
        assertThat(run("db", "PRAGMA foreign_keys = OFF;\n" + dump + "PRAGMA foreign_key_check;" + query))
                .isEqualTo(expected);
    }

    @Test
    void otherErrorsOfScriptHaveNoAdviceOnForeignKeys() {
        assertThatThrownBy(() -> run("db", "SELECT 1;\nINSERT INTO main.missing VALUES (1);"))
                .isInstanceOfSatisfying(
                        AgentException.class, e -> assertThat(e.hint()).isEmpty());
    }

    /** The script is the output of {@code .recover} in sqlite3 3.53, with fewer statistics. */
    @Test
    void loadsOutputOfRecover() throws Exception {
        run("db", """
    .dbconfig defensive off
    BEGIN;
    PRAGMA writable_schema = on;
    PRAGMA foreign_keys = off;
    PRAGMA encoding = 'UTF-8';
    PRAGMA page_size = '4096';
    PRAGMA auto_vacuum = '0';
    PRAGMA user_version = '0';
    PRAGMA application_id = '0';
    CREATE TABLE sqlite_sequence(name,seq);
    CREATE TABLE p(id integer primary key autoincrement, n text unique);
    CREATE TABLE c(p references p);
    INSERT INTO sqlite_schema VALUES('table', 'f', 'f', 0, 'CREATE VIRTUAL TABLE f using fts5(x)');
    CREATE TABLE 'f_data'(id INTEGER PRIMARY KEY, block BLOB);
    CREATE TABLE 'f_idx'(segid, term, pgno, PRIMARY KEY(segid, term)) WITHOUT ROWID;
    CREATE TABLE 'f_content'(id INTEGER PRIMARY KEY, c0);
    CREATE TABLE 'f_docsize'(id INTEGER PRIMARY KEY, sz BLOB);
    CREATE TABLE 'f_config'(k PRIMARY KEY, v) WITHOUT ROWID;
    CREATE TABLE sqlite_stat1(tbl,idx,stat);
    INSERT OR IGNORE INTO 'p'('id', 'n') VALUES (1, 'a');
    INSERT OR IGNORE INTO 'c'(_rowid_, 'p') VALUES (1, 1);
    INSERT OR IGNORE INTO 'f_data'('id', 'block') VALUES (1, X'0101');
    INSERT OR IGNORE INTO 'f_data'('id', 'block') VALUES (10, X'000000000101010001010101');
    INSERT OR IGNORE INTO 'f_data'('id', 'block') VALUES (137438953473, X'0000000B0330686901020204');
    INSERT OR IGNORE INTO 'f_idx'('segid', 'term', 'pgno') VALUES (1, X'', 2);
    INSERT OR IGNORE INTO 'f_content'('id', 'c0') VALUES (1, 'hi');
    INSERT OR IGNORE INTO 'f_docsize'('id', 'sz') VALUES (1, X'01');
    INSERT OR IGNORE INTO 'f_config'('k', 'v') VALUES ('version', 4);
    INSERT OR IGNORE INTO 'sqlite_stat1'(_rowid_, 'tbl', 'idx', 'stat') VALUES (1, 'p', 'sqlite_autoindex_p_1', '1 1');
    DELETE FROM sqlite_sequence;
    INSERT OR IGNORE INTO 'sqlite_sequence'(_rowid_, 'name', 'seq') VALUES (1, 'p', 1);
    CREATE INDEX i on c(p);
    CREATE VIEW v as select 1;
    PRAGMA writable_schema = off;
    COMMIT;
    """);
        assertThat(
                        run(
                                "db",
                                "INSERT INTO p(n) VALUES ('b'); SELECT max(id) FROM p; SELECT * FROM f('hi'), c, v; PRAGMA integrity_check"))
                .isEqualTo("2\nhi,1,1\nok\n");
        assertThatThrownBy(() -> run("db", ".dbconfig enable_trigger off")).hasMessageContaining("Unknown command");
    }

    @Test
    void truncatedDumpFails() throws Exception {
        String dump = run("source", "CREATE TABLE t AS SELECT 1;\n.dump");
        assertThatThrownBy(() -> run("copy", dump.replace("COMMIT;", ""))).hasMessageContaining("rolled back");
        assertThat(run("copy", ".tables")).isEmpty();
    }

    @Test
    void namesPastedCharacterOutsideQuotes() {
        Map.of("SELECT\u00a01", "NO-BREAK SPACE", "SELECT '\u00a0', \u2018a\u2019", "LEFT SINGLE QUOTATION MARK")
                .forEach((sql, name) -> assertThatThrownBy(() -> run("db", sql))
                        .isInstanceOfSatisfying(
                                AgentException.class, e -> assertThat(e.hint()).contains(name)));
    }
}
