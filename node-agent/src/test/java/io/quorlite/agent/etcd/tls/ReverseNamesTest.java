package io.quorlite.agent.etcd.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@JdkSensitive
class ReverseNamesTest {
    private static final int HEADER_BYTES = 12;

    @TempDir
    Path folder;

    @Test
    void findsAllNamesInTheHostsFile() throws Exception {
        Path hosts = Files.writeString(
                folder.resolve("hosts"),
                "# a comment\n\n127.0.0.9 a.test B.test # c.test\n127.0.0.90 d.test\n127.0.0.9\te.test\n");

        assertThat(new ReverseNames(hosts, "dns://127.0.0.1:1").of(InetAddress.getByName("127.0.0.9")))
                .containsExactly("a.test", "b.test", "e.test");
    }

    @Test
    void findsAllPointerRecords() throws Exception {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            FutureTask<String> question = new FutureTask<>(() -> answerOnce(server, "first", "second"));
            DaemonThreads.start("dns", question);
            ReverseNames names = new ReverseNames(folder.resolve("none"), "dns://127.0.0.1:" + server.getLocalPort());

            assertThat(names.of(InetAddress.getByName("127.0.0.9"))).containsExactlyInAnyOrder("first", "second");
            assertThat(question.get(1, TimeUnit.MINUTES)).startsWith(".9.0.0.127.in-addr.arpa");
        }
    }

    /** Responds to one query with a PTR record for each label, and returns the question with dots for its lengths. */
    private static String answerOnce(DatagramSocket server, String... labels) throws IOException {
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        server.receive(query);
        ByteBuffer response = ByteBuffer.allocate(512).put(query.getData(), 0, query.getLength());
        response.putShort(2, (short) 0x8580).putShort(6, (short) labels.length);
        for (String label : labels) {
            response.putShort((short) (0xc000 | HEADER_BYTES))
                    .putShort((short) 12)
                    .putShort((short) 1)
                    .putInt(5);
            response.putShort((short) (label.length() + 2)).put((byte) label.length());
            response.put(label.getBytes(StandardCharsets.US_ASCII)).put((byte) 0);
        }
        server.send(new DatagramPacket(response.array(), response.position(), query.getSocketAddress()));
        return new String(query.getData(), HEADER_BYTES, query.getLength() - HEADER_BYTES, StandardCharsets.US_ASCII)
                .replaceAll("\\p{Cntrl}", ".");
    }
}
