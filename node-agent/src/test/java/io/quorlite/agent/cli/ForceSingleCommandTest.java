package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code recover force-single} on a directory without a configuration file, such as that of the etcd command. */
@RealTime
class ForceSingleCommandTest {
    @TempDir
    Path folder;

    private final StringWriter output = new StringWriter();

    private int forceSingle() {
        PrintWriter writer = new PrintWriter(output);
        return CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(writer).setErr(writer),
                "recover",
                "force-single",
                "--i-accept-data-loss",
                "--data-dir",
                folder.toString());
    }

    @Test
    void refusesWhileAnotherMembersPeerPortAcceptsConnections() throws IOException {
        int otherPort = FreePorts.drawOne();
        MemberStore.open(DatastoreConfig.builder(folder)
                        .name("n1")
                        .peer("n1", new PeerAddress("127.0.0.1", FreePorts.drawOne()))
                        .peer("n2", new PeerAddress("127.0.0.1", otherPort))
                        .build())
                .close();

        try (ServerSocket unused = new ServerSocket(otherPort, 1, InetAddress.getLoopbackAddress())) {
            assertThat(forceSingle()).as(output::toString).isEqualTo(5);
        }

        assertThat(output.toString()).contains("a process is listening at the address of n2");
        assertThat(forceSingle()).as(output::toString).isZero();
    }

    @Test
    void saysThatTheOperatorMustStartTheNode() throws IOException {
        MemberStore.open(DatastoreConfig.builder(folder).name("n1").build()).close();

        assertThat(forceSingle()).as(output::toString).isZero();
        assertThat(output.toString()).contains("n1 is stopped. Start it with its usual command");
    }
}
