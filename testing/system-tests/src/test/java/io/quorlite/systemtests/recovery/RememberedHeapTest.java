package io.quorlite.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@Full
@RealTime
class RememberedHeapTest {
    @Test
    void restartKeepsTheHeapUnlessTheVariableIsSet() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = cluster.node(1);
            node.environment("NODE_AGENT_HEAP", "300m");
            node.init();

            node.begin(
                            Path.of("/usr/bin/env"),
                            "-u",
                            "NODE_AGENT_HEAP",
                            Launcher.path().toString(),
                            "restart")
                    .await(120)
                    .expect(0, "restart");
            assertThat(commandLine(node)).contains("-Xmx300m");

            node.environment("NODE_AGENT_HEAP", "200m");
            node.ok("restart");
            assertThat(commandLine(node)).contains("-Xmx200m");
        }
    }

    private static String commandLine(AgentNode node) throws IOException {
        return Files.readString(Path.of("/proc/" + node.process().orElseThrow().pid() + "/cmdline"));
    }
}
