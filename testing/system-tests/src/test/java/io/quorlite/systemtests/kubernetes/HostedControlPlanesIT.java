package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.Etcdctl;
import io.quorlite.systemtests.kubernetes.KubeClient.Response;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Two kube-apiservers share three nodes, each with a prefix, a user and a quota, as in
 * docs/guides/hosted-control-planes.md. The test fills and floods one tenant, and prints the other tenant's p99 with
 * and without the flood. That ratio depends on the machine, so it is checked only with {@code -Dquota.p99.ratio.max}.
 */
@RealTime
class HostedControlPlanesIT {
    private static final long QUOTA_BYTES = 8 << 20;
    private static final int WRITES_PER_SECOND = Integer.getInteger("quota.writes.per.second", 50);
    private static final int FLOODERS = 32;
    private static final int ROUNDS = 3;
    private static final long PHASE_SECONDS = Long.getLong("quota.phase.seconds", 10);
    private static final double RATIO_MAX = Double.parseDouble(System.getProperty("quota.p99.ratio.max", "Infinity"));
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String PODS = "/api/v1/namespaces/doomed/pods";

    private final AtomicLong names = new AtomicLong();
    private AgentCluster cluster;
    private AgentNode node;

    @BeforeEach
    void start() throws Exception {
        KubePrograms.require("kube-apiserver");
        KubePrograms.require("kube-controller-manager");
        Assumptions.assumeTrue(Etcdctl.isInstalled(), "etcdctl is not installed");
        cluster = AgentCluster.of(3);
        node = cluster.node(1);
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void filledAndFloodedTenantDoesNotStopTheOtherAndCanCleanUp() throws Exception {
        try (ControlPlane noisy = tenant("noisy");
                ControlPlane quiet = tenant("quiet")) {
            Etcdctl.administer(node, "user", "add", "root", "--no-password");
            Etcdctl.administer(node, "user", "grant-role", "root", "root");
            Etcdctl.administer(node, "auth", "enable");
            Diagnostics.saveOnFailure(cluster, () -> run(noisy, quiet));
        }
    }

    private ControlPlane tenant(String name) throws Exception {
        Path folder = Files.createDirectory(cluster.folder().resolve(name));
        Path pki = folder.resolve("etcd");
        node.ok("certs", "issue", name, "--dir", pki.toString());
        Etcdctl.administer(node, "role", "add", name);
        Etcdctl.administer(node, "role", "grant-permission", name, "--prefix", "readwrite", "/" + name + "/");
        Etcdctl.administer(node, "user", "add", name, "--no-password");
        Etcdctl.administer(node, "user", "grant-role", name, name);
        node.ok("quota", "set", "/" + name + "/", "--bytes", Long.toString(QUOTA_BYTES), "--keys", "20000");
        return ControlPlane.create(
                folder,
                List.of(
                        "--etcd-servers="
                                + cluster.nodes().stream().map(AgentNode::url).collect(Collectors.joining(",")),
                        "--etcd-cafile=" + pki.resolve("ca.crt"),
                        "--etcd-certfile=" + pki.resolve("client.crt"),
                        "--etcd-keyfile=" + pki.resolve("client.key"),
                        "--etcd-prefix=/" + name,
                        "--etcd-compaction-interval=0"));
    }

    private void run(ControlPlane noisy, ControlPlane quiet) throws Exception {
        node.ok("quota", "set", "/noisy/", "--writes-per-second", Integer.toString(WRITES_PER_SECOND));
        node.ok("quota", "set", "/quiet/", "--bytes", "100MiB");
        noisy.start();
        quiet.start();
        KubeClient client = noisy.server(1).client();
        ConfigMaps filler = ConfigMaps.in(client, "doomed");
        ConfigMaps bystander = ConfigMaps.in(quiet.server(1).client(), "steady");
        ConfigMaps.in(client, "kept").create("config", "original").expect(201);
        client.post(PODS, json("""
            {"metadata": {"name": "p", "finalizers": ["example.com/a", "example.com/b"]},
             "spec": {"containers": [{"name": "c", "image": "none"}]}}""")).expect(201);
        Path backup = cluster.folder().resolve("backup.db");
        node.ok("backup", "create", "-f", backup.toString());

        floodIsLimitedOverAllNodes(filler);
        fill(filler);
        measure(filler, bystander);
        assertThat(node.status().getAsJsonArray("alarms")).isEmpty();
        assertThat(usedBytes()).isLessThanOrEqualTo(QUOTA_BYTES * 11 / 10);

        noisy.server(1).restart();
        cleanUp(noisy, filler);
        restore(noisy, bystander, backup);
    }

    private void floodIsLimitedOverAllNodes(ConfigMaps objects) throws Exception {
        long startNanos = System.nanoTime();
        long created = flood(objects, () -> {
            TimeUnit.SECONDS.sleep(PHASE_SECONDS);
            return true;
        });
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(Locale.ROOT, "flood below the byte quota: %d objects in %.1f s%n", created, seconds);
        assertThat(created).isBetween(1L, (long) (WRITES_PER_SECOND * (seconds + 2 * 3)));
    }

    private void fill(ConfigMaps objects) throws Exception {
        Response response = objects.create("first", "");
        for (int size = 200_000; size > 0; size /= 10) {
            do {
                response = objects.create("n" + names.incrementAndGet(), "x".repeat(size));
            } while (response.status() == 201 && names.get() < 100_000);
        }
        System.out.println("the full tenant's response: " + response);
        assertThat(response.expect(500).get("message").getAsString())
                .contains("the prefix /noisy/ has reached its quota of " + QUOTA_BYTES + " bytes");
    }

    /** Alternates the phases, so that the warm-up and the machine's drift affect both alike. */
    private void measure(ConfigMaps flooded, ConfigMaps bystander) throws Exception {
        List<Long> alone = new ArrayList<>();
        List<Long> beside = new ArrayList<>();
        write(bystander, new ArrayList<>());
        long requestsBefore = names.get();
        for (int round = 0; round < ROUNDS; round++) {
            write(bystander, alone);
            assertThat(flood(flooded, () -> write(bystander, beside))).isZero();
        }
        System.out.println(
                "rejected requests of the flood: " + (names.get() - requestsBefore - alone.size() - beside.size()));
        double ratio = p99Millis(beside) / p99Millis(alone);
        System.out.printf(
                Locale.ROOT,
                "the other tenant's p99: %.1f ms alone (%d writes), %.1f ms beside the flood (%d writes), ratio %.2f%n",
                p99Millis(alone),
                alone.size(),
                p99Millis(beside),
                beside.size(),
                ratio);
        assertThat(ratio).isLessThanOrEqualTo(RATIO_MAX);
    }

    /** Creates objects one after another for one phase, with a pause of 10 ms after each. */
    private boolean write(ConfigMaps objects, List<Long> latencyNanos) throws Exception {
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PHASE_SECONDS); System.nanoTime() < end; ) {
            long start = System.nanoTime();
            objects.create("q" + names.incrementAndGet(), "x".repeat(1_000)).expect(201);
            latencyNanos.add(System.nanoTime() - start);
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return true;
    }

