package io.quorlite.server.internal.hrana;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class with a server that has the database {@code app} and its table {@code t}. In JSON, tests write a backtick
 * for a double quote.
 */
@Timeout(120)
abstract class HranaFixture {
    static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static final String ORIGIN = "https://app.example.org";
    static final String ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) ";

    MemberStore store;
    RunningServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        store.databases().create("app").join();
        server = startServer();
        assertThat(new Client("").run("CREATE TABLE t(a UNIQUE)")).containsExactly("");
    }

    /** Starts a server on the store. It shares no streams with other servers, like another node. */
    RunningServer startServer() throws Exception {
        return RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen("127.0.0.1", 0)
                        .pageOrigins(Set.of(ORIGIN))
                        .build());
    }

    void restartServer() throws Exception {
        server.stop();
        server = startServer();
    }

    @AfterEach
    void stop() {
        server.stop();
        store.close();
    }

    String metrics() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/metrics"))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    static String statement(String sql) {
        return "`stmt`:{`sql`:`" + sql + "`}";
    }

    static JsonObject json(String text) {
        return JsonParser.parseString(text.replace('`', '"')).getAsJsonObject();
    }

    /** A client with one stream. */
    final class Client {
        private final String token;
        String database = "app";
        JsonElement baton = JsonNull.INSTANCE;

        Client(String token) {
            this.token = token;
        }

        HttpRequest.Builder request(String path, String fields) {
            return HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + server.port() + "/sql/" + database + "/" + path))
                    .header("Authorization", "Bearer " + token)
                    .POST(HttpRequest.BodyPublishers.ofString(
                            "{\"baton\":" + baton + "," + fields.replace('`', '"') + "}"));
        }

        /**
         * Sends a pipeline. Returns each request's response or error code, or else the HTTP status with its error code.
         */
        List<Object> send(String... requests) throws Exception {
            HttpResponse<String> response = HTTP.send(
                    request("v3/pipeline", "`requests`:" + Arrays.toString(requests))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            JsonObject body = json(response.body());
            if (response.statusCode() != 200) {
                return List.of(response.statusCode() + " " + body.get("code").getAsString());
            }
            baton = body.get("baton");
            return body.getAsJsonArray("results").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .<Object>map(result -> result.has("error")
                            ? result.getAsJsonObject("error").get("code").getAsString()
                            : result.get("response"))
                    .toList();
        }

        /**
         * Runs statements in one pipeline. Returns each one's error code, or its first column's values separated by
         * commas.
         */
        List<String> run(String... statements) throws Exception {
            return send(Arrays.stream(statements)
                            .map(sql -> "{`type`:`execute`," + statement(sql) + "}")
                            .toArray(String[]::new))
                    .stream()
                    .map(HranaFixture::firstColumn)
                    .toList();
        }
    }

    static String firstColumn(Object result) {
        return result instanceof JsonObject response
                ? response.getAsJsonObject("result").getAsJsonArray("rows").asList().stream()
                        .map(row -> row.getAsJsonArray()
                                .get(0)
                                .getAsJsonObject()
                                .get("value")
                                .getAsString())
                        .collect(Collectors.joining(","))
                : result.toString();
    }
}
