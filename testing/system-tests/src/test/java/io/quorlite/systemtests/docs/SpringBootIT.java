package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operates three fat jars of a Spring example in {@code docs/examples}, each on another JDK. */
class SpringBootIT {
    private static final Path BUILT = ROOT.resolve("target/spring-example");
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final String[] REPLICA = {"replicas=3", "secret=" + "s".repeat(32)};

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Integer, Process> instances = new HashMap<>();
    private final Set<String> sold = ConcurrentHashMap.newKeySet();
    private String jar = "shop-4.1.0.jar";
    private int firstPort;

    @TempDir
    Path folder;

    @BeforeEach
    void prepare() throws IOException {
        assumeTrue(Files.exists(BUILT.resolve("complete")), "the example is not built; run .ci/build-spring-example");
        firstPort = FreePorts.drawConsecutive(6);
        Files.createDirectory(folder.resolve("backups"));
        Files.write(
                folder.resolve("hosts"),
                ALL.stream().map(each -> host(each) + " shop-" + each + ".shop").toList());
    }

    @AfterEach
    void killAll() throws Exception {
        for (int each : instances.keySet()) {
            kill(each);
            System.out.println(log(each));
        }
    }

    private static String host(int instance) {
        return "127.0.0." + (11 + instance);
    }

    private String address(int instance, int port) {
        return host(instance) + ":" + (firstPort + port);
    }

    private Path data(int instance) {
        return folder.resolve("shop-" + instance);
    }

    private String log(int instance) throws IOException {
        return Files.readString(folder.resolve(instance + ".log"));
    }

    private Process process(int instance) {
        return Objects.requireNonNull(instances.get(instance));
    }

    private void kill(int instance) throws InterruptedException {
        process(instance).destroyForcibly().waitFor();
    }

    private void wipe(int instance) throws Exception {
        kill(instance);
        FileTrees.delete(data(instance));
    }

    private void start(int instance, String... properties) throws IOException {
        if (instances.containsKey(instance)) {
            System.out.println(log(instance)); // the new process overwrites the log
        }
        List<String> command = new ArrayList<>(List.of(
                BUILT.resolve("jdk-" + (17 + 4 * instance) + "/bin/java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "-jar",
                BUILT.resolve(jar).toString(),
                "--server.address=" + host(instance),
                "--server.port=" + firstPort));
        Stream.concat(
                        Stream.of(properties),
                        Stream.of(
                                "directory=" + data(instance),
                                "name=shop-" + instance,
                                "advertise=shop-" + instance + ".shop",
                                "settings.listen.client=" + address(instance, 1),
                                "settings.listen.peer=" + address(instance, 2),
                                "settings.listen.admin=" + address(instance, 3),
                                "settings.backup.continuous.target=" + folder.resolve("backups"),
                                "settings.backup.continuous.interval=1s"))
                .forEach(property -> command.add("--quorlite." + property));
        instances.put(
                instance,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(instance + ".log").toFile())
                        .start());
    }

    /** Returns the status code and the body, or the connection's error. */
    private String request(int instance, String method, String path) throws InterruptedException {
        try {
            var response = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + address(instance, 0) + path))
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .timeout(Duration.ofSeconds(30))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void awaitHealth(int instance, String status) throws Exception {
        Waiting.until(
                status,
                LIMIT,
                () -> !process(instance).isAlive()
                        || request(instance, "GET", "/actuator/health/readiness")
                                .contains(status));
        assertThat(process(instance).isAlive()).as("instance %d runs", instance).isTrue();
    }

