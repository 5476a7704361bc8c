package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code recover set-addresses} on the directory of a stopped member of two. */
@RealTime
class SetAddressesCommandTest {
    @TempDir
    Path folder;

    private final StringWriter output = new StringWriter();
    private int port;
    private int otherPort;

    private MemberStore open(String host, String otherHost) throws IOException {
        return MemberStore.open(DatastoreConfig.builder(folder)
                .name("n1")
                .peer("n1", new PeerAddress(host, port))
                .peer("n2", new PeerAddress(otherHost, otherPort))
                .build());
    }

    private int setAddresses(String assignments) {
        PrintWriter writer = new PrintWriter(output);
        return CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(writer).setErr(writer),
                "recover",
                "set-addresses",
                assignments,
                "--data-dir",
                folder.toString());
    }

    @BeforeEach
    void createMember() throws IOException {
        port = FreePorts.drawOne();
        otherPort = FreePorts.drawOne();
        open("127.0.0.1", "127.0.0.1").close();
    }

    @Test
    void memberStartsWithTheNewAddresses() throws IOException {
        assertThat(setAddresses("n1=127.0.0.2,n2=127.0.0.3"))
                .as(output::toString)
                .isZero();

        try (MemberStore moved = open("127.0.0.2", "127.0.0.3")) {
            assertThat(moved.members())
                    .extracting(Member::peerAddress)
                    .containsExactlyInAnyOrder(
                            new PeerAddress("127.0.0.2", port), new PeerAddress("127.0.0.3", otherPort));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n3=127.0.0.2                  | the name of a member: n1, n2
            127.0.0.2                     | is not NAME=HOST[:PORT]
            n1=127.0.0.2,n1=127.0.0.3     | n1 is given twice
            n1=127.0.0.2:7,n2=127.0.0.2:7 | two members would have the address 127.0.0.2:7
            n1=0.0.0.0                    | not the address of one host
            """)
    void rejectsInvalidAssignmentsWithoutChanges(String assignments, String message) {
        assertThat(setAddresses(assignments)).isEqualTo(2);

        assertThat(output.toString()).contains(message);
        assertThat(folder.resolve("raft/moves")).doesNotExist();
    }
}
