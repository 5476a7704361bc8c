package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.QuorliteDataSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class FlywayTest extends FrameworkTest {
    @Test
    void migratesStepByStep(@TempDir Path temp) throws IOException {
        Path folder = Files.createDirectory(temp.resolve("migrations"));
        Files.writeString(folder.resolve("V1__tables.sql"), """
            CREATE TABLE t(id INTEGER PRIMARY KEY, n INTEGER);
            CREATE TRIGGER counted AFTER INSERT ON t BEGIN
              UPDATE t SET n = n + 1 WHERE id = new.id;
            END;
            INSERT INTO t(n) VALUES (1), (2);
            """);
        Flyway flyway = Flyway.configure()
                .dataSource(new QuorliteDataSource(database(temp)))
                .locations("filesystem:" + folder)
                .cleanDisabled(false)
                .load();
        assertThat(flyway.migrate().migrationsExecuted).isOne();
        assertThat(flyway.migrate().migrationsExecuted).isZero();

        Path second = folder.resolve("V2__more.sql");
        Files.writeString(second, "ALTER TABLE t ADD COLUMN c TEXT; INSERT INTO nowhere VALUES (1);");
        assertThatThrownBy(flyway::migrate)
                .isInstanceOf(FlywayException.class)
                .hasMessageContaining("no such table: nowhere");
        Files.writeString(second, "ALTER TABLE t ADD COLUMN c TEXT;");
        assertThat(flyway.migrate().migrationsExecuted).isOne();
        flyway.validate();
        assertThat(flyway.info().applied())
                .extracting(MigrationInfo::getDescription)
                .containsExactly("tables", "more");
        flyway.clean();
        assertThat(flyway.info().applied()).isEmpty();
    }
}
