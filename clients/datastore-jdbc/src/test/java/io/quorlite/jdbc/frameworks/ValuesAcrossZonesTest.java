package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.testing.Full;
import io.quorlite.testing.Repository;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.TimeZone;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import liquibase.Contexts;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.builder.StaticSqlSource;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ResultMap;
import org.apache.ibatis.mapping.SqlCommandType;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.argument.ObjectArgumentFactory;
import org.jooq.BatchBindStep;
import org.jooq.BindingGetResultSetContext;
import org.jooq.BindingSetStatementContext;
import org.jooq.Converter;
import org.jooq.Converters;
import org.jooq.DSLContext;
import org.jooq.DataType;
import org.jooq.Query;
import org.jooq.SQLDialect;
import org.jooq.impl.AbstractBinding;
import org.jooq.impl.DSL;
import org.jooq.impl.DefaultDataType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests dates and decimals through Jdbi, MyBatis, jOOQ and Liquibase, without a driver option and outside UTC. */
@Full
class ValuesAcrossZonesTest extends FrameworkTest {
    private static final Instant MOMENT = Instant.parse("2020-01-31T23:30:15.000120Z");
    private static final String UTC_TEXT = "2020-01-31 23:30:15.000120";

    /** @param value creates the value in the JVM's current zone */
    private record Sample(Supplier<Object> value, String stored) {}

    private static final List<Sample> DATES = List.of(
            new Sample(() -> MOMENT, UTC_TEXT),
            new Sample(() -> Instant.parse("1969-07-20T20:17:40Z"), "1969-07-20 20:17:40"),
            new Sample(() -> Instant.parse("2020-11-01T06:30:00Z"), "2020-11-01 06:30:00"), // New York's second 01:30
            new Sample(() -> OffsetDateTime.parse("2020-02-01T01:30:15.000120+02:00"), UTC_TEXT),
            new Sample(() -> MOMENT.atZone(ZoneId.of("Europe/Berlin")), UTC_TEXT),
            new Sample(() -> OffsetTime.parse("12:00:01+02:00"), "10:00:01"),
            new Sample(() -> Timestamp.from(MOMENT), UTC_TEXT),
            new Sample(() -> Date.from(MOMENT), "2020-01-31 23:30:15"),
            new Sample(() -> LocalDateTime.parse("2020-01-31T23:30:15.5"), "2020-01-31 23:30:15.500"),
            new Sample(() -> LocalDateTime.parse("2020-03-08T02:30"), "2020-03-08 02:30:00"), // New York skips it
            new Sample(() -> LocalDate.parse("2020-01-31"), "2020-01-31"),
            new Sample(() -> LocalTime.parse("23:30:15.000120"), "23:30:15.000120"),
            new Sample(() -> java.sql.Date.valueOf("2020-01-31"), "2020-01-31"),
            new Sample(() -> Time.valueOf("23:30:15"), "23:30:15"));

    /** A framework's way to bind and read one value. */
    private interface Access {
        /** Runs a statement that consists of {@code before} and a parameter, and returns the update count. */
        int update(String before, Object value);

        default void assign(String column, BigDecimal value) {
            update("UPDATE t SET " + column + " = ", value);
        }

        Object read(String column, Class<?> type);

        default boolean supports(Class<?> type) {
            return true;
        }
    }

    enum Library {
        JDBI(database -> new WithJdbi(Jdbi.create(database))),
        JDBI_WITH_SETTING(database -> new WithJdbi(bindingDirectly(Jdbi.create(database)))),
        MYBATIS(WithMyBatis::new),
        JOOQ(database -> new WithJooq(database, false)),
        JOOQ_WITH_BINDING(database -> new WithJooq(database, true));

        @SuppressWarnings("ImmutableEnumChecker") // stateless
        private final Function<DataSource, Access> access;

        Library(Function<DataSource, Access> access) {
            this.access = access;
        }
    }

