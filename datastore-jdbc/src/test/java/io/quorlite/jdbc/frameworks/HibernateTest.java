package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import jakarta.persistence.UniqueConstraint;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.exception.ConstraintViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Full
@JdkSensitive
public class HibernateTest extends FrameworkTest {
    @Entity
    @Table(name = "person")
    static class Person {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Integer id;

        @Version
        int version;

        @Column(unique = true, nullable = false, length = 50)
        String name;
    }

    /** The same table as {@code Person}, with the columns that a later release adds. */
    @Entity
    @Table(name = "person")
    static class Customer {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Integer id;

        @Version
        int version;

        @Column(unique = true, nullable = false, length = 50)
        String name;

        LocalDate born;
        Instant seen;
        BigDecimal credit;
        byte[] picture;
        Boolean active;

        @ManyToOne
        Customer friend;
    }

    private static SessionFactory factory(DataSource database, Class<?> entity, String schema) {
        Configuration configuration = new Configuration().addAnnotatedClass(entity);
        configuration.getProperties().put("hibernate.connection.datasource", database);
        configuration.getProperties().put("hibernate.dialect", SQLiteDialect.class.getName());
        configuration.getProperties().put("hibernate.hbm2ddl.auto", schema);
        configuration.getProperties().put("hibernate.jdbc.batch_size", "10");
        return configuration.buildSessionFactory();
    }

    @Entity(name = "Ticket")
    @Table(uniqueConstraints = @UniqueConstraint(columnNames = {"hall", "seat"}))
    static class Ticket {
        @Id
        Integer id;

        int hall;
        int seat;
        Instant expires;

        @ManyToOne
        Ticket next;
    }

