package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.Seeds;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Query;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TimeZone;
import java.util.function.Function;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.CurrentTimestamp;
import org.hibernate.annotations.Formula;
import org.hibernate.cfg.Configuration;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares Quorlite's dialect with the community's, which applications used with release 0.5, on that release's data.
 */
@Full
class HibernateUpgradeTest {
    /** Statements that are separated by semicolons. A "!" marks native SQL. Each line is rolled back. */
    private static final String QUERIES = """
    !select id, typeof(created), typeof(seen), typeof(began), typeof(due) from Job
    !delete from Job where created < datetime('now', '-1 day')
    !select id from Job where began > datetime('now', '-1 day') and seen > datetime('now', '-1 day')
    !select id from Job order by began desc
    delete from Job where began < function('datetime', 'now', '-1 day')
    select id from Job where function('datetime', began, '+2 hours') > current_timestamp
    select id from Job where began > function('datetime', current_timestamp, '-2 hours')
    select length(function('strftime', '%Y-%m', created)) from Job
    select id from Job where timestampdiff(second, began, coalesce(ended, current_timestamp)) between 3000 and 4000
    select id from Job where extract(epoch from current_timestamp) - extract(epoch from began) between 3000 and 4000
    select extract(epoch from created) - extract(epoch from seen) from Job
    update Job set due = current_date; select id from Job where due in (current_date - 1 day, current_date, current_date + 1 day)
    delete from Job where ended < function('datetime', 'now', '-1 hour')
    select id from Job where ended > function('datetime', current_timestamp, '-30 minutes')
    select id from Job where function('datetime', ended, '+30 minutes') > current_timestamp
    update Job set ended = began + 1 day + 2 hour; !select typeof(ended) from Job
    select j.id from Job j order by (select max(k.began) from Job k where k.id = j.id) desc
    select x.i from (select id i, began b from Job) x order by x.b desc
    with x as (select id i, began b from Job) select x.i from x x order by x.b desc
    select id from Job order by latest desc, id desc
    select id from Job where began = (select max(began) filter (where id > 0) from Job)
    update Job set ended = began; select id from Job order by ended desc; select id from Job where ended = began
    update Job set note = 'due ' || current_date; select length(note) from Job
    update Job set began = case when id = 1 then began else current_timestamp end; !select typeof(began) from Job
    insert into Job(id, created, seen, began) select id + 9, created, instant, current_timestamp from Job; !select distinct typeof(began) from Job
    insert into Job(id, created, seen, ended) select id + 9, created, seen, began from Job where id < 3 and began < current_timestamp
    update Job set due = current_date; !select distinct length(due) from Job""";

    /** The native SQL of an application for release 0.5, which found the current time as text in a new database. */
    private static final String NATIVE = """
    delete from Job where created < datetime('now', '-30 days')
    delete from Job where DATETIME('now', '-1 hour') >= "seen"
    delete from main.Job where main.Job.began < datetime(current_timestamp, '-1 hour')
    select id from Job j where j.created <= current_timestamp and j.[seen] > datetime('now', '-1 hour')
    select id from Job where coalesce(ended, began) between datetime('now', '-1 hour') and current_timestamp
    select id from Job where created not between datetime('now', '-1 hour') and datetime('now', '+1 hour')
    select id from Job where due in (date('now', '-1 day'), current_date, date('now', '+1 day'))
    select id from Job where (select max(k.created) from Job as k) > (datetime('now', '-1 hour'))
    select id from Job where case when id = 1 then began else seen end > datetime('now', '-1 hour')
    select id from Job where began > date('now', '-1 day') || ' 00:00:00'
    select count(*) from Job group by note having min(seen) > strftime('%Y-%m-%d %H:%M', 'now', '-1 hour')
    update Job set note = created < datetime('now', '-1 hour'), ended = current_timestamp returning note, typeof(ended)
    delete from Job where substr(created, 1, 10) < date('now', '-30 days') or cast(seen as text) < date('now', '-1 day')
    with r as (select * from Job) select id from r where r.created < datetime('now', '-30 days')
    delete from Job where created < case when id > 0 then datetime('now', '-30 days') else null end
    update Job set note = note is distinct from 'x', seen = current_timestamp where id = 1
    select id from Job old where old.created < datetime('now', '-30 days')
    delete from Job where (created) < datetime('now', '-30 days')
    select x.id from (select * from Job) x where x.created > datetime('now', '-30 days')
    select id from Job where id in (select id from Job where seen > datetime('now', '-1 hour'))
    delete from Job where created < '2021-01-01'
    select id from Job where created not like '2017%' and id > ? and seen >= ? || ''
    delete from Job where id > ? and ? > began
    delete from Job where id > :first and seen < :second
    delete from Job where seen < ?2 and id > ?1
    select id from Job where created not like '1999-%' and seen >= '2021-01-01T00:00'
    select id from Job where julianday('now') - julianday(created) < 0.01
    select abs(strftime('%s', 'now') - strftime('%s', seen)) < 600, length(date(max(began), '+1 day')) from Job""";

