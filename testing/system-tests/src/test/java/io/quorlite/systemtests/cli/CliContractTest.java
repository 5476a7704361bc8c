package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.agent.cli.InProcessCommand;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.GoldenJson;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The CLI contract for scripts: every command's JSON output equals the golden file {@code json/commands.txt}, and a
 * running node applies new settings.
 */
@Full
@RealTime
class CliContractTest {
    /**
     * The commands that this test does not run. {@code EtcdRunbookTest} has the golden file of {@code recover to-etcd}.
     */
    private static final Set<String> NOT_RUN = Set.of(
            "recover to-etcd",
            // needs an earlier release, and prints the same record as upgrade run
            "upgrade rollback",
            // these print no JSON result
            "completion",
            "demo",
            "docs",
            "help",
            "run");

    /** The commands that depend on the launcher or on the process that runs them. */
    private static final Set<String> AS_PROCESS = Set.of("install", "sysinfo", "upgrade run");

    private final List<String> commands = InProcessCommand.leafCommands();
    private final Set<String> commandsRun = new HashSet<>();
    private GoldenJson golden;
    private AgentCluster cluster;
    private AgentNode n1;

    @BeforeEach
    void start() throws Exception {
        cluster = AgentCluster.create();
        n1 = cluster.node(1);
        golden = new GoldenJson("commands.txt", cluster.folder());
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void everyCommandsJsonOutputEqualsGoldenFile() throws Exception {
        json("init --name n1 --advertise " + n1.address());
        checkMigration();
        checkQueryCommands();
        checkMutatingCommands();
        checkSql();
        checkBackups();
        checkRestores();
        checkQuotas();
        checkLiveSettings();
        checkContinuousBackup();
        checkMembership();
        checkCertificates();
        checkLifecycleCommands();

        golden.verify();
        commandsRun.addAll(NOT_RUN);
        assertThat(commandsRun).containsAll(commands);
    }

    /** Imports two keys from a store in this JVM, and exports them to another. */
    private void checkMigration() throws Exception {
        Path socket = cluster.folder().resolve("other.sock");
        try (MemberStore store =
                MemberStore.open(DatastoreConfig.inDirectory(cluster.folder().resolve("other")))) {
            RunningServer server = RunningServer.start(
                    store,
                    EtcdServerConfig.builder()
                            .listen(UnixDomainSocketAddress.of(socket))
                            .build());
            try {
                store.put(Op.Put.of(Bytes.utf8("/app/a"), Bytes.utf8("1"))).join();
                store.put(Op.Put.of(Bytes.utf8("/app/b"), Bytes.utf8("2"))).join();
                json("import --dry-run --from unix://" + socket);
                json("import --from unix://" + socket);
                EtcdClients.put(n1.channel(), "/registry/events/demo/e1", "{\"apiVersion\":\"v1\",\"kind\":\"Event\"}");
                json("export --dry-run --prefix /registry/ --to unix://" + socket);
                json("export --prefix /registry/ --to unix://" + socket);
            } finally {
                server.stop();
            }
        }
    }

    private void checkQueryCommands() throws Exception {
        json("status");
        json("members");
        json("top --once", "nodes", "users", "addresses", "prefixes", "namespaces", "space");
        json("ui --timeout 1ms", "address");
        json("kv get /app/a");
        json("kv list /app/");
        json("kv storage-versions");
        json("config show", "settings");
        assertThat(json("config show --origin", "settings")
                        .getAsJsonObject("settings")
                        .get("tls.mode"))
                .hasToString("{\"text\":\"auto\",\"origin\":\"" + n1.directory() + "/config.yaml\"}");
        assertThat(json("config default", "settings")
                        .getAsJsonObject("settings")
                        .get("log.level"))
                .hasToString("\"info\"");
        json("config validate");
        json("version");
        json("install --dry-run --init-system systemd");
        json("uninstall --dry-run");
        json("upgrade");
        json("upgrade finalize --yes");
        json("upgrade run");
        for (String report : List.of("sysinfo", "upgrade check")) { // the exit code depends on the host
            golden.add(report, run(n1, report + " -o json").out());
        }

        error(5, "leave --yes");
        error(9, "init");
        error(9, "recover inspect");
        error(2, "remove-node nobody --yes");
        error(6, "join nat1_nonsense");
    }

    private void checkMutatingCommands() throws Exception {
        JsonObject token = json("add-node --name n9 --description spare", "id");
        String id = token.get("id").getAsString();
        golden.mask(id);
        json("token inspect " + token.get("token").getAsString());
        json("token list");
        json("token revoke " + id);
        json("weight n1 3");
        json("promote n1");
        json("move-leader n1");
        json("move-leader --any-domain");
        json("events clean --dry-run");
        long revision = json("events clean --yes").get("revision").getAsLong();
        json("kv watch --seconds 2 --from " + (revision + 1));
        json("compact");
        json("defrag");
        json("monitoring export --dir " + path("monitoring"), "job");
        json("monitoring export --dir " + path("monitoring"), "job");
        json("inspect -f " + path("bundle.tar.gz"));
        error(9, "inspect -f " + path("bundle.tar.gz"));
        error(2, "inspect -f " + path("bundle.tar.gz/nowhere"));
        error(5, "drain");
        error(5, "demote n1");
    }

    private void checkSql() throws Exception {
        try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + path("shop.sqlite"));
                Statement statement = file.createStatement()) {
            statement.execute("CREATE TABLE orders AS SELECT 7 AS id, 1580531415500 AS placed");
        }
        json("sql import " + path("shop.sqlite") + " shop");
        json("sql import " + path("shop.sqlite") + " spare");
        json("sql list");
        json("sql export shop " + path("exported.sqlite"));
        String undoFile = json(
                        "sql convert-dates spare --date-class integer --zone Asia/Tokyo --column orders.placed=instant --yes --undo-dir "
                                + cluster.folder(),
                        "undoFile")
                .get("undoFile")
                .getAsString();
        json("sql convert-dates spare --yes --undo " + undoFile, "file");
        String id =
                json("sql token create shop --ttl 1h", "id", "token").get("id").getAsString();
        golden.mask(id);
        json("sql token list");
        json("sql token revoke " + id);
    }

    private void checkBackups() throws Exception {
        String backups =
                Files.createDirectory(cluster.folder().resolve("backups")).toString();
        json("backup create -f " + backups + "/a.db");
        EtcdClients.put(n1.channel(), "/later", "makes the next backup the newer one");
        json("backup create --without spare --compress -f " + backups + "/b.db.zst");
        json("backup verify " + backups + "/a.db");
        json("backup create --format etcd -f " + path("snapshot.etcd"));
        json("backup verify " + path("snapshot.etcd"));
        json("backup list " + backups);
        json("backup prune --all --keep 1 --dry-run " + backups);
        json("backup schedule off", "status");
        error(9, "backup create -f " + backups + "/a.db");
        error(2, "backup create -f " + backups + "/a.db/nowhere");
        Files.move(Path.of(backups, "a.db"), Path.of(path("backup.db")));
        Files.write(
                Path.of(backups, "b.db.zst"), Arrays.copyOf(Files.readAllBytes(Path.of(backups, "b.db.zst")), 2_000));
        error(11, "backup verify " + backups + "/b.db.zst");
        golden.add(
                "backup list", exits(n1, 11, "backup list -o json " + backups).out(), "problem");
        golden.addText(
                "backup prune -o yaml",
                exits(n1, 0, "backup prune --keep 1 -o yaml " + backups).out());
        json("sql drop spare --yes");
    }

    private void checkRestores() throws Exception {
        EtcdClients.put(n1.channel(), "/app/a", "changed");
        EtcdClients.put(n1.channel(), "/app/c", "new");
        String part = "restore " + path("backup.db") + " --prefix /app/ --database spare";
        json(part + " --dry-run");
        json(part + " --yes --undo-dir " + cluster.folder());
        json("restore " + path("backup.db") + " --dry-run --bump-revision 10000000");
        json("restore " + path("snapshot.etcd") + " --dry-run --bump-revision 10000000 --other-cluster");
        json("restore " + path("backup.db") + " --yes --bump-revision 10000000");
    }

    private void checkContinuousBackup() throws Exception {
        String target =
                Files.createDirectory(cluster.folder().resolve("continuous")).toString();
        json("config set backup.continuous.interval=1s backup.continuous.target=" + target);
        Waiting.until(
                "the first upload",
                Duration.ofSeconds(60),
                () -> run(n1, "backup list -o json " + target).out().contains("\"continuous\":"));
        json("backup list " + target, "backups");
        json("backup drill", "segments", "millis");
        n1.ok("config", "set", "backup.continuous.target=");
    }

    private void checkMembership() throws Exception {
        AgentNode n2 = cluster.node(2);
        String join = "join " + n1.token("--role", "standby") + " --name n2 --advertise " + n2.address();
        json(n2, join + " --dry-run", "tokenId");
        json(n2, join + " --wait none");
        json(n2, join);
        json("demote n2");
        json("drain n2");
        json("undrain n2");
        json(n2, "leave --yes");
        json("remove-node n2 --yes");
    }

    private void checkCertificates() throws Exception {
        json("certs status", "certificates");
        json("certs renew");
        json("certs issue app --dir " + path("app"));
        json("certs revoke app --yes");
    }

    private void checkQuotas() throws Exception {
        String prefix = "/a b+&\\xff/";
        n1.ok("quota", "set", prefix, "--bytes", "1TiB", "--keys", "5");
        n1.ok("quota", "set", prefix, "--keys", "none", "--writes-per-second", "7");
        JsonObject list = json("quota list");
        assertThat(list.get("quotas").toString()).contains("\"bytes\":\"" + (1L << 40) + "\"");
        assertThat(list.get("warnings").toString()).contains("storage.quotaBytes");
        n1.ok("quota", "remove", prefix);
        assertThat(n1.exits(2, "quota", "remove", prefix).err()).contains("node-agent quota list --data-dir");
        json("quota set /app/ --keys 5");
        error(2, "quota set /app/ --keys 0");
        n1.exits(2, "quota", "set", "", "--keys", "1");
        error(2, "quota set /other/ --keys none");
        json("quota remove /app/");
    }

    private void checkLiveSettings() throws Exception {
        CommandResult set = n1.ok("config", "set", "storage.quotaBytes=1GiB", "raft.electionTimeout=700ms");
        assertThat(set.out())
                .contains(
                        "storage.quotaBytes = 1GiB: applied",
                        "raft.electionTimeout = 700ms: needs restart: node-agent");
        assertThat(n1.status().get("quotaBytes").getAsLong()).isEqualTo(1L << 30);
        assertThat(n1.ok("config", "show", "--origin").out()).contains("90-set.yaml");
        json("config set log.level=debug");
        assertThat(error(2, "config set log.level=loud").get("message").getAsString())
                .contains("error, warn, info, debug or trace");
        assertThat(error(2, "config set log.levle=debug").get("message").getAsString())
                .contains("did you mean 'log.level'?");
        error(2, "config set name=n2");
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
        json("start");
        json("restart");
        json("stop");
        json("recover inspect");
        error(3, "status");
        json("recover set-addresses n1=" + n1.address() + ":2390");
        json("recover salvage --dry-run");
        error(5, "recover force-single");
        json("recover force-single --i-accept-data-loss");
        json("stop");
        json("restore " + path("backup.db") + " --dry-run --bump-revision 3500000000000");
        json("restore " + path("backup.db") + " --yes --bump-revision 3500000000000");
        json("certs rotate-ca --yes", "authorities", "certificates");
        json("stop");
        json("reset --yes");
    }

    private String path(String name) {
        return cluster.folder().resolve(name).toString();
    }

    private JsonObject json(String line, String... volatileFields) throws Exception {
        return json(n1, line, volatileFields);
    }

    /** Runs a command that succeeds, and adds its result to the transcript. */
    private JsonObject json(AgentNode node, String line, String... volatileFields) throws Exception {
        return golden.add(line, exits(node, 0, line + " -o json").out(), volatileFields);
    }

    private JsonObject error(int exitCode, String line) throws Exception {
        String err = exits(n1, exitCode, line + " -o json").err();
        assertThat(err).hasLineCount(1);
        return golden.add(line, err);
    }

    private CommandResult exits(AgentNode node, int exitCode, String line) throws Exception {
        return run(node, line).expect(exitCode, line + node.log());
    }

    private CommandResult run(AgentNode node, String line) throws Exception {
        String command = commands.stream()
                .filter(name -> (line + " ").startsWith(name + " "))
                .findFirst()
                .orElse("");
        commandsRun.add(command);
        return AS_PROCESS.contains(command)
                ? node.run(line.split(" "))
                : InProcessCommand.run(Map.of(), (line + " --data-dir " + node.directory()).split(" "));
    }
}
