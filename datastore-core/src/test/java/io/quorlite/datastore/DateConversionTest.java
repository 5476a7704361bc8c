package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.DateConversion;
import io.quorlite.jdbc.DateReport;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

@Full
@Timeout(120)
class DateConversionTest {
    private static final String FORM = "PRAGMA quorlite_date_class";
    private static final String SCHEMA = "SELECT sql FROM sqlite_schema WHERE name NOT GLOB '_q*' ORDER BY name";

    /** The milliseconds of 2020-01-31 23:30:15.5 in New York. */
    private static final long EVENING = 1_580_531_415_500L;

    @TempDir
    Path directory;

    @TempDir
    Path undo;

    private MemberStore store;

    @BeforeEach
    void open() throws IOException {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Connection oldWriter(MemberStore member) throws SQLException {
        return new QuorliteDataSource(member.databases().source("shop"), Map.of("date_class", "integer"))
                .getConnection();
    }

    private void write(String script) throws SQLException {
        try (Connection connection = oldWriter(store)) {
            connection.createStatement().execute(script.replace("EVENING", "" + EVENING));
        }
    }

    private static DateConversion conversion(String... columns) {
        return new DateConversion(Map.of("date_class", "integer"), ZoneId.of("America/New_York"), List.of(columns));
    }

    private DateReport convert(String... columns) throws SQLException, IOException {
        return convertOn(store, columns);
    }

    private DateReport convertOn(MemberStore member, String... columns) throws SQLException, IOException {
        MemberDatabases databases = member.databases();
        return conversion(columns).convert(databases.dataSource("shop"), undo, file -> databases.export("shop", file));
    }

    private List<Object> values(String query) throws Exception {
        return TestSqlClient.values(store, "shop", query);
    }

    private void assertNotConverted(String query, Object... expected) throws Exception {
        assertThat(values(query)).containsExactly(expected);
        assertThat(values(FORM)).containsExactly("explicit");
        assertThat(undo).isEmptyDirectory();
    }

    @Test
    void leavesNoCandidateBehindWithoutDecision() throws Exception {
        write("""
              CREATE TABLE t(id INTEGER PRIMARY KEY, at TIMESTAMP DEFAULT (unixepoch() * 1000) CHECK (at > 0), due DATE,
                  seen INTEGER, born TEXT, note TEXT, n INTEGER, unused DATETIME, day AS (at / 86400000));
              CREATE VIEW every AS SELECT * FROM t;
              CREATE VIEW recent AS SELECT id FROM every WHERE at > unixepoch() * 1000;
              CREATE INDEX by_hour ON t(at / 3600000);
              INSERT INTO t VALUES (1, EVENING, 1580446800000, EVENING, '1990-05-01', 'hello', 7, NULL)""");

        DateReport preview = conversion().preview(store.databases().dataSource("shop"));
        assertThat(preview.columnsToConfirm()).containsExactly("t.at=MEANING", "t.due=date", "t.seen=MEANING");
        assertThat(preview.columns().get(0).dependents())
                .containsExactly(
                        "DEFAULT unixepoch() * 1000",
                        "CHECK (at > 0)",
                        "generated column AS (at / 86400000)",
                        "view recent",
                        "index by_hour");
        assertThatThrownBy(() -> convert("t.at=instant", "t.due=date"))
                .hasMessageContaining("t.seen INTEGER: state its meaning, or keep it");
        assertNotConverted("SELECT at FROM t", EVENING);

        Path copy = Objects.requireNonNull(
                convert("T.AT=instant", "t.due=date", "t.seen=keep").undoFile());
        assertThat(values("SELECT at || ', ' || due || ', ' || seen FROM t"))
                .containsExactly("2020-02-01 04:30:15.500, 2020-01-31, " + EVENING);
        assertThat(values(FORM)).containsExactly("utc");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("rw-------");
    }

    @Test
    void marksDatabaseWithoutDatesAndConvertsNumbersThatArriveLater() throws Exception {
        write("CREATE TABLE t(v); INSERT INTO t VALUES ('none')");
        assertThat(convert().undoFile()).isNull();
        assertThat(values(FORM)).containsExactly("utc");

        values("INSERT INTO t VALUES ('2020-01-31 23:30:15'), (" + EVENING + ") RETURNING 1");
        assertThat(convert("t.v=instant:local-text:keep-invalid").changes()).isEqualTo(1);
        assertThat(values("SELECT v FROM t")).containsExactly("none", "2020-01-31 23:30:15", "2020-02-01 04:30:15.500");
    }

    @Test
    void showsBothReadingsOfLocalValuesThatTheDriverMayHaveShifted() throws Exception {
        write("CREATE TABLE t(opens TIME, at TIMESTAMP); INSERT INTO t VALUES ('15:00:00', '2020-07-01 14:00:00')");
        DateReport preview = new DateConversion(Map.of("date_class", "iso"), ZoneId.of("America/New_York"), List.of())
                .preview(store.databases().dataSource("shop"));
        assertThat(preview.columnsToConfirm()).containsExactly("t.opens=MEANING", "t.at=MEANING");
        assertThat(preview.toString())
                .contains(
                        "as time:utc-text: '10:00:00'",
                        "as time:local-text: '15:00:00'",
                        "as local-datetime:utc-text: '2020-07-01 10:00:00'",
                        "as local-datetime:local-text: '2020-07-01 14:00:00'");
    }

    @Test
    void saysThatItNeedsQuorliteDataSource() {
        assertThatThrownBy(() -> conversion().preview(new SQLiteDataSource()))
                .hasMessageContaining("QuorliteDataSource.forUrl");
    }

    @Test
    void namesWhatItCannotConvert() throws Exception {
        write("""
              CREATE TABLE t(a TEXT, b INTEGER, at, day AS (at), PRIMARY KEY (a, b)) WITHOUT ROWID;
              CREATE TABLE s(at INTEGER) STRICT;
              CREATE TABLE r(at INTEGER PRIMARY KEY);
              INSERT INTO t VALUES ('x', 1, '2020-11-01T01:30'), ('x', 2, x'00');
              INSERT INTO s VALUES (EVENING); INSERT INTO r VALUES (EVENING)""");
        assertThatThrownBy(() ->
                        convert("t.at=instant:local-text", "s.at=instant", "r.at=instant", "t.day=date", "t.ta=date"))
                .hasMessageContainingAll(
                        "t.at, row a = 'x' AND b = 1: '2020-11-01T01:30' occurs twice",
                        "t.at, row a = 'x' AND b = 2: x'00' is not a date",
                        "s.at cannot store text, because it is INTEGER in a STRICT table",
                        "r.at cannot store text, because it is the table's rowid",
                        "t.day is a generated column",
                        "t.ta is not a column");
        assertNotConverted("SELECT at FROM s", EVENING);
    }

    @Test
    void keepsKeysRowidsTriggersAndIndexes() throws Exception {
        write("""
              CREATE TABLE slot(at TIMESTAMP PRIMARY KEY ON CONFLICT REPLACE, hour AS (substr(at, 12, 2)) STORED);
              CREATE TABLE booking(id INTEGER PRIMARY KEY AUTOINCREMENT, at REFERENCES slot ON DELETE CASCADE, made ANY, UNIQUE (at));
              CREATE TABLE log(what);
              CREATE TABLE s(at ANY, text_at TEXT) STRICT;
              CREATE VIRTUAL TABLE search USING fts5(text_at, content=s);
              CREATE VIRTUAL TABLE notes USING fts5(body, at UNINDEXED);
              INSERT INTO slot(rowid, at) VALUES (4, '2020-01-31 10:00:00'), (9, '2020-01-31 15:00:00');
              INSERT INTO booking VALUES (3, '2020-01-31 15:00:00', EVENING), (8, NULL, NULL);
              DELETE FROM booking WHERE id = 8;
              INSERT INTO s VALUES (EVENING, EVENING); INSERT INTO search(search) VALUES ('rebuild');
              INSERT INTO notes VALUES ('hello', EVENING);
              CREATE TRIGGER removed AFTER DELETE ON slot BEGIN INSERT INTO log VALUES ('removed'); END;
              CREATE TRIGGER changed AFTER UPDATE ON S BEGIN INSERT INTO log VALUES ('changed'); END""");
        List<Object> schema = values(SCHEMA);

        convert(
                "slot.at=instant:local-text",
                "booking.at=instant:local-text",
                "booking.made=local-datetime",
                "s.at=instant",
                "s.text_at=instant",
                "notes.at=instant");

        assertThat(values("SELECT rowid || ' ' || hour FROM slot ORDER BY rowid"))
                .containsExactly("4 15", "9 20");
        assertThat(values("SELECT id || ' ' || at || ' ' || made FROM booking"))
                .containsExactly("3 2020-01-31 20:00:00 2020-01-31 23:30:15.500");
        assertThat(values("SELECT seq FROM sqlite_sequence")).containsExactly(8L);
        assertThat(values("SELECT text_at FROM search('2020') UNION ALL SELECT at FROM notes('hello')"))
                .containsExactly("2020-02-01 04:30:15.500", "2020-02-01 04:30:15.500");
        assertThat(values("SELECT what FROM log")).isEmpty();
        assertThat(values(SCHEMA)).isEqualTo(schema);
        assertThat(values("PRAGMA integrity_check")).containsExactly("ok");
    }

    @Test
    void shiftsEachRowOfSeveralPagesOnce() throws Exception {
        write("""
              CREATE TABLE t(g TEXT COLLATE NOCASE, n INTEGER, at, PRIMARY KEY (g, n DESC)) WITHOUT ROWID;
              CREATE TABLE k(at PRIMARY KEY, n) WITHOUT ROWID;
              WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c LIMIT 15000)
                  INSERT INTO t SELECT substr('aABc', n % 4 + 1, 1), n, datetime('2020-01-01', n || ' minutes') FROM c;
              INSERT INTO k SELECT at, n FROM t""");
        convert("t.at=instant:local-text", "k.at=instant:local-text");
        for (String table : List.of("t", "k")) {
            assertThat(values("SELECT count(*) FROM " + table
                            + " WHERE at = datetime('2020-01-01 05:00', n || ' minutes')"))
                    .containsExactly(15_000L);
        }
    }

    @Test
    void rollsEverythingBackIfConstraintRejectsTheText() throws Exception {
        write("""
              CREATE TABLE a(at PRIMARY KEY); CREATE TABLE child(at REFERENCES a);
              CREATE TABLE checked(at CHECK (typeof(at) = 'integer'));
              CREATE TABLE twice(at UNIQUE ON CONFLICT IGNORE);
              CREATE TRIGGER kept AFTER UPDATE ON checked BEGIN SELECT 1; END;
              INSERT INTO a VALUES (EVENING); INSERT INTO child VALUES (EVENING); INSERT INTO checked VALUES (EVENING);
              INSERT INTO twice VALUES (EVENING), ('2020-02-01T04:30:15.500Z')""");
        List<Object> schema = values(SCHEMA);
        assertThatThrownBy(() -> convert("a.at=instant", "child.at=keep", "checked.at=keep", "twice.at=keep"))
                .hasMessageContaining("foreign key from child.at to a.at");
        assertThatThrownBy(() -> convert("a.at=instant", "child.at=instant", "checked.at=instant", "twice.at=keep"))
                .hasMessageContainingAll("table checked", "typeof(at) = 'integer'");
        assertThatThrownBy(() -> convert("a.at=instant", "child.at=instant", "checked.at=keep", "twice.at=instant"))
                .hasMessageContainingAll("table twice", "same key '2020-02-01 04:30:15.500'");
        assertNotConverted("SELECT at FROM a", EVENING);
        assertThat(values(SCHEMA)).isEqualTo(schema);
    }

    @Test
    void changesNothingWithoutUndoCopy() throws Exception {
        write("CREATE TABLE t(at); INSERT INTO t VALUES (EVENING)");
        assertThatThrownBy(() -> conversion("t.at=instant")
                        .convert(store.databases().dataSource("shop"), undo, file -> {
                            Files.writeString(file, "half");
                            throw new IOException("the disk is full");
                        }))
                .hasMessageContainingAll("cannot save the undo copy", "the disk is full");
        assertNotConverted("SELECT at FROM t", EVENING);
    }

    @Test
    void changesNothingIfInterruptedAfterTheFirstTable() throws Exception {
        store.close();
        AtomicInteger calls = new AtomicInteger(-1);
        Thread converting = Thread.currentThread();
        store = MemberStore.open(DatastoreConfig.builder(directory)
                .sqlFunction("tripwire", 1, true, arguments -> {
                    if (calls.get() >= 0 && calls.incrementAndGet() == 1) {
                        converting.interrupt();
                    }
                    return 1;
                })
                .build());
        write("""
              CREATE TABLE a(at); CREATE TABLE b(at CHECK (tripwire(at))); CREATE TABLE c(at);
              INSERT INTO a VALUES (EVENING); INSERT INTO b VALUES (EVENING); INSERT INTO c VALUES (EVENING)""");
        calls.set(0);
        assertThatThrownBy(() -> convert("a.at=instant", "b.at=instant", "c.at=instant"))
                .isInstanceOf(SQLException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertNotConverted("SELECT at FROM a UNION SELECT at FROM b UNION SELECT at FROM c", EVENING);
        assertThat(convert("a.at=instant", "b.at=instant", "c.at=instant").changes())
                .isEqualTo(3);
    }

    @Test
    @RealTime
    void threeMembersConvertOnceAndLoseNoAcknowledgedWrite(@TempDir Path members) throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(members, config -> {}).startAll();
                Connection old = oldWriter(cluster.member(cluster.follower()))) {
            old.createStatement().execute("CREATE TABLE t(at, local DEFAULT '2020-01-31 10:00:00')");
            AtomicInteger acknowledged = new AtomicInteger();
            FutureTask<String> writer = start(() -> {
                try (PreparedStatement insert = old.prepareStatement("INSERT INTO t(at) VALUES (?)")) {
                    insert.setTimestamp(1, new Timestamp(EVENING));
                    while (acknowledged.get() < 1_000_000) {
                        acknowledged.addAndGet(insert.executeUpdate());
                    }
                    return "never rejected";
                } catch (SQLException e) {
                    return e.getSQLState();
                }
            });
            Polling.await("some writes", () -> acknowledged.get() > 20);

            List<FutureTask<DateReport>> runs = new ArrayList<>();
            for (MemberStore member : cluster.members()) {
                runs.add(start(() -> convertOn(member, "t.at=instant", "t.local=instant:local-text")));
            }
            int committed = 0;
            for (FutureTask<DateReport> run : runs) {
                committed += run.get().committed() ? 1 : 0;
            }

            assertThat(writer.get()).isEqualTo("55000");
            assertThat(committed).isEqualTo(1);
            assertThat(TestSqlClient.values(
                            cluster.member(0),
                            "shop",
                            "SELECT count(*) || ' ' || at || ' ' || local FROM t GROUP BY at, local"))
                    .containsExactly(acknowledged + " 2020-02-01 04:30:15.500 2020-01-31 15:00:00");
        }
    }

    private static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }
}
