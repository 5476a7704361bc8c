package io.quorlite.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class TcpProxyTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** The response is larger than the sockets' buffers, and the server closes its connection right after sending. */
    @Test
    void relaysAllBytesInOrderBeforeClosing() throws Exception {
        byte[] response = new byte[16 << 20];
        new Random(1).nextBytes(response);
        try (ServerSocket server = listen();
                TcpProxy proxy = TcpProxy.delaying(server.getLocalPort(), Duration.ofMillis(2));
                Socket client = connect(proxy)) {
            FutureTask<byte[]> received = new FutureTask<>(client.getInputStream()::readAllBytes);
            new Thread(received).start();
            client.getOutputStream().write(7);
            try (Socket accepted = server.accept()) {
                accepted.setSoTimeout(TIMEOUT_MILLIS);
                assertThat(accepted.getInputStream().read()).isEqualTo(7);
                accepted.getOutputStream().write(response);
            }

            assertThat(received.get()).isEqualTo(response);
        }
    }

    @Test
    void holdsBytesBackInBothDirections() throws Exception {
        try (ServerSocket server = listen();
                TcpProxy proxy = TcpProxy.delaying(server.getLocalPort(), Duration.ofDays(1));
                Socket client = connect(proxy);
                Socket accepted = server.accept()) {
            client.getOutputStream().write(1);
            accepted.getOutputStream().write(2);

            for (Socket end : new Socket[] {client, accepted}) {
                end.setSoTimeout(200);
                assertThatThrownBy(() -> end.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    @Test
    void closesClientIfTargetIsDown() throws Exception {
        try (TcpProxy proxy = TcpProxy.delaying(FreePorts.drawOne(), Duration.ofMillis(2));
                Socket client = connect(proxy)) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        server.setSoTimeout(TIMEOUT_MILLIS);
        return server;
    }

    private static Socket connect(TcpProxy proxy) throws IOException, InterruptedException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
        client.setSoTimeout(TIMEOUT_MILLIS);
        return client;
    }
}
