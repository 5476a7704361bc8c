package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.s3.FaultyRelay;
import io.quorlite.testing.s3.FaultyRelay.Mode;
import io.quorlite.testing.s3.S3Server;
import io.quorlite.testing.s3.WriteOnceRelay;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node's continuous backup to a real S3 server, through one fault after another. */
@Full
@RealTime
class ContinuousBackupTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int CORRUPTION = 11;

    private final Map<String, Long> acknowledged = new TreeMap<>();
    private final Random random = new Random(1);

    @Test
    void survivesFaultsOfTargetAndUploaderAndNamesCorruptSegment() throws Exception {
        S3Server s3 = S3Server.shared();
        String target = s3.newLocation();
        try (AgentCluster cluster = AgentCluster.of(1);
                FaultyRelay relay = s3.relay()) {
            AgentNode node = cluster.node(1);
            write(node, 10);
            Path wrong = Files.writeString(
                    cluster.folder().resolve("wrong"),
                    "[default]\naws_access_key_id = " + S3Server.ACCESS_KEY
                            + "\naws_secret_access_key = not-the-secret-key\n");
            node.ok(
                    "config",
                    "set",
                    "backup.continuous.interval=1s",
                    "backup.s3.endpoint=" + relay.endpoint(),
                    "backup.s3.credentialsFile=" + wrong,
                    "backup.continuous.target=" + target);
            awaitWarning(node, "the continuous backup failed on n1", target);
            assertThat(node.ok("status").out() + node.log()).doesNotContain("not-the-secret-key");

            String full = "s3://" + S3Server.FULL_BUCKET + "/continuous";
            node.ok(
                    "config",
                    "set",
                    "backup.continuous.target=" + full,
                    "backup.s3.credentialsFile=" + s3.credentialsFile());
            awaitWarning(node, "the continuous backup failed on n1", full);

            node.ok("config", "set", "backup.continuous.target=" + target);
            awaitUploaded(node);

            relay.set(Mode.DOWN);
            write(node, 10);
            awaitWarning(node, "the continuous backup failed on n1", target);

            killDuringSlowUpload(node, relay);
            relay.set(Mode.UP);
            node.ok("start");
            write(node, 10);
            awaitUploaded(node);
            assertThat(node.ok("status").out()).contains("continuous backup to " + target + " by n1: restorable from");
            assertThat(node.ok("backup", "list", target)
                            .out()
                            .lines()
                            .filter(line -> line.startsWith("continuous backup")))
                    .as("ranges without a gap")
                    .hasSize(1);
            node.kill();

            AgentNode fresh = cluster.node(2);
            fresh.ok(with(
                    s3,
                    "restore",
                    target,
                    "--name",
                    fresh.name(),
                    "--advertise",
                    fresh.address(),
                    "--no-continue-backup"));
            assertThat(fresh.stored()).isEqualTo(acknowledged);
            assertThat(fresh.status().has("continuousBackup")).isFalse();
            fresh.ok(Stream.concat(
                            Stream.of("config", "set", "backup.continuous.target=" + target),
                            s3.settings(s3.endpoint()).stream())
                    .toArray(String[]::new));
            awaitWarning(fresh, "holds the continuous backup of another cluster", target);
            fresh.ok("config", "set", "backup.continuous.target=");
            Waiting.until(
                    "a status without the backup", LIMIT, () -> !fresh.status().has("continuousBackup"));

            String segment = truncateNewestSegment(node, target);
            assertThat(fresh.exits(CORRUPTION, with(s3, "backup", "verify", target))
                            .all())
                    .contains(
                            "The segment " + segment + " is corrupt", "The last point that can be reached is revision");
        }
    }

    @Test
    void clusterSharesItsSettingsAndNeedsNeitherOverwritesNorPermissionsOutsideThePrefix() throws Exception {
        S3Server s3 = S3Server.shared();
        S3Server.RestrictedLocation limited = s3.newRestrictedLocation();
        String target = limited.location();
        try (AgentCluster cluster = AgentCluster.of(1);
                WriteOnceRelay relay = s3.writeOnceRelay()) {
            AgentNode first = cluster.node(1);
            Files.writeString(first.directory().resolve("secret"), "correct horse battery staple\n");
            List<String> settings = new ArrayList<>(List.of(
                    "config",
                    "set",
                    "backup.continuous.target=" + target,
                    "backup.continuous.interval=1s",
                    "backup.continuous.retention=30d",
                    "backup.passphraseFile=secret",
                    "backup.includeCa=true"));
            settings.addAll(limited.settings(relay.endpoint()));
            first.ok(settings.toArray(String[]::new));
            write(first, 10);

            AgentNode second = cluster.node(2);
            second.joinBy(first);
            awaitWarning(
                    first,
                    "n2 is not ready for the continuous backup: the passphrase file",
                    second.directory().toString());
            Path passphrase = Files.copy(
                    first.directory().resolve("secret"), second.directory().resolve("secret"));
            write(second, 10);
            awaitUploaded(second);
            Waiting.until(
                    "no warning", LIMIT, () -> !first.run("status").out().contains("not ready for the continuous"));
            assertThat(second.ok("backup", "drill").out()).contains("equals the live store's");
            assertThat(second.ok("backup", "list").out()).contains("continuous backup of cluster");

            second.kill();
            first.kill();
            AgentNode fresh = cluster.node(3);
            List<String> restore = new ArrayList<>(List.of(
                    "restore",
                    target,
                    "--passphrase-file",
                    passphrase.toString(),
                    "--name",
                    fresh.name(),
                    "--advertise",
                    fresh.address()));
            restore.addAll(limited.options(relay.endpoint()));
            assertThat(fresh.ok(restore.toArray(String[]::new)).out())
                    .contains("kept the CA", "as a new timeline", "node-agent join nat1_");
            assertThat(fresh.stored()).isEqualTo(acknowledged);
            write(fresh, 10);
            awaitTimeline(fresh, 2);
            awaitUploaded(fresh);
            assertThat(fresh.status()
                            .getAsJsonObject("continuousBackup")
                            .get("settings")
                            .toString())
                    .contains("30d", "includeCa");

            fresh.ok("stop");
            assertThat(fresh.ok("recover", "force-single", "--i-accept-data-loss")
                            .out())
                    .contains("continues as a new timeline");
            awaitTimeline(fresh, 3);
            long raised = fresh.status().get("revision").getAsLong();
            assertThat(acknowledged.values()).allMatch(revision -> revision < raised);
            awaitUploaded(fresh, raised);
            assertThat(fresh.ok(
                                    "backup",
                                    "verify",
                                    target,
                                    "--timeline",
                                    "1",
                                    "--passphrase-file",
                                    passphrase.toString())
                            .out())
                    .contains("revision 11 ");
            assertThat(relay.rejected()).isEmpty();
        }
    }

    private void awaitTimeline(AgentNode node, int timeline) throws Exception {
        Waiting.until("timeline " + timeline, LIMIT, () -> {
            JsonObject backup = node.status().getAsJsonObject("continuousBackup");
            return backup != null && backup.get("timeline").getAsInt() == timeline;
        });
    }

    private void killDuringSlowUpload(AgentNode node, FaultyRelay relay) throws Exception {
        write(node, 200_000);
        CountDownLatch uploading = new CountDownLatch(1);
        relay.slowTo(50_000);
        relay.after(100_000, uploading::countDown);
        relay.set(Mode.SLOW);
        assertThat(uploading.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        write(node, 10);
        node.kill();
        relay.disconnect();
    }

    private void write(AgentNode node, int valueBytes) throws Exception {
        for (int i = 0; i < 5; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            String key = "key-" + acknowledged.size();
            acknowledged.put(
                    key,
                    EtcdClients.put(node.channel(), key, Base64.getEncoder().encodeToString(value)));
        }
    }

    private static void awaitWarning(AgentNode node, String text, String target) throws Exception {
        Waiting.until(
                "the warning '" + text + "' for " + target,
                LIMIT,
                () -> node.run("status")
                        .out()
                        .lines()
                        .anyMatch(line -> line.startsWith("WARNING") && line.contains(text) && line.contains(target)));
    }

    private void awaitUploaded(AgentNode node) throws Exception {
        awaitUploaded(node, acknowledged.values().stream().max(Long::compare).orElseThrow());
    }

    private static void awaitUploaded(AgentNode node, long revision) throws Exception {
        Waiting.until("the upload of revision " + revision, LIMIT, () -> {
            JsonObject backup = node.status().getAsJsonObject("continuousBackup");
            return backup != null && backup.get("revision").getAsLong() == revision && !backup.has("failure");
        });
    }

    /** Cuts the last byte off the newest segment, and returns the segment's URL. */
    private static String truncateNewestSegment(AgentNode node, String location) throws Exception {
        Configuration config =
                Configuration.load(Map.of(), Map.of(), node.directory().resolve(Configuration.FILE));
        try (BackupTarget target = BackupTargets.open(location, S3Settings.of(config, node.directory()))) {
            List<BackupTarget.StoredObject> segments = target.list("segments/");
            String name = segments.get(segments.size() - 1).name();
            try (InputStream in = target.open(name)) {
                byte[] content = in.readAllBytes();
                target.put(
                        name,
                        Files.write(node.directory().resolve("truncated"), Arrays.copyOf(content, content.length - 1)));
            }
            return target.location(name);
        }
    }

    private static String[] with(S3Server s3, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(s3.options(s3.endpoint()));
        return all.toArray(String[]::new);
    }
}
