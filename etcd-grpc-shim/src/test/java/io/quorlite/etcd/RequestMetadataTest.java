package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.server.ClientLimits;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limits on gRPC request metadata, such as the trace baggage that a Kubernetes API server forwards. */
@Timeout(120)
@RealTime
class RequestMetadataTest {
    private static final int MEMORY_BYTES = 5 << 20;
    private static final int FRAMES = 60; // of 16 KiB each
    private static final Metadata.Key<String> BAGGAGE = Metadata.Key.of("baggage", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir
    Path directory;

    private MemberStore store;
    private RunningServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        server = RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen("127.0.0.1", 0)
                        .clients(new ClientLimits(100, 100, MEMORY_BYTES, 1 << 20))
                        .build());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
        store.close();
    }

    private long put(int baggageBytes) {
        Metadata metadata = new Metadata();
        metadata.put(BAGGAGE, "x".repeat(baggageBytes));
        return KVGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                        .setKey(com.google.protobuf.ByteString.copyFromUtf8("k"))
                        .build())
                .getHeader()
                .getRevision();
    }

    @Test
    void acceptsMetadataUpToLimit() throws Exception {
        assertThat(put(9 << 10)).isEqualTo(2);
        assertThat(put((1 << 20) - 1024)).isEqualTo(3);
        awaitUnread(0); // the server may update its counter after the client has the response
    }

    @Test
    void rejectsOversizedMetadataWithClearError() {
        assertThat(put(1)).isEqualTo(2);

        assertThatThrownBy(() -> put(1 << 20))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: the request is too large: its metadata has 1048")
                .extracting(e -> ((StatusRuntimeException) e).getStatus().getCode())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(put(1)).isEqualTo(3);
    }

    /** Sends request headers that never end, until the server closes the connection. */
    @Test
    void unfinishedHeadersCountAgainstResponseMemoryLimit() throws Exception {
        byte[] frame = new byte[9 + (16 << 10)];
        try (Socket one = open();
                Socket other = open();
                Socket last = open()) {
            int sent = 0;
            for (Socket socket : new Socket[] {one, other}) {
                for (int i = 0; i < FRAMES; i++) { // each frame is charged at twice its size
                    socket.getOutputStream().write(continuation(frame));
                    sent += 2 * (16 << 10);
                }
            }
            awaitUnread(sent);

            assertThat(isClosedOver(last, frame)).isTrue();
            assertThat(server.unreadBytes()).isLessThanOrEqualTo(MEMORY_BYTES);
            assertThat(put(1)).as("others are served").isEqualTo(2);
        }
        awaitUnread(0);
    }

    private void awaitUnread(long bytes) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (server.unreadBytes() != bytes && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
        assertThat(server.unreadBytes()).isEqualTo(bytes);
    }

    /** Opens an HTTP/2 connection and starts a request whose headers are unfinished. */
    private Socket open() throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(60_000);
        OutputStream out = socket.getOutputStream();
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0}); // an empty SETTINGS frame
        out.write(new byte[] {0, 0, 1, 1, 0, 0, 0, 0, 1, (byte) 0x82}); // HEADERS of stream 1: ":method: GET"
        return socket;
    }

    /**
     * Sends as many CONTINUATION frames as the other connections, and returns whether the server closes this
     * connection.
     */
    private static boolean isClosedOver(Socket socket, byte[] frame) throws IOException {
        try {
            for (int i = 0; i < FRAMES; i++) {
                socket.getOutputStream().write(continuation(frame));
            }
            socket.getInputStream().readAllBytes();
            return true;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        } catch (SocketException closed) {
            return true;
        }
    }

    private static byte[] continuation(byte[] frame) {
        ByteBuffer.wrap(frame).putInt((16 << 10) << 8 | 9).put((byte) 0).putInt(1);
        return frame;
    }
}
