package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.BackupFile;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.backup.StoreContents;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.etcd.EtcdServer;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An embedding program written against release 0.3, which uses the API that the release added. Never change this class
 * to make it compile or pass: users' programs do not change either.
 */
@RealTime
@SafetyVerdict
@JdkSensitive
class Release03ProgramTest {
    @TempDir
    Path temp;

    @Test
    void servesApplicationFunctionsOverJdbcAndHttp() throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(temp)
                .sqlStatementTimeout(Duration.ofMinutes(1))
                .sqlFunction(
                        "shout",
                        1,
                        true,
                        arguments -> String.valueOf(arguments.get(0)).toUpperCase(Locale.ROOT))
                .sqlCollation("shortest", Comparator.comparingInt(String::length))
                .build();
        try (Datastore store = Datastore.open(config);
                EtcdServer server = EtcdServer.start(
                        store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
                Connection remote =
                        DriverManager.getConnection("jdbc:quorlite://127.0.0.1:" + server.port() + "/shop");
                Statement statement = remote.createStatement()) {
            assertThat(store.version().isAtLeast(0, 3)).isTrue();
            statement.execute("CREATE TABLE item (name TEXT COLLATE shortest)");
            statement.execute("CREATE TEMP TABLE delivery AS SELECT 'bolt' AS name UNION SELECT 'nut'");
            statement.execute("INSERT INTO item SELECT shout(name) FROM delivery");

            HttpResponse<String> response = post("http://127.0.0.1:" + server.port() + "/sql/shop/v2/pipeline", """
                    {"requests": [{"type": "execute", "stmt": {"sql": "SELECT group_concat(name ORDER BY name) FROM item"}}, {"type": "close"}]}
                    """);

            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).contains("\"NUT,BOLT\"");
        }
    }

    @Test
    void inspectsBackupAndRestoresItIntoRunningStore() throws Exception {
        Path file = temp.resolve("backup.db");
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
                Connection shop = store.databases().dataSource("shop").getConnection()) {
            long revision = store.put(Op.Put.of(Bytes.utf8("key"), Bytes.utf8("1")))
                    .join()
                    .revision();
            assertThat(store.indexMemory().isNearLimit()).isFalse();
            shop.createStatement().execute("CREATE TABLE item AS SELECT 'nut' AS name");
            store.backup(file);
            shop.createStatement().execute("UPDATE item SET name = 'bolt'");

            assertThat(BackupFile.verify(file).backup().revision()).isEqualTo(revision);
            assertThat(StoreContents.of(file).databases()).containsExactly("shop");
            assertThat(store.restoreCluster(file, new RestoreOptions(false, false, false, 1_000_000_000), bytes -> {}))
                    .isGreaterThanOrEqualTo(revision + 1_000_000_000);
            assertThat(itemName(store)).isEqualTo("nut");
        }

        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
        assertThatThrownBy(() -> BackupFile.verify(file)).isInstanceOf(DamagedBackupException.class);
    }

    private static HttpResponse<String> post(String url, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static String itemName(Datastore store) throws SQLException {
        try (Connection shop = store.databases().dataSource("shop").getConnection();
                ResultSet row = shop.createStatement().executeQuery("SELECT name FROM item")) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }
}