    /** Applies the setting that docs/guides/java-frameworks.md gives for Jdbi before 3.52. */
    private static Jdbi bindingDirectly(Jdbi jdbi) {
        for (Class<?> type :
                List.of(LocalDateTime.class, LocalTime.class, OffsetTime.class, java.sql.Date.class, Time.class)) {
            jdbi.registerArgument(ObjectArgumentFactory.create(type));
            jdbi.registerColumnMapper(type, (row, column, context) -> row.getObject(column, type));
        }
        return jdbi;
    }

    private record WithJdbi(Jdbi jdbi) implements Access {
        @Override
        public int update(String before, Object value) {
            return jdbi.withHandle(handle -> handle.execute(before + "?", value));
        }

        @Override
        public Object read(String column, Class<?> type) {
            // Jdbi binds a java.util.Date, but has a mapper only for its subclass.
            Class<?> mapped = type == Date.class ? Timestamp.class : type;
            return jdbi.withHandle(handle ->
                    handle.select("SELECT " + column + " FROM t").mapTo(mapped).one());
        }
    }

    interface Mapper {
        @Update("${before} #{value}")
        int update(@Param("before") String before, @Param("value") Object value);
    }

    private record WithMyBatis(DataSource database) implements Access {
        private SqlSession open() {
            var configuration = new Configuration(new Environment("test", new JdbcTransactionFactory(), database));
            configuration.addMapper(Mapper.class);
            return new SqlSessionFactoryBuilder().build(configuration).openSession(true);
        }

        @Override
        public int update(String before, Object value) {
            try (SqlSession session = open()) {
                return session.getMapper(Mapper.class).update(before, value);
            }
        }

        @Override
        public Object read(String column, Class<?> type) {
            try (SqlSession session = open()) {
                Configuration configuration = session.getConfiguration();
                var query = new StaticSqlSource(configuration, "SELECT " + column + " FROM t");
                configuration.addMappedStatement(new MappedStatement.Builder(
                                configuration, "read", query, SqlCommandType.SELECT)
                        .resultMaps(List.of(new ResultMap.Builder(configuration, "value", type, List.of()).build()))
                        .build());
                return session.selectOne("read");
            }
        }
    }

    /** The binding that docs/guides/java-frameworks.md gives for jOOQ. */
    static class DriverBinding<T> extends AbstractBinding<T, T> {
        private final Class<T> type;

        DriverBinding(Class<T> type) {
            this.type = type;
        }

        @Override
        public Converter<T, T> converter() {
            return Converters.identity(type);
        }

        @Override
        public void set(BindingSetStatementContext<T> context) throws SQLException {
            context.statement().setObject(context.index(), context.value());
        }

        @Override
        public void get(BindingGetResultSetContext<T> context) throws SQLException {
            context.value(context.resultSet().getObject(context.index(), type));
        }
    }

    private record WithJooq(DataSource database, boolean hasBinding) implements Access {
        private DSLContext jooq() {
            return DSL.using(database, SQLDialect.SQLITE);
        }

        private <T> DataType<T> dataType(Class<T> type) {
            DataType<T> builtIn = DefaultDataType.getDataType(SQLDialect.DEFAULT, type);
            return hasBinding ? builtIn.asConvertedDataType(new DriverBinding<>(type)) : builtIn;
        }

        @Override
        public int update(String before, Object value) {
            return jooq().execute(before + "{0}", DSL.val(value, dataType(value.getClass())));
        }

        /** Avoids a plain SQL template, in which jOOQ casts a decimal to a number. */
        @Override
        public void assign(String column, BigDecimal value) {
            jooq().update(DSL.table("t"))
                    .set(DSL.field(column, dataType(BigDecimal.class)), value)
                    .execute();
        }

        @Override
        public Object read(String column, Class<?> type) {
            return jooq().select(DSL.field(column, dataType(type)))
                    .from("t")
                    .fetchSingle()
                    .value1();
        }