    /** The community's dialect under a name that Quorlite does not replace. */
    public static final class Community extends SQLiteDialect {
        public Community(DialectResolutionInfo info) {
            super(info);
        }
    }

    @Entity(name = "Job")
    static class Job {
        @Id
        Integer id;

        @CurrentTimestamp
        LocalDateTime created;

        @CurrentTimestamp
        Instant seen;

        LocalDateTime began;
        LocalDateTime ended;
        LocalDate due;
        String note;

        @Formula("coalesce(ended, began)")
        LocalDateTime latest;
    }

    private final TimeZone originalZone = TimeZone.getDefault();
    private final Logger log = Logger.getLogger("io.quorlite.jdbc.internal.orm.MappingCheck");
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path temp;

    @BeforeEach
    void captureWarnings() {
        log.setFilter(warning -> !warnings.add(warning.getMessage()));
    }

    @AfterEach
    void restore() {
        log.setFilter(null);
        TimeZone.setDefault(originalZone);
    }

    private DataSource database(String name, String dateClass) {
        return new QuorliteDataSource(new PlainSessionSource(temp.resolve(name)), Map.of("date_class", dateClass));
    }

    private static SessionFactory factory(DataSource database, boolean community) {
        Configuration configuration =
                new Configuration().addAnnotatedClass(Job.class).setProperty("hibernate.hbm2ddl.auto", "update");
        configuration.getProperties().put("hibernate.connection.datasource", database);
        if (community) {
            configuration.setProperty("hibernate.dialect", Community.class.getName());
        }
        return configuration.buildSessionFactory();
    }

    private static void persist(Session session, int id) {
        Job job = new Job();
        job.id = id;
        session.persist(job);
        session.flush();
    }

    private static String run(Session session, String line) {
        StringBuilder results = new StringBuilder(line + " ->");
        for (String text : line.split("; ", -1)) {
            Query query = text.startsWith("!")
                    ? session.createNativeQuery(text.substring(1), Object.class)
                    : session.createQuery(text, null);
            results.append(' ')
                    .append(
                            text.matches("!?(update|delete|insert) .*")
                                    ? query.executeUpdate()
                                    : Arrays.deepToString(query.getResultList().toArray()));
        }
        return results.toString();
    }

    /** Writes two rows with the community's dialect and a third with the given one, which then runs the queries. */
    private List<String> observe(String dateClass, boolean community) {
        DataSource database = database(community + ".db", dateClass);
        try (SessionFactory earlier = factory(database, true)) {
            earlier.inTransaction(session -> {
                persist(session, 1);
                persist(session, 2);
                run(session, "!update Job set began = datetime('now', iif(id = 1, '-3 days', '-1 hour'))");
                run(session, "update Job set due = current_date");
            });
        }
        try (SessionFactory factory = factory(database, community)) {
            factory.inTransaction(session -> {
                persist(session, 3);
                run(session, "update Job set began = current_timestamp, due = current_date where id = 3");
                run(session, "update Job set ended = current_timestamp where id > 1");
            });
            return QUERIES.lines()
                    .map(line -> factory.fromTransaction(session -> {
                        session.getTransaction().setRollbackOnly();
                        return run(session, line);
                    }))
                    .toList();
        }
    }

