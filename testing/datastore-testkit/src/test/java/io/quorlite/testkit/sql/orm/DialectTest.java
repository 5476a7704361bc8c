package io.quorlite.testkit.sql.orm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.springframework.data.relational.core.query.Criteria.where;
import static org.springframework.data.relational.core.query.Query.query;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.testing.Full;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.hibernate.JDBCException;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.annotations.CurrentTimestamp;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.repository.Repository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Tests the Hibernate dialect with the server's functions, in New York and with a JDBC time zone in Tokyo. */
@Full
class DialectTest {
    private static final TimeZone ORIGINAL_ZONE = TimeZone.getDefault();

    private static Datastore store;
    private static SessionFactory factory;
    private static JdbcTemplate sql;

    @Entity(name = "Item")
    static class Item {
        @Id
        int id = 1;

        @Version
        LocalDateTime version;

        @Column(length = 8)
        String name = "Émile_*";

        @Column(precision = 19, scale = 2)
        BigDecimal price = new BigDecimal("0.30");

        int zero;
        LocalDate born = LocalDate.parse("2020-01-31");
        LocalDateTime gap = LocalDateTime.parse("2021-03-14T02:30:00.000000001");
        Instant expires = Instant.parse("2021-03-14T01:00:00Z");
        Date legacy = Date.from(expires);
        Duration lasts = Duration.ofMinutes(90);

        @CurrentTimestamp
        Instant touched;

        @CurrentTimestamp
        LocalDateTime touchedHere;

        @CreationTimestamp
        LocalDateTime created;
    }

    /** An entity without dates, whose mapping names no scale. */
    @Entity(name = "Rate")
    static class Rate {
        @Id
        int id = 1;

        BigDecimal factor = new BigDecimal("1.23456");
        BigDecimal exact = new BigDecimal("12345678901234567.890");
    }

