package io.quorlite.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.flywaydb.core.Flyway;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the settings in the guides java-frameworks.md and flyway-liquibase.md, whose tools do not know the URL. */
@Full
class FrameworkSetupTest {
    @TempDir
    Path temp;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private String url() {
        return "jdbc:quorlite:embedded:test/app?folder=" + URLEncoder.encode(temp.toString(), UTF_8);
    }

    private String migrations() throws IOException {
        Files.writeString(temp.resolve("V1__table.sql"), "CREATE TABLE t(a PRIMARY KEY); INSERT INTO t VALUES (1);");
        return "filesystem:" + temp;
    }

    @Test
    void springBootNeedsOnlyTheDriverClass() throws IOException {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--spring.main.banner-mode=off",
                "--spring.datasource.url=" + url(),
                "--spring.datasource.driver-class-name=io.quorlite.jdbc.QuorliteDriver",
                "--spring.flyway.locations=" + migrations())) {
            assertThat(context.getBean(JdbcTemplate.class).queryForObject("SELECT a FROM t", Integer.class))
                    .isOne();
        }
    }

    @Test
    void flywayAndJooqTakeDataSourceForUrl() throws Exception {
        Flyway.configure()
                .dataSource(QuorliteDataSource.forUrl(url()))
                .locations(migrations())
                .load()
                .migrate();
        DSLContext jooq = DSL.using(QuorliteDataSource.forUrl(url()), SQLDialect.SQLITE);

        jooq.transaction(inside -> inside.dsl()
                .insertInto(DSL.table("t"), DSL.field("a"))
                .values(1)
                .values(2)
                .onConflictDoNothing()
                .execute());

        assertThat(jooq.fetchCount(DSL.table("t"))).isEqualTo(2);
    }
}
