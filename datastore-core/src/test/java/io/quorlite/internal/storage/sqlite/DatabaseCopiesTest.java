package io.quorlite.internal.storage.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DatabaseCopiesTest {
    @TempDir
    Path directory;

    /** A file system without a size, such as an unlimited in-memory one, reports no free space. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void skipsSpaceCheckOnFileSystemWithoutSize() throws IOException {
        DatabaseCopies.requireSpace(1 << 20, Path.of("/proc"));

        assertThatThrownBy(() -> DatabaseCopies.requireSpace(Long.MAX_VALUE / 2, directory))
                .isInstanceOf(StorageException.class);
    }

    /** This happens if a node stops while it is making a backup. */
    @Test
    void interruptAbortsVacuumOfCopy() throws Exception {
        try (Connection copy = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("copy"))) {
            try (Statement statement = copy.createStatement()) {
                statement.executeUpdate("CREATE TABLE number (n INTEGER PRIMARY KEY)");
                statement.executeUpdate("INSERT INTO number WITH RECURSIVE up(n) AS"
                        + " (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < 10000) SELECT n FROM up");
            }
            Path target = directory.resolve("target");

            Thread.currentThread().interrupt();
            try {
                assertThatThrownBy(() -> DatabaseCopies.vacuumInto(copy, target, Throttle.none()))
                        .isInstanceOf(ClosedByInterruptException.class);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            Files.delete(target);
            DatabaseCopies.vacuumInto(copy, target, Throttle.none());
            assertThat(target).isNotEmptyFile();
        }
    }

    @Test
    void sizeEstimateExcludesFreePages() throws Exception {
        try (Connection copy = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("copy"))) {
            try (Statement statement = copy.createStatement()) {
                statement.executeUpdate("CREATE TABLE kept (value BLOB)");
                statement.executeUpdate("INSERT INTO kept VALUES (zeroblob(100000))");
                statement.executeUpdate("CREATE TABLE gone (value BLOB)");
                statement.executeUpdate("INSERT INTO gone VALUES (zeroblob(10000000))");
                statement.executeUpdate("DROP TABLE gone");
            }
            Path target = directory.resolve("target");

            long bytes = DatabaseCopies.vacuumedBytes(copy);
            DatabaseCopies.vacuumInto(copy, target, Throttle.none());

            assertThat(bytes).isBetween(Files.size(target), Files.size(target) * 11 / 10);
        }
    }
}
