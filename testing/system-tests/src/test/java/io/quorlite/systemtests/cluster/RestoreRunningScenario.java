package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.OpenWatch;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Effort;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Restores a backup into a running cluster. */
@SafetyVerdict
final class RestoreRunningScenario {
    private static final int WRITES = Effort.of(100);

    private RestoreRunningScenario() {}

    static void run(AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode away = cluster.node(3);
        Path backup = cluster.folder().resolve("backup.db");
        Map<String, Long> written;
        long restored;
        try (SteadyWrites writes = SteadyWrites.begin("key", cluster.nodes(1, 2));
                OpenWatch watch = new OpenWatch(n1)) {
            writes.awaitMore(WRITES);
            n1.ok("backup", "create", "-f", backup.toString());
            writes.awaitMore(WRITES);
            away.ok("stop", "--yes");
            String[] restoring = {"restore", backup.toString(), "--yes", "-o", "quiet"};
            assertThat(n1.exits(AgentNode.REFUSED, restoring).err()).contains("no response from n3");
            assertThat(watch.ended()).as("nothing was changed").isNull();

            restored =
                    Long.parseLong(n1.ok("restore", backup.toString(), "--yes", "--without-unreachable", "-o", "quiet")
                            .out()
                            .strip());

            Waiting.until("the watch's end", Duration.ofSeconds(30), () -> watch.ended() != null);
            assertThat(watch.ended()).isEqualTo("compacted to " + restored);
            writes.awaitMore(WRITES);
            writes.close();
            assertThat(writes.failed()).isEmpty();
            written = new TreeMap<>(writes.acknowledged());
        }
        away.ok("start");

        long taken = revision(n1, backup);
        written.values().removeIf(revision -> revision > taken && revision <= restored);
        assertThat(written.values()).anyMatch(revision -> revision <= taken).anyMatch(revision -> revision > restored);
        away.awaitHas(written);
        cluster.awaitSameHash();
        assertThat(away.stored()).containsAllEntriesOf(written);
        assertThat(away.stored().values())
                .as("what was written between the backup and its return is gone")
                .noneMatch(revision -> revision > taken && revision <= restored);
        for (AgentNode node : cluster.nodes()) {
            Path before = node.directory().resolve("db").resolve("before-" + restored + ".db");
            Waiting.until("the old data on " + node.name(), Duration.ofSeconds(60), () -> Files.exists(before));
        }
    }

    private static long revision(AgentNode node, Path backup) throws Exception {
        String said =
                node.ok("backup", "verify", backup.toString(), "-o", "json").out();
        return JsonParser.parseString(said).getAsJsonObject().get("revision").getAsLong();
    }
}
