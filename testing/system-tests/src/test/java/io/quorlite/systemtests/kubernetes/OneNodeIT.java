package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Runs the Kubernetes scenarios on one node, through its Unix socket. */
@RealTime
@SafetyVerdict
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OneNodeIT extends OnCluster {
    OneNodeIT() {
        super(1);
    }

    @Test
    void losesNoWritesWhenSingleNodeIsKilledAndRestarted() throws Exception {
        try (SteadyObjects objects = SteadyObjects.begin("restarted", List.of(plane().server(1), plane().server(2)))) {
            objects.awaitMore(200);
            AgentNode node = cluster().node(1);
            node.kill();
            node.ok("start");
            objects.awaitMore(200);
            System.out.println("the node was killed: " + objects.judge());
        }
    }

    @Test
    void restartedApiServerReadsExistingObjects() throws Exception {
        ConfigMaps objects = ConfigMaps.in(plane().server(2).client(), "api-restarted");
        ObjectVersion written = ConfigMaps.version(objects.create("a", "one").expect(201));
        plane().server(2).restart();
        assertThat(ConfigMaps.version(objects.get("a").expect(200))).isEqualTo(written);
    }

    /**
     * The API servers keep running, because the Unix socket needs no certificate of the new cluster. This test is the
     * last, because it leaves a cluster of three nodes.
     */
    @Test
    @Order(Integer.MAX_VALUE)
    void apiServersRelistAfterRestoreOnFreshNodes() throws Exception {
        new RestoreScenario(cluster(), plane()).run(backup -> {
            AgentNode first = cluster().node(1);
            first.kill();
            Files.move(first.directory(), cluster().folder().resolve("lost"));
            startFresh(first, "restore", backup.toString());
            for (int number = 2; number <= 3; number++) {
                startFresh(
                        cluster().node(number),
                        "join",
                        first.ok("add-node", "-o", "quiet").out().strip());
            }
        });
    }

    private static void startFresh(AgentNode node, String command, String argument) throws Exception {
        String name = String.valueOf(node.directory().getFileName());
        node.ok(
                command,
                argument,
                "--name",
                name,
                "--advertise",
                URI.create(node.url()).getHost());
    }
}
