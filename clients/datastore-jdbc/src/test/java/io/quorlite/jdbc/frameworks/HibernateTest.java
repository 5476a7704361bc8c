package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.QuorliteDataSource;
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
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.exception.ConstraintViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

        @ManyToOne
        Ticket next;
    }

    private static void run(DataSource database, String sql) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute(sql);
        }
    }

    @Test
    void createsOrReportsConstraints(@TempDir Path temp) throws SQLException {
        DataSource database = new QuorliteDataSource(database(temp));
        run(
                database,
                "CREATE TABLE Ticket(id integer PRIMARY KEY, hall integer, seat integer, next_id integer);"
                        + "INSERT INTO Ticket VALUES (1, 1, 1, NULL), (2, 1, 1, NULL)");
        List<String> warnings = new ArrayList<>();
        Logger log = Logger.getLogger("io.quorlite.jdbc.internal.orm.MappingCheck");
        log.setFilter(warning -> !warnings.add(warning.getMessage()));
        try {
            factory(database, Ticket.class, "update").close();
        } finally {
            log.setFilter(null);
        }
        assertThat(warnings.toString()).contains("unique constraint on [hall, seat]", "foreign key on [next_id]");

        factory(database, Ticket.class, "create").close();
        assertThatThrownBy(() -> run(database, "INSERT INTO Ticket(id, hall, seat) VALUES (1, 1, 1), (2, 1, 1)"))
                .hasMessageContaining("UNIQUE");
        assertThatThrownBy(() -> run(database, "INSERT INTO Ticket(id, hall, seat, next_id) VALUES (1, 1, 1, 7)"))
                .hasMessageContaining("FOREIGN KEY");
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
    void rejectsAnotherDialect(@TempDir Path temp) {
        Configuration configuration = new Configuration()
                .addAnnotatedClass(Ticket.class)
                .setProperty("hibernate.dialect", H2Dialect.class.getName());
        configuration.getProperties().put("hibernate.connection.datasource", new QuorliteDataSource(database(temp)));

        assertThatThrownBy(configuration::buildSessionFactory)
                .hasStackTraceContaining("H2Dialect would compute wrong dates");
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
