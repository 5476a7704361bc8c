package io.quorlite.systemtests.cluster;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs libSQL's clients against the SQL ports of three nodes. The programs are in {@code src/test/sql-clients}, and get
 * their URLs and tokens from the environment. In the mode {@code features}, a program checks types, batches,
 * transactions and tokens on each node. In the mode {@code transfers FILE}, it increments a balance in interactive
 * transactions until the file exists, and prints the number of its commits. In the mode {@code restart FILE}, the
 * Python program opens connections to the second node, creates the file, and uses the connections again after the file
 * is deleted.
 */
@Full
@RealTime
@SafetyVerdict
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIf(value = "isInstalled", disabledReason = "no libSQL clients; run .ci/install-sql-clients")
class SqlClientsTest {
    private static final Path CLIENTS = ROOT.resolve("target/sql-clients");
    private static final String ORIGIN = "https://app.example.org";
    private static final int PORT = 2383;
    private static final long SECONDS_MAX = 180;

    enum Language {
        JAVASCRIPT,
        PYTHON,
        GO
    }

    private final Map<String, String> environment = new HashMap<>();
    private final List<RunningCommand> programs = new ArrayList<>();
    private AgentCluster cluster;
    private AgentNode node;

    static boolean isInstalled() {
        return Files.exists(CLIENTS.resolve("complete"));
    }

    @BeforeAll
    void start() throws Exception {
        cluster = AgentCluster.create();
        node = cluster.node(1);
        node.init("--cors", ORIGIN, "--listen-sql", node.address() + ":" + PORT);
        for (AgentNode other : cluster.nodes(2, 3)) {
            other.joinBy(node, "--cors", ORIGIN, "--listen-sql", other.address() + ":" + PORT);
        }
        node.awaitStatus(AgentNode.OK);
        node.ok(
                "sql",
                "--create",
                "shop",
                "-c",
                "CREATE TABLE item(name, price); CREATE TABLE account AS SELECT 0 AS balance;"
                        + " CREATE TABLE transfer(client, number, UNIQUE(client, number))");
        List<String> urls = cluster.nodes().stream()
                .map(each -> "https://" + each.address() + ":" + PORT + "/sql/shop/")
                .toList();
        environment.putAll(Map.of(
                "SQL_URL",
                urls.get(1),
                "SQL_URLS",
                String.join(",", urls),
                "SQL_TOKEN",
                node.ok("sql", "token", "create", "shop", "-o", "quiet").out().strip(),
                "SQL_READ_TOKEN",
                node.ok("sql", "token", "create", "shop", "--read-only", "-o", "quiet")
                        .out()
                        .strip(),
                "NODE_EXTRA_CA_CERTS",
                node.pki("ca.crt").toString(),
                "SSL_CERT_FILE",
                node.pki("ca.crt").toString(),
                "NO_PROXY",
                "*"));
    }

    @AfterAll
    void stop() throws Exception {
        for (RunningCommand program : programs) {
            program.killAll();
        }
        cluster.close();
    }

    private RunningCommand start(Language language, String program, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(
                switch (language) {
                    case JAVASCRIPT -> List.of("node", CLIENTS.resolve(program) + ".js");
                    case PYTHON -> List.of("venv/bin/python", CLIENTS.resolve(program) + ".py");
                    case GO -> List.of(program + "-go");
                });
        line.addAll(List.of(arguments));
        return start(line);
    }

    private RunningCommand start(List<String> line) throws IOException {
        RunningCommand started = RunningCommand.start(
                CLIENTS.resolve(line.get(0)),
                cluster.folder(),
                environment,
                line.stream().skip(1).toArray(String[]::new));
        programs.add(started);
        return started;
    }

    private static String output(RunningCommand program) throws Exception {
        return program.await(SECONDS_MAX).expect(0, "the client program").out().strip();
    }

    private long query(String sql) throws Exception {
        return Long.parseLong(
                node.ok("sql", "shop", "-o", "quiet", "-c", sql).out().strip());
    }

    @ParameterizedTest
    @EnumSource
    void clientPassesItsChecksAndRunsTheDocumentedExample(Language language) throws Exception {
        assertThat(output(start(language, "check", "features"))).isEmpty();
        assertThat(output(start(language, "example"))).isEqualTo("1.5");
    }

    @Test
    void drizzleMigratesAndQueries() throws Exception {
        assertThat(output(start(Language.JAVASCRIPT, "check", "orm"))).isEmpty();
        assertThat(query("SELECT count(*) FROM __drizzle_migrations")).isOne();
    }

    @Test
    void djangoBackendsConnect() throws Exception {
        assertThat(output(start(List.of(
                        "django-venv/bin/python",
                        CLIENTS.resolve("check_django.py").toString()))))
                .isEmpty();
    }