    @ParameterizedTest
    @CsvSource({"UTC, integer", "America/New_York, integer", "Asia/Tokyo, real", "Asia/Tokyo, text"})
    void keepsResultsOfQueriesOnUtcText(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));

        assertThat(observe(dateClass, false)).containsExactlyElementsOf(observe(dateClass, true));
    }

    /** Fills a new database, and runs statements through a data source that Hibernate does not know. */
    private List<String> observeNew(String dateClass, boolean community, String schema, String statements)
            throws SQLException {
        DataSource database = database(community + ".db", dateClass);
        factory(database, true).close();
        List<String> results = new ArrayList<>();
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute(schema);
            try (SessionFactory factory = factory(database(community + ".db", dateClass), community)) {
                factory.inTransaction(session -> {
                    persist(session, 1);
                    persist(session, 2);
                    run(session, "update Job set began = current_timestamp, due = current_date");
                });
                connection.setAutoCommit(false);
                for (String sql : statements.lines().toList()) {
                    results.add(sql + " -> " + run(connection, sql, 0, "2021-01-01 00:00:00"));
                    connection.rollback();
                }
            }
        }
        return results;
    }

    /** Returns the update count, or the labels and values of all rows. */
    private static String run(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < statement.getParameterMetaData().getParameterCount(); i++) {
                statement.setObject(i + 1, values[i]);
            }
            if (!statement.execute()) {
                return "changed " + statement.getUpdateCount();
            }
            List<String> cells = new ArrayList<>();
            for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    cells.add(rows.getMetaData().getColumnLabel(i) + "=" + rows.getString(i));
                }
            }
            return cells.toString();
        }
    }

    @ParameterizedTest
    @CsvSource({"UTC, integer", "America/New_York, integer", "Asia/Tokyo, real"})
    void keepsResultsOfNativeSqlOnNewDatabase(String zone, String dateClass) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));

        assertThat(observeNew(dateClass, false, "select 1", NATIVE))
                .containsExactlyElementsOf(observeNew(dateClass, true, "select 1", NATIVE));
    }

    @Test
    void keepsTextInEmptyColumnsThatTriggerOrViewUsesAsText() throws SQLException {
        String schema = """
    create trigger expiry after insert on Job begin delete from Job where created < datetime('now', '-30 days'); end;
    create table audit(job references Job(id), seen check (seen > '2000-01-01'));
    create trigger audited after insert on audit begin select date(new.seen) from Job; end;
    create view recent as select id from Job where julianday('now') - julianday(began) < 1""";

        assertThat(observeNew(
                        "integer",
                        false,
                        schema,
                        "select typeof(created) c, typeof(seen) s from recent natural join Job"))
                .singleElement(STRING)
                .endsWith("[c=text, s=integer, c=text, s=integer]");
        assertThat(warnings)
                .filteredOn(warning -> warning.startsWith("a view, trigger"))
                .hasSize(2);
    }

    /** Runs an action on a new database whose two rows got all dates but {@code ended} from the current time. */
    private void withRows(String dateClass, ThrowingConsumer<Connection> action) throws SQLException {
        DataSource database = database("rows.db", dateClass);
        try (SessionFactory factory = factory(database, false);
                Connection connection = database.getConnection()) {
            if (run(connection, "select id from Job").equals("[]")) {
                factory.inTransaction(session -> {
                    persist(session, 1);
                    persist(session, 2);
                    run(session, "update Job set began = current_timestamp");
                });
            }
            action.accept(connection);
        }
    }

    @Test
    void keepsConvertingColumnWithBothFormsAfterRestart() throws SQLException {
        withRows("integer", connection -> run(connection, "update Job set seen = current_timestamp where id = 1"));

        withRows(
                "integer",
                connection -> assertThat(run(connection, "delete from Job where seen < date('now', '-1 day')"))
                        .isEqualTo("changed 0"));
    }

    @Test
    void warnsIfTriggerUsesColumnWithNumbersAsText() throws SQLException {
        withRows(
                "integer",
                connection -> run(
                        connection,
                        "create trigger expiry after update on Job begin delete from Job where created < date('now'); end"));
        withRows("integer", connection -> {});

        assertThat(warnings).anyMatch(warning -> warning.contains("trigger or constraint uses column job.created"));
    }

    @Test
    void convertsEachStatementOfScriptExceptDefinitions() throws SQLException {
        String old = " from Job where created < date('now', '-1 day')";
        List<String> definitions = List.of(
                "CREATE VIEW a AS SELECT id" + old,
                "CREATE TRIGGER b AFTER INSERT ON Job BEGIN SELECT CASE 1 WHEN 1 THEN 1 END; DELETE" + old + "; END");
        withRows("integer", connection -> {
            connection
                    .createStatement()
                    .execute(String.join(";", definitions) + "; create table archive as select id" + old + "; delete"
                            + old);

            assertThat(run(connection, "select sql from sqlite_schema")).contains(definitions);
            assertThat(run(connection, "select count(*) n from Job union all select count(*) from archive"))
                    .isEqualTo("[n=2, n=0]");
        });
    }

    @Test
    void leavesConflictTargetUnchanged() throws SQLException {
        withRows("integer", connection -> {
            run(connection, "create unique index daily on Job(note, date(began))");

            assertThat(
                            run(
                                    connection,
                                    "insert into Job(id, created, seen) values (3, 0, 0) on conflict(note, date(began)) do nothing"))
                    .isEqualTo("changed 1");
        });
    }

    @Test
    void convertsNumbersInColumnThatViewUsesAsText() throws SQLException {
        DataSource database = database("rows.db", "integer");
        factory(database, true).close();
        try (Connection connection = database.getConnection()) {
            run(connection, "create view daily as select date(ended) from Job");
        }

        withRows("integer", connection -> {
            run(connection, "update Job set ended = ?", new Timestamp(System.currentTimeMillis()));

            assertThat(run(connection, "delete from Job where ended < date('now', '-1 day')"))
                    .isEqualTo("changed 0");
        });
    }

    @Test
    void leavesJpqlInLocalTimeWithTextClass() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try (SessionFactory factory = factory(database("text.db", "text"), false)) {
            factory.inTransaction(session -> {
                persist(session, 1);

                assertThat(run(session, "delete from Job where created < current_timestamp - 1 hour"))
                        .endsWith(" 0");
            });
        }
    }

    /**
     * Compares random conditions with a database that has the same dates as text. If a condition has a date as a
     * number, compares it with an unmapped copy of the table instead.
     */
    @Test
    void convertsRandomConditionsOnlyBesideText() throws SQLException {
        List<String> columns = List.of(
                "began",
                "j.began",
                "(j.`began`)",
                "coalesce(ended, began)",
                "max(began, ended)",
                "iif(id > 1, began, ended)",
                "case id when 2 then ended else began end",
                "(select max(began) from Job k where k.id <= j.id)",
                "nullif(began, ended)",
                "coalesce(ended, '9999-12-31')",
                "ifnull(ended, current_timestamp)");
        List<String> texts = List.of(
                "'2020-01-02'",
                "?1",
                "datetime('2020-01-01', '+1 day')",
                "current_timestamp",
                "(select date(?1))",
                "coalesce(?3, '2020-01-03 00:00:00')",
                "strftime('%F', ?1) || ' 00:00:00'");
        List<String> numbers = List.of(
                "?2",
                "1577923200000",
                "coalesce(?2, current_timestamp)",
                "unixepoch(?1) * 1000",
                "(select ?2 union select ?1)",
                "ifnull(?2 + 1, '2020-01-02')",
                "abs(?2)",
                "length(date('now'))",
                "date('now') - 1",
                "cast(date('now') as integer)");
        withRows("integer", connection -> {
            connection.createStatement().execute("""
    insert into Job(id, created, seen) values (3, 0, 0);
    update Job set began = 1577750400000 + id * 86400000, ended = iif(id = 2, 1578009600000, null);
    create table as_numbers as select * from Job;
    create table as_text as select id, datetime(began / 1000, 'unixepoch') began, datetime(ended / 1000, 'unixepoch') ended from Job""");
            Random random = new Random(Seeds.first());
            Function<List<String>, String> any = choices -> choices.get(random.nextInt(choices.size()));
            for (int i = 0; i < 600; i++) {
                boolean isText = random.nextBoolean();
                String form = any.apply(List.of(
                        "%1$s < %2$s",
                        "%2$s >= %1$s",
                        "%1$s = %2$s",
                        "%1$s between %2$s and %3$s",
                        "%1$s not between %3$s and %2$s",
                        "%1$s in (%3$s, %2$s)",
                        "not (%1$s > %2$s)"));
                String sql = "select id from Job j where ?3 is null and "
                        + form.formatted(any.apply(columns), any.apply(isText ? texts : numbers), any.apply(texts));
                Object[] values = {"2020-01-02 00:00:00", 1577923200000L, null};

                assertThat(run(connection, sql, values))
                        .as(sql)
                        .isEqualTo(run(connection, sql.replace("Job", isText ? "as_text" : "as_numbers"), values));
            }
        });
    }

    @Test
    void leavesNativeSqlForNumbersUnchanged() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
        String statements = """
    select length(datetime(created / 1000, 'unixepoch')) from Job where id = 1
    select datetime(created, 'unixepoch') is null from Job where id = 1
    select count(*) from Job where created > strftime('%s', 'now', '-1 hour') * 1000 and seen > unixepoch() * 1000 - 600000
    select count(*) from Job where created < 9000000000000 and seen > ? and note is not '2020-01-01'
    select count(*) from Job where id > ?1 and created > ?1 and ?2 like '2021-%'
    select count(*) from Job where note is null and 'created < datetime()' > '' -- and created < date()
    select count(*) from Job where created = datetime(created) or date(due) = due or seen in (datetime(seen), date(seen))
    select count(*) from Job where case when unixepoch(due) then unixepoch(due) * 1000 else due end = due and (date(due)) is null
    with date(due) as (select due from Job) select count(*) from date
    select count(*) from other where date(created) is not '2255-03-14' and exists (select 1 from Job)
    select count(*) from Job where coalesce(unixepoch(due) * 1000, due) = due and datetime(began) is null
    select count(*) from Job where coalesce(date(began), date(began / 1000, 'unixepoch', '+1 day')) > date(began)
    select date(created) from (select 2458849.5 + id * 0 created from Job) limit 1
    select count(*) from other o, Job j where o.created < current_timestamp
    select count(*) from other where created < current_timestamp""";

        assertThat(observeNew("integer", false, "create table other as select 9000000000000 created", statements))
                .map(line -> line.replaceFirst(".*[= ]", ""))
                .containsExactly(
                        "19]",
                        "1]",
                        "2]",
                        "2]",
                        "2]",
                        "2]",
                        "0]",
                        "2]",
                        "2]",
                        "1]",
                        "2]",
                        "2]",
                        "2020-01-01]",
                        "2]",
                        "1]");
    }

    @Test
    void stopsConvertingAfterFactoryIsClosed() throws SQLException {
        String count = "select count(*) n from Job where created < datetime('now', '-1 day')";
        assertThat(observeNew("integer", false, "select 1", count))
                .singleElement(STRING)
                .endsWith("[n=0]");

        try (Connection connection = database("false.db", "integer").getConnection()) {
            assertThat(run(connection, count)).isEqualTo("[n=2]");
        }
    }

    @Test
    void warnsOnceIfEmptyColumnGetsCurrentTimeInDriversForm() {
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                persist(session, 1);
                run(session, "update Job set began = current_timestamp");
                run(session, "update Job set began = coalesce(began, current_timestamp)");
                assertThat(run(session, "!select typeof(created), typeof(began) from Job"))
                        .endsWith("[[integer, integer]]");
            });
        }

        assertThat(warnings)
                .map(warning -> warning.replaceFirst(" gets the current time as .*", ""))
                .containsExactlyInAnyOrder("column job.created", "column job.seen", "column job.began");
    }

    @Test
    void textFromScriptLeavesOtherColumnsInDriversFormAndSurvivesCopy() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        DataSource database = database("script.db", "integer");
        try (SessionFactory earlier = factory(database, true)) {
            earlier.inTransaction(session ->
                    run(session, "!insert into Job(id, created, seen, began) values (1, 0, 0, '2020-01-31 21:30:00')"));
        }

        try (SessionFactory factory = factory(database, false)) {
            factory.inTransaction(session -> {
                persist(session, 2);
                run(session, "update Job set ended = current_timestamp where id = 2");
                run(session, "update Job set ended = coalesce(ended, began)");

                assertThat(run(session, "!select typeof(created), typeof(ended) from Job"))
                        .endsWith("[[integer, text], [integer, integer]]");
                assertThat(run(session, "select ended from Job where id = 1")).endsWith("[2020-01-31T21:30]");
                assertThat(run(session, "select id from Job order by ended")).endsWith("[1, 2]");
            });
        }
    }
}
