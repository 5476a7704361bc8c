package io.quorlite.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;

@Full
@RealTime
@Timeout(300)
class DataSourceSettingsTest {
    private static QuorliteNode node;

    @ImportAutoConfiguration(QuorliteAutoConfiguration.class)
    static class Application {}

    @BeforeAll
    static void startNode() throws Exception {
        node = QuorliteNode.temporary().start();
        node.awaitReady(Duration.ofMinutes(2));
        new JdbcTemplate(node.store().databases().dataSource("app")).execute("CREATE TABLE debit(cents)");
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    /** @param settings environment variables, properties of Quorlite, or properties below {@code spring.datasource} */
    private static DataSource dataSource(String... settings) {
        Map<String, Object> properties = new HashMap<>();
        Map<String, Object> variables = new HashMap<>();
        for (String setting : settings) {
            String[] pair = setting.split("=", 2);
            if (setting.startsWith("SPRING_")) {
                variables.put(pair[0], pair[1]);
            } else {
                properties.put(setting.startsWith("quorlite") ? pair[0] : "spring.datasource." + pair[0], pair[1]);
            }
        }
        try (var context = new AnnotationConfigApplicationContext()) {
            var sources = context.getEnvironment().getPropertySources();
            sources.addFirst(new MapPropertySource("test", properties));
            sources.addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
            context.getBeanFactory().registerSingleton("node", node);
            context.register(Application.class);
            context.refresh();
            return context.getBean(QuorliteDataSource.class);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hikari.auto-commit=false",
                "hikari.autoCommit=off",
                "tomcat.default-auto-commit=false",
                "dbcp2.default-auto-commit=false",
                "SPRING_DATASOURCE_HIKARI_AUTOCOMMIT=false",
                "SPRING_DATASOURCE_HIKARI_AUTO_COMMIT=false"
            })
    void rollbackUndoesAWriteIfAutoCommitIsOff(String setting) throws SQLException {
        DataSource source = dataSource(setting);
        try (Connection connection = source.getConnection()) {
            connection.createStatement().execute("INSERT INTO debit VALUES (1)");
            connection.rollback();
        }
        assertThat(new JdbcTemplate(source).queryForList("SELECT * FROM debit")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hikari.read-only=true",
                "tomcat.default-read-only=true",
                "dbcp2.default-read-only=true",
                "hikari.data-source-properties.open_mode=1"
            })
    void rejectsWritesIfReadOnly(String setting) {
        JdbcTemplate sql = new JdbcTemplate(dataSource(setting));
        assertThatThrownBy(() -> sql.update("INSERT INTO debit VALUES (1)")).hasMessageContaining("read-only");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hikari.connection-init-sql=PRAGMA case_sensitive_like = ON",
                "tomcat.initSQL=PRAGMA case_sensitive_like = ON",
                "dbcp2.connection-init-sqls[0]=PRAGMA case_sensitive_like = ON",
                "dbcp2.connection-init-sqls=SELECT 1,PRAGMA case_sensitive_like = ON",
                "hikari.data-source-properties.case_sensitive_like=true",
                "tomcat.db-properties.case_sensitive_like=true",
                "SPRING_DATASOURCE_HIKARI_DATASOURCEPROPERTIES_CASE_SENSITIVE_LIKE=true",
                "SPRING_DATASOURCE_HIKARI_DATA_SOURCE_PROPERTIES_CASE_SENSITIVE_LIKE=true"
            })
    void appliesInitSqlAndDriverOptions(String setting) {
        assertThat(new JdbcTemplate(dataSource(setting)).queryForObject("SELECT 'A' LIKE 'a'", Boolean.class))
                .isFalse();
    }

    @Test
    void variableOverridesPropertyInAnotherSpelling() throws SQLException {
        try (Connection connection = dataSource(
                        "hikari.auto-commit=false",
                        "SPRING_DATASOURCE_HIKARI_AUTOCOMMIT=true",
                        "hikari.data-source-properties.open_mode=1",
                        "SPRING_DATASOURCE_HIKARI_DATASOURCEPROPERTIES_OPEN_MODE=6")
                .getConnection()) {
            assertThat(connection.isReadOnly()).isFalse();
            assertThat(connection.getAutoCommit()).isTrue();
        }
    }

