package io.quorlite.systemtests.sql;

import static io.quorlite.testing.Repository.ROOT;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The shell commands of an application that {@code .ci/install-sql-frameworks} has built. Each application has the
 * tables {@code account} and {@code purchase}, and two migrations: the first creates the tables, and the second, from
 * the manual, rebuilds {@code account}, which has a unique column, a check and a trigger.
 */
enum Framework {
    SPRING_FLYWAY(
            "java",
            "spring",
            Commands.FLYWAY + " --spring.flyway.target=1",
            Commands.FLYWAY,
            Commands.FLYWAY + " --spring.flyway.target=1"),
    SPRING_LIQUIBASE(
            "java",
            "spring",
            Commands.LIQUIBASE + " --spring.liquibase.change-log=classpath:db/changelog/1-create.yaml",
            Commands.LIQUIBASE,
            Commands.LIQUIBASE + " --spring.liquibase.change-log=classpath:db/changelog/1-create.yaml"),
    SQLALCHEMY("python", "sqlalchemy", "alembic upgrade 1", "sh migrate.sh", "python app.py"),
    DJANGO(
            "python",
            "django",
            Commands.DJANGO + " -m django migrate shop 0001",
            Commands.DJANGO + " -m django migrate",
            Commands.DJANGO + " app.py"),
    DJANGO_OVER_HTTP(
            "python",
            "django",
            Commands.DJANGO_OVER_HTTP + " -m django migrate shop 0001",
            "sh migrate_https.sh",
            Commands.DJANGO_OVER_HTTP + " app.py"),
    PRISMA(
            "javascript",
            "prisma",
            "node-agent sql shop <migrations/1_create/migration.sql",
            "sh migrate.sh",
            "node app.js"),
    KNEX("javascript", "knex", "knex migrate:up", "knex migrate:latest", "node app.js");

    static final Path INSTALLED = ROOT.resolve("target/sql-frameworks");

    private static final class Commands {
        static final String SPRING =
                "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp 'target/classes:target/dependency/*' shop.Shop";
        static final String FLYWAY = SPRING + " --spring.liquibase.enabled=false";
        static final String LIQUIBASE =
                SPRING + " --spring.flyway.enabled=false --spring.liquibase.analytics-enabled=false";
        static final String DJANGO = "env DJANGO_SETTINGS_MODULE=settings python";
        static final String DJANGO_OVER_HTTP = "env DJANGO_SETTINGS_MODULE=settings_https python";
    }

    final String language;
    final String directory;

    /** Runs the first migration, and exits at the end of its input. */
    final String create;

    /** Runs all pending migrations, and exits at the end of its input. */
    final String migrate;

    /** Serves the requests of {@link ShopProcess}, and does not run the second migration. */
    final String serve;

    Framework(String language, String directory, String create, String migrate, String serve) {
        this.language = language;
        this.directory = directory;
        this.create = create;
        this.migrate = migrate;
        this.serve = serve;
    }

    boolean isInstalled() {
        return Files.exists(INSTALLED.resolve(language + ".complete"));
    }

    boolean usesJdbc() {
        return language.equals("java");
    }
}