        @Override
        public boolean supports(Class<?> type) {
            boolean needsBinding = type == Timestamp.class || type == LocalDateTime.class || type == LocalTime.class;
            return type != ZonedDateTime.class && type != Date.class && (hasBinding || !needsBinding);
        }
    }

    private final TimeZone original = TimeZone.getDefault();
    private DataSource database;
    private JdbcTemplate sql;

    @BeforeEach
    void create(@TempDir Path temp) {
        database = new QuorliteDataSource(database(temp));
        sql = new JdbcTemplate(database);
        sql.execute(
                "CREATE TABLE t(at DATETIME, price DECIMAL(21,2), digits TEXT, hits INT); INSERT INTO t DEFAULT VALUES");
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(original);
    }

    static Stream<Arguments> librariesAndZones() {
        return Stream.of(Library.values())
                .flatMap(library -> Stream.of(
                        Arguments.of(library, "America/New_York", "Asia/Tokyo"),
                        Arguments.of(library, "Asia/Tokyo", "America/New_York")));
    }

    /** Returns a value without the offset, which is not stored. */
    private static Object comparable(Object value) {
        if (value instanceof OffsetDateTime || value instanceof ZonedDateTime) {
            return Instant.from((TemporalAccessor) value);
        }
        if (value instanceof OffsetTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC);
        }
        return value instanceof Timestamp || value.getClass() == Date.class ? ((Date) value).toInstant() : value;
    }

    @ParameterizedTest
    @MethodSource("librariesAndZones")
    void dateIsStoredInTheDefaultFormAndReadInAnotherZone(Library library, String writer, String reader) {
        Access access = library.access.apply(database);
        SoftAssertions.assertSoftly(softly -> {
            for (Sample sample : DATES) {
                TimeZone.setDefault(TimeZone.getTimeZone(writer));
                Object written = sample.value().get();
                Class<?> type = written.getClass();
                if (!access.supports(type)) {
                    continue;
                }
                access.update("UPDATE t SET at = ", written);
                softly.assertThat(sql.queryForObject("SELECT at FROM t", String.class))
                        .as("stored %s", type)
                        .isEqualTo(sample.stored());
                TimeZone.setDefault(TimeZone.getTimeZone(reader));
                softly.assertThat(comparable(access.read("at", type)))
                        .as("read %s", type)
                        .isEqualTo(comparable(sample.value().get()));
            }
        });
    }

    private static void assertRefused(ThrowingCallable call, String remedy) {
        assertThatThrownBy(call)
                .rootCause()
                .isInstanceOfSatisfying(
                        SessionException.class, e -> assertThat(e.sqlState()).isEqualTo("55000"))
                .hasMessageContaining(remedy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"America/New_York", "Asia/Tokyo"})
    void jooqWithoutTheBindingFailsForValuesThatItCanChange(String zone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        Access jooq = Library.JOOQ.access.apply(database);
        sql.update("UPDATE t SET at = ?", MOMENT);

        for (Object value : List.of(Timestamp.from(MOMENT), LocalDateTime.parse("2020-03-08T02:30"))) {
            assertRefused(() -> jooq.update("DELETE FROM t WHERE at < ", value), "Binding");
            assertRefused(() -> jooq.read("at", value.getClass()), "Binding");
        }
        assertRefused(() -> jooq.update("UPDATE t SET at = ", LocalTime.parse("23:30:15.5")), "Binding");

        jooq.update("UPDATE t SET digits = ", "2020-01-31 23:30:15.0");
        assertThat(jooq.read("digits", String.class)).isEqualTo("2020-01-31 23:30:15.0");
        assertThat(jooq.read("at", Instant.class)).isEqualTo(MOMENT);
    }

    @Test
    void jooqNeedsNoBindingForTimestampsInUtc() {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        Access jooq = Library.JOOQ.access.apply(database);
        for (Object value :
                List.of(Timestamp.valueOf("2020-03-08 02:30:00"), LocalDateTime.parse("2020-03-08T02:30"))) {
            jooq.update("UPDATE t SET at = ", value);

            assertThat(jooq.read("at", String.class)).isEqualTo("2020-03-08 02:30:00");
            assertThat(jooq.read("at", value.getClass())).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jooqCannotInlineATimestamp(boolean hasBinding) {
        WithJooq access = new WithJooq(database, hasBinding);
        DSLContext jooq = access.jooq();
        for (Object value : List.of(Timestamp.from(MOMENT), LocalDateTime.parse("2020-01-31T23:30"), MOMENT)) {
            Query update = jooq.query("UPDATE t SET at = {0}", DSL.val(value, access.dataType(value.getClass())));

            assertRefused(() -> jooq.batch(update, update).execute(), "Bind the value");
        }
        jooq.execute("UPDATE t SET at = '2020-01-31 23:30:15'");
        sql.update("UPDATE t SET at = '2020-01-31 23:30:15.500'");
    }

    @Test
    void plainJdbcInsideJooqsTransactionMayUseATimestampLiteral() {
        DSLContext jooq = DSL.using(database, SQLDialect.SQLITE);

        jooq.transaction(inside -> inside.dsl().connection(connection -> {
            try (Statement plain = connection.createStatement()) {
                plain.execute("UPDATE t SET digits = '2020-01-31T23:30:15Z'");
            }
        }));

        assertThat(sql.queryForObject("SELECT digits FROM t", String.class)).isEqualTo("2020-01-31T23:30:15Z");
    }

    /** The batch uses one statement, whose parameter is a string in one row and a decimal in the next. */
    @Test
    void stringsStayTextBesideJooqsDecimals() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        DSLContext jooq = DSL.using(database, SQLDialect.SQLITE);
        sql.execute("CREATE TABLE untyped(v)");
        List<String> texts =
                List.of("007", "1E+3", "+49 170", "23:30:15", "2020-01-31 23:30:15.0", "2020-01-31T23:30Z");
        String insert = "INSERT INTO untyped VALUES (?)";

        BatchBindStep batch = jooq.batch(insert);
        for (String text : texts) {
            sql.update(insert, text);
            batch = batch.bind(text).bind(new BigDecimal("-1.5E+3"));
        }
        batch.execute();

        String query = "SELECT v FROM untyped WHERE typeof(v) = 'text'";
        List<String> twice = Stream.concat(texts.stream(), texts.stream()).toList();
        assertThat(sql.queryForList(query, String.class)).isEqualTo(twice);
        assertThat(jooq.resultQuery(query).coerce(DSL.field("v", String.class)).fetch(0, String.class))
                .isEqualTo(twice);
    }

    @Test
    void manualShowsTheTestedSettings() throws IOException {
        String manual = Files.readString(Repository.ROOT.resolve("docs/guides/java-frameworks.md"));
        for (String lead : List.of("## Jdbi", "## jOOQ")) {
            assertThat(Path.of("src/test/java/io/quorlite/jdbc/frameworks/ValuesAcrossZonesTest.java"))
                    .content()
                    .containsIgnoringWhitespaces(manual.replaceFirst("(?s).*" + lead + ".*?```java(.*?)```.*", "$1"));
        }
    }

    /** Both zones are further from UTC than the margin of two hours. */
    @ParameterizedTest
    @MethodSource("librariesAndZones")
    void instantComparesWithCurrentTimestamp(Library library, String zone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        Access access = library.access.apply(database);
        for (int hours : new int[] {-2, 2}) {
            Instant moment = Instant.now().plusSeconds(3600L * hours);
            for (Object value : List.of(
                    moment,
                    Timestamp.from(moment),
                    moment.atZone(ZoneId.of(zone)).toOffsetDateTime())) {
                if (!access.supports(value.getClass())) {
                    continue;
                }
                assertThat(access.update("UPDATE t SET hits = 1 WHERE CURRENT_TIMESTAMP < ", value))
                        .as("%s", value)
                        .isEqualTo(hours > 0 ? 1 : 0);
            }
        }
        Instant before = Instant.now().minusSeconds(1);
        sql.update("UPDATE t SET at = CURRENT_TIMESTAMP");
        assertThat((Instant) access.read("at", Instant.class)).isBetween(before, Instant.now());
    }

    @ParameterizedTest
    @EnumSource
    void decimalComparesAsANumberAndComesBack(Library library) {
        Access access = library.access.apply(database);
        access.update("UPDATE t SET price = ", new BigDecimal("19.90"));
        assertThat(access.read("price", BigDecimal.class)).isEqualTo(new BigDecimal("19.90"));
        assertThat(access.update("UPDATE t SET hits = 1 WHERE price * 2 < ", new BigDecimal("30.00")))
                .isZero();
        assertThat(access.update("UPDATE t SET hits = 1 WHERE price * 2 < ", new BigDecimal("100.00")))
                .isOne();
        BigDecimal beyondDouble = new BigDecimal("12345678901234567.89");
        access.assign("digits", beyondDouble);
        assertThat(access.read("digits", BigDecimal.class)).isEqualTo(beyondDouble);
    }

    /** Liquibase writes {@code valueDate} as a literal, and binds a CSV file's date and time as a {@code Timestamp}. */
    @ParameterizedTest
    @CsvSource({
        "America/New_York, Asia/Tokyo, 2020-02-01T04:30:15Z",
        "Asia/Tokyo, America/New_York, 2020-01-31T14:30:15Z"
    })
    void liquibaseStoresDatesAsWrittenUnlessItParsesTheirTimeFromCsv(
            String writer, String reader, Instant parsed, @TempDir Path folder) throws Exception {
        Files.writeString(
                folder.resolve("rows.csv"), "at,day,time,price\n2020-01-31 23:30:15,2020-01-31,23:30:15,19.90\n");
        Files.writeString(folder.resolve("changes.yaml"), """
            databaseChangeLog:
              - changeSet:
                  id: 1
                  author: test
                  changes:
                    - createTable:
                        tableName: sale
                        columns:
                          - column: {name: at, type: datetime}
                          - column: {name: day, type: date}
                          - column: {name: time, type: time}
                          - column: {name: price, type: 'decimal(21,2)'}
                          - column: {name: created, type: timestamp, defaultValueComputed: CURRENT_TIMESTAMP}
                    - insert:
                        tableName: sale
                        columns:
                          - column: {name: at, valueDate: '2020-01-31T23:30:15'}
                          - column: {name: day, valueDate: '2020-01-31'}
                          - column: {name: time, valueDate: '23:30:15'}
                          - column: {name: price, valueNumeric: 19.90}
                    - loadData:
                        tableName: sale
                        file: rows.csv
                        columns: [{column: {name: at, type: string}}, {column: {name: day, type: date}}]
                    - loadData: {tableName: sale, file: rows.csv, columns: [{column: {name: at, type: date}}]}
            """);
        TimeZone.setDefault(TimeZone.getTimeZone(writer));
        Timestamp before = Timestamp.from(Instant.now().minusSeconds(1));
        LiquibaseTest.beQuiet();
        try (Connection connection = database.getConnection();
                var liquibase = new Liquibase(
                        "changes.yaml", new DirectoryResourceAccessor(folder), new JdbcConnection(connection))) {
            liquibase.update(new Contexts());
        }

        TimeZone.setDefault(TimeZone.getTimeZone(reader));
        Instant written = Instant.parse("2020-01-31T23:30:15Z");
        assertThat(sql.queryForList("SELECT at FROM sale", Instant.class)).containsExactly(written, written, parsed);
        assertThat(sql.queryForList(
                        "SELECT price FROM sale WHERE day = ? AND time = ? AND created BETWEEN ? AND CURRENT_TIMESTAMP",
                        BigDecimal.class,
                        LocalDate.parse("2020-01-31"),
                        LocalTime.parse("23:30:15"),
                        before))
                .isEqualTo(Collections.nCopies(3, new BigDecimal("19.90")));
    }
}