    @Test
    void acceptsPropertiesThatChangeNoResult() throws SQLException {
        try (Connection connection = dataSource(
                        "type=com.zaxxer.hikari.HikariDataSource",
                        "driver-class-name=io.quorlite.jdbc.QuorliteDriver",
                        "url=",
                        "username=sa",
                        "reports.url=jdbc:other:reports",
                        "hikari.maximumPoolSize=3",
                        "hikari.transaction-isolation=TRANSACTION_READ_COMMITTED",
                        "tomcat.max-active=3",
                        "oracleucp.max-pool-size=3",
                        "SPRING_DATASOURCE_DBCP2_MAX_TOTAL=3")
                .getConnection()) {
            assertThat(connection.getAutoCommit()).isTrue();
            assertThat(connection.isReadOnly()).isFalse();
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "driver-class-name=org.h2.Driver",
                "embedded-database-connection=h2",
                "type=org.sqlite.SQLiteDataSource",
                "xa.data-source-class-name=Other",
                "hikari.schema=tenant",
                "hikari.data-source-class-name=Other",
                "hikari.not-invented-yet=1",
                "tomcat.commit-on-return=true",
                "dbcp2.default-query-timeout=1",
                "oracleucp.connection-properties.autoCommit=false"
            })
    void refusesToStartWithAPropertyThatItCannotHonour(String setting) {
        assertThatThrownBy(() -> dataSource(setting))
                .hasMessageContaining("cannot honour spring.datasource." + setting.replaceFirst("=.*", ""));
    }

    @Test
    void refusesUnknownOptionsAndContradictions() {
        assertThatThrownBy(() -> dataSource("hikari.data-source-properties.foreignKeys=off"))
                .hasMessageContaining("spring.datasource.hikari.data-source-properties: unknown driver options");
        assertThatThrownBy(() -> dataSource("hikari.auto-commit=false", "tomcat.default-auto-commit=true"))
                .hasMessageContaining("contradicts");
        assertThatThrownBy(() -> dataSource(
                        "hikari.data-source-properties.foreign_keys=on", "quorlite.options.foreign-keys=off"))
                .hasMessageContaining("contradicts");
    }

    @Test
    void databaseWithOldDatesNeedsItsDateClassAtTheStart() {
        String database = "quorlite.database=old";
        String integer = "quorlite.options.date-class=integer";
        new JdbcTemplate(dataSource(database, integer)).execute("CREATE TABLE t(at); INSERT INTO t VALUES (1000)");

        assertThatThrownBy(() -> dataSource(database))
                .satisfies(failure -> assertThat(
                                new StartFailure.Report().analyze(failure).getDescription())
                        .contains("cannot bind a date", "quorlite.convert-dates", "quorlite.options.date_class"));
        assertThat(new JdbcTemplate(dataSource(database, integer))
                        .queryForObject("SELECT count(*) FROM t WHERE at = ?", Integer.class, new Timestamp(1000)))
                .isOne();
        assertThatThrownBy(() -> dataSource(integer)).hasMessageContaining("Remove the options date_class");
    }

    @Test
    void reportsTheDateErrorOfADialectButNotOfAnotherDatabase() throws SQLException {
        try (Connection connection = dataSource("quorlite.database=iso", "quorlite.options.date_class=iso")
                .getConnection()) {
            assertThatThrownBy(connection.unwrap(SessionConnection.class)::requireUtcDates)
                    .satisfies(failure -> assertThat(new DateFormCheck()
                                    .analyze(new IllegalStateException(failure))
                                    .getDescription())
                            .contains("quorlite.convert-dates"));
        }
        assertThat(new DateFormCheck().analyze(new SQLException("object not in prerequisite state", "55000")))
                .isNull();
    }

    @Test
    void failingInitSqlFailsTheConnection() {
        assertThatThrownBy(() -> dataSource("hikari.connection-init-sql=SET search_path = shop")
                        .getConnection())
                .hasStackTraceContaining("syntax error");
    }
}
