package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scheduled backups on three nodes. */
@Full
@RealTime
class ScheduledBackupsTest {
    /** After a member is killed during a backup, the others wait a minute before they take over. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void scheduledBackupsFailOverToAnotherNodeAndWarnOnFailure() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(3)) {
            AgentNode leader = cluster.leader();
            assertThat(leader.ok("backup", "schedule").out()).contains("12 h, keeping the newest 5 backups");

            leader.ok("backup", "schedule", "--every", "5s", "--keep", "2");
            // the leader is busy, so a follower creates the backups
            AgentNode maker = cluster.node(maker(leader, leader.name()));
            String first = last(leader).get("file").getAsString();
            Waiting.until("the oldest to go", LIMIT, () -> !Files.exists(Path.of(first)));
            assertThat(files(maker)).hasSizeBetween(1, 3); // a new backup is created before an old one is deleted
            assertThat(maker.ok("backup", "list").out()).contains(maker.directory() + "/backups/scheduled-");

            maker.kill();
            AgentNode other = cluster.node(maker(leader, maker.name()));
            assertThat(files(other)).isNotEmpty();

            Path file = Files.createFile(cluster.folder().resolve("file"));
            for (AgentNode node : cluster.nodes()) {
                if (node != maker) {
                    node.ok("config", "set", "backup.directory=" + file);
                }
            }
            Waiting.until(
                    "a warning", LIMIT, () -> leader.run("status").out().contains("W-BACKUP-FAILED: automatic backup"));
            assertThat(leader.log() + other.log()).contains("scheduled backup to " + file + " failed");
            assertThat(files(other)).as("what a failure leaves").isNotEmpty();
        }
    }

    /** Waits until the newest backup comes from a node other than {@code former}, and returns that node's name. */
    private static String maker(AgentNode asked, String former) throws Exception {
        String[] maker = {former};
        Waiting.until("a backup", LIMIT, () -> {
            JsonObject last = last(asked);
            maker[0] = last.has("node") ? last.get("node").getAsString() : former;
            return !maker[0].equals(former);
        });
        return maker[0];
    }

    private static JsonObject last(AgentNode asked) throws Exception {
        return asked.status().getAsJsonObject("backup");
    }

    private static List<Path> files(AgentNode node) throws IOException {
        try (Stream<Path> files = Files.list(node.directory().resolve("backups"))) {
            return files.toList();
        }
    }
}
