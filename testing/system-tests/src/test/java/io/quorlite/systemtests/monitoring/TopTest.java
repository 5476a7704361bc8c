package io.quorlite.systemtests.monitoring;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Runs {@code node-agent top} on one node while a client writes to another. */
@Full
@RealTime
class TopTest {
    private static final int DEGRADED = 12;
    private static final String KEY = "/tenant\u001b[2J/hot";
    private static final String PREFIX = "/tenant\\x1b[2J/";

    @Test
    void showsAnotherNodesClientsAndNamesMissingNodes() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(2)) {
            AgentNode n1 = cluster.node(1);
            AgentNode n2 = cluster.node(2);
            n2.ok("config", "set", "requests.slowThreshold=1ms");
            Waiting.until("top to show the writes", Duration.ofSeconds(60), () -> {
                for (int i = 0; i < 3; i++) {
                    KVGrpc.newBlockingStub(n2.channel())
                            .put(PutRequest.newBuilder()
                                    .setKey(copyFromUtf8(KEY))
                                    .setValue(copyFromUtf8("private".repeat(50_000)))
                                    .build());
                }
                return n1.ok("top").out().contains(PREFIX + "hot\n") && n2.log().contains("slow request method=Put");
            });
            assertThat(n1.ok("top").out()).contains("  " + PREFIX + "\n").doesNotContain("\u001b");
            JsonObject space = JsonParser.parseString(n1.ok("top", "-o", "json").out())
                    .getAsJsonObject()
                    .getAsJsonObject("space");
            assertThat(space.getAsJsonArray("prefixes")
                            .get(0)
                            .getAsJsonObject()
                            .get("name")
                            .getAsString())
                    .isEqualTo(PREFIX);
            assertThat(n2.log()).contains("range=" + PREFIX + "hot").doesNotContain("privateprivate");

            n2.ok("config", "set", "storage.quotaBytes=1MiB");
            Waiting.until(
                    "the warning in the log",
                    Duration.ofSeconds(60),
                    () -> n2.log().contains("Largest prefixes: " + PREFIX));
            assertThat(n2.run("status", "-o", "json").out()).contains("W-NEARLY-FULL", "Largest prefixes: /tenant");
            Path bundle = cluster.folder().resolve("bundle.tar.gz");
            n2.ok("inspect", "--file", bundle.toString());
            try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(bundle))) {
                assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("slow request method=Put", "Largest prefixes: [redacted]")
                        .doesNotContain("/tenant");
            }

            n2.ok("config", "set", "requests.usageCounters=off");
            assertThat(n1.exits(DEGRADED, "top").out())
                    .contains("n2 is not counted: the node's setting requests.usageCounters is off");
            n2.kill();
            assertThat(n1.exits(DEGRADED, "top").out()).contains("n2 is not counted: no response");
        }
    }
}
