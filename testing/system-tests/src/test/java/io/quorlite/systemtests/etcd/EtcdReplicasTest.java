package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs members with {@code --quorlite-replicas} as a StatefulSet would, and operates them with {@code node-agent}. */
@Full
@RealTime
@SafetyVerdict
class EtcdReplicasTest {
    private final List<EtcdProcess> pods = new ArrayList<>();
    private Path replicas;

    @TempDir
    Path folder;

    @BeforeEach
    void declare() throws IOException {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        replicas = Files.writeString(folder.resolve("replicas"), "3");
        int port = FreePorts.drawOne();
        Path hosts = folder.resolve("hosts");
        StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
        for (int ordinal = 0; ordinal < 4; ordinal++) {
            EtcdProcess pod = new EtcdProcess(folder, "db-" + ordinal);
            names.append(address(ordinal) + " " + pod.name + ".peers.test\n");
            pod.peerUrl = "http://" + pod.name + ".peers.test:" + port;
            pod.environment.put(
                    "NODE_AGENT_JAVA_OPTIONS",
                    System.getenv().getOrDefault("NODE_AGENT_JAVA_OPTIONS", "") + " -Djdk.net.hosts.file=" + hosts);
            pods.add(pod);
        }
        Files.writeString(hosts, names);
    }

    @AfterEach
    void stop() throws Exception {
        for (EtcdProcess pod : pods) {
            pod.close();
        }
    }

    private static String address(int ordinal) {
        return "127.0.53." + (ordinal + 1);
    }

    private EtcdProcess start(int ordinal) throws IOException {
        EtcdProcess pod = pods.get(ordinal);
        return pod.start(
                "--quorlite-replicas=" + replicas,
                "--listen-peer-urls=" + pod.peerUrl.replace(pod.name + ".peers.test", address(ordinal)));
    }

    private void wipe(int ordinal) throws Exception {
        pods.get(ordinal).kill();
        FileTrees.delete(pods.get(ordinal).directory);
    }

    /** Returns the IDs of the voters that have started, by name. */
    private Map<String, String> voters(int asked) throws Exception {
        return pods.get(asked)
                .etcdctl("member list")
                .lines()
                .map(line -> List.of(line.split(", ", -1)))
                .filter(fields ->
                        fields.get(1).equals("started") && fields.get(5).equals("false"))
                .collect(Collectors.toMap(fields -> fields.get(2), fields -> fields.get(0)));
    }

    private void awaitReady(int... ordinals) throws Exception {
        for (int ordinal : ordinals) {
            pods.get(ordinal).awaitReady();
        }
    }

    @Test
    void healsScalesAndNeverFoundsASecondCluster() throws Exception {
        start(0);
        start(1);
        pods.get(0).awaitOutput("waiting to join");
        start(2);
        awaitReady(0, 1, 2);
        pods.get(0).etcdctl("put key value");
        Map<String, String> founders = voters(0);
        assertThat(founders).containsOnlyKeys("db-0", "db-1", "db-2");
        assertThat(askToJoin(2))
                .as("a second request for db-2")
                .anyMatch(response -> response.contains("still responds"));

        wipe(0);
        start(0).awaitReady();
        assertThat(voters(0)).hasSize(3).doesNotContainValue(founders.get("db-0"));
        assertThat(pods.get(0).etcdctl("get key --print-value-only")).isEqualTo("value\n");

        pods.get(1).kill();
        Files.delete(pods.get(1).directory.resolve("raft/vote/vote"));
        start(1).awaitReady();
        assertThat(voters(1)).hasSize(3).doesNotContainValue(founders.get("db-1"));

        DurableFile.replace(replicas, "4");
        start(3).awaitReady();
        operate();
        start(3).awaitReady();
        assertThat(pods.get(3).output()).contains("its data was moved to");
        pods.get(3).stop();
        assertThat(voters(0)).as("while db-3 is merely down").hasSize(4);
        DurableFile.replace(replicas, "3");
        Waiting.until("db-3 to be removed", EtcdProcess.LIMIT, () -> voters(0).size() == 3);

        wipe(0);
        wipe(1);
        start(0);
        start(1);
        pods.get(0).awaitOutput("has data, but no quorum");
        assertThat(pods.get(0).directory.resolve("identity")).doesNotExist();

        Files.createFile(pods.get(2).directory.resolve("force-new-cluster"));
        pods.get(2).kill();
        start(2);
        awaitReady(2, 0, 1);
        assertThat(voters(1)).hasSize(3);
        assertThat(pods.get(1).etcdctl("get key --print-value-only")).isEqualTo("value\n");
    }

