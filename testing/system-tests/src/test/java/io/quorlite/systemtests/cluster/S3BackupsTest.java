package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.s3.FaultyRelay;
import io.quorlite.testing.s3.FaultyRelay.Mode;
import io.quorlite.testing.s3.S3Server;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Manual and scheduled backups of a node process to SeaweedFS. */
@Full
@RealTime
class S3BackupsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String PROXY_PASSWORD = "hunter4711";

    @Test
    void uploadsBackupsLoadsTheClientOnlyThenAndShowsNoSecret() throws Exception {
        S3Server server = S3Server.shared();
        try (AgentCluster cluster = AgentCluster.create();
                FaultyRelay relay = server.relay()) {
            AgentNode node = cluster.node(1);
            Path classes = cluster.folder().resolve("classes-");
            Map<String, String> environment = Map.of(
                    "NODE_AGENT_JAVA_OPTIONS",
                    "-Xlog:class+load:file=" + classes + "%p",
                    "AWS_EC2_METADATA_DISABLED",
                    "true");
            String[] init = {"init", "--data-dir", node.directory().toString(), "--advertise", node.address()};
            RunningCommand.start(Launcher.path(), cluster.folder(), environment, init)
                    .await(LIMIT.toSeconds())
                    .expect(0, "init");
            node.ok(
                    "config",
                    "set",
                    server.settings(relay.endpoint()).get(0),
                    server.settings(relay.endpoint()).get(1));

            createsBackups(node, cluster.folder(), server.newLocation());
            survivesAKilledUploader(node, cluster.folder(), relay, server.newLocation());
            Path loaded =
                    Path.of(classes + Long.toString(node.process().orElseThrow().pid()));
            assertThat(Files.readAllLines(loaded)).isNotEmpty().noneMatch(line -> line.contains("software.amazon"));

            node.ok("config", "set", "log.level=trace");
            schedulesBackups(node, server.newLocation());
            showsNoSecret(node, cluster.folder(), relay);
        }
    }

    private static void createsBackups(AgentNode node, Path folder, String location) throws Exception {
        String passphrase = Files.writeString(folder.resolve("pass"), "correct horse battery staple\n")
                .toString();
        String compressed = node.ok("backup", "create", "--compress", "-f", folder.toString(), "-o", "quiet")
                .out()
                .strip();
        assertThat(compressed).endsWith(".db.zst");
        node.ok("backup", "verify", compressed);
        assertThat(node.exits(2, "backup", "create", "-f", folder + "/unmounted/")
                        .err())
                .contains("does not exist");

        assertThat(node.ok("backup", "create", "-f", location).out()).contains("uploaded", location + "/quorlite-");
        String named = location + "/monday.db.enc";
        node.exits(2, "backup", "create", "-f", named, "--include-ca");
        node.ok("backup", "create", "-f", named, "--include-ca", "--passphrase-file", passphrase);
        assertThat(node.exits(9, "backup", "create", "-f", named).err()).contains("was not overwritten");

        assertThat(node.ok("backup", "list", location).out()).contains(".db.zst", "monday.db.enc  encrypted");
        assertThat(node.ok("backup", "list", location, "-o", "json").out()).containsPattern("\"includesCa\": ?true");
    }

    private static void survivesAKilledUploader(AgentNode node, Path folder, FaultyRelay relay, String location)
            throws Exception {
        byte[] noise = new byte[60_000];
        new Random(1).nextBytes(noise);
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("noise"))
                .setValue(ByteString.copyFrom(noise))
                .build();
        var unused = KVGrpc.newBlockingStub(node.channel())
                .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .put(put);
        relay.after(20_000, () -> relay.set(Mode.HANGING));
        String[] create = {
            "backup", "create", "-f", location, "--data-dir", node.directory().toString()
        };
        RunningCommand uploader =
                RunningCommand.start(Launcher.path(), folder, Map.of("TMPDIR", folder.toString()), create);
        Waiting.until("the upload to begin", LIMIT, () -> relay.mode() == Mode.HANGING || !uploader.isAlive());
        assertThat(uploader.isAlive()).as(uploader.output()).isTrue();

        uploader.killAll();
        relay.disconnect();
        relay.set(Mode.UP);

        assertThat(node.ok("backup", "list", location).out()).contains("there are no backups");
    }

    private static void schedulesBackups(AgentNode node, String location) throws Exception {
        node.ok("config", "set", "backup.directory=" + location);
        node.ok("backup", "schedule", "--every", "5s", "--keep", "1");
        Waiting.until(
                "a backup", LIMIT, () -> node.status().getAsJsonObject("backup").has("file"));
        String first = node.status().getAsJsonObject("backup").get("file").getAsString();
        assertThat(first).startsWith(location + "/scheduled-").endsWith(".db.zst");

        Waiting.until("a second backup to replace the first", LIMIT, () -> {
            String listed = node.ok("backup", "list", "-o", "quiet").out();
            return listed.contains(location) && !listed.contains(first);
        });
    }

    private static void showsNoSecret(AgentNode node, Path folder, FaultyRelay relay) throws Exception {
        relay.set(Mode.DOWN);
        String proxy = "backup.s3.proxy=http://alice:" + PROXY_PASSWORD + "@127.0.0.1:" + relay.port();
        StringBuilder shown = new StringBuilder(node.ok("config", "set", proxy).all());
        Waiting.until("a warning", LIMIT, () -> node.run("status").out().contains("through the proxy"));
        for (String command : List.of(
                "status",
                "backup schedule",
                "backup list -v",
                "config show",
                "config show --origin",
                "config show --origin -o json",
                "config show -o json")) {
            shown.append(node.run(command.split(" ", -1)).all());
        }
        Path bundle = folder.resolve("bundle.tar.gz");
        node.ok("inspect", "-f", bundle.toString());
        try (InputStream in = new GZIPInputStream(Files.newInputStream(bundle))) {
            shown.append(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        }
        shown.append(Files.readString(node.directory().resolve("node.log"), StandardCharsets.ISO_8859_1));

        String text = shown.toString();
        assertThat(text.contains("http://[redacted]@127.0.0.1") && text.contains("settings.json"))
                .isTrue();
        String basic = Base64.getEncoder().encodeToString(("alice:" + PROXY_PASSWORD).getBytes(StandardCharsets.UTF_8));
        for (String secret : List.of(PROXY_PASSWORD, basic, S3Server.ACCESS_KEY, S3Server.SECRET_KEY)) {
            assertThat(text.lines().filter(line -> line.contains(secret))).isEmpty();
        }
    }
}
