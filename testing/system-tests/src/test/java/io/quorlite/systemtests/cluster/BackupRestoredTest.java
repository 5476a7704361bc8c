package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.OpenWatch;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Restores a cluster that lost all nodes from a backup that was taken under write load. */
@Full
@RealTime
@SafetyVerdict
class BackupRestoredTest {
    private static final int WRITES = Effort.of(300);
    private static final int CORRUPTION = 11;

    @Test
    void restoresThreeNodeClusterAfterLosingAllNodes() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(3)) {
            AgentNode n1 = cluster.node(1);
            Path backup = cluster.folder().resolve("backup.db");
            Map<String, Long> before;
            Map<String, Long> all;
            try (SteadyWrites writes = SteadyWrites.begin("key", cluster.nodes())) {
                writes.awaitMore(WRITES);
                before = new TreeMap<>(writes.acknowledged());
                n1.ok("backup", "create", "-f", backup.toString());
                writes.awaitMore(WRITES);
                writes.close();
                assertThat(writes.failed()).isEmpty();
                all = writes.acknowledged();
            }
            String[] restoring = {"restore", backup.toString(), "--yes"};
            n1.ok("stop");
            assertThat(n1.exits(AgentNode.REFUSED, restoring).err())
                    .as("two clusters would go on")
                    .contains("is still running, and would continue as the old cluster");
            for (AgentNode node : cluster.nodes()) {
                node.close();
                delete(node.directory());
            }

            CommandResult restored =
                    n1.ok("restore", backup.toString(), "--name", n1.name(), "--advertise", n1.address());
            assertThat(restored.out()).contains("Cluster ", "is ready, with one node", "node-agent join nat1_");

            Map<String, Long> stored = n1.stored();
            assertThat(stored).as("all that was acknowledged before").containsAllEntriesOf(before);
            assertThat(all).as("and nothing but what was written").containsAllEntriesOf(stored);
            assertThat(stored).as("the backup is of one moment").hasSizeLessThan(all.size());
            for (AgentNode joining : cluster.nodes(2, 3)) {
                joining.joinBy(n1);
                assertThat(joining.stored()).isEqualTo(stored);
            }
            n1.ok("status", "--wait", "ha", "--timeout", "60s");
            checkOldWatchIsCompacted(cluster.node(2));
            checkExistingDataIsMovedAside(cluster, backup, stored);
        }
    }

    private static void checkOldWatchIsCompacted(AgentNode node) throws Exception {
        try (OpenWatch watch = new OpenWatch(node)) {
            Waiting.until("the watch's end", Duration.ofSeconds(60), () -> watch.ended() != null);
            assertThat(watch.ended()).matches("compacted to \\d{10,}");
        }
    }

    /** Restores the backup over existing data, which is moved aside. The node keeps its settings. */
    private static void checkExistingDataIsMovedAside(AgentCluster cluster, Path backup, Map<String, Long> stored)
            throws Exception {
        AgentNode n1 = cluster.node(1);
        try (SteadyWrites writes = SteadyWrites.begin("unwanted", cluster.nodes())) {
            writes.awaitMore(1);
        }
        for (AgentNode node : cluster.nodes()) {
            node.ok("stop");
        }
        Path damaged = Files.write(
                cluster.folder().resolve("damaged.db"),
                Files.readString(backup, StandardCharsets.ISO_8859_1)
                        .replace("value of key", "value of kex")
                        .getBytes(StandardCharsets.ISO_8859_1));
        assertThat(n1.exits(CORRUPTION, "restore", damaged.toString(), "--yes").err())
                .contains("cannot be used: checksum mismatch");
        assertThat(n1.ok("restore", backup.toString(), "--dry-run").out())
                .contains("Would move", "Nothing was changed.");
        assertThat(directories(cluster, "n1")).containsExactly("n1");

        Path passphrase = Files.writeString(cluster.folder().resolve("passphrase"), "correct horse battery staple\n");
        Path encrypted = n1.directory().resolve("inside.db.enc");
        PackedBackup.write(backup, encrypted, new Packing(true, Passphrase.in(passphrase), null), Throttle.none());
        n1.ok("restore", encrypted.toString(), "--yes", "--passphrase-file", passphrase.toString());

        try (Stream<Path> files = Files.walk(
                cluster.folder().resolve(directories(cluster, "n1.old-").get(0)))) {
            assertThat(files)
                    .as("plaintext in the old directory")
                    .noneMatch(file -> file.toString().contains("node-agent-tmp-"));
        }
        n1.forgetChannel();
        assertThat(n1.stored()).isEqualTo(stored);
        assertThat(n1.members()).containsExactly("n1");
        assertThat(directories(cluster, "n1")).hasSize(2).anyMatch(name -> name.startsWith("n1.old-"));
    }

    private static List<String> directories(AgentCluster cluster, String prefix) throws Exception {
        try (Stream<Path> entries = Files.list(cluster.folder())) {
            return entries.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    private static void delete(Path directory) throws Exception {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
