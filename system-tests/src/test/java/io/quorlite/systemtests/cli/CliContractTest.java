package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The CLI contract for scripts: every command's JSON output has a {@code kind}, and a running node applies new
 * settings.
 */
@Full
@RealTime
class CliContractTest {
    private AgentCluster cluster;
    private AgentNode n1;

    @BeforeEach
    void start() throws Exception {
        cluster = AgentCluster.create();
        n1 = cluster.node(1);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void everyCommandsJsonOutputHasKindAndApiVersion() throws Exception {
        is("NewCluster", 0, "init", "--name", "n1", "--advertise", n1.address());
        checkQueryCommands();
        checkMutatingCommands();
        checkQuotas();
        checkLiveSettings();
        checkLifecycleCommands();
    }

    private void checkQueryCommands() throws Exception {
        JsonObject status = is("ClusterStatus", 0, "status");
        assertThat(status.keySet())
                .contains("clusterId", "ha", "faultTolerance", "quorum", "leader", "term", "revision", "members");
        assertThat(status.get("revision").getAsJsonPrimitive().isString())
                .as("64-bit numbers are strings")
                .isTrue();
        is("MemberList", 0, "members");
        is("TokenList", 0, "token", "list");
        is("Certificates", 0, "certs", "status");
        is("Configuration", 0, "config", "show");
        is("Configuration", 0, "config", "show", "--origin");
        is("Configuration", 0, "config", "default");
        is("ConfigurationCheck", 0, "config", "validate");
        is("Version", 0, "version");
        is("Service", 0, "install", "--dry-run", "--init-system", "systemd");
        CommandResult sysinfo = n1.run("sysinfo", "-o", "json");
        assertThat(sysinfo.out()).as(sysinfo.all()).contains("\"kind\":\"HostReport\"");
        assertThat(error(5, "leave", "--yes").get("code").getAsString()).isEqualTo("ONLY_COPY");
        error(9, "init");
        error(9, "recover", "inspect");
        error(2, "remove-node", "nobody", "--yes");
        error(6, "join", "nat1_nonsense");
    }

    private void checkMutatingCommands() throws Exception {
        JsonObject token = is("Token", 0, "add-node");
        is("TokenInspection", 0, "token", "inspect", token.get("token").getAsString());
        is("TokenRevocation", 0, "token", "revoke", token.get("id").getAsString());
        is("MemberChange", 0, "weight", "n1", "3");
        is("MemberChange", 0, "promote", "n1");
        is("LeaderChange", 0, "move-leader", "n1");
        is("EventsCleanup", 0, "events", "clean", "--dry-run");
        is("EventsCleanup", 0, "events", "clean", "--yes");
        is("Compaction", 0, "compact");
        is("Defragmentation", 0, "defrag");
        is("CertificateRenewal", 0, "certs", "renew");
        String backup = n1.directory().resolveSibling("backup.db").toString();
        is("Backup", 0, "backup", "create", "-f", backup);
        is("Backup", 0, "backup", "verify", backup);
        is("Backup", 0, "backup", "create", "--format", "etcd", "-f", backup + ".etcd");
        is("Backups", 0, "backup", "list", cluster.folder().toString());
        error(9, "backup", "create", "-f", backup);
        error(2, "backup", "create", "-f", backup + "/nowhere");
        Files.copy(Path.of(backup), Path.of(backup).resolveSibling("again.db"));
        Files.writeString(Path.of(backup), "no backup");
        error(11, "backup", "verify", backup);
        String monitoring = cluster.folder().resolve("monitoring").toString();
        is("Monitoring", 0, "monitoring", "export", "--dir", monitoring);
        is("Monitoring", 0, "monitoring", "export", "--dir", monitoring);
        String bundle = cluster.folder().resolve("bundle.tar.gz").toString();
        is("SupportBundle", 0, "inspect", "-f", bundle);
        error(9, "inspect", "-f", bundle);
        error(2, "inspect", "-f", bundle + "/nowhere");
        error(5, "drain");
        error(5, "demote", "n1");
    }

    private void checkQuotas() throws Exception {
        String prefix = "/a b+&\\xff/";
        is("QuotaList", 0, "quota", "set", prefix, "--bytes", "1TiB", "--keys", "5");
        is("QuotaList", 0, "quota", "set", prefix, "--keys", "none", "--writes-per-second", "7");
        JsonObject list = is("QuotaList", 0, "quota", "list");
        JsonObject quota = list.getAsJsonArray("quotas").get(0).getAsJsonObject();
        assertThat(List.of("prefix", "bytes", "keys", "writesPerSecond"))
                .map(field -> quota.get(field).getAsString())
                .containsExactly(prefix, Long.toString(1L << 40), "0", "7");
        assertThat(list.get("warnings").toString()).contains("storage.quotaBytes");
        error(2, "quota", "set", prefix, "--keys", "0");
        error(2, "quota", "set", "", "--keys", "1");
        error(2, "quota", "set", "/other/", "--keys", "none");
        is("QuotaList", 0, "quota", "remove", prefix);
        assertThat(n1.exits(2, "quota", "remove", prefix).err()).contains("node-agent quota list --data-dir");
    }

    private void checkLiveSettings() throws Exception {
        CommandResult set = n1.ok("config", "set", "storage.quotaBytes=1GiB", "raft.electionTimeout=700ms");
        assertThat(set.out())
                .contains(
                        "storage.quotaBytes = 1GiB: applied",
                        "raft.electionTimeout = 700ms: needs restart: node-agent");
        assertThat(n1.status().get("quotaBytes").getAsLong()).isEqualTo(1L << 30);
        assertThat(n1.ok("config", "show", "--origin").out()).contains("90-set.yaml");
        is("ConfigurationChange", 0, "config", "set", "log.level=debug");
        assertThat(error(2, "config", "set", "log.level=loud").get("message").getAsString())
                .contains("error, warn, info, debug or trace");
        assertThat(error(2, "config", "set", "log.levle=debug").get("message").getAsString())
                .contains("did you mean 'log.level'?");
        error(2, "config", "set", "name=n2");
        assertThat(n1.ok("config", "show").out())
                .as("what was refused is not kept")
                .contains("level: debug");

        if (ignoresHangUps()) {
            System.out.println(
                    "SIGHUP is not tried: whatever started this test ignores it, as nohup does, and so does its node");
        } else {
            checkReloadOnSighup();
        }
    }

    /** Returns whether the node inherited an ignored SIGHUP, for which the JVM cannot install a handler. */
    private boolean ignoresHangUps() throws Exception {
        Path status = Path.of("/proc", String.valueOf(n1.process().orElseThrow().pid()), "status");
        String ignored = Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .findFirst()
                .orElseThrow();
        return (Long.parseUnsignedLong(ignored.substring("SigIgn:".length()).trim(), 16) & 1) != 0; // SIGHUP is 1
    }

    private void checkReloadOnSighup() throws Exception {
        Path byHand = n1.directory().resolve("config.d/95-by-hand.yaml");
        Files.writeString(byHand, "storage: {quotaBytes: 2GiB}\n");
        Commands.run("kill", "-HUP", String.valueOf(n1.process().orElseThrow().pid()));
        Waiting.until(
                "the node to read its settings again",
                Duration.ofSeconds(30),
                () -> n1.status().get("quotaBytes").getAsLong() == 2L << 30);
        Files.writeString(byHand, "storage: {quotaBytes: much}\n");
        Commands.run("kill", "-HUP", String.valueOf(n1.process().orElseThrow().pid()));
        Waiting.until(
                "the node to refuse them",
                Duration.ofSeconds(30),
                () -> n1.log().contains("cannot reload the configuration, so the node keeps its current settings"));
        assertThat(n1.status().get("quotaBytes").getAsLong()).isEqualTo(2L << 30);
        Files.delete(byHand);
    }

    private void checkLifecycleCommands() throws Exception {
        is("NodeProcess", 0, "start");
        is("NodeProcess", 0, "stop");
        is("Replica", 0, "recover", "inspect");
        error(3, "status");
        error(5, "recover", "force-single");
        Path backup = n1.directory().resolveSibling("again.db");
        is("Restoration", 0, "restore", backup.toString(), "--dry-run");
        is("Restoration", 0, "restore", backup.toString(), "--yes");
        is("NodeProcess", 0, "stop");
        is("Reset", 0, "reset", "--yes");
    }

    private JsonObject is(String kind, int exitCode, String... command) throws Exception {
        JsonObject result = kind(exitCode, command);
        assertThat(result.get("kind").getAsString())
                .as(String.join(" ", command))
                .isEqualTo(kind);
        assertThat(result.get("apiVersion").getAsString()).isEqualTo("node-agent/v1");
        return result;
    }

    /** Runs a command and parses its last output line, which holds the result. */
    private JsonObject kind(int exitCode, String... command) throws Exception {
        CommandResult done = n1.exits(exitCode, json(command));
        assertThat(done.out().lines().toList()).as(String.join(" ", command)).isNotEmpty();
        List<String> lines = done.out().lines().toList();
        return JsonParser.parseString(lines.get(lines.size() - 1)).getAsJsonObject();
    }

    private JsonObject error(int exitCode, String... command) throws Exception {
        CommandResult done = n1.exits(exitCode, json(command));
        JsonObject error = JsonParser.parseString(done.err()).getAsJsonObject();
        assertThat(error.get("kind").getAsString()).isEqualTo("Error");
        assertThat(error.get("exitCode").getAsInt()).isEqualTo(exitCode);
        assertThat(error.get("message").getAsString()).isNotEmpty();
        return error;
    }

    private static String[] json(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("-o", "json"));
        return all.toArray(String[]::new);
    }
}
