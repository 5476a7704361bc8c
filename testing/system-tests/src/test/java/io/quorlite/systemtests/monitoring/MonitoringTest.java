package io.quorlite.systemtests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.monitoring.RunningPrometheus.Sample;
import io.quorlite.testing.Full;
import io.quorlite.testing.Prometheus;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares what a real Prometheus scrapes from a Quorlite cluster and from a real etcd cluster under the same load. */
@Full
@RealTime
class MonitoringTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String CONFIGURATION = "prometheus.yml";
    private static final String ETCD = "etcd-reference";
    private static final String OURS = "etcd-ours";

    /** Labels that identify members, and whose values therefore differ between the clusters. */
    private static final Set<String> IDENTITIES = Set.of("instance", "job", "cluster", "To", "From");

    /** Panels of the exported dashboard that are empty for a healthy cluster before its first backup. */
    private static final Set<String> EMPTY_AT_FIRST = Set.of("Failed requests per second", "Last backup");

    @Test
    void etcdDashboardsAndAlertsWorkWithQuorlite() throws Exception {
        assumeTrue(Prometheus.program("prometheus").isPresent(), Prometheus.MISSING);
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        List<ManagedChannel> channels = new ArrayList<>();
        List<RealEtcd> etcd = List.of();
        try (AgentCluster cluster = AgentCluster.create()) {
            cluster.node(1).environment("NODE_AGENT_LOG_FORMAT", "json");
            cluster.node(1).init();
            cluster.node(2).joinBy(cluster.node(1));
            cluster.node(3).joinBy(cluster.node(1));
            etcd = RealEtcd.startGroup(cluster.folder().resolve("etcd"), 3);
            for (RealEtcd member : etcd) {
                channels.add(NettyChannelBuilder.forAddress("127.0.0.1", member.port())
                        .usePlaintext()
                        .build());
            }
            for (AgentNode node : cluster.nodes()) {
                channels.add(node.channel());
            }
            try (RunningPrometheus prometheus = RunningPrometheus.start(configure(cluster, etcd), CONFIGURATION)) {
                channels.forEach(MonitoringTest::openStreams);
                awaitSameData(prometheus, channels);
                awaitFullPanels(prometheus, cluster.folder());
                Waiting.until(
                        "all rules to be evaluated",
                        LIMIT,
                        () -> Set.of("ok")
                                .equals(new HashSet<>(prometheus.rules().values())));
                assertThat(prometheus.rules()).containsKeys("etcdMembersDown", "QuorliteNodeAway");
                Waiting.until( // a slow response on a busy machine can make an alert pending for a moment
                        "no alert",
                        LIMIT,
                        () -> prometheus
                                .query("ALERTS{alertname=~\"Quorlite.*\"}")
                                .isEmpty());

                cluster.node(3).kill();
                etcd.get(2).close();

                awaitLossIsSeen(prometheus);
                awaitLossIsLogged(cluster.node(1));
            }
        } finally {
            etcd.forEach(RealEtcd::close);
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /**
     * Writes the exported configuration with etcd's targets and rules added and a 1 s scrape interval, and returns its
     * folder.
     */
    private static Path configure(AgentCluster cluster, List<RealEtcd> etcd) throws Exception {
        Path folder = cluster.folder().resolve("monitoring");
        cluster.node(1).ok("monitoring", "export", "--dir", folder.toString(), "--cluster", "ours");
        Path file = folder.resolve(CONFIGURATION);
        String targets =
                etcd.stream().map(member -> "'127.0.0.1:" + member.port() + "'").collect(Collectors.joining(", "));
        String text = Files.readString(file)
                .replace("15s", "1s")
                .replace("rule_files: [", "rule_files: [etcd-rules.yml, ")
                .concat("  - {job_name: " + ETCD + ", static_configs: [{targets: [" + targets + "]}]}\n");
        Files.writeString(folder.resolve("etcd-rules.yml"), EtcdMixin.rules());
        Files.writeString(file, text);
        return folder;
    }

    private static void openStreams(ManagedChannel channel) {
        WatchGrpc.newStub(channel)
                .watch(new IgnoringObserver<>())
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(EtcdClients.EVERYTHING))
                        .build());
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        LeaseGrpc.newStub(channel)
                .leaseKeepAlive(new IgnoringObserver<>())
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    private static void awaitSameData(RunningPrometheus prometheus, List<ManagedChannel> channels) throws Exception {
        Map<String, Set<String>> missing = new TreeMap<>();
        try {
            Waiting.until("data for every expression", LIMIT, () -> {
                for (ManagedChannel channel : channels) {
                    EtcdClients.put(channel, "key", "value");
                    EtcdClients.modRevisions(channel);
                }
                missing.clear();
                missing.putAll(missing(prometheus));
                return missing.isEmpty();
            });
        } catch (AssertionError e) {
            assertThat(missing).as("what etcd has and we have not").isEmpty();
            throw e;
        }
    }

    /** Returns the series that have a value for etcd but not for Quorlite, by expression. */
    private static Map<String, Set<String>> missing(RunningPrometheus prometheus) throws Exception {
        Map<String, Set<String>> missing = new TreeMap<>();
        List<String> theirs = EtcdMixin.queries(ETCD);
        List<String> ours = EtcdMixin.queries(OURS);
        for (int i = 0; i < theirs.size(); i++) {
            Set<String> expected = series(prometheus.query(theirs.get(i)));
            if (expected.isEmpty()) {
                missing.put(ours.get(i), Set.of("not even etcd has data yet"));
            }
            expected.removeAll(series(prometheus.query(ours.get(i))));
            if (!expected.isEmpty()) {
                missing.put(ours.get(i), expected);
            }
        }
        return missing;
    }

    private static Set<String> series(List<Sample> samples) {
        Set<String> series = new HashSet<>();
        for (Sample sample : samples) {
            if (!Double.isNaN(sample.value())) {
                Map<String, String> labels = new TreeMap<>(sample.labels());
                labels.replaceAll((name, value) -> IDENTITIES.contains(name) ? "…" : value);
                labels.remove("cluster"); // added by the exported configuration
                series.add(labels.toString());
            }
        }
        return series;
    }

    private static void awaitFullPanels(RunningPrometheus prometheus, Path folder) throws Exception {
        Set<String> empty = new HashSet<>();
        try {
            Waiting.until("panels with data", LIMIT, () -> {
                empty.clear();
                empty.addAll(emptyPanels(prometheus, folder));
                return empty.equals(EMPTY_AT_FIRST);
            });
        } catch (AssertionError e) {
            assertThat(empty).as("panels without data").isEqualTo(EMPTY_AT_FIRST);
            throw e;
        }
    }

    /** Returns the titles of the exported dashboard's panels that have an expression without data. */
    private static Set<String> emptyPanels(RunningPrometheus prometheus, Path folder) throws Exception {
        Set<String> empty = new HashSet<>();
        String dashboard = Files.readString(folder.resolve("monitoring/quorlite-dashboard.json"));
        for (JsonElement panel :
                JsonParser.parseString(dashboard).getAsJsonObject().getAsJsonArray("panels")) {
            for (JsonElement target : panel.getAsJsonObject().getAsJsonArray("targets")) {
                String expression = target.getAsJsonObject().get("expr").getAsString();
                if (prometheus
                        .query(expression.replace("$cluster", "ours").replace("$__rate_interval", "1m"))
                        .isEmpty()) {
                    empty.add(panel.getAsJsonObject().get("title").getAsString());
                }
            }
        }
        return empty;
    }

    private static void awaitLossIsSeen(RunningPrometheus prometheus) throws Exception {
        for (String job : List.of(ETCD, OURS)) {
            Waiting.until(
                    "failures to send in " + job,
                    LIMIT,
                    () -> prometheus.query(EtcdMixin.sentFailures(job) + " > 0").stream()
                            .anyMatch(sample -> sample.labels().containsKey("To")));
            Waiting.until(
                    "an alert for " + job,
                    LIMIT,
                    () -> !prometheus
                            .query("ALERTS{alertname=\"etcdMembersDown\", job=\"" + job + "\"}")
                            .isEmpty());
        }
        Waiting.until(
                "the node to be named",
                LIMIT,
                () -> prometheus.query("ALERTS{alertname=\"QuorliteNodeAway\"}").stream()
                        .anyMatch(sample -> "n3".equals(sample.labels().get("instance"))));
    }

    /** Waits until the JSON log has a structured event for the lost member. */
    private static void awaitLossIsLogged(AgentNode node) throws Exception {
        Waiting.until("the loss in the log", LIMIT, () -> {
            for (String line : Files.readAllLines(node.directory().resolve("node.log"))) {
                JsonObject said = JsonParser.parseString(line).getAsJsonObject();
                assertThat(said.get("node").getAsString()).isEqualTo("n1");
                if (said.has("event")
                        && said.get("event").getAsString().equals("lost")
                        && said.get("member").getAsString().equals("n3")) {
                    return true;
                }
            }
            return false;
        });
    }

    private static final class IgnoringObserver<T> implements StreamObserver<T> {
        @Override
        public void onNext(T message) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }
}
