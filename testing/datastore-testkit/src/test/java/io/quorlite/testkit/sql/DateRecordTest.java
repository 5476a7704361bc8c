package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code PRAGMA quorlite_date_class}, a database's record of the form of its dates, through a follower. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class DateRecordTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final String TABLE = "CREATE TABLE t(at TIMESTAMP)";
    private static final String INSERT = "INSERT INTO t VALUES (?)";
    private static final Timestamp NOON = Timestamp.from(Instant.parse("2027-01-05T12:00:00Z"));

    private final String name = "dates" + DATABASES.incrementAndGet();
    private final List<Connection> connections = new ArrayList<>();
    private final TimeZone zone = TimeZone.getDefault();

    @AfterEach
    void close() throws SQLException {
        TimeZone.setDefault(zone);
        for (Connection connection : connections) {
            connection.close();
        }
    }

    private Connection connect(String options) throws SQLException {
        Connection connection = QuorliteDataSource.forUrl(
                        "jdbc:quorlite:embedded:" + cluster.follower().name() + "/" + name + "?" + options)
                .getConnection();
        connections.add(connection);
        return connection;
    }

    private String record() throws SQLException {
        return rows(connect(""), "PRAGMA quorlite_date_class").get(0);
    }

    private static void bind(Connection connection, String sql, Object value) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setObject(1, value);
            statement.execute();
        }
    }

    /** Runs SQL as a driver of release 0.6 sends it. */
    private void runAsOldDriver(String sql) throws SQLException, SessionException {
        connect("")
                .unwrap(Session.class)
                .execute(new Request(
                        sql, Request.of("").parameters(), 1, 0, Transaction.DEFERRED, true, Request.Dates.OLD_DRIVER));
    }

    private static void assertRefused(ThrowingCallable call, String... remedies) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("55000"))
                .hasMessageContainingAll(remedies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "date_class=utc", "foreign_keys=off", "date_class=shell", "transactionMode=immediate"})
    void firstWriteRecordsTheDefaultForm(String options) throws SQLException {
        Connection first = connect(options);
        assertThat(record()).isEqualTo("none");
        run(first, TABLE, "INSERT INTO t VALUES (CURRENT_TIMESTAMP)");

        bind(connect(""), INSERT, NOON);

        assertThat(record()).isEqualTo("utc");
        assertThat(rows(first, "SELECT at FROM t WHERE rowid = 2")).containsExactly("2027-01-05 12:00:00");
        assertThat(rows(first, "SELECT name FROM sqlite_schema")).containsExactly("t");
    }

    @Test
    void recordIsPartOfTheTransaction() throws SQLException {
        Connection first = connect("");
        run(first, "BEGIN", TABLE, "ROLLBACK");
        assertThat(failure(first, "CREATE TABLE u(x, x)").getSQLState()).isEqualTo("42000");
        assertThat(record()).isEqualTo("none");

        run(first, "BEGIN", "SAVEPOINT s", TABLE, "ROLLBACK TO s", TABLE, "INSERT INTO t VALUES (NULL)");
        bind(first, INSERT, NOON);
        assertThat(record()).isEqualTo("none");
        run(first, "COMMIT");
        assertThat(record()).isEqualTo("utc");

        run(first, "BEGIN", "PRAGMA quorlite_date_class = explicit", "ROLLBACK", "VACUUM");
        assertThat(record()).isEqualTo("utc");
    }

    @Test
    void backupCarriesTheRecord(@TempDir Path temp) throws Exception {
        run(connect(""), TABLE, "INSERT INTO t VALUES (CURRENT_TIMESTAMP)");
        cluster.leader().store().backup(temp.resolve("backup"));
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("restored"));

        Datastore.restore(temp.resolve("backup"), config);

        try (Datastore restored = Datastore.open(config);
                Connection connection = restored.databases().dataSource(name).getConnection()) {
            assertThat(rows(connection, "PRAGMA quorlite_date_class")).containsExactly("utc");
            bind(connection, INSERT, NOON);
        }
    }

    @Test
    void oldDatabaseWithoutRowsGetsTheDefaultForm() throws Exception {
        runAsOldDriver(TABLE + "; INSERT INTO t VALUES (1)");
        Connection current = connect("");
        assertRefused(() -> bind(current, INSERT, NOON), "convert-dates");
        runAsOldDriver("DELETE FROM t");
        assertThat(record()).isEqualTo("none");

        bind(current, INSERT, NOON);

        assertThat(record()).isEqualTo("utc");
    }

    @Test
    void oldDatabaseWithRowsReadsAsBeforeAndRejectsDatesWithoutAClass() throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        runAsOldDriver(TABLE + "; INSERT INTO t VALUES (" + NOON.getTime() + "), ('2027-01-05 21:00:00')");
        Connection current = connect("");

        assertRefused(() -> bind(current, INSERT, NOON), "convert-dates", "date_class=integer");
        assertRefused(() -> bind(current, "SELECT * FROM t WHERE at < ?", LocalDateTime.now()), "convert-dates");
        assertRefused(current.unwrap(SessionConnection.class)::requireDateClass, "convert-dates");
        current.setAutoCommit(false);
        assertRefused(() -> bind(current, "DELETE FROM t WHERE at < ?", NOON), "convert-dates");
        bind(current, INSERT, NOON.getTime());
        current.commit();
        Connection named = connect("date_class=integer");
        bind(named, INSERT, NOON);
        named.unwrap(SessionConnection.class).requireDateClass();
        assertRefused(named.unwrap(SessionConnection.class)::requireUtcDates, "convert-dates");

        List<Timestamp> read = new ArrayList<>();
        for (ResultSet row = connect("").createStatement().executeQuery("SELECT at FROM t"); row.next(); ) {
            read.add(row.getTimestamp(1));
        }
        assertThat(read).containsExactly(NOON, NOON, NOON, NOON);
        assertThat(record()).isEqualTo("none");
    }

    @Test
    void explicitClassOfTheFirstWriterKeepsOtherClientsFromRecordingTheDefault() throws SQLException {
        Connection named = connect("date_class=text");
        run(named, TABLE);
        run(connect("date_class=shell"), "CREATE TABLE u(x)");

        bind(named, INSERT, NOON);

        assertThat(record()).isEqualTo("explicit");
        assertRefused(() -> bind(connect(""), INSERT, NOON), "convert-dates", "date_class");
    }

    @Test
    void httpClientRecordsNoForm() throws Exception {
        connect("").unwrap(Session.class).execute(Request.of(TABLE + "; INSERT INTO t VALUES (1580702706789)"));

        assertThat(record()).isEqualTo("none");
    }

    @Test
    void dumpRecordsNoForm() throws SQLException {
        run(
                connect("date_class=shell"),
                "PRAGMA foreign_keys=OFF",
                "BEGIN",
                TABLE,
                "INSERT INTO t VALUES (1)",
                "COMMIT");

        assertThat(record()).isEqualTo("none");
        assertRefused(() -> bind(connect(""), INSERT, NOON), "convert-dates");
    }

    @Test
    void applicationWithoutForeignKeysMayInsertLargeNumbersAndDatesInTheDefaultForm() throws SQLException {
        Connection application = connect("foreign_keys=off");
        run(application, "CREATE TABLE t(cents INTEGER, note TEXT, at TIMESTAMP)");

        run(application, "INSERT INTO t VALUES(250000000,'2020-01-31T23:30:15Z','2020-01-31 23:30:15')");

        assertRefused(() -> run(application, "INSERT INTO t VALUES(1,NULL,1580531415500)"), "t.at");
        assertRefused(() -> run(application, "INSERT INTO t VALUES(1,NULL,NULL),(1,NULL,1580531415500)"), "t.at");
        assertThat(rows(application, "SELECT cents FROM t")).containsExactly("250000000");
    }

    @Test
    void dumpWithoutAFormCannotBringDatesIntoTheDefaultForm() throws SQLException {
        Connection loader = connect("date_class=shell");
        run(loader, TABLE, "PRAGMA foreign_keys=OFF", "BEGIN TRANSACTION");
        run(loader, "CREATE TABLE \"o ld\"(id INTEGER PRIMARY KEY, twice AS (id * 2), note TEXT, at DATETIME, n)");

        for (String row : List.of(
                " VALUES(1,replace('a,b','\\n',char(10)),1580531415500,NULL)",
                " VALUES(1,NULL,-3600,NULL)",
                " VALUES(1,NULL,'2020-01-31 23:30:15',NULL)",
                " VALUES(1,NULL,'31.01.2020',NULL)",
                " VALUES(1,NULL,NULL,1580531415)",
                " VALUES(1,NULL,NULL,2458880.6876)",
                " VALUES(1,'2020-01-31T23:30:15Z',NULL,NULL)",
                "(rowid,\"at\") VALUES(7,2458880.5)")) {
            assertRefused(() -> run(loader, "INSERT INTO \"o ld\"" + row), "o ld.", "new database", "convert-dates");
        }
        run(loader, "INSERT INTO \"o ld\" VALUES(137438953473,'7 days','2020-01-31',5)");
        run(loader, "INSERT INTO \"o ld\" (id, at) VALUES (2, '2020-01-31 23:30:15')");
        run(loader, "PRAGMA quorlite_dump_date_class = utc", "INSERT INTO t VALUES('2020-01-31 23:30:15')", "COMMIT");

        assertThat(rows(loader, "SELECT at FROM \"o ld\"")).containsExactly("2020-01-31 23:30:15", "2020-01-31");
        assertRefused(() -> run(loader, "INSERT INTO t VALUES('2020-01-31 23:30:15')"), "t.at");
    }

    @Test
    void rowsWithoutTheHeadOfADumpFailOnlyForAnotherFormInADateColumn() throws Exception {
        Connection loader = connect("");
        run(loader, "CREATE TABLE t(at TIMESTAMP, n)");

        for (String old : List.of("1580531415500", "'2020-01-31T23:30:15Z'", "'2020-01-31 23:30:15.000'")) {
            assertRefused(() -> run(loader, "INSERT INTO t VALUES(" + old + ",1)"), old, "convert-dates");
        }
        run(loader, "INSERT INTO t VALUES('2020-01-31 23:30:15.500',1580531415500)", "INSERT INTO t VALUES(0,1)");
        loader.unwrap(Session.class).execute(Request.of("INSERT INTO t VALUES(1580531415500,1)")); // as over HTTP

        assertThat(rows(loader, "SELECT count(*) FROM t")).containsExactly("3");
    }

    @Test
    void replayAdmitsTheRowsOfADumpThatStatedItsForm() throws SQLException {
        Connection loader = connect("date_class=shell&foreign_keys=off");
        run(connect(""), TABLE, "CREATE TABLE other(x)");
        run(loader, "BEGIN", "PRAGMA quorlite_dump_date_class = utc");
        run(loader, "INSERT INTO t VALUES('2020-01-31 23:30:15')");

        run(connect(""), "INSERT INTO other VALUES (1)"); // preempts the loader
        run(loader, "INSERT INTO t VALUES('2020-01-31 23:30:16')", "COMMIT");

        assertThat(rows(loader, "SELECT count(*) FROM t")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"date_class=integer", "date_class=iso", "date_precision=seconds"})
    void recordAppliesToOpenConnections(String options) throws Exception {
        Connection named = connect(options);
        Connection current = connect("");
        run(named, TABLE, "INSERT INTO t VALUES (NULL)");
        assertRefused(() -> bind(current, INSERT, NOON), "convert-dates");

        run(connect("date_class=shell"), "PRAGMA quorlite_date_class = UTC");

        bind(current, INSERT, NOON);
        assertRefused(() -> bind(named, INSERT, NOON), "Remove the options date_class");
        assertRefused(() -> run(named, "SELECT * FROM t"), "Remove the options date_class");
        assertThatThrownBy(() -> runAsOldDriver("SELECT * FROM t")).hasMessageContaining("Upgrade the driver");
        assertThatThrownBy(() -> runAsOldDriver("DELETE FROM t")).hasMessageContaining("Upgrade the driver");

        run(current, "PRAGMA quorlite_date_class = explicit");

        runAsOldDriver("SELECT * FROM t");
        bind(named, INSERT, NOON);
        assertRefused(() -> bind(current, "SELECT ?", NOON), "convert-dates");
    }

    @Test
    void transactionThatReadBeforeTheRecordCannotWriteAnOldDateAfterIt() throws SQLException {
        Connection named = connect("date_class=integer");
        run(named, TABLE, "BEGIN", "SELECT count(*) FROM t");
        run(connect(""), "PRAGMA quorlite_date_class = utc");

        assertThatThrownBy(() -> bind(named, INSERT, NOON))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));

        assertThat(rows(connect(""), "SELECT count(*) FROM t")).containsExactly("0");
    }

    @Test
    void numberIsNotReadAsADateInTheDefaultForm() throws SQLException {
        Connection current = connect("");
        run(current, TABLE, "INSERT INTO t VALUES (1580702706)");
        ResultSet row = current.createStatement().executeQuery("SELECT at FROM t");
        assertThat(row.next()).isTrue();

        assertThatThrownBy(() -> row.getTimestamp(1)).hasMessageContainingAll("1580702706", "convert-dates");
    }
}