    private String quorlite(int instance, String... arguments) throws Exception {
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("--data-dir=" + data(instance)))
                .toArray(String[]::new);
        return CommandResult.run(Launcher.path(), folder, all)
                .expect(0, String.join(" ", all))
                .out();
    }

    private void join(int instance, int member) throws Exception {
        awaitHealth(member, "UP");
        start(
                instance,
                "join-token=" + quorlite(member, "add-node", "-o", "quiet").strip());
    }

    private void sell(int instance, int count) throws Exception {
        int goal = sold.size() + count;
        Waiting.until(count + " sales", LIMIT, () -> {
            String id = UUID.randomUUID().toString();
            return request(instance, "PUT", "/sales/" + id).startsWith("200") && sold.add(id) && sold.size() >= goal;
        });
    }

    private void awaitCompleteCluster() throws Exception {
        for (int each : ALL) {
            awaitHealth(each, "UP");
        }
        assertThat(quorlite(1, "status", "--wait=ha")).contains("HA yes");
        for (int each : ALL) {
            sell(each, 1);
            assertThat(request(each, "GET", "/sales")).contains(sold);
        }
    }

    private boolean leads(int instance) throws InterruptedException {
        return request(instance, "GET", "/actuator/metrics/quorlite.is.leader").contains("\"value\":1.0");
    }

    @Test
    void joinsWithTokensAndSurvivesTheLossOfOneAndOfAllDirectories() throws Exception {
        start(0, "init=true");
        join(1, 0);
        join(2, 0);
        awaitCompleteCluster();
        assertThat(quorlite(1, "sql", "shop", "-c", "SELECT id FROM sale")).contains(sold);
        assertThat(CommandResult.run(
                                Path.of("curl"),
                                folder,
                                "-sS",
                                "--unix-socket",
                                data(1) + "/run/etcd.sock",
                                "-d",
                                "{\"key\":\"aw==\"}",
                                "http://localhost/v3/kv/put")
                        .all())
                .contains("revision");
        assertThat(quorlite(1, "top")).contains("shop");
        quorlite(1, "backup", "create", "-f", folder.resolve("manual").toString());
        quorlite(1, "sql", "shop", "-c", "DELETE FROM sale");
        quorlite(1, "restore", folder.resolve("manual").toString(), "--yes");
        awaitCompleteCluster();

        int leader = leads(0) ? 0 : leads(1) ? 1 : 2;
        int other = (leader + 1) % 3;
        FutureTask<Boolean> load = new FutureTask<>(() -> {
            sell(other, 60);
            return true;
        });
        new Thread(load).start();
        sell(leader, 20);
        wipe(leader);
        load.get();
        quorlite(other, "remove-node", "shop-" + leader, "--yes");
        join(leader, other);
        awaitCompleteCluster();

        quorlite(0, "backup", "drill");
        for (int each : ALL) {
            wipe(each);
        }
        quorlite(
                0,
                "restore",
                folder.resolve("backups").toString(),
                "--no-start",
                "--name=shop-0",
                "--advertise=" + host(0),
                "--listen-client=off",
                "--listen-peer=" + address(0, 2),
                "--listen-admin=" + address(0, 3));
        start(0);
        join(1, 0);
        join(2, 0);
        awaitCompleteCluster();
    }

    @Test
    void jpaExampleSharesItsDatesAndAmounts() throws Exception {
        jar = "billing.jar";
        start(0, "init=true");
        join(1, 0);
        join(2, 0);
        for (int each : ALL) {
            awaitHealth(each, "UP");
        }
        assertThat(quorlite(0, "status", "--wait=ha")).contains("HA yes");

        String first = request(0, "PUT", "/invoices/a?due=2027-01-31&amount=0.10");
        String second = request(1, "PUT", "/invoices/b?due=2027-01-31&amount=0.20");
        assertThat(List.of(first, second)).containsOnly("200 ");
        assertThat(request(2, "GET", "/invoices")).contains("2027-01-31", "0.10", "0.20");
        assertThat(request(2, "GET", "/total?dueBy=2027-01-31")).isEqualTo("200 0.30");
    }

    @Test
    void rollingRestartFailsNoRequestToARunningInstance() throws Exception {
        jar = "shop-4.2.1.jar";
        for (int each : ALL) {
            start(each, REPLICA);
        }
        awaitCompleteCluster();
        // The leader goes first, so that at least one restart transfers the leadership.
        int leader = leads(0) ? 0 : leads(1) ? 1 : 2;
        for (int turn : ALL) {
            int restarted = (leader + turn) % 3;
            AtomicBoolean done = new AtomicBoolean();
            List<FutureTask<Integer>> clients = Stream.of(1, 1, 2, 2)
                    .map(offset -> new FutureTask<>(() -> sellUntil(done, (restarted + offset) % 3)))
                    .toList();
            clients.forEach(client -> new Thread(client).start());
            try {
                process(restarted).destroy();
                assertThat(process(restarted).onExit()).succeedsWithin(LIMIT);
                start(restarted, REPLICA);
                awaitHealth(restarted, "UP");
            } finally {
                done.set(true);
            }
            for (FutureTask<Integer> client : clients) {
                assertThat(client.get()).isPositive();
            }
            awaitCompleteCluster();
        }
    }

    /** Records sales without retries, and returns their number. */
    private int sellUntil(AtomicBoolean done, int instance) throws InterruptedException {
        int count = 0;
        for (; !done.get(); count++) {
            String id = UUID.randomUUID().toString();
            assertThat(request(instance, "PUT", "/sales/" + id))
                    .as("a sale on instance %d", instance)
                    .startsWith("200");
            sold.add(id);
            Thread.sleep(20); // leaves processor time for the starting instance
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.16", "4.2.1"})
    void identicalReplicasFormAndHealTheirCluster(String version) throws Exception {
        jar = "shop-" + version + ".jar";
        for (int each : ALL) {
            start(each, REPLICA);
        }
        awaitCompleteCluster();

        wipe(0);
        start(0, "replicas=3", "secret=" + "x".repeat(32));
        Waiting.until("a rejected secret", LIMIT, () -> log(0).matches("(?s).*waiting to join.*TLS.*"));
        process(0).destroy();
        assertThat(process(0).onExit()).succeedsWithin(LIMIT);
        start(0, REPLICA);
        awaitCompleteCluster();

        quorlite(0, "backup", "drill");
        wipe(0);
        wipe(1);
        awaitHealth(2, "DOWN");
        wipe(2);
        for (int each : ALL) {
            start(each, REPLICA);
        }
        awaitCompleteCluster();
    }
}
