package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.DatabasesTest.run;
import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests readers that keep a 4 MiB database's WAL from being emptied while another client rewrites every page. */
@Timeout(120)
class SlowReaderTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path temp;

    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.builder(temp).name("one").build());
        get(store.databases().create("app"));
        run(store, "app", "CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
        run(
                store,
                "app",
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) INSERT INTO t(b) SELECT zeroblob(3000) FROM n");
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void changeEveryPage() throws Exception {
        run(store, "app", "UPDATE t SET b = hex(randomblob(4)) || hex(zeroblob(1496))");
    }

    private long diskBytes() {
        return store.databases().status().get(0).bytes();
    }

    private Connection connect() throws SQLException {
        return store.databases().dataSource("app").getConnection();
    }

    @Test
    @Full
    void activeReaderIsAbortedAtTheQuotaAndWritesContinue() throws Exception {
        store.databases().quotaBytes(24 * MIB);
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.setFetchSize(1);
            ResultSet rows = statement.executeQuery("SELECT * FROM t");

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 30 && rows.next(); i++) {
                            changeEveryPage();
                            assertThat(diskBytes()).isLessThan(32 * MIB);
                        }
                    })
                    .hasMessageContaining("WAL");
            assertThat(statement.executeQuery("SELECT 1").next()).isTrue();
        }
    }

    @Test
    @Full
    void runningQueryIsAbortedAtTheQuota() throws Exception {
        store.databases().quotaBytes(24 * MIB);
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            FutureTask<ResultSet> endless =
                    new FutureTask<>(() -> statement.executeQuery("SELECT count(*) FROM t a, t b, t c, t d"));
            DaemonThreads.start("endless-query", endless);

            for (int i = 0; i < 30 && !endless.isDone(); i++) {
                changeEveryPage();
            }

            assertThatThrownBy(() -> endless.get(30, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            aborted -> assertThat(aborted.getSQLState()).isEqualTo("40001"))
                    .hasMessageContaining("WAL");
        }
    }

    @Test
    void walCountsAgainstTheQuotaAndIsEmptiedWithoutAnotherWrite() throws Exception {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            try (ResultSet rows = statement.executeQuery("SELECT * FROM t")) {
                for (int i = 0; i < 6; i++) {
                    changeEveryPage();
                }
                assertThat(rows.next()).isTrue();
                assertThat(store.databases().fileBytes()).isGreaterThan(16 * MIB);
            }

            Polling.await(
                    "an empty WAL",
                    () -> diskBytes() < 8 * MIB && store.databases().fileBytes() < 8 * MIB);
        }
    }
}