    @Test
    void restoresItsBackupAfterTheLossOfAllVolumesAndHealsAfterAScaleDownToOne() throws Exception {
        Path target = Files.createDirectory(folder.resolve("target"));
        EtcdProcess first = pods.get(0);
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            pods.get(ordinal)
                    .environment
                    .putAll(Map.of(
                            "NODE_AGENT_BACKUP_CONTINUOUS_TARGET",
                            target.toString(),
                            "NODE_AGENT_BACKUP_CONTINUOUS_INTERVAL",
                            "1s"));
            start(ordinal);
        }
        awaitReady(0, 1, 2);
        first.agent(0, "config set compaction.retention=8h");
        first.etcdctl("put key value");
        first.agent(0, "backup drill");
        Path unmounted = Files.move(target, folder.resolve("unmounted"));
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            wipe(ordinal);
        }
        // the remains of a restore that was killed
        Files.writeString(
                Files.createDirectories(first.directory.resolve("raft")).resolve("vote"), "partial");
        Files.createFile(first.directory.resolve("restoring"));

        for (int ordinal = 0; ordinal < 3; ordinal++) {
            start(ordinal);
        }
        first.awaitOutput("waiting to restore its backup");
        assertThat(first.directory.resolve("identity")).doesNotExist();
        Files.move(unmounted, target);
        awaitReady(0, 1, 2);
        assertThat(pods.get(2).agent(0, "backup drill -o json")).contains("\"timeline\":2");
        assertThat(pods.get(2).agent(0, "config show")).contains("retention: 8h");

        pods.get(1).kill();
        pods.get(2).kill();
        DurableFile.replace(replicas, "1");
        first.awaitOutput("Scale back up to 3 replicas");
        assertThat(first.agent(4, "status")).contains("Scale back up to 3 replicas");
        DurableFile.replace(replicas, "3");
        start(1);
        start(2);
        awaitReady(1, 2);
        assertThat(pods.get(2).etcdctl("get key --print-value-only")).isEqualTo("value\n");
    }

    @Test
    void staticFounderRestoresAloneRefusesWithPeersAndStartsEmptyOnlyOnRequest() throws Exception {
        try (EtcdProcess member = new EtcdProcess(folder, "static")) {
            member.environment.put(
                    "NODE_AGENT_BACKUP_CONTINUOUS_TARGET",
                    Files.createDirectory(folder.resolve("target")).toString());
            member.start().awaitReady();
            member.etcdctl("put key value");
            member.agent(0, "backup drill");
            member.kill();
            FileTrees.delete(member.directory);

            member.start(
                    "--initial-cluster=static=" + member.peerUrl + ",other=http://127.0.0.1:" + FreePorts.drawOne());
            assertThat(member.awaitExit()).isOne();
            assertThat(member.output()).contains("would found an empty cluster");

            member.start().awaitReady();
            assertThat(member.etcdctl("get key")).contains("value");
            member.kill();
            FileTrees.delete(member.directory);

            member.environment.put("NODE_AGENT_BACKUP_CONTINUOUS_BOOTSTRAP", "empty");
            member.start().awaitReady();
            assertThat(member.etcdctl("get key")).isEmpty();
        }
    }

    /** Runs the commands that need the leader on a follower. The last one removes db-3. */
    private void operate() throws Exception {
        EtcdProcess follower = pods.get(3);
        assertThat(follower.agent(0, "move-leader db-1")).contains("db-1");
        assertThat(follower.agent(0, "drain db-1")).contains("db-1 is drained");
        assertThat(voters(3)).doesNotContainKey("db-1");
        follower.agent(0, "undrain db-1");
        assertThat(voters(3)).containsKey("db-1");
        assertThat(follower.agent(0, "defrag --cluster --pause=0s")).contains("db-0", "db-1", "db-2", "db-3");
        follower.agent(0, "backup schedule --every=5s");
        Waiting.until(
                "a scheduled backup",
                EtcdProcess.LIMIT,
                () -> pods.stream().anyMatch(pod -> Files.exists(pod.directory.resolve("backups"))));
        follower.agent(0, "leave --yes");
        assertThat(follower.awaitExit()).isZero();
    }

    /** Sends the request of an empty replica to each running member, and returns their responses. */
    private List<String> askToJoin(int ordinal) throws Exception {
        List<String> responses = new ArrayList<>();
        for (int asked = 0; asked < 3; asked++) {
            URI route = URI.create(pods.get(asked).peerUrl.replaceFirst("//.*:", "//" + address(asked) + ":")
                    + "/quorlite/replicas/join?ordinal=" + ordinal);
            HttpRequest request = HttpRequest.newBuilder(route)
                    .version(HttpClient.Version.HTTP_1_1)
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            responses.add(HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body());
        }
        return responses;
    }
}
