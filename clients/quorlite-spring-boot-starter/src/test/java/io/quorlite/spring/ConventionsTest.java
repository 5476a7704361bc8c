package io.quorlite.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Databases;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.autoconfigure.data.jdbc.AutoConfigureDataJdbc;
import org.springframework.boot.test.autoconfigure.jdbc.AutoConfigureJdbc;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;

@Full
@RealTime
@Timeout(300)
class ConventionsTest {
    private static final String URL = "spring.datasource.url=jdbc:sqlite::memory:";

    @TempDir
    Path folder;

    @ImportAutoConfiguration({QuorliteAutoConfiguration.class, DataSourceAutoConfiguration.class})
    static class Application {}

    private static AnnotationConfigApplicationContext start(List<String> common, String... properties) {
        Map<String, Object> all = new HashMap<>();
        Stream.concat(common.stream(), Stream.of(properties))
                .map(line -> line.split("=", 2))
                .forEach(pair -> all.put(pair[0].startsWith("spring") ? pair[0] : "quorlite." + pair[0], pair[1]));
        if (URL.endsWith("=" + all.get("spring.datasource.url"))) {
            all.put("spring.datasource.type", "org.sqlite.SQLiteDataSource");
        }
        var context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", all));
        context.register(Application.class);
        context.refresh();
        return context;
    }

    private List<String> production() throws IOException {
        List<Integer> ports = FreePorts.draw(2);
        return List.of(
                "directory=" + folder.resolve("data"),
                "init=true",
                "name=a",
                "settings.listen.peer=127.0.0.1:" + ports.get(0),
                "settings.listen.admin=127.0.0.1:" + ports.get(1));
    }

    private static Set<Path> temporaryDirectories() throws IOException {
        try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return all.filter(path -> path.toString().matches(".*quorlite-[-0-9a-f]{36}"))
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    private static void createTable(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute("CREATE TABLE item(name)");
        }
    }

    @Test
    void temporaryNodesShareNothingWithEachOtherOrWithProduction() throws Exception {
        List<String> production = production();
        Set<Path> earlier = temporaryDirectories();
        Set<Path> created;
        try (var first = start(production, "temporary=true", "settings.backup.continuous.target=" + folder);
                var second =
                        start(production, "temporary=true", "transaction-mode=deferred", "spring.datasource.url=");
                Connection sql = second.getBean(DataSource.class).getConnection()) {
            createTable(first.getBean(DataSource.class));
            createTable(second.getBean(DataSource.class));
            assertThat(sql.getClientInfo("transactionMode")).isEqualTo("deferred");
            PreparedStatement query = sql.prepareStatement("SELECT ?");
            query.setObject(1, Instant.EPOCH);
            ResultSet row = query.executeQuery();
            assertThat(row.next() ? row.getString(1) : "").isEqualTo("1970-01-01 00:00:00");
            created = temporaryDirectories();
            created.removeAll(earlier);
        }
        assertThat(created).filteredOn(Files::notExists).hasSizeGreaterThanOrEqualTo(2);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void usesAnExplicitUrlAndRefusesItIfQuorliteHadTheDataFirst() throws Exception {
        List<String> production = production();
        try (var app = start(production, URL)) {
            assertThat(app.getBean(DataSource.class)).isNotInstanceOf(QuorliteDataSource.class);
            Databases databases = app.getBean(QuorliteNode.class).store().databases();
            createTable(databases.dataSource("app"));
            createTable(databases.dataSource("earlier"));
        }
        try (var app = start(production, URL)) {
            assertThat(app.getBean(DataSource.class)).isNotInstanceOf(QuorliteDataSource.class);
        }
        assertThatThrownBy(() -> start(production, URL, "database=earlier").close())
                .hasStackTraceContaining("database earlier has this application's tables");
        try (var app = start(
                production,
                "database=earlier",
                "spring.datasource.type=org.springframework.jdbc.datasource.SimpleDriverDataSource",
                "spring.datasource.driver-class-name=io.quorlite.jdbc.QuorliteDriver",
                "spring.datasource.url=jdbc:quorlite:embedded:a/earlier?create=false")) {
            assertThat(new JdbcTemplate(app.getBean(DataSource.class)).queryForList("SELECT * FROM item"))
                    .isEmpty();
            assertThatThrownBy(() -> start(production)).hasMessageContaining("quorlite.directory");
            assertThatThrownBy(() -> start(production, "directory=" + folder.resolve("other")))
                    .hasMessageContaining("quorlite.settings.listen");
        }
        assertThatThrownBy(() -> start(
                                production,
                                "spring.datasource.type=org.sqlite.SQLiteDataSource",
                                "spring.datasource.hikari.jdbc-url=jdbc:sqlite::memory:")
                        .close())
                .hasStackTraceContaining("Failed to determine");
        try (var app = start(production, URL, "enabled=false")) {
            assertThat(app.getBeanNamesForType(QuorliteNode.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "directory=",
                "init=false",
                "join-token=x",
                "advertise=0.0.0.0",
                "name=a/b",
                "replicas=3",
                "settings.unknown=1",
                "settings.raft.electionTimeout=x",
                "options.unknown=1"
            })
    void failedStartNamesThePropertyAndKeepsItsCause(String property) {
        assertThatThrownBy(() -> start(production(), property).close()).satisfies(failure -> {
            FailureAnalysis report = new StartFailure.Report().analyze(failure);
            assertThat(report.getDescription())
                    .contains("quorlite." + property.replaceFirst("(\\.unknown)?=.*", ""))
                    .doesNotContain("()", " --");
            assertThat(report.getCause().getCause()).isNotNull();
        });
    }

    @AutoConfigureJdbc
    static class JdbcSlice {}

    @AutoConfigureDataJdbc
    static class DataJdbcSlice {}

    @ParameterizedTest
    @ValueSource(classes = {JdbcSlice.class, DataJdbcSlice.class})
    void sliceGetsATemporaryNode(Class<?> slice) throws Exception {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", Map.of("quorlite.directory", folder.toString())));
            context.register(slice);
            context.refresh();
            createTable(context.getBean(QuorliteDataSource.class));
        }
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({", OFF", "ERROR, ERROR"})
    void silencesTheRaftLibraryUnlessItsLevelIsSet(@Nullable LogLevel configured, LogLevel expected) {
        String logger = "io.quorlite.sofajraft";
        LoggingSystem logging = LoggingSystem.get(ConventionsTest.class.getClassLoader());
        logging.setLogLevel(logger, configured);
        try (var context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", Map.of("quorlite.temporary", "true")));
            context.getBeanFactory().registerSingleton("loggingSystem", logging);
            context.register(Application.class);
            context.refresh();
            assertThat(logging.getLoggerConfiguration(logger).getEffectiveLevel())
                    .isEqualTo(expected);
        } finally {
            logging.setLogLevel(logger, LogLevel.OFF);
        }
    }

    @Test
    void metadataDescribesEveryProperty() throws IOException {
        String metadata = Files.readString(Path.of("src/main/resources/META-INF/spring-configuration-metadata.json"));
        for (var property : QuorliteProperties.class.getRecordComponents()) {
            assertThat(metadata)
                    .contains("\"quorlite." + DataObjectPropertyName.toDashedForm(property.getName()) + "\"");
        }
    }
}
