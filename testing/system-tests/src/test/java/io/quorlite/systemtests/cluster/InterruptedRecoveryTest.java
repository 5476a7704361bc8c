package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.PortProbe.Outcome;
import io.quorlite.systemtests.fixture.PortProbe.Port;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/**
 * A {@code recover force-single} that is interrupted after it has converted the data, but before it has replaced the
 * certificates.
 */
@Full
@RealTime
@SafetyVerdict
class InterruptedRecoveryTest {
    private static final long NEW_CLUSTER = 0x4711;
    private static final String TIMEOUT = "110s"; // generous: startup time is tested elsewhere

    @Test
    void nextStartRejectsCertificatesOfOldCluster() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(1, "--timeout", TIMEOUT)) {
            AgentNode node = cluster.node(1);
            Credentials operator = credentials(node, "admin");
            LeafIdentity old =
                    LeafIdentity.of(credentials(node, "node").certificate()).orElseThrow();
            PortProbe probe = new PortProbe(node.address(), old);
            assertThat(probe.connect(Port.ADMIN, operator, old)).matches(Outcome::letIn);
            node.ok("stop");

            QuorumLoss.forceNewGroup(node.directory(), NEW_CLUSTER);
            node.ok("start", "--timeout", TIMEOUT);

            assertThat(LeafIdentity.of(credentials(node, "node").certificate())
                            .orElseThrow()
                            .clusterId())
                    .isEqualTo(NEW_CLUSTER);
            assertThat(probe.connect(Port.ADMIN, operator, old)).matches(outcome -> !outcome.letIn());
            assertThat(probe.connect(Port.ADMIN, credentials(node, "admin"), old))
                    .matches(Outcome::letIn);
            assertThat(node.token()).startsWith("nat1_");
        }
    }

    private static Credentials credentials(AgentNode node, String who) throws Exception {
        return new Credentials(
                Pem.privateKey(Files.readString(node.pki(who + ".key"))),
                Pem.certificates(Files.readString(node.pki(who + ".crt"))));
    }
}
