package io.quorlite.node.internal.admin.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.routes.AdminRoutes;
import io.quorlite.node.internal.admin.routes.DefragRoute;
import io.quorlite.node.internal.admin.routes.RunningConfiguration;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.HandlerThreads;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.data.backup.BackupState;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Prometheus;
import io.quorlite.testing.RealTime;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@RealTime
class NodeMetricsTest {
    private static final Instant END = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path folder;

    private MemberStore store;
    private RunningServer server;
    private StatusSource status;
    private Routes routes;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        LocalNode node = new LocalNode(
                "n1",
                "1.2.3",
                new NodeStatus.Addresses(List.of(), "127.0.0.1:1", null),
                store,
                store.system(),
                store.membership(),
                null,
                () -> END,
                () -> {});
        status = new StatusSource(node);
        RunningConfiguration configuration =
                new RunningConfiguration(configuration(), this::configuration, (key, next) -> {});
        routes = AdminRoutes.create(
                node, status, configuration, server, new DataFolder(folder), null, new DefragRoute(node, null));
    }

    private Configuration configuration() {
        return Configuration.load(Map.of(), Map.of(), folder.resolve("config.yaml"));
    }

    @AfterEach
    void stop() {
        status.close();
        server.stop();
        store.close();
    }

    private String metrics() throws Exception {
        Routes.Match match = Objects.requireNonNull(routes.find("GET", "/metrics"));
        AdminRequest request = new AdminRequest("GET", "/metrics", Map.of(), Map.of(), "", AdminCaller.LOCAL, "");
        HandlerThreads threads = new HandlerThreads();
        try {
            AdminReply reply = match.route().answer().dispatch(request, threads).get(30, TimeUnit.SECONDS);
            assertThat(reply.contentType()).startsWith("text/plain; version=0.0.4");
            return reply.body();
        } finally {
            threads.close();
        }
    }

    @Test
    void servesNodeMetricsWithEtcdMetrics() throws Exception {
        Bytes backups = Bytes.utf8("""
                {"last": {"member": "1", "node": "n1", "file": "/b.db", "bytes": "66000", "revision": "7",
                          "atMillis": "%d", "everyMillis": "43200000"},
                 "failure": {"member": "1", "node": "n1", "problem": "no room", "count": 1, "atMillis": "0"}}
                """.formatted(END.toEpochMilli()));
        store.system().commit(SystemTxn.put(BackupState.RECORD, backups)).get(30, TimeUnit.SECONDS);
        List<String> lines;
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            client.getOutputStream()
                    .write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(client.getInputStream().read()).isEqualTo('H'); // the connection is now being served
            lines = metrics().lines().toList();
        }

        assertThat(lines)
                .contains(
                        "etcd_server_is_leader 1",
                        "quorlite_build_info{version=\"1.2.3\"} 1",
                        "quorlite_profile_info{profile=\"none\"} 1",
                        "quorlite_role{role=\"leader\"} 1",
                        "quorlite_role{role=\"follower\"} 0",
                        "quorlite_votes 1",
                        "quorlite_voters 1",
                        "quorlite_certificate_not_after_timestamp_seconds{certificate=\"node\"} "
                                + END.getEpochSecond(),
                        "quorlite_log_held 0",
                        "quorlite_backup_last_success_timestamp_seconds 1893456000",
                        "quorlite_backup_last_size_bytes 66000",
                        "quorlite_backup_interval_seconds 43200",
                        "quorlite_backup_failing 1",
                        "quorlite_member_lag_entries{member=\"default\"} 0",
                        "quorlite_client_connections 1",
                        "quorlite_unread_event_bytes 0")
                .anyMatch(line -> line.matches("quorlite_disk_free_bytes [1-9]\\d*"))
                .anyMatch(line -> line.matches("quorlite_key_index_limit_bytes [1-9]\\d*"))
                .anyMatch(line -> line.matches("quorlite_disk_size_bytes [1-9]\\d*"))
                .anyMatch(line -> line.matches("quorlite_disk_reserve_bytes \\d+"))
                .anyMatch(line -> line.matches("quorlite_unread_answer_bytes \\d+"))
                .anyMatch(line -> line.matches("quorlite_log_entries [1-9]\\d*"));
    }

    /** The metrics reveal the cluster's topology, as the status does. */
    @Test
    void metricsRequireMetricsPermission() {
        Routes.Match match = Objects.requireNonNull(routes.find("GET", "/metrics"));

        assertThat(match.route().group()).isEqualTo(OperationGroup.METRICS);
    }

    @Test
    void metricsPassPromtoolCheck() throws Exception {
        Optional<Path> promtool = Prometheus.program("promtool");
        assumeTrue(promtool.isPresent(), Prometheus.MISSING);
        Path text = Files.writeString(folder.resolve("metrics"), metrics());

        Process check = new ProcessBuilder(promtool.orElseThrow().toString(), "check", "metrics")
                .redirectInput(text.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> complaints = check.inputReader().lines().toList();

        assertThat(check.waitFor()).as(String.join("\n", complaints)).isIn(0, 3); // 1 would be a parse error
        assertThat(complaints)
                .as("but for what etcd named so")
                .allMatch(line -> line.startsWith("etcd_") && line.endsWith(" have \"_total\" suffix"));
    }
}
