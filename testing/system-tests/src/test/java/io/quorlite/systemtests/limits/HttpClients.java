package io.quorlite.systemtests.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorlite.common.internal.Pem;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** HTTP/1.1 clients that can pipeline requests and leave the responses unread. */
record HttpClients(Callable<Connection> connector) {
    /** The time without progress after which a client takes it that the node has stopped reading. */
    private static final int STALL_MILLIS = 2_000;

    private static final int POLL_MILLIS = 200;
    private static final int BATCH_BYTES = 32 << 10;
    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)\ncontent-length: *(\\d+)");

    record Connection(InputStream in, OutputStream out, Closeable socket) {}

    /** Returns clients of a TCP port or a Unix socket, without TLS. */
    static HttpClients plain(SocketAddress address) {
        return new HttpClients(() -> {
            SocketChannel socket = SocketChannel.open(address);
            return new Connection(Channels.newInputStream(socket), Channels.newOutputStream(socket), socket);
        });
    }

    /** Returns TLS clients that have no certificate. */
    static HttpClients anonymous(InetSocketAddress address, Path ca) throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", Pem.certificates(Files.readString(ca)).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return new HttpClients(() -> {
            Socket socket = new Socket(address.getAddress(), address.getPort());
            Socket tls =
                    context.getSocketFactory().createSocket(socket, address.getHostString(), address.getPort(), true);
            return new Connection(tls.getInputStream(), tls.getOutputStream(), socket);
        });
    }

    static String request(String method, String target, String body) {
        return method + " " + target + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /**
     * Returns a client that sends {@code request} up to {@code times} times, for as long as the node takes the bytes.
     *
     * @param reads whether the client reads each response before it sends the next request
     */
    SmallNode.Client sending(String request, int times, boolean reads) {
        int perBatch = reads ? 1 : Math.max(1, Math.min(times, BATCH_BYTES / request.length()));
        byte[] batch = request.repeat(perBatch).getBytes(US_ASCII);
        return number -> {
            Connection connection = connector.call();
            AtomicLong sent = new AtomicLong();
            // A blocking write has no timeout, so it runs on a thread that ends when the socket closes.
            Thread writer = new Thread(() -> {
                try {
                    DataInputStream in = new DataInputStream(new BufferedInputStream(connection.in));
                    for (int i = 0; i < times; i += perBatch) {
                        for (int at = 0; at < batch.length; at += BATCH_BYTES) {
                            connection.out.write(batch, at, Math.min(BATCH_BYTES, batch.length - at));
                            sent.incrementAndGet();
                        }
                        if (reads) {
                            skipResponse(in);
                        }
                    }
                } catch (IOException e) {
                    // The node has closed the connection.
                }
            });
            writer.setDaemon(true);
            writer.start();
            // A node needs seconds for the small requests in a socket's buffer.
            int stallMillis = reads || perBatch > 100 ? 10 * STALL_MILLIS : STALL_MILLIS;
            for (int idleMillis = 0; writer.isAlive() && idleMillis < stallMillis; ) {
                long before = sent.get();
                writer.join(POLL_MILLIS);
                idleMillis = before > 0 && sent.get() == before ? idleMillis + POLL_MILLIS : 0;
            }
            return connection.socket;
        };
    }

    /** Reads the head of a response, and its body unless that is a stream without a length. */
    private static void skipResponse(DataInputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            head.append((char) in.readUnsignedByte());
        }
        Matcher length = CONTENT_LENGTH.matcher(head);
        in.skipNBytes(length.find() ? Long.parseLong(length.group(1)) : 0);
    }
}