    @BeforeAll
    static void open(@TempDir Path folder) throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
        store = Datastore.open(DatastoreConfig.inDirectory(folder));
        sql = new JdbcTemplate(store.databases().dataSource("app"));
        factory = start(store.databases().dataSource("app"), Item.class, "create");
    }

    @AfterAll
    static void close() {
        TimeZone.setDefault(ORIGINAL_ZONE);
        factory.close();
        store.close();
    }

    private static SessionFactory start(DataSource database, Class<?> entity, String schemaAction) {
        Configuration configuration = new Configuration()
                .addAnnotatedClass(entity)
                .setProperty("hibernate.hbm2ddl.auto", schemaAction)
                .setProperty("hibernate.jdbc.time_zone", "Asia/Tokyo");
        configuration.getProperties().put("jakarta.persistence.nonJtaDataSource", database);
        return configuration.buildSessionFactory();
    }

    @BeforeEach
    void resetItem() {
        sql.execute("DELETE FROM item");
        factory.inTransaction(session -> session.persist(new Item()));
    }

    /** Returns the result of an action, or the SQLState of its failure. */
    private static String outcome(Supplier<Object> action) {
        try {
            return String.valueOf(action.get());
        } catch (RuntimeException e) {
            return e instanceof JDBCException failure ? failure.getSQLState() : e.toString();
        }
    }

    private static String select(String expression) {
        return outcome(() -> factory.fromTransaction(
                session -> session.createQuery("select " + expression + " from Item", Object.class)
                        .getSingleResult()));
    }

    private static String select(String expression, Object parameter) {
        return outcome(() -> factory.fromTransaction(
                session -> session.createQuery("select " + expression + " from Item", Object.class)
                        .setParameter("p", parameter)
                        .getSingleResult()));
    }

    private static String edit(Consumer<Item> change) {
        return outcome(() -> {
            factory.inTransaction(session -> change.accept(session.find(Item.class, 1)));
            return select("price");
        });
    }

    private static String update(String assignment, BigDecimal parameter) {
        return outcome(
                () -> factory.fromTransaction(session -> session.createMutationQuery("update Item set " + assignment)
                                .setParameter("p", parameter)
                                .executeUpdate())
                        + " " + select("price"));
    }

    /** Checks lines that have an expression and, after an arrow, its value or SQLState. A condition must be true. */
    private static void assertResults(String lines) {
        assertSoftly(softly -> lines.lines()
                .map(line -> line.split(" -> "))
                .forEach(line ->
                        softly.assertThat(select(line[0])).as(line[0]).isEqualTo(line.length == 1 ? "true" : line[1])));
    }

    @Test
    void storesLocalValuesAsWrittenAndInstantsInUtc() {
        assertThat(sql.queryForObject("SELECT concat_ws('|', born, gap, expires, legacy) FROM item", String.class))
                .isEqualTo("2020-01-31|2021-03-14 02:30:00.000000001|2021-03-14 01:00:00|2021-03-14 01:00:00");
    }

    @Test
    void comparesLocalValuesWithLocalTimeAndInstantsWithUtc() {
        String current = """
                touched between current_timestamp - 20 minute and current_timestamp + 1 minute
                touched between local datetime - 80 minute and local datetime + 80 minute
                touchedHere between current_timestamp - 80 minute and current_timestamp + 80 minute
                created between local datetime - 80 minute and local datetime + 80 minute
                version between current_timestamp - 80 minute and current_timestamp + 80 minute
                max(created) < current_timestamp + 80 minute and max(created) > current_timestamp - 80 minute
                coalesce(nullif(created, created), current_timestamp) < created + 80 minute
                created > all (select current_timestamp - 80 minute)
                current_date between cast(created as LocalDate) and cast(created as LocalDate) + 1 day""";
        assertResults(current);

        factory.inTransaction(session -> session.createMutationQuery(
                        "update Item set created = current_timestamp, touched = current_timestamp")
                .executeUpdate());
        assertResults(current);
    }

    @Test
    void computesWithDatesInTheirOwnZone() {
        assertResults("""
                gap + 1 day -> 2021-03-15T02:30:00.000000001
                gap + 0 second = gap
                born + 1 month -> 2020-02-29
                born = {d '2020-01-31'} and born = {ts '2020-01-31 00:00:00'}
                legacy = {ts '2021-03-13 20:00:00'} and legacy = expires
                hour(expires) -> 1
                hour(legacy) -> 20
                expires + 1 day -> 2021-03-15T01:00:00Z
                hour(legacy + 1 day) -> 20
                expires + lasts -> 2021-03-14T02:30:00Z
                expires - 2 * lasts -> 2021-03-13T22:00:00Z
                expires + (gap - datetime 2021-03-14 00:00:00) -> 2021-03-14T03:30:00.000000001Z
                gap - datetime 2021-03-14 00:00:00 -> PT2H30M0.000000001S
                format(born as 'd MMMM yyyy') -> 31 January 2020
                function('strftime', '%H', legacy) -> 01
                cast(name as LocalDate) -> 22007
                born + 8000 year -> 22007""");
    }

    @Test
    void debitsLeaveExactlyZero() {
        String debit = "price = price - :p where price >= :p";
        assertThat(update(debit, new BigDecimal("0.10"))).isEqualTo("1 0.20");
        assertThat(update(debit, new BigDecimal("0.20"))).isEqualTo("1 0.00");
        assertThat(update(debit, new BigDecimal("0.01"))).isEqualTo("0 0.00");
    }

    @Test
    void computesWithDecimalsExactly() {
        assertResults("""
                price - 0.1bd - 0.2bd = 0
                price * 3 = 0.9bd
                price * 3 -> 0.90
                (price + 9.7bd) / 4 -> 2.50
                sum(price) -> 0.30
                sum(price * 3) over () = 0.9bd
                round(price * 3.35bd, 2) -> 1.01
                price + 12345678901234567bd -> 12345678901234567.30
                price + 12345678901234567bd > 0 -> 22003
                cast(price as String) -> 0.30""");
    }

    @Test
    void roundsDecimalsToTheScaleOrRejectsThem() {
        assertThat(edit(item -> item.price = new BigDecimal("1.005"))).isEqualTo("1.01");
        assertThat(edit(item -> item.price = new BigDecimal("0." + "6".repeat(34))))
                .isEqualTo("0.67");
        assertThat(update("price = :p", new BigDecimal("0." + "3".repeat(34)))).isEqualTo("1 0.33");
        assertThat(update("price = price / :p", new BigDecimal("2"))).isEqualTo("1 0.17");
        for (String value : new String[] {"12345678901234567.89", "1e18"}) {
            assertThat(edit(item -> item.price = new BigDecimal(value))).isEqualTo("22003");
            assertThat(update("price = :p", new BigDecimal(value))).isEqualTo("22003");
        }
    }

    @Test
    void takesTheScaleFromTheSchema() {
        DataSource database = store.databases().dataSource("rates");
        try (SessionFactory rates = start(database, Rate.class, "none")) {
            JdbcTemplate migration = new JdbcTemplate(database);
            migration.execute("CREATE TABLE rate(id INTEGER PRIMARY KEY, factor DECIMAL(9, 4), exact TEXT)");
            String values = "SELECT factor || ' ' || exact FROM rate";

            rates.inTransaction(session -> session.persist(new Rate()));
            assertThat(migration.queryForObject(values, String.class)).isEqualTo("1.2346 12345678901234567.890");

            rates.inTransaction(
                    session -> session.createMutationQuery("update Rate set factor = factor / 4, exact = exact + 1")
                            .executeUpdate());
            assertThat(migration.queryForObject(values, String.class)).isEqualTo("0.3087 12345678901234568.890");
        }
    }

    @Test
    void matchesTextAsJpqlDefines() {
        assertResults("""
                name like 'É%' and name like '_mile__' and name not like 'ÉMILE%'
                name like '%!_*' escape '!' and name not like '!_%' escape '!'
                name not like 'É*' and name not like '[É]%' and name not like '?%'
                name ilike 'éMILE%' and name not ilike 'emile%'
                name like 'a!' escape '!' -> 22025
                upper(lower(name)) -> ÉMILE_*
                right(name, 0) = '' and right(name, 2) = '_*' and right(name, 9) = name
                concat(lpad(name, 2), rpad(name, 2), lpad(name, 2, 'x'), rpad(name, 2, 'x')) -> ÉmÉmÉmÉm
                concat(lpad(name, 8), rpad(name, 8), lpad(name, 8, 'x'), rpad(name, 8, 'x')) ->  Émile_*Émile_* xÉmile_*Émile_*x
                lower(name) -> émile_*""");
    }

    @Test
    void failsInsteadOfReturningNullOrZero() {
        assertResults("""
                id / zero -> 22012
                mod(id, zero) -> 22012
                price / zero -> 22012
                id / nullif(zero, 0) -> null
                sqrt(zero - 1) -> 22003
                ln(zero) -> 22003
                power(zero - 8, 0.5) -> 22003
                log(2, zero) -> 22003
                sqrt(nullif(zero, 0)) -> null
                sqrt(4) -> 2.0
                log(2, zero + 8) -> 3.0
                cast(name as Integer) -> 22018
                cast(name as BigDecimal) -> 22018
                cast(name as Boolean) -> 22018
                cast('12' as Integer) -> 12""");
    }

    @Test
    void enforcesLengthsInNewTables() {
        assertThat(edit(item -> item.name = "é".repeat(8))).isEqualTo("0.30");
        assertThat(edit(item -> item.name = "é".repeat(9))).isEqualTo("23514");

        DataSource database = store.databases().dataSource("wider");
        start(database, Item.class, "create").close();
        new JdbcTemplate(database).execute("ALTER TABLE item DROP CONSTRAINT name_length");
        try (SessionFactory wider = start(database, Item.class, "update")) {
            Item item = new Item();
            item.name = "é".repeat(9);
            wider.inTransaction(session -> session.persist(item));
        }
    }

    @Test
    void limitsTheArgumentsOfFunctions() {
        assertSoftly(softly -> """
                quorlite_date_format('2020-01-01', replicate('-', 201))
                quorlite_date_format(padr('2020-01-01', 1001), 'y')
                quorlite_date('2020-01-01', 'date', replicate('a', 1001), 'Z')
                quorlite_date_add('2020-01-01', 1, replicate('a', 1001))
                quorlite_decimal_store(1, replicate('a', 1001), 2)
                quorlite_cast(padr('true', 1001), 'boolean')
                quorlite_glob(replicate('*', 50001), '')""".lines()
                .forEach(call -> softly.assertThatThrownBy(() -> sql.queryForList("SELECT " + call), call)
                        .hasStackTraceContaining("is limited to")));
    }

    @Test
    void mapsTheCaseOfEachLetterSeparately() {
        assertResults("""
                lower('ΟΔΟΣ') -> οδοσ
                upper('Straße 𐐨') -> STRASSE 𐐀
                'ΟΔΟΣΑ' ilike 'ΟΔΟΣ%' and 'ΟΔΟΣ' ilike 'οδος'""");
    }

    @Test
    void takesTheDayOfALegacyDateInTheLocalZone() {
        assertResults("""
                date(legacy) -> 2021-03-13
                time(legacy) -> 20:00:00
                datetime(legacy) -> 2021-03-13 20:00:00
                date(expires) -> 2021-03-14""");
        Date legacy = new Item().legacy;
        assertThat(select("date(legacy) = :p", LocalDate.parse("2021-03-13"))).isEqualTo("true");
        assertThat(select("datetime(legacy) = :p", legacy)).isEqualTo("true");
        assertThat(select("datetime(legacy) = :p", legacy.toInstant())).isEqualTo("true");
        assertThat(select("cast(:p as date)", legacy)).isEqualTo("2021-03-13");
        assertThat(select("date(:p)", legacy)).isEqualTo("2021-03-13");
    }

    @Test
    void usesTheIndexOfADateThatMeetsATimestamp() {
        assertResults("""
                born < {ts '2020-01-31 00:00:01'} and not born < {ts '2020-01-31 00:00:00'}
                born >= {ts '2020-01-31 00:00:00'} and not born >= {ts '2020-01-31 00:00:01'}
                {ts '2020-01-30 23:00:00'} < born and born <> {ts '2020-01-31 00:00:01'}
                born between {ts '2020-01-31 00:00:00'} and {ts '2020-01-31 00:00:00'}
                born in ({ts '2020-01-31 00:00:00'}) and born not in ({ts '2020-01-31 00:00:00.5'})
                {ts '2020-01-31 00:00:00.5'} between born and {ts '2020-01-31 00:00:01'}
                born not between {ts '2020-01-31 00:00:01'} and current_timestamp""");
        sql.execute("CREATE INDEX item_born ON item(born)");
        for (String condition : List.of(
                "born < current_timestamp",
                "local datetime <= born",
                "born in (local datetime, current_timestamp)",
                "born between local datetime and current_timestamp")) {
            assertThat(plan(condition)).contains("USING INDEX item_born");
        }
    }

    @Test
    void usesTheIndexOfATimestampThatMeetsADate() {
        sql.execute("UPDATE item SET created = '2020-01-31 00:00:00'");
        assertResults("""
                created = born and created = {d '2020-01-31'} and created < current_date
                born in (select created from Item) and created between born and born
                coalesce(nullif(born, born), born, gap) = created""");
        sql.execute("CREATE INDEX item_created ON item(created)");
        for (String condition : List.of(
                "created >= current_date", "local date > created", "created between {d '2020-01-01'} and local date")) {
            assertThat(plan(condition)).contains("USING INDEX item_created");
        }
    }

    private static String plan(String condition) {
        List<String> statements = new ArrayList<>();
        UnaryOperator<String> recorder = statement -> {
            statements.add(statement);
            return statement;
        };
        try (Session session =
                factory.withOptions().statementInspector(recorder).openSession()) {
            session.createQuery("select name from Item where " + condition, String.class)
                    .list();
        }
        return sql.queryForList("EXPLAIN QUERY PLAN " + statements.get(0)).toString();
    }

    @Test
    void readsTheResultOfNativeArithmeticAsComparisonsSeeIt() {
        sql.execute("UPDATE item SET price = 0.3 - 0.1");

        assertResults("price -> 0.19999999999999998\nprice < 0.20");
    }

    @Test
    void refusesToWriteAColumnWhoseStoredValuesExceedItsScale() {
        DataSource database = store.databases().dataSource("unrounded");
        JdbcTemplate old = new JdbcTemplate(database);
        old.execute("CREATE TABLE rate(id INTEGER PRIMARY KEY, factor NUMERIC(38, 2), exact TEXT);"
                + "INSERT INTO rate VALUES (1, 100.10 - 100, '1'), (2, 0.0375, '1')");
        try (SessionFactory rates = start(database, Rate.class, "none")) {
            Runnable edit = () -> rates.inTransaction(session -> session.find(Rate.class, 2).exact = BigDecimal.TEN);
            String remedy = "UPDATE Rate SET factor = quorlite_decimal(factor, 'round', 2)";

            assertThatThrownBy(edit::run).hasMessageContaining("0.0375").hasMessageContaining(remedy);

            old.execute(remedy + " WHERE id = 2");
            edit.run();
            assertThat(old.queryForObject("SELECT factor || ' ' || exact FROM rate WHERE id = 2", String.class))
                    .isEqualTo("0.04 10");
        }
    }

    @Test
    void keepsTheFunctionsOutOfSchemas() {
        assertThatThrownBy(() -> sql.execute("CREATE INDEX lower_name ON item(quorlite_lower(name))"))
                .hasStackTraceContaining("unsafe use of quorlite_lower");
    }

    @Test
    void refusesToStartOnOldDatesOnlyIfTheMappingHasDates() {
        DataSource old = new QuorliteDataSource(store.databases().source("old"), Map.of("date_class", "integer"));
        new JdbcTemplate(old).execute("CREATE TABLE visit(at); INSERT INTO visit VALUES (1580513415000)");

        for (DataSource database : new DataSource[] {old, store.databases().dataSource("old")}) {
            assertThatThrownBy(() -> start(database, Item.class, "none")).hasStackTraceContaining("convert-dates");
            start(database, Rate.class, "update").close();
        }
    }

    record Visit(@org.springframework.data.annotation.Id int id, Instant at) {}

    @Test
    void springDataJdbcFailsAtTheFirstOldDate() {
        DataSource old = new QuorliteDataSource(store.databases().source("visits"), Map.of("date_class", "integer"));
        new JdbcTemplate(old).execute("CREATE TABLE visit(id, at); INSERT INTO visit VALUES (1, 1580513415000)");
        try (var beans = new AnnotationConfigApplicationContext()) {
            beans.registerBean(NamedParameterJdbcTemplate.class, () -> new NamedParameterJdbcTemplate(old));
            beans.register(AbstractJdbcConfiguration.class);
            beans.refresh();
            JdbcAggregateTemplate visits = beans.getBean(JdbcAggregateTemplate.class);

            assertThat(visits.count(Visit.class)).isOne();
            assertThatThrownBy(() -> visits.findById(1, Visit.class)).hasStackTraceContaining("convert-dates");
            assertThatThrownBy(() -> visits.insert(new Visit(2, Instant.EPOCH)))
                    .hasStackTraceContaining("convert-dates");
        }
    }

    record Note(@org.springframework.data.annotation.Id int id, String name, Set<Tag> tags) {}

    record Tag(String label) {}

    interface Notes extends Repository<Note, Integer> {
        int deleteByNameStartingWith(String prefix);

        int deleteByNameIgnoreCase(String name);

        @Modifying
        @Query("DELETE FROM note WHERE name LIKE :pattern")
        int deleteAsWritten(String pattern);
    }

    @EnableJdbcRepositories(considerNestedRepositories = true)
    static class Repositories extends AbstractJdbcConfiguration {}

    @Test
    void springDataJdbcTranslatesDerivedDeletesButNotHandWrittenOnes() {
        DataSource database = store.databases().dataSource("notes");
        JdbcTemplate rows = new JdbcTemplate(database);
        rows.execute("""
                CREATE TABLE note(id INTEGER PRIMARY KEY, name TEXT);
                CREATE TABLE tag(note REFERENCES note, label TEXT);
                INSERT INTO note(name) VALUES ('tmp-1'), ('TMP-keep'), ('Émile'), ('a_b'), ('axb');
                INSERT INTO tag SELECT id, name FROM note WHERE id < 3""");
        try (var beans = new AnnotationConfigApplicationContext()) {
            beans.registerBean(NamedParameterJdbcTemplate.class, () -> new NamedParameterJdbcTemplate(database));
            beans.registerBean("transactionManager", JdbcTransactionManager.class, database);
            beans.register(Repositories.class);
            beans.refresh();
            Notes notes = beans.getBean(Notes.class);

            notes.deleteByNameStartingWith("tmp");
            notes.deleteByNameStartingWith("a_");
            notes.deleteByNameIgnoreCase("émile");
            beans.getBean(JdbcAggregateTemplate.class)
                    .deleteAllByQuery(query(where("name").like("AX%")), Note.class);

            assertThat(rows.queryForList("SELECT name FROM note", String.class)).containsExactly("TMP-keep", "axb");
            assertThat(rows.queryForList("SELECT label FROM tag", String.class)).containsExactly("TMP-keep");
            assertThat(notes.deleteAsWritten("AX%")).isOne();
        }
    }
}
