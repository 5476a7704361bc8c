package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.auth.AuthChange;
import io.quorlite.auth.Caller;
import io.quorlite.backup.Backup;
import io.quorlite.datastore.Accounts;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.etcd.EtcdServer;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An embedding program written against release 0.2, which uses only that release's API. Never change this class to make
 * it compile or pass: users' programs do not change either.
 */
@RealTime
@SafetyVerdict
@JdkSensitive
class Release02ProgramTest {
    private static final Bytes KEY = Bytes.utf8("key");

    @TempDir
    Path temp;

    @Test
    void servesSqlLocallyAndOverTheNetworkAndRestoresBackup() throws Exception {
        Path file = temp.resolve("backup.db");
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(temp.resolve("first")));
                EtcdServer server = EtcdServer.start(
                        store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build())) {
            assertThat(store.version().isAtLeast(0, 2)).isTrue();
            store.client(Caller.HOST).put(Op.Put.of(KEY, Bytes.utf8("1"))).join();
            Accounts accounts = store.client(Caller.HOST).accounts();
            accounts.change(AuthChange.addUser("alice", null)).join();
            assertThat(accounts.all().join().users()).containsExactly("alice");

            QuorliteDataSource shop = store.databases().dataSource("shop");
            try (Connection local = shop.getConnection();
                    Connection remote =
                            DriverManager.getConnection("jdbc:quorlite://127.0.0.1:" + server.port() + "/shop")) {
                local.createStatement().execute("CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT UNIQUE)");
                insert(local, "nut");
                remote.setAutoCommit(false);
                insert(remote, "discarded");
                remote.rollback();
                insert(remote, "bolt");
                remote.commit();
                assertThatThrownBy(() -> insert(local, "bolt"))
                        .isInstanceOf(SQLIntegrityConstraintViolationException.class);
            }
            assertThat(store.databases().status())
                    .extracting(DatabaseStatus::name)
                    .containsExactly("shop");

            Backup backup = store.backup(file);
            assertThat(backup.databases()).containsExactly("shop");
        }

        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("second"));
        Datastore.restore(file, config);
        try (Datastore restored = Datastore.open(config);
                Connection shop = restored.databases().dataSource("shop").getConnection()) {
            assertThat(values(restored)).containsExactly(Bytes.utf8("1"));
            assertThat(names(shop)).containsExactly("nut", "bolt");
        }
    }

    @Test
    void survivesKilledLeaderInTestKit() {
        try (TestCluster cluster = TestCluster.startThree()) {
            TestMember first = cluster.leader();
            first.store().put(Op.Put.of(KEY, Bytes.utf8("1"))).join();

            first.kill();

            assertThat(values(cluster.leader().store())).containsExactly(Bytes.utf8("1"));
            first.start();
            cluster.awaitEqual();
        }
    }

    private static List<Bytes> values(Datastore store) {
        return store.range(Op.Range.of(KeyRange.single(KEY)), ReadLevel.LINEARIZABLE).join().kvs().stream()
                .map(KeyValue::value)
                .toList();
    }

    private static void insert(Connection connection, String name) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO item (name) VALUES (?)")) {
            insert.setString(1, name);
            insert.executeUpdate();
        }
    }

    private static List<String> names(Connection connection) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet rows = connection.createStatement().executeQuery("SELECT name FROM item ORDER BY id")) {
            while (rows.next()) {
                names.add(rows.getString("name"));
            }
        }
        return names;
    }
}
