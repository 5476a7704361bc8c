package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.DatabasesTest.run;
import static io.quorlite.datastore.DatabasesTest.value;
import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.testing.Full;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests two SQL databases with a shared quota of 4 MiB. */
@Timeout(120)
@Full
class SqlQuotaTest {
    private static final long MIB = 1 << 20;
    private static final String MANY = "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
            + " WHERE i < 1000000) SELECT randomblob(1000) FROM n";

    @TempDir
    Path temp;

    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = opened();
        for (String name : new String[] {"app", "other"}) {
            get(store.databases().create(name));
            run(store, name, "CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
        }
    }

    private MemberStore opened() throws Exception {
        return MemberStore.open(
                DatastoreConfig.builder(temp).name("one").sqlQuotaBytes(4 * MIB).build());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void fullDatabaseAcceptsDeletesAndThenInsertsAgain() throws Exception {
        fill("app");
        long full = rows("app");
        assertThat(full).isBetween(2_000L, 4_200L);

        run(store, "app", "UPDATE t SET b = 'short' WHERE a = 1");
        run(store, "app", "DELETE FROM t WHERE a > 1000");
        run(store, "app", "INSERT INTO t(b) VALUES (randomblob(100000))");
        assertThat(rows("app")).isEqualTo(1_001);
    }

    /** A file that has grown keeps counting against the quota until it is vacuumed. */
    @Test
    void vacuumFreesQuotaForOtherDatabases() throws Exception {
        fill("app");
        assertFull("other", "INSERT INTO t(b) VALUES (randomblob(100000))");
        run(store, "app", "DELETE FROM t");
        assertFull("other", "INSERT INTO t(b) VALUES (randomblob(100000))");

        run(store, "app", "VACUUM");

        assertThat(store.databases().fileBytes()).isLessThan(MIB);
        run(store, "other", "INSERT INTO t(b) VALUES (randomblob(100000))");
    }

    @Test
    void committedDataCountsImmediatelyAndAfterRestart() throws Exception {
        run(store, "app", "INSERT INTO t(b) VALUES (randomblob(500000))"); // small enough to stay in the WAL
        long used = store.databases().fileBytes();
        assertThat(used).isGreaterThan(500_000);
        assertFull("other", "INSERT INTO t(b) VALUES (randomblob(3800000))");

        store.close();
        store = opened();

        assertFull("other", "INSERT INTO t(b) VALUES (randomblob(3800000))");
        assertThat(store.databases().fileBytes()).isEqualTo(used);
    }

    @Test
    void transactionContinuesAfterStatementExceedsQuota() throws Exception {
        try (Connection connection = store.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.executeUpdate("INSERT INTO t(b) VALUES ('kept')");
            assertThatThrownBy(() -> statement.executeUpdate(MANY))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53100"))
                    .hasMessageContaining("quota of 4194304 bytes")
                    .hasMessageContaining("delete rows")
                    .hasMessageContaining("storage.sqlQuotaBytes");
            connection.commit();
        }
        assertThat(value(store, "app", "SELECT group_concat(b) FROM t")).isEqualTo("kept");
    }

    @Test
    void raisedQuotaAppliesImmediately() throws Exception {
        fill("app");
        store.databases().quotaBytes(8 * MIB);
        run(store, "app", "INSERT INTO t(b) VALUES (randomblob(100000))");
        store.databases().quotaBytes(0);
        run(store, "app", "INSERT INTO t(b) VALUES (randomblob(10000000))");
    }

    private void fill(String name) throws Exception {
        assertFull(name, MANY);
        for (int rows = 1_000; rows >= 1; rows /= 10) {
            String some = MANY.replace("1000000", "" + rows);
            try {
                while (true) {
                    run(store, name, some);
                }
            } catch (SessionException e) {
                assertThat(e).hasMessageContaining("quota");
            }
        }
    }

    private void assertFull(String name, String sql) {
        assertThatThrownBy(() -> run(store, name, sql)).hasMessageContaining("quota of 4194304 bytes");
    }

    private long rows(String name) throws Exception {
        return (Long) value(store, name, "SELECT count(*) FROM t");
    }
}
