package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.s3.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Takes a kube-apiserver under load through a deleted namespace, the loss of the uploader, and the loss of all three
 * nodes.
 */
@RealTime
class LostNodesIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    /** Writes that were acknowledged longer than this before the loss must survive it. */
    private static final Duration LOSS_MAX = Duration.ofSeconds(15);

    private static final long WRITE_PAUSE_MILLIS = 25;

    private final Map<String, Long> acknowledgedNanos = new ConcurrentHashMap<>(); // by object name
    private final List<String> source = new ArrayList<>(); // the arguments with which a command reads the backup
    private volatile boolean writing = true;

    @Test
    void apiServerGetsBackDeletedNamespaceAndSurvivesLossOfAllNodes() throws Exception {
        KubePrograms.require("kube-apiserver");
        KubePrograms.require("kube-controller-manager");
        S3Server s3 = S3Server.shared();
        try (AgentCluster cluster = AgentCluster.of(3);
                ControlPlane plane = ControlPlane.create(cluster.folder(), storeOptions(cluster))) {
            Diagnostics.saveOnFailure(cluster, () -> {
                startBackup(cluster, s3);
                plane.start();
                plane.controllers("namespace-controller");
                KubeClient client = plane.server(1).client();
                ConfigMaps load = ConfigMaps.in(client, "load");
                Thread writer = new Thread(() -> write(load), "writer");
                writer.start();
                try {
                    AgentNode uploader = cluster.node(
                            backupStatus(cluster.node(1)).get("node").getAsString());
                    AgentNode survivor = cluster.node(uploader == cluster.node(1) ? 2 : 1);
                    List<ObjectVersion> shop = restoreDeletedNamespace(client, survivor, cluster.folder());

                    uploader.kill();
                    long killedNanos = System.nanoTime();
                    Waiting.until(
                            "writes that only another uploader can have saved",
                            LIMIT,
                            () -> acknowledgedBefore(System.nanoTime() - LOSS_MAX.toNanos())
                                            .size()
                                    > acknowledgedBefore(killedNanos).size());
                    long lostNanos = destroy(cluster);
                    writing = false;
                    restoreOnFreshHosts(cluster);

                    Set<String> restored =
                            list(load).stream().map(ObjectVersion::name).collect(Collectors.toSet());
                    assertOnlyNewestWritesAreLost(restored, lostNanos);
                    assertLossIsWithinLimit(restored, lostNanos);
                    assertThat(list(new ConfigMaps(client, "shop"))).isEqualTo(shop);
                    Waiting.until(
                            "a write",
                            LIMIT,
                            () -> load.create("after-" + System.nanoTime(), "").status() == 201);
                    cluster.awaitSameHash();
                } finally {
                    writing = false;
                    writer.join(LIMIT.toMillis());
                }
            });
        }
    }

    /** Returns the API server's options, with certificates that are stored outside the nodes' directories. */
    private static List<String> storeOptions(AgentCluster cluster) throws Exception {
        Path pki = Files.createDirectory(cluster.folder().resolve("apiserver-pki"));
        for (String file : List.of("ca.crt", "client.crt", "client.key")) {
            Files.copy(cluster.node(1).pki(file), pki.resolve(file));
        }
        return List.of(
                "--etcd-servers=" + cluster.nodes().stream().map(AgentNode::url).collect(Collectors.joining(",")),
                "--etcd-cafile=" + pki.resolve("ca.crt"),
                "--etcd-certfile=" + pki.resolve("client.crt"),
                "--etcd-keyfile=" + pki.resolve("client.key"));
    }

    private void startBackup(AgentCluster cluster, S3Server s3) throws Exception {
        Path passphrase = Files.writeString(cluster.folder().resolve("passphrase"), "kept in another building\n");
        String target = s3.newLocation();
        List<String> settings = new ArrayList<>(
                List.of("config", "set", "backup.passphraseFile=" + passphrase, "backup.includeCa=true"));
        settings.addAll(s3.settings(s3.endpoint()));
        settings.add("backup.continuous.target=" + target);
        for (AgentNode node : cluster.nodes()) {
            node.ok(settings.toArray(String[]::new));
        }
        source.addAll(List.of(target, "--passphrase-file", passphrase.toString()));
        source.addAll(s3.options(s3.endpoint()));
        Waiting.until(
                "a base backup", LIMIT, () -> backupStatus(cluster.node(1)).has("earliest"));
    }

    private static JsonObject backupStatus(AgentNode node) throws Exception {
        JsonObject status = node.status();
        return status.has("continuousBackup") ? status.getAsJsonObject("continuousBackup") : new JsonObject();
    }

    private String[] restore(String... options) {
        return Stream.of(List.of("restore"), source, List.of(options))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    private void write(ConfigMaps load) {
        for (int number = 0; writing; number++) {
            try {
                TimeUnit.MILLISECONDS.sleep(WRITE_PAUSE_MILLIS);
                if (load.create("object-" + number, "text " + number).status() == 201) {
                    acknowledgedNanos.put("object-" + number, System.nanoTime());
                }
            } catch (IOException e) {
                continue; // the write was not acknowledged, so it may be lost
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private List<String> acknowledgedBefore(long nanos) {
        return acknowledgedNanos.entrySet().stream()
                .filter(write -> write.getValue() - nanos < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Deletes a namespace and restores it, and returns its objects. */
    private List<ObjectVersion> restoreDeletedNamespace(KubeClient client, AgentNode node, Path undoDirectory)
            throws Exception {
        ConfigMaps shop = ConfigMaps.in(client, "shop");
        ObjectVersion prices = ConfigMaps.version(shop.create("prices", "old").expect(201));
        shop.create("stock", "12").expect(201);
        shop.update(prices, "new").expect(200);
        TimeUnit.SECONDS.sleep(1); // an operator knows the time to a second
        Instant beforeMistake = Instant.now();
        client.delete("/api/v1/namespaces/shop").expect(200);
        Waiting.until(
                "the deletion",
                LIMIT,
                () -> client.get("/api/v1/namespaces/shop").status() == 404);
        List<String> written = acknowledgedBefore(System.nanoTime());
        Waiting.until(
                "the upload of the deletion",
                LIMIT,
                () -> Instant.parse(backupStatus(node).get("latest").getAsString())
                        .isAfter(beforeMistake));

        assertThat(node.ok(restore(
                                "--to-time",
                                beforeMistake.toString(),
                                "--namespace",
                                "shop",
                                "--undo-dir",
                                undoDirectory.toString(),
                                "--yes"))
                        .out())
                .contains("configmaps");

        assertThat(client.get("/api/v1/namespaces/shop")
                        .expect(200)
                        .getAsJsonObject("status")
                        .get("phase")
                        .getAsString())
                .isEqualTo("Active");
        List<ObjectVersion> restored = list(shop);
        assertThat(restored).extracting(ObjectVersion::content).containsExactly("new", "12");
        assertThat(list(new ConfigMaps(client, "load")))
                .extracting(ObjectVersion::name)
                .containsAll(written);
        return restored;
    }

    /** Kills all nodes and deletes their disks. Returns the time of the loss. */
    private static long destroy(AgentCluster cluster) throws Exception {
        long nanos = System.nanoTime();
        for (AgentNode node : cluster.nodes()) {
            node.close();
        }
        for (AgentNode node : cluster.nodes()) {
            FileTrees.delete(node.directory());
        }
        return nanos;
    }

    private void restoreOnFreshHosts(AgentCluster cluster) throws Exception {
        AgentNode first = cluster.node(1);
        first.ok(restore("--name", first.name(), "--advertise", first.address()));
        cluster.node(2).joinBy(first);
        cluster.node(3).joinBy(first);
    }

    @SafetyVerdict
    private void assertOnlyNewestWritesAreLost(Set<String> restored, long lostNanos) {
        // the API server can complete a write that was in flight during the loss on the restored cluster
        List<String> restoredAfterGap = acknowledgedNanos.entrySet().stream()
                .filter(write -> write.getValue() - lostNanos < 0)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .dropWhile(restored::contains)
                .filter(restored::contains)
                .toList();
        assertThat(restoredAfterGap).as("writes restored after a lost write").isEmpty();
    }

    @SafetyVerdict
    private void assertLossIsWithinLimit(Set<String> restored, long lostNanos) {
        long oldestLostNanos = acknowledgedNanos.entrySet().stream()
                .filter(write -> !restored.contains(write.getKey()))
                .mapToLong(write -> lostNanos - write.getValue())
                .max()
                .orElse(0);
        System.out.printf(
                "%d of %d writes restored; the oldest lost write was %d ms old%n",
                restored.size(), acknowledgedNanos.size(), oldestLostNanos / 1_000_000);
        assertThat(Duration.ofNanos(oldestLostNanos))
                .as("the age of the oldest lost write")
                .isLessThanOrEqualTo(LOSS_MAX);
    }

    /**
     * Returns the first consistent list that succeeds. An API server rejects lists while it reconnects or refills its
     * cache.
     */
    private static List<ObjectVersion> list(ConfigMaps objects) throws Exception {
        List<JsonObject> lists = new ArrayList<>();
        Waiting.until("a list", LIMIT, () -> {
            KubeClient.Response answer = objects.list("");
            return answer.status() == 200 && lists.add(answer.body());
        });
        return ConfigMaps.versions(lists.get(0));
    }
}