    @Test
    void djangoRecipeCommitsAndReadsTheSameRowsAsSqlite() throws Exception {
        List<String> line = new ArrayList<>(List.of(
                "django-venv/bin/python",
                CLIENTS.resolve("check_django_recipe.py").toString(),
                "settings"));
        for (long seed : Seeds.take(20)) {
            line.add(Long.toString(seed));
        }

        assertThat(output(start(line))).matches("compared \\d+ scenarios");
    }

    @Test
    void pythonConnectionSurvivesRestartOfItsNodeButItsTransactionDoesNot() throws Exception {
        Path marker = cluster.folder().resolve("connected");
        RunningCommand program = start(Language.PYTHON, "check", "restart", marker.toString());
        Polling.await("the program has connected", () -> !program.isAlive() || Files.exists(marker));
        cluster.node(2).ok("restart");
        node.awaitStatus(AgentNode.OK);
        Files.deleteIfExists(marker);

        assertThat(output(program)).isEmpty();
    }

    @Test
    void preflightNeedsAnAllowedOriginButNoToken() throws Exception {
        for (AgentNode each : cluster.nodes()) {
            HttpRequest.Builder preflight = request(each, "/sql/shop/v2/pipeline")
                    .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                    .header("Access-Control-Request-Method", "POST")
                    .header("Access-Control-Request-Headers", "authorization,content-type");
            HttpResponse<Void> allowed = send(preflight.setHeader("Origin", ORIGIN));

            assertThat(allowed.statusCode()).isEqualTo(200);
            assertThat(allowed.headers().firstValue("Access-Control-Allow-Origin"))
                    .contains(ORIGIN);
            assertThat(send(preflight.setHeader("Origin", "https://example.org"))
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void sqlPortServesOnlySqlAndOnlyUntilTokenIsRevoked() throws Exception {
        JsonObject created = JsonParser.parseString(
                        node.ok("sql", "token", "create", "shop", "--ttl", "1h", "-o", "json")
                                .out())
                .getAsJsonObject();
        String token = created.get("token").getAsString();
        String id = created.get("id").getAsString();
        assertThat(node.ok("sql", "token", "list").out())
                .contains(id, "read-only")
                .doesNotContain(token);

        assertThat(status("/sql/shop/v3", token)).isEqualTo(200);
        assertThat(status("/sql/shop/v3", "")).isEqualTo(401);
        for (String path : List.of("/metrics", "/health", "/v3/kv/range")) {
            assertThat(status(path, token)).as(path).isEqualTo(404);
        }
        ManagedChannel grpc = EtcdClients.channel(node.address(), PORT, node.pki(""), "admin");
        try {
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(grpc)
                            .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
                            .range(RangeRequest.getDefaultInstance()))
                    .hasMessageStartingWith("UNAVAILABLE");
        } finally {
            grpc.shutdownNow();
        }
        node.ok("sql", "token", "revoke", id);
        assertThat(status("/sql/shop/v3", token)).isEqualTo(401);
    }

    private int status(String path, String token) throws Exception {
        return send(request(node, path).header("Authorization", "Bearer " + token))
                .statusCode();
    }

    private static HttpRequest.Builder request(AgentNode target, String path) {
        return HttpRequest.newBuilder(URI.create("https://" + target.address() + ":" + PORT + path))
                .timeout(Duration.ofSeconds(SECONDS_MAX));
    }

    private HttpResponse<Void> send(HttpRequest.Builder request) throws Exception {
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(node.pki("ca.crt").toFile())
                .build();
        return HttpClient.newBuilder()
                .sslContext(tls.context())
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.discarding());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void totalsAreExactAfterLeaderIsKilled() throws Exception {
        Path stop = cluster.folder().resolve("stop");
        AgentNode leader = cluster.leader();
        node = cluster.nodes().stream()
                .filter(each -> !each.equals(leader))
                .findFirst()
                .orElseThrow();
        Map<Language, RunningCommand> clients = new EnumMap<>(Language.class);
        for (Language language : Language.values()) {
            clients.put(language, start(language, "check", "transfers", stop.toString()));
        }
        awaitProgress(clients);
        leader.kill();
        cluster.leader();
        awaitProgress(clients);
        Files.createFile(stop);

        long total = 0;
        for (Map.Entry<Language, RunningCommand> client : clients.entrySet()) {
            long acknowledged = Long.parseLong(output(client.getValue()));
            assertThat(transfers(client.getKey()))
                    .as("transfers of %s", client.getKey())
                    .isEqualTo(acknowledged);
            total += acknowledged;
        }
        assertThat(query("SELECT balance FROM account")).isEqualTo(total);
    }

    private long transfers(Language language) throws Exception {
        return query("SELECT count(*) FROM transfer WHERE upper(client) = '" + language + "'");
    }

    private void awaitProgress(Map<Language, RunningCommand> clients) throws Exception {
        for (Map.Entry<Language, RunningCommand> client : clients.entrySet()) {
            long goal = transfers(client.getKey()) + 3;
            Polling.await(
                    "transfers of " + client.getKey(),
                    () -> !client.getValue().isAlive() || transfers(client.getKey()) >= goal);
        }
    }
}
