package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.QuorliteDataSource;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.statement.PreparedBatch;
import org.jdbi.v3.core.transaction.SerializableTransactionRunner;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class JdbiTest extends FrameworkTest {
    private Jdbi jdbi;

    @BeforeEach
    void create(@TempDir Path temp) {
        jdbi = Jdbi.create(new QuorliteDataSource(database(temp)));
        jdbi.useHandle(handle ->
                handle.execute("CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT, day DATE, at TIMESTAMP, uuid TEXT, n"
                        + " INTEGER DEFAULT 7)"));
    }

    private int count() {
        return jdbi.withHandle(handle ->
                handle.select("SELECT count(*) FROM t").mapTo(int.class).one());
    }

    @Test
    void bindsAndReadsValuesAndReturnsGeneratedKeys() {
        UUID uuid = new UUID(1, 2);
        Instant at = Instant.ofEpochMilli(1_580_702_706_789L);
        jdbi.useHandle(handle -> {
            long id = handle.createUpdate("INSERT INTO t(name, day, at, uuid) VALUES (:name, :day, :at, :uuid)")
                    .bind("name", "é")
                    .bind("day", LocalDate.of(2020, 2, 3))
                    .bind("at", at)
                    .bind("uuid", uuid)
                    .executeAndReturnGeneratedKeys("id", "n")
                    .map((row, context) -> row.getLong("id") * 10 + row.getLong("n"))
                    .one();
            assertThat(id).isEqualTo(17);
            assertThat(handle.select("SELECT day FROM t").mapTo(LocalDate.class).one())
                    .isEqualTo("2020-02-03");
            assertThat(handle.select("SELECT at FROM t").mapTo(Instant.class).one())
                    .isEqualTo(at);
            assertThat(handle.select("SELECT uuid FROM t").mapTo(String.class).one())
                    .isEqualTo(uuid.toString());

            PreparedBatch batch = handle.prepareBatch("INSERT INTO t(name) VALUES (?)");
            assertThat(batch.add("a")
                            .add("b")
                            .executePreparedBatch("id")
                            .mapTo(int.class)
                            .list())
                    .containsExactly(2, 3);
        });
    }

    @Test
    void rollsBackToSavepointsAndRetriesConflicts() {
        jdbi.useTransaction(handle -> {
            handle.execute("INSERT INTO t(name) VALUES ('kept')");
            handle.savepoint("here");
            handle.execute("INSERT INTO t(name) VALUES ('not kept')");
            handle.rollbackToSavepoint("here");
        });
        assertThat(count()).isOne();

        jdbi.setTransactionHandler(new SerializableTransactionRunner());
        AtomicInteger attempts = new AtomicInteger();
        jdbi.useTransaction(TransactionIsolationLevel.SERIALIZABLE, handle -> {
            int n = handle.select("SELECT n FROM t").mapTo(int.class).one();
            if (attempts.incrementAndGet() == 1) {
                try (Handle other = jdbi.open()) {
                    other.execute("UPDATE t SET n = n + 1");
                }
            }
            handle.execute("UPDATE t SET n = ?", n + 1);
        });
        assertThat(attempts).hasValue(2);
        assertThat(jdbi.<Integer, RuntimeException>withHandle(handle ->
                        handle.select("SELECT n FROM t").mapTo(int.class).one()))
                .isEqualTo(9);
    }
}
