package io.quorlite.internal.storage.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.replication.DiskFullException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

class FullDatabaseTest {
    /** SQLite reports the same error for its page limit as for a full disk. */
    @Test
    void recognizesSqliteFullErrorAsDiskFull() throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("CREATE TABLE t (x)");
            statement.execute("PRAGMA max_page_count = 2");
            SQLException full = catchThrowableOfType(
                    SQLException.class, () -> statement.executeUpdate("INSERT INTO t VALUES (randomblob(100000))"));
            SQLException wrong = catchThrowableOfType(
                    SQLException.class, () -> statement.executeUpdate("INSERT INTO nothing VALUES (1)"));

            assertThat(DiskFullException.isBehind(StorageException.of("writing", full)))
                    .isTrue();
            assertThat(DiskFullException.isBehind(StorageException.of("writing", wrong)))
                    .isFalse();
        }
    }
}
