package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a failed import never drops the database, regardless of who created it and when. */
@Timeout(120)
@RealTime
@SafetyVerdict
class ImportCommandTest {
    @TempDir
    Path folder;

    private final StringWriter err = new StringWriter();
    private MemberStore store;
    private RunningServer databases;
    private AdminServer admin;

    /** Starts a node whose database list is stale: it omits databases that other clients have created. */
    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        store.checkLinearizable().get(60, TimeUnit.SECONDS);
        DataFolder node = new DataFolder(folder.resolve("node"));
        Files.createDirectories(node.adminSocket().getParent());
        databases = RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen(UnixDomainSocketAddress.of(node.etcdSocket()))
                        .build());
        admin = new AdminServer(new Routes()
                .add("GET", DatabaseRoutes.PATH, request -> new DatabaseRoutes.Names(List.of()))
                .add("DELETE", DatabaseRoutes.pathOf("{name}"), request -> {
                    store.databases().drop(request.parameter("name")).get(60, TimeUnit.SECONDS);
                    return new DatabaseRoutes.Names(List.of());
                }));
        admin.listen(node.adminSocket());
    }

    @AfterEach
    void stop() {
        admin.close();
        databases.stop();
        store.close();
    }

    private int load(Path file) {
        return CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(new PrintWriter(new StringWriter())).setErr(new PrintWriter(err)),
                "sql",
                "import",
                file.toString(),
                "app",
                "--data-dir",
                folder.resolve("node").toString());
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (connection;
                Statement statement = connection.createStatement()) {
            for (String each : sql.split(";")) { // SQLite's driver runs only the first statement
                statement.execute(each);
            }
        }
    }

    private int rows() throws SQLException {
        try (Connection connection = store.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM t")) {
            row.next();
            return row.getInt(1);
        }
    }

    @Test
    void failedImportKeepsDatabaseMissingFromStaleList() throws Exception {
        run(store.databases().dataSource("app").getConnection(), "CREATE TABLE t(a); INSERT INTO t VALUES (1)");

        assertThat(load(folder.resolve("typo.db"))).isEqualTo(2);

        assertThat(err.toString()).contains("typo.db does not exist").doesNotContain("sql drop");
        assertThat(rows()).isOne();
    }

    @Test
    void utf16FileMayHaveARowThatIsLargerThanARequest() throws Exception {
        Path file = folder.resolve("a.db");
        run(
                DriverManager.getConnection("jdbc:sqlite:" + file),
                "PRAGMA encoding = 'UTF-16'; CREATE TABLE t(a); INSERT INTO t VALUES (1); CREATE TABLE u(a); INSERT INTO u VALUES (zeroblob(8100000))");

        assertThat(load(file)).isZero();

        assertThat(rows()).isOne();
    }
}
