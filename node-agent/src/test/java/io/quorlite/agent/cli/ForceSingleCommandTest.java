package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code recover force-single} on a directory without a configuration file, such as that of the etcd command. */
@RealTime
class ForceSingleCommandTest {
    @TempDir
    Path folder;

    private final StringWriter output = new StringWriter();

    private int run(String command) {
        PrintWriter writer = new PrintWriter(output);
        String[] arguments = Stream.concat(Stream.of(command.split(" ")), Stream.of("--data-dir", folder.toString()))
                .toArray(String[]::new);
        return CommandLines.execute(Map.of(), parser -> parser.setOut(writer).setErr(writer), arguments);
    }

    private int forceSingle() {
        return run("recover force-single --i-accept-data-loss");
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recover force-single --i-accept-data-loss",
                "recover set-addresses n1=127.0.0.2:2380",
                "config set log.level=debug"
            })
    void rootLeavesItsFilesToTheOwnerOfTheData(String command) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
        MemberStore.open(DatastoreConfig.builder(folder).name("n1").build()).close();
        for (Path file : files()) {
            Files.setAttribute(file, "unix:uid", 4711);
        }

        assertThat(run(command)).as(output::toString).isZero();

        for (Path file : files()) {
            assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(4711);
        }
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
    void tellsUsersOfTheEtcdCommandToStopTheOtherMembersServices() throws IOException {
        MemberStore.open(DatastoreConfig.builder(folder)
                        .name("n1")
                        .peer("n1", new PeerAddress("127.0.0.1", FreePorts.drawOne()))
                        .peer("n2", new PeerAddress("127.0.0.1", FreePorts.drawOne()))
                        .build())
                .close();
        NodeLauncher.ETCD_COMMAND.claim(new DataFolder(folder));

        assertThat(forceSingle()).as(output::toString).isZero();
        assertThat(output.toString())
                .contains("stop the service or pod of n2 at 127.0.0.1")
                .doesNotContain("node-agent stop");
    }

    @Test
    void addressChangeSaysThatAMissingDirectoryHasNoMemberData() {
        folder = folder.resolve("missing");

        assertThat(run("recover set-addresses n1=127.0.0.2:2380")).isEqualTo(1);
        assertThat(output.toString()).contains("contains no member data");
    }

    @Test
    void saysThatTheOperatorMustStartTheNode() throws IOException {
        MemberStore.open(DatastoreConfig.builder(folder).name("n1").build()).close();

        assertThat(forceSingle()).as(output::toString).isZero();
        assertThat(output.toString()).contains("n1 is stopped. Start it with its usual command");
    }
}
