package io.quorlite.node.internal.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.server.internal.grpc.EncodedMessages;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** One caller's connections to one port or socket. Each method returns the start of the response as text. */
final class PortClient implements AutoCloseable {
    /** The response if the port closes the connection, or does not speak the protocol. */
    static final String NO_RESPONSE = "(no response)";

    private static final int TIMEOUT_SECONDS = 60;

    private record Connection(Closeable socket, DataInputStream in, OutputStream out) {}

    private final SocketAddress address;
    private final SocketFactory sockets;
    private final String token;
    private final ManagedChannel channel;
    private @Nullable Connection connection;

    /**
     * @param trust null for plain text
     * @param token empty for none
     */
    PortClient(
            SocketAddress address,
            @Nullable TrustManager trust,
            @Nullable KeyManager identity,
            String token,
            EventLoopGroup epoll)
            throws IOException {
        this.address = address;
        this.token = token;
        this.sockets = trust == null
                ? SocketFactory.getDefault()
                : TlsContexts.create(identity, trust).getSocketFactory();
        NettyChannelBuilder builder = address instanceof UnixDomainSocketAddress unix
                ? NettyChannelBuilder.forAddress(
                                new DomainSocketAddress(unix.getPath().toFile()))
                        .channelType(EpollDomainSocketChannel.class)
                        .eventLoopGroup(epoll)
                        .overrideAuthority("localhost")
                : NettyChannelBuilder.forAddress(address).overrideAuthority("localhost");
        if (trust == null) {
            builder.usePlaintext();
        } else {
            SslContextBuilder tls = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .trustManager(trust);
            builder.sslContext((identity == null ? tls : tls.keyManager(identity)).build());
        }
        this.channel = builder.directExecutor().build();
    }

    /** Sends one gRPC message, and returns the first response or the status. */
    String grpc(String method, byte[] request) throws Exception {
        ClientCall<InputStream, InputStream> call = channel.newCall(
                MethodDescriptor.newBuilder(EncodedMessages.PASS_THROUGH, EncodedMessages.PASS_THROUGH)
                        .setFullMethodName(method)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        CompletableFuture<String> first = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(InputStream message) {
                        try {
                            first.complete("OK " + new String(message.readNBytes(256), ISO_8859_1));
                        } catch (IOException e) {
                            first.completeExceptionally(e);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        String text = String.valueOf(status.getDescription());
                        boolean transport = status.getCause() != null
                                || (status.getCode() == Status.Code.UNAVAILABLE && !text.startsWith("etcdserver"));
                        first.complete(transport ? NO_RESPONSE : status.getCode() + " " + text);
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(new ByteArrayInputStream(request));
        call.halfClose();
        try {
            return first.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } finally {
            call.cancel("the first response is enough", null);
        }
    }

    /** Sends an HTTP/1.1 request, and returns the status code and the body, or the first chunk of a stream. */
    String http(String method, String path, String body) throws IOException {
        try {
            return exchange(method + " " + path, "Content-Length: " + body.length() + "\r\n", body);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException closed) {
            disconnect();
            return NO_RESPONSE;
        }
    }

    /** Runs one statement over Hrana's WebSocket, and returns the first error or the result. */
    String webSocket(String path) throws IOException {
        try {
            String response = exchange(
                    "GET " + path,
                    "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: hrana2\r\n",
                    "");
            if (!response.startsWith("101")) {
                return response;
            }
            Connection open = connect();
            for (String message : List.of(
                    "{'type':'hello'}",
                    "{'type':'request','request_id':1,'request':{'type':'open_stream','stream_id':1}}",
                    "{'type':'request','request_id':2,'request':{'type':'execute','stream_id':1,'stmt':{'sql':'SELECT 1'}}}")) {
                byte[] text = message.replace('\'', '"').getBytes(ISO_8859_1);
                open.out.write(ByteBuffer.allocate(6 + text.length)
                        .put((byte) 0x81) // a whole text frame, with a mask of zeros
                        .put((byte) (0x80 | text.length))
                        .putInt(0)
                        .put(text)
                        .array());
                int length = open.in.readUnsignedShort() & 0x7F;
                response =
                        new String(open.in.readNBytes(length < 126 ? length : open.in.readUnsignedShort()), ISO_8859_1);
                if (response.contains("_error")) {
                    break;
                }
            }
            return response;
        } finally {
            disconnect();
        }
    }

    /** Sends the peer protocol's first message as member {@code from}, and returns whether the peer accepts it. */
    boolean peerHandshake(long clusterId, long from, long to) throws IOException {
        short accepted = 3;
        try {
            Connection open = connect();
            open.out.write(ByteBuffer.allocate(32)
                    .put("QLRP".getBytes(ISO_8859_1))
                    .putShort((short) 1)
                    .putShort(accepted)
                    .putLong(clusterId)
                    .putLong(from)
                    .putLong(to)
                    .array());
            return (short) open.in.readLong() == accepted;
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException closed) {
            return false;
        } finally {
            disconnect();
        }
    }

    private String exchange(String request, String headers, String body) throws IOException {
        Connection open = connect();
        String authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
        open.out.write((request + " HTTP/1.1\r\nHost: localhost\r\n" + authorization + headers + "\r\n" + body)
                .getBytes(ISO_8859_1));
        String status = line(open.in);
        if (!status.startsWith("HTTP/1.1 ")) {
            throw new EOFException("not HTTP");
        }
        int length = 0;
        boolean chunked = false;
        boolean closes = false;
        for (String line = line(open.in); !line.isEmpty(); line = line(open.in)) {
            String header = line.toLowerCase(Locale.ROOT);
            length = header.startsWith("content-length: ") ? Integer.parseInt(header.substring(16)) : length;
            chunked |= header.equals("transfer-encoding: chunked");
            closes |= header.equals("connection: close");
        }
        byte[] content = open.in.readNBytes(chunked ? Integer.parseInt(line(open.in), 16) : length);
        if (chunked || closes) {
            disconnect();
        }
        return status.substring(9, 13) + new String(content, 0, Math.min(content.length, 512), ISO_8859_1);
    }

    private static String line(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.readUnsignedByte(); c != '\n'; c = in.readUnsignedByte()) {
            line.append((char) c);
        }
        return line.toString().strip();
    }

    private Connection connect() throws IOException {
        if (connection != null) {
            return connection;
        }
        if (address instanceof InetSocketAddress tcp) {
            Socket socket = sockets.createSocket(tcp.getAddress(), tcp.getPort());
            socket.setSoTimeout(TIMEOUT_SECONDS * 1000);
            socket.setTcpNoDelay(true);
            connection = new Connection(socket, buffered(socket.getInputStream()), socket.getOutputStream());
        } else {
            SocketChannel socket = SocketChannel.open(address);
            connection =
                    new Connection(socket, buffered(Channels.newInputStream(socket)), Channels.newOutputStream(socket));
        }
        return connection;
    }

    private static DataInputStream buffered(InputStream in) {
        return new DataInputStream(new BufferedInputStream(in));
    }

    private void disconnect() throws IOException {
        Connection open = connection;
        connection = null;
        if (open != null) {
            open.socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        channel.shutdownNow();
        disconnect();
    }
}
