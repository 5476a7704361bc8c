package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.testing.Full;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.Query;
import jakarta.persistence.Table;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.CurrentTimestamp;
import org.hibernate.annotations.Formula;
import org.hibernate.cfg.Configuration;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.generator.EventType;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;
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
    select id from Job where abs(extract(epoch from created) - extract(epoch from local datetime)) < 3000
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
    delete from Job where id > ? and ? > began
    delete from Job where (created, id) < (datetime('now', '-1 hour'), 0)
    select id from recent
    select id from (select id, began b from Job) where b between datetime('now', '-1 hour') and datetime('now', '+1 hour')
    select id from Job where due in (date('now', '-1 day'), current_date, date('now', '+1 day'))
    select length(created), length(seen), length(due), length(began), created = seen, began <= current_timestamp from Job
    select id from Job where julianday('now') - julianday(created) between 0 and 0.01
    select abs(strftime('%s', 'now') - strftime('%s', seen)) < 600, length(date(max(began), '+1 day')) from Job""";

    /** Statements on a database that was empty at the start. The results are the same in every zone. */
    private static final String FIRST_RUN = """
    select id from Task where due < current_date
    delete from Task where expires > current_timestamp
    select id from Task where current_date between due and current_date + 1 day or due in (current_date)
    select id from Task where coalesce(due, current_date) > current_date
    delete from Task where expires > (select current_timestamp)
    delete from Task where (select max(expires) from Task) > (select (select current_timestamp))
    delete from Task where expires > coalesce((select local datetime from Task where id = 2020), current_timestamp)
    select id from Task where due between (select current_date) and (select max(due) from Task)
    select id from Task where (due, id) < (current_date, 0)
    update Task set due = local date; select id from Task where (id, due) in (select t.id, current_date from Task t)
    update Task set due = (select local date) where id = 2020; !select length(due) from Task
    update Task set due = local date where id = 2020; select id from Task where due in (select current_date from Task)
    update Task set due = local date; select id from Task where due in (select current_date union select max(due) from Task where id = 0)
    update Task set due = local date; select id from Task where current_date in (select due from Task)
    update Task set due = local date; select id from Task where (id, due) in ((2020, current_date), (0, current_date))
    update Task set due = local date; select case due when current_date then 1 else 0 end from Task
    update Task set due = local date; select id from Task where nullif(due, current_date) is null
    update Task set due = local date, expires = local datetime; !select length(due), length(expires) from Task
    select length(cast(sql('date(?)', current_timestamp) as String)), length(function('timediff', current_timestamp, created)) from Task
    delete from Task where coalesce(ended, created) > current_timestamp
    delete from Task where seen + 1 hour > current_timestamp + 2 hour
    select id from Task group by id having max(created) <= current_timestamp
    select id from Task where extract(epoch from current_timestamp) - extract(epoch from created) between 0 and 600
    !update Task set ended = current_timestamp; select id from Task where coalesce(ended, ended) <= current_timestamp
    select id from Task where function('date', created) = current_date and function('date', seen) = function('date', current_date)
    select id from Task where function('date', today) in (current_date, current_date - 2 day)
    select id from Task where function('date', created) in (select current_date)
    select id from Task where (function('date', created), id) = (current_date, 2020)
    select case function('date', created) when current_date then 1 else 0 end from Task
    select id from Task where current_date = (select function('date', created) from Task where id = 2020)
    select id from Task where function('date', created) = (select current_date) and current_date in (function('date', seen))
    select id from Task where (function('date', created), id) in ((current_date, 2020), ('2020-01-31', 2090))
    select id from Task where current_date = (select max(function('date', created)) from Task)
    select id from Task group by id having max(function('date', created)) = current_date
    select id from Task group by id having function('date', max(created)) = current_date
    select id from Task where coalesce(function('date', created), '2020-01-31') = current_date
    select id from Task where coalesce(function('date', created), current_date) = current_date
    select id from Task where coalesce(function('date', nullif(created, created)), current_date) >= function('date', 'now', '-2 days')
    select id from Task where coalesce(function('date', created), current_date) = function('date', 'now')
    select id from Task where coalesce(function('date', nullif(created, created)), current_date) = function('date', 'now')
    select id from Task where function('date', created) between function('date', 'now') and (select current_date)
    select id from Task where case when id > 0 then function('date', created) else null end = current_date
    select id from Task where coalesce(function('date', created), today) = current_date
    select id from Task where (function('date', created), id) in ((current_date, 2020), ({d '2020-01-31'}, 2090))
    select id from Task where coalesce(function('date', created), current_date) = coalesce(current_date, function('date', seen))
    select id from Task where function('date', created) in (function('date', current_date), function('date', current_date, '-3 days'))
    select id from Task where (function('strftime', '%m-%d', created), id) = (function('strftime', '%m-%d', current_date), id)
    select id from Task where function('date', coalesce(nullif(created, created), current_date)) = current_date
    select id from Task where function('time', created, '-2 hours') < current_time
    select id from Task where (function('time', seen, '+2 hours'), id) < (current_time, id)
    select id from Task where nullif(function('date', created), current_date) is null
    select id from Task where case when id > 0 then function('date', created) end = current_date
    select id from Task where cast(created as String) like concat(current_date, '%')
    select id from Task where day(seen) = day(current_date) and hour(seen) = hour(current_timestamp)
    select id from Task where day(current_date) - day(created) = 0 and hour(created) in (hour(current_timestamp), 24)
    select id from Task where today between current_date and current_date + 1 day and today < current_date + 1 day""";

    /** The community's dialect under a name that Quorlite does not replace. */
    public static final class Community extends SQLiteDialect {
        public Community(DialectResolutionInfo info) {
            super(info);
        }
    }

    @Entity(name = "Job")
    @Table(indexes = @Index(columnList = "ended"))
    static class Job {
        @Id
        Integer id;

        @CurrentTimestamp
        LocalDateTime created;

        @CurrentTimestamp(event = EventType.INSERT)
        Instant seen;

        LocalDateTime began;
        LocalDateTime ended;
        LocalDate due;
        String note;

        @Formula("coalesce(ended, began)")
        LocalDateTime latest;
    }

    /** Stores a date as a string, as many applications for SQLite do. */
    public static final class DateText implements AttributeConverter<LocalDate, String> {
        @Override
        public String convertToDatabaseColumn(LocalDate date) {
            return String.valueOf(date);
        }

        @Override
        public LocalDate convertToEntityAttribute(String text) {
            return LocalDate.parse(text);
        }
    }

    /** Stores a timestamp as a string. */
    public static final class TimestampText implements AttributeConverter<LocalDateTime, String> {
        @Override
        public String convertToDatabaseColumn(LocalDateTime time) {
            return String.valueOf(time).replace('T', ' ');
        }

        @Override
        public LocalDateTime convertToEntityAttribute(String text) {
            return LocalDateTime.parse(text.replace(' ', 'T'));
        }
    }

    @Entity(name = "Task")
    static class Task {
        @Id
        Integer id;

        @Convert(converter = DateText.class)
        LocalDate due;

        @Convert(converter = TimestampText.class)
        LocalDateTime expires;

        @ColumnDefault("current_timestamp")
        @Column(insertable = false, updatable = false)
        LocalDateTime created;

        @ColumnDefault("(datetime('now'))")
        @Column(insertable = false, updatable = false)
        Instant seen;

        @CurrentTimestamp
        LocalDate today;

        @ColumnDefault("current_timestamp")
        LocalDateTime ended;
    }

    private final TimeZone originalZone = TimeZone.getDefault();
    private final Logger log = Logger.getLogger("io.quorlite.jdbc.internal.orm.MappingCheck");
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, Object> settings = new HashMap<>();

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

    private SessionFactory factory(DataSource database, boolean community) {
        Configuration configuration = new Configuration()
                .addAnnotatedClass(Job.class)
                .addAnnotatedClass(Task.class)
                .setProperty("hibernate.hbm2ddl.auto", "update");
        configuration.getProperties().put("hibernate.connection.datasource", database);
        configuration.getProperties().putAll(settings);
        if (community) {
            configuration.setProperty("hibernate.dialect", Community.class.getName());
        }
        return configuration.buildSessionFactory();
    }

    /** Returns a list that receives the SQL of the factories that are built afterwards. */
    private List<String> recordStatements() {
        List<String> statements = new ArrayList<>();
        settings.put("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
            statements.add(sql);
            return sql;
        });
        return statements;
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
            return runAndRollBack(factory, QUERIES);
        }
    }

    private static List<String> runAndRollBack(SessionFactory factory, String lines) {
        return lines.lines()
                .map(line -> factory.fromTransaction(session -> {
                    session.getTransaction().setRollbackOnly();
                    return run(session, line);
                }))
                .toList();
    }

    private List<String> observeFirstRun(String dateClass, boolean community, Instant hour) {
        DataSource database = database(community + "-" + hour.getEpochSecond() + ".db", dateClass);
        try (SessionFactory factory = factory(database, community)) {
            factory.inTransaction(session -> {
                for (int year : List.of(2020, 2090)) {
                    Task task = new Task();
                    task.id = year;
                    task.due = LocalDate.of(year, 1, 31);
                    task.expires = task.due.atTime(23, 30, 15);
                    session.persist(task);
                }
            });
            return runAndRollBack(factory, FIRST_RUN);
        }
    }

    /** At any time, the date differs from UTC's in one of the two extreme zones. */
    @ParameterizedTest
    @CsvSource({"UTC, integer", "Etc/GMT+12, integer", "Etc/GMT-12, integer", "Etc/GMT+12, text", "Etc/GMT-12, real"})
    void keepsResultsOfConvertedColumnsDefaultsAndFields(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));

        // The queries compare the hour of the rows with the current hour, so a run must lie within one hour.
        Instant hour;
        List<String> expected;
        List<String> actual;
        do {
            hour = Instant.now().truncatedTo(ChronoUnit.HOURS);
            expected = observeFirstRun(dateClass, true, hour);
            actual = observeFirstRun(dateClass, false, hour);
        } while (!hour.equals(Instant.now().truncatedTo(ChronoUnit.HOURS)));

        assertThat(actual).containsExactlyElementsOf(expected);
    }

    @ParameterizedTest
    @CsvSource({"UTC, integer", "America/New_York, integer", "Asia/Tokyo, real", "Asia/Tokyo, text"})
    void keepsResultsOfQueriesOnUtcText(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));

        assertThat(observe(dateClass, false)).containsExactlyElementsOf(observe(dateClass, true));
    }

    /** The community's dialect swaps the operands of {@code ALL} and {@code ANY}, so it cannot be the reference. */
    @Test
    void comparesConvertedColumnWithCurrentTimeInQuantifiedSubquery() {
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                run(session, "!insert into Task(id, due, today) values (1, '2020-01-31', 0), (2, '2090-01-31', 0)");

                assertThat(run(session, "select id from Task where due < all (select current_date from Task)"))
                        .endsWith("[1]");
                assertThat(run(session, "select id from Task where current_date > any (select due from Task)"))
                        .endsWith("[1, 2]");
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"Etc/GMT+12", "Etc/GMT-12"})
    void keepsLocalDayAndIndexOfBoundColumnWithDefault(String zone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        List<String> statements = recordStatements();
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                for (int hour : List.of(0, 23)) {
                    Task task = new Task();
                    task.id = hour;
                    task.ended = LocalDate.of(2020, 1, 31).atTime(hour, 30);
                    session.persist(task);
                }
                run(session, "select id from Task order by ended");
                assertThat(statements).last(STRING).endsWith("order by t1_0.ended");
                assertThat(run(
                                session,
                                "select id from Task where function('date', ended) = current_date"
                                        + " - timestampdiff(day, {d '2020-01-31'}, current_date) day"))
                        .endsWith("[0, 23]");
            });
        }
    }

    /**
     * Fills a new database, and runs native SQL after Hibernate has stopped, as a migration or another program does.
     */
    private List<String> observeNew(String dateClass, boolean community) throws SQLException {
        DataSource database = database(community + ".db", dateClass);
        try (SessionFactory factory = factory(database, community)) {
            factory.inTransaction(session -> {
                persist(session, 1);
                persist(session, 2);
                run(session, "update Job set began = current_timestamp, due = current_date");
            });
        }
        List<String> results = new ArrayList<>();
        try (Connection connection = database.getConnection()) {
            run(connection, "create view recent as select id from Job where began > datetime('now', '-1 hour')");
            connection.setAutoCommit(false);
            for (String sql : NATIVE.lines().toList()) {
                results.add(sql + " -> " + run(connection, sql, 0, "2021-01-01 00:00:00"));
                connection.rollback();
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
    @CsvSource({"UTC, integer", "America/New_York, integer", "Asia/Tokyo, real", "America/New_York, text"})
    void keepsResultsOfNativeSqlOnNewDatabase(String zone, String dateClass) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));

        assertThat(observeNew(dateClass, false)).containsExactlyElementsOf(observeNew(dateClass, true));
    }

    @ParameterizedTest
    @CsvSource({"UTC, integer,", "America/New_York, integer, UTC", "UTC, real,", "Asia/Tokyo, text, UTC"})
    void readsAndComparesCurrentTimeOfNewDatabaseAlsoAfterRestart(
            String zone, String dateClass, @Nullable String jdbcZone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        if (jdbcZone != null) {
            settings.put("hibernate.jdbc.time_zone", jdbcZone);
        }
        LocalDateTime now = LocalDateTime.now(ZoneId.of(zone));
        for (int id : List.of(1, 2)) {
            try (SessionFactory factory = factory(database("new.db", dateClass), false)) {
                factory.inTransaction(session -> {
                    persist(session, id);
                    run(session, "update Job set began = current_timestamp; update Job set ended = began + 1 minute");
                    for (String column : List.of("created", "began", "ended")) {
                        assertThat(datesNear(now, session, column))
                                .as(column)
                                .hasSize(id)
                                .allSatisfy(read -> assertThat(read).isCloseTo(now, within(2, ChronoUnit.HOURS)));
                    }
                });
            }
        }
    }

    private static List<LocalDateTime> datesNear(LocalDateTime time, Session session, String column) {
        return session.createQuery(
                        "select %1$s from Job where %1$s between ?1 and ?2".formatted(column), LocalDateTime.class)
                .setParameter(1, time.minusHours(2))
                .setParameter(2, time.plusHours(2))
                .getResultList();
    }

    @ParameterizedTest
    @CsvSource({"integer", "text"})
    void comparesTextThatAnotherInstanceWroteAfterTheStart(String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try (SessionFactory writer = factory(database("new.db", dateClass), false);
                SessionFactory reader = factory(database("new.db", dateClass), false)) {
            writer.inTransaction(session -> {
                persist(session, 1);
                run(session, "update Job set began = current_timestamp");
            });

            reader.inTransaction(session -> {
                assertThat(datesNear(session.find(Job.class, 1).began, session, "began"))
                        .hasSize(1);
                assertThat(run(session, "delete from Job where began < current_timestamp - 1 hour"))
                        .endsWith(" 0");
            });
        }
    }

    @Test
    void comparesGeneratedTextAndNumberFromNativeSqlWithCurrentTime() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                persist(session, 1);
                run(session, "!insert into Job(id, created, seen) values (2, unixepoch() * 1000, 0)");

                assertThat(
                                List.of(
                                        "created > current_timestamp - 1 hour",
                                        "created >= current_date - 1 day",
                                        "created > function('datetime', 'now', '-1 hour')",
                                        "not created < {ts '2020-01-31 00:00:00'}",
                                        "hour(created) = hour(current_timestamp) or hour(created) = hour(current_timestamp - 1 hour)"))
                        .allSatisfy(condition -> assertThat(run(session, "select id from Job where " + condition))
                                .endsWith("[1, 2]"));
            });
        }
    }

    @Test
    void translatesCachedQueryAgainAfterColumnGetsText() {
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                persist(session, 1);
                persist(session, 2);
                run(session, "select id from Job order by began");
                run(session, "update Job set began = current_timestamp");
                run(session, "update Job set began = {ts '2090-01-01 00:00:00'} where id = 2");

                assertThat(run(session, "select id from Job order by began")).endsWith("[1, 2]");
            });
        }
    }

    @Test
    void keepsIndexesUsableUntilColumnGetsSecondForm() {
        List<String> statements = recordStatements();
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                persist(session, 1);
                persist(session, 2);
                run(session, "select id from Job order by created");
                assertThat(statements).last(STRING).endsWith("order by j1_0.created");
                run(session, "select id from Job where created = (select max(seen) from Job) order by seen");
                assertThat(statements).last(STRING).doesNotContain("typeof");
                datesNear(LocalDateTime.of(2020, 1, 31, 0, 0), session, "ended");
                assertThat(statements).last(STRING).endsWith("where j1_0.ended between ? and ?");

                run(session, "update Job set created = {ts '2090-01-01 00:00:00'} where id = 2");
                assertThat(run(session, "select id from Job order by created")).endsWith("[1, 2]");
            });
        }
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

    @Test
    void keepsNumbersInColumnThatEntitiesHaveFilledAndWarnsOnce() {
        try (SessionFactory factory = factory(database("new.db", "integer"), false)) {
            factory.inTransaction(session -> {
                persist(session, 1);
                persist(session, 2);
                session.find(Job.class, 1).began = LocalDateTime.of(2020, 1, 31, 0, 0);
                run(session, "update Job set began = coalesce(began, current_timestamp)");
                run(session, "update Job set began = current_timestamp");
                assertThat(run(session, "!select distinct typeof(created), typeof(began) from Job"))
                        .endsWith("[[text, integer]]");
            });
        }

        assertThat(warnings)
                .map(warning -> warning.replaceFirst(" gets the current time as .*", ""))
                .containsExactlyInAnyOrder(
                        "column job.created", "column job.seen", "column job.began", "column task.today");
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
                        .endsWith("[[integer, text], [integer, text]]");
                assertThat(run(session, "select ended from Job where id = 1")).endsWith("[2020-01-31T21:30]");
                assertThat(run(session, "select id from Job order by ended")).endsWith("[1, 2]");
            });
        }
    }
}