    private static double p99Millis(List<Long> nanos) {
        return nanos.stream().sorted().toList().get((int) Math.ceil(nanos.size() * 0.99) - 1) / 1e6;
    }

    /** Creates objects from many threads without any pause while {@code meanwhile} runs, and returns their number. */
    private long flood(ConfigMaps objects, Callable<Boolean> meanwhile) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        AtomicLong created = new AtomicLong();
        ExecutorService threads = Executors.newFixedThreadPool(FLOODERS);
        List<Future<?>> flooders = new ArrayList<>();
        try {
            for (int i = 0; i < FLOODERS; i++) {
                flooders.add(threads.submit(() -> {
                    while (!done.get()) {
                        Response response = objects.create("n" + names.incrementAndGet(), "x".repeat(1_000));
                        if (response.status() == 201) {
                            created.incrementAndGet();
                        } else {
                            assertThat(response.expect(500).toString()).contains("/noisy/ has reached its quota");
                        }
                    }
                    return true;
                }));
            }
            meanwhile.call();
        } finally {
            done.set(true);
            threads.shutdown();
        }
        for (Future<?> flooder : flooders) {
            flooder.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        return created.get();
    }

    /** Deletes a Pod with finalizers and then its namespace, with a controller manager that is already the leader. */
    private void cleanUp(ControlPlane plane, ConfigMaps objects) throws Exception {
        KubeClient client = plane.server(1).client();
        node.ok("quota", "set", "/noisy/", "--bytes", "100MiB");
        plane.controllers("namespace-controller");
        String lease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
        Waiting.until(
                "the controller manager to lead",
                TIMEOUT,
                () -> client.get(lease).status() == 200);
        node.ok("quota", "set", "/noisy/", "--bytes", Long.toString(QUOTA_BYTES - 10_000));
        objects.create("more", "").expect(500);
        long renewed = ConfigMaps.revision(client.get(lease).expect(200));
        Waiting.until(
                "a renewal",
                TIMEOUT,
                () -> ConfigMaps.revision(client.get(lease).expect(200)) > renewed);

        client.patch(PODS + "/p", "merge-patch+json", json("{'metadata': {'labels': {'a': 'b'}}}"))
                .expect(500);
        client.delete(PODS + "/p").expect(200);
        // The API server first tries a patch on its cached object, and the quota judges that attempt.
        Waiting.until(
                "the deletion to reach the watch cache",
                TIMEOUT,
                () -> client.get(PODS + "/p?resourceVersion=0")
                        .expect(200)
                        .getAsJsonObject("metadata")
                        .has("deletionTimestamp"));
        for (String rest : List.of("['example.com/b']", "[]")) {
            client.patch(PODS + "/p", "merge-patch+json", json("{'metadata': {'finalizers': " + rest + "}}"))
                    .expect(200);
        }
        client.get(PODS + "/p").expect(404);
        client.delete("/api/v1/namespaces/doomed").expect(200);
        Waiting.until(
                "the namespace to go",
                TIMEOUT,
                () -> client.get("/api/v1/namespaces/doomed").status() == 404);

        ConfigMaps kept = new ConfigMaps(client, "kept");
        kept.create("early", "").expect(500);
        node.ok("compact");
        Waiting.until(
                "a write after the compaction",
                TIMEOUT,
                () -> kept.create("late", "").status() == 201);
        assertThat(usedBytes()).isLessThan(QUOTA_BYTES / 4);
    }

    /** Restores one tenant, although its quota admits no write. */
    private void restore(ControlPlane plane, ConfigMaps bystander, Path backup) throws Exception {
        ConfigMaps kept = new ConfigMaps(plane.server(1).client(), "kept");
        kept.delete("config").expect(200);
        bystander.create("newest", "").expect(201);
        node.ok("quota", "set", "/noisy/", "--bytes", "1");

        node.ok(
                "restore",
                backup.toString(),
                "--prefix",
                "/noisy/",
                "--yes",
                "--undo-dir",
                plane.folder().toString());

        assertThat(ConfigMaps.version(kept.get("config").expect(200)).content()).isEqualTo("original");
        kept.get("late").expect(404);
        bystander.get("newest").expect(200);
    }

    private long usedBytes() throws IOException, InterruptedException {
        JsonObject list = json(node.ok("quota", "list", "-o", "json").out());
        return list.getAsJsonArray("quotas")
                .get(0)
                .getAsJsonObject()
                .get("usedBytes")
                .getAsLong();
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }
}