    private static void run(DataSource database, String sql) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute(sql);
        }
    }

    @Test
    void comparesDatesAndCreatesOrReportsConstraints(@TempDir Path temp) throws SQLException {
        SessionSource source = database(temp);
        DataSource database = new QuorliteDataSource(source);
        run(
                database,
                "CREATE TABLE Ticket(id integer PRIMARY KEY, hall integer, seat integer, expires timestamp, next_id integer);"
                        + "INSERT INTO Ticket VALUES (1, 1, 1, 1000, NULL), (2, 1, 1, 9e12, NULL), (3, 1, 2, '2001-01-01 00:00:00', NULL)");
        List<String> warnings = new ArrayList<>();
        Logger log = Logger.getLogger("io.quorlite.jdbc.internal.orm.MappingCheck");
        log.setFilter(warning -> !warnings.add(warning.getMessage()));
        try (SessionFactory factory = factory(database, Ticket.class, "update")) {
            factory.inTransaction(session -> assertThat(session.createQuery(
                                    "select id from Ticket where expires < current_timestamp", Integer.class)
                            .getResultList())
                    .containsExactlyInAnyOrder(1, 3));
        } finally {
            log.setFilter(null);
        }
        assertThat(warnings.toString())
                .contains("ticket.expires", "unique constraint on [hall, seat]", "foreign key on [next_id]");
        run(
                database,
                "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 10000) INSERT INTO Ticket(id) SELECT -i FROM n");
        assertThatThrownBy(() ->
                        factory(new QuorliteDataSource(source, Map.of("date_class", "iso")), Ticket.class, "none"))
                .hasStackTraceContaining("ticket.expires");

        factory(database, Ticket.class, "create").close();
        assertThatThrownBy(() -> run(database, "INSERT INTO Ticket(id, hall, seat) VALUES (1, 1, 1), (2, 1, 1)"))
                .hasMessageContaining("UNIQUE");
        assertThatThrownBy(() -> run(database, "INSERT INTO Ticket(id, hall, seat, next_id) VALUES (1, 1, 1, 7)"))
                .hasMessageContaining("FOREIGN KEY");
    }

    @Entity(name = "Visit")
    static class Visit {
        @Id
        Integer id;

        LocalDateTime began;
        LocalDateTime ended;
    }

    @ParameterizedTest
    @CsvSource({"America/New_York, integer", "Asia/Tokyo, integer", "UTC, real", "Asia/Tokyo, text"})
    void comparesAndSortsUtcTextOfEarlierReleaseBesideNewDates(String zone, String dateClass, @TempDir Path temp)
            throws SQLException {
        TimeZone original = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try {
            DataSource database = new QuorliteDataSource(database(temp), Map.of("date_class", dateClass));
            run(database, """
    CREATE TABLE Visit(id integer PRIMARY KEY, began timestamp, ended timestamp);
    INSERT INTO Visit(id, began) VALUES (1, '2001-01-01 00:00:00'), (2, datetime('now', '-150 minutes')),
      (3, NULL), (4, datetime('now', '+150 minutes'))""");
            try (SessionFactory factory = factory(database, Visit.class, "none")) {
                factory.inTransaction(session -> {
                    session.createMutationQuery("update Visit set began = current_timestamp where id = 3")
                            .executeUpdate();
                    session.createMutationQuery("update Visit set ended = current_timestamp")
                            .executeUpdate();
                    session.createMutationQuery("update Visit set began = coalesce(began, current_timestamp)")
                            .executeUpdate();
                    assertIds(session, """
    123 where began <= current_timestamp
    123 where began + 1 second < local datetime + 1 minute
    123 where coalesce(began, ended) <= current_timestamp
    2 where (current_timestamp - began) by second between 3600 and 14000
    123 where began <= ended
    1 where began = {ts '2001-01-01 00:00:00'}
    1 where began = coalesce({ts '2001-01-01 00:00:00'}, began)
    2 where began = (select min(began) from Visit where id > 1)
    3 where began = (select max(began) from Visit where id < 4)
    123 where began not in (select max(began) from Visit)
    1234 where (id, began) in (select id, max(began) from Visit group by id)
    4 join (select max(began) m from Visit) x on began = x.m
    4 group by id having max(began) > current_timestamp
    4321 order by began desc
    4321 order by (began, id) desc
    4321 order by case when id > 0 then began end desc
    1234 order by b""");
                    session.createMutationQuery("update Visit set ended = began + 1 hour")
                            .executeUpdate();
                    assertIds(session, "1234 where ended between began and began + 2 hour");
                    assertIds(session, "1 where ended < {ts '2002-01-01 00:00:00'}");
                    session.createMutationQuery("update Visit set began = began + 1 hour")
                            .executeUpdate();
                    assertIds(session, "1 where began = {ts '2001-01-01 01:00:00'}");
                    assertThat(session.createQuery("select min(began) from Visit", LocalDateTime.class)
                                    .getSingleResult())
                            .isEqualTo("2001-01-01T01:00");
                });
            }
        } finally {
            TimeZone.setDefault(original);
        }
    }

    /** Checks lines that have the expected IDs and the clauses of a query. */
    private static void assertIds(Session session, String lines) {
        assertSoftly(softly -> lines.lines()
                .map(line -> line.split(" ", 2))
                .forEach(line -> softly.assertThat(
                                session.createQuery("select id, began b from Visit " + line[1], Object[].class)
                                        .getResultStream()
                                        .map(row -> row[0].toString())
                                        .collect(Collectors.joining()))
                        .as(line[1])
                        .isEqualTo(line[0])));
    }

    @ParameterizedTest
    @CsvSource({"integer", "iso"})
    void passesDatesToSqliteFunctionsAsText(String dateClass, @TempDir Path temp) {
        DataSource database = new QuorliteDataSource(database(temp), Map.of("date_class", dateClass));
        try (SessionFactory factory = factory(database, Visit.class, "update")) {
            factory.inTransaction(session -> {
                session.createMutationQuery(
                                "insert into Visit(id, began) values (1, {ts '2020-01-31 23:30:00'}), (2, local datetime)")
                        .executeUpdate();
                assertIds(session, """
    1 where date(began) = date({d '2020-01-31'})
    1 where function('date', began) < current_date
    1 where function('strftime', '%Y-%m', began) = '2020-01'
    1 where began < function('datetime', 'now', '-30 days')""");
                assertIds(session, "2 where began > function('datetime', current_timestamp, '-30 minutes')");
                assertThat(session.createQuery("select id from Visit where date(began) = :day", Integer.class)
                                .setParameter("day", LocalDate.of(2020, 1, 31))
                                .getResultList())
                        .containsExactly(1);
            });
        }
    }

    @Test
    void rejectsCommunityDialectThatWasChosenWithoutMetadata(@TempDir Path temp) {
        Configuration configuration = new Configuration()
                .addAnnotatedClass(Ticket.class)
                .setProperty("hibernate.dialect", SQLiteDialect.class.getName())
                .setProperty("hibernate.boot.allow_jdbc_metadata_access", "false");
        configuration.getProperties().put("hibernate.connection.datasource", new QuorliteDataSource(database(temp)));

        assertThatThrownBy(configuration::buildSessionFactory).hasStackTraceContaining("remove hibernate.dialect");
    }

    @Test
    void updatesSchemaAndPersistsEntities(@TempDir Path temp) {
        DataSource database = new QuorliteDataSource(database(temp));
        try (SessionFactory first = factory(database, Person.class, "update")) {
            Person person = new Person();
            person.name = "a";
            first.inTransaction(session -> session.persist(person));
            assertThat(person.id).isOne();
        }
        try (SessionFactory second = factory(database, Customer.class, "update")) {
            second.inTransaction(session -> {
                Customer known = session.createQuery("from HibernateTest$Customer", Customer.class)
                        .getSingleResult();
                Customer customer = new Customer();
                customer.name = "b";
                customer.born = LocalDate.of(2000, 2, 29);
                customer.seen = Instant.ofEpochMilli(1_580_702_706_789L);
                customer.credit = new BigDecimal("12.50");
                customer.picture = new byte[] {0, -1};
                customer.active = true;
                customer.friend = known;
                session.persist(customer);
                known.name = "A";
            });
            second.inTransaction(session -> {
                List<Customer> all = session.createQuery("from HibernateTest$Customer order by id", Customer.class)
                        .getResultList();
                assertThat(all).extracting(customer -> customer.name).containsExactly("A", "b");
                Customer customer = all.get(1);
                assertThat(customer.born).isEqualTo("2000-02-29");
                assertThat(customer.seen).isEqualTo(Instant.ofEpochMilli(1_580_702_706_789L));
                assertThat(customer.credit).isEqualByComparingTo("12.5");
                assertThat(customer.picture).containsExactly(0, -1);
                assertThat(customer.active).isTrue();
                assertThat(customer.friend).isSameAs(all.get(0));
                assertThat(all.get(0).version).isOne();
            });
            ConstraintViolationException failure = catchThrowableOfType(
                    ConstraintViolationException.class,
                    () -> second.inTransaction(session -> {
                        Customer twin = new Customer();
                        twin.name = "b";
                        session.persist(twin);
                    }));
            assertThat(failure.getSQLState()).isEqualTo("23505");
            assertThat(failure.getConstraintName()).isEqualTo("person.name");
        }
        factory(database, Customer.class, "validate").close();
    }
}
