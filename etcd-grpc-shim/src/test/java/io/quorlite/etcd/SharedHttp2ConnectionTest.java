package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2DataFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2HeadersFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamFrame;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.server.ClientLimits;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends gRPC calls, JSON and health checks over one HTTP/2 connection, as a reverse proxy does. */
@Timeout(120)
@RealTime
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the stream
class SharedHttp2ConnectionTest {
    private static final int CONNECTIONS_MAX = 4;
    private static final String WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";

    private final EventLoopGroup loop = EventLoops.start(1, "proxy");
    private MemberStore store;
    private RunningServer server;
    private Channel connection;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        server = RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen("127.0.0.1", 0)
                        .clients(new ClientLimits(CONNECTIONS_MAX, 100, 32 << 20, 8 << 20))
                        .build());
        connection = new Bootstrap()
                .group(loop)
                .channel(EventLoops.clientChannel())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        Http2FrameCodecBuilder.forClient()
                                                .gracefulShutdownTimeoutMillis(0)
                                                .build(),
                                        new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                    }
                })
                .connect("127.0.0.1", server.port())
                .sync()
                .channel();
    }

    @AfterEach
    void stop() throws Exception {
        try {
            connection.close().sync();
            await(() -> server.unreadBytes() == 0);
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            server.stop();
            store.close();
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        Polling.await("the server", condition::getAsBoolean);
    }

    /** Collects the headers, body and trailers of a response as text. */
    private static final class Received extends SimpleChannelInboundHandler<Http2StreamFrame> {
        private final StringBuilder text = new StringBuilder();

        @Override
        protected synchronized void channelRead0(ChannelHandlerContext ctx, Http2StreamFrame frame) {
            if (frame instanceof Http2HeadersFrame head) {
                text.append(head.headers());
            } else if (frame instanceof Http2DataFrame data) {
                text.append(data.content().toString(StandardCharsets.ISO_8859_1));
            }
        }

        synchronized String text() {
            return text.toString();
        }
    }

    private record Exchange(Channel stream, Received received) {
        String response() throws InterruptedException {
            stream.closeFuture().sync();
            return received.text();
        }

        void await(String text) throws InterruptedException {
            SharedHttp2ConnectionTest.await(() -> received.text().contains(text));
        }
    }

    private Exchange open(String method, String path, String... headers) throws Exception {
        Received received = new Received();
        Channel stream = new Http2StreamChannelBootstrap(connection)
                .handler(received)
                .open()
                .get();
        Http2Headers head = new DefaultHttp2Headers()
                .scheme("http")
                .authority("localhost")
                .method(method)
                .path(path);
        for (int i = 0; i < headers.length; i += 2) {
            head.add(headers[i], headers[i + 1]);
        }
        stream.writeAndFlush(new DefaultHttp2HeadersFrame(head, !method.equals("POST")));
        return new Exchange(stream, received);
    }

    private static Exchange send(Exchange exchange, String body, boolean end) {
        exchange.stream.writeAndFlush(
                new DefaultHttp2DataFrame(Unpooled.copiedBuffer(body, StandardCharsets.ISO_8859_1), end));
        return exchange;
    }

    private Exchange post(String path, String body, String... headers) throws Exception {
        return send(open("POST", path, headers), body, true);
    }

    private Exchange grpc(String method) throws Exception {
        return open("POST", "/etcdserverpb.KV/" + method, "content-type", "application/grpc", "te", "trailers");
    }

    @Test
    void routesEachRequestByItsContentType() throws Exception {
        String value = "QUFB".repeat(100_000); // several flow control windows
        Exchange watch = post("/v3/watch", WATCH);
        watch.await("created");

        assertThat(post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}", "expect", "100-continue")
                        .response())
                .contains(":status: 100", ":status: 200");
        assertThat(send(grpc("Range"), "\0\0\0\0\3\n\1a", true).response()).contains("AAAAAA", "grpc-status: 0");
        assertThat(post("/v3/kv/range", "{\"key\":\"YQ==\"}").response()).contains(value);
        assertThat(open("GET", "/health").response()).contains(":status: 200", "\"health\":\"true\"");
        assertThat(open("HEAD", "/nothing").response()).contains(":status: 404").doesNotContain("not found");
        watch.await(value);
    }

    @Test
    void rejectedRequestsLeaveTheConnectionOpen() throws Exception {
        post("/v3/kv/put", " ".repeat(5 << 20)).await(":status: 413");
        assertThat(open("GET", "/health", "x-long", "x".repeat(40_000)).response())
                .contains(":status: 400");
        assertThat(post("/v3/kv/put", "{}", "origin", "http://other.test").response())
                .contains(":status: 403");

        assertThat(open("GET", "/version").response()).contains(":status: 200");
    }

    @Test
    void limitsOpenRequestsAndReleasesCancelledOnes() throws Exception {
        List<Exchange> watches = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            watches.add(post("/v3/watch", WATCH));
            watches.get(i).await("created");
        }
        assertThat(open("GET", "/version").response()).isEmpty();

        watches.get(0).stream.close().sync();

        assertThat(open("GET", "/version").response()).contains(":status: 200");
        await(() -> store.counts().watches().watchers() == CONNECTIONS_MAX - 1);
    }

    @Test
    void largeWritesThatNeverArriveDoNotBlockOthers() throws Exception {
        for (int i = 0; i < 4; i++) {
            send(grpc("Put"), "\0\0\20\0\0", false); // announces 1 MiB
        }
        ByteString put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setValue(ByteString.copyFrom(new byte[200_000]))
                .build()
                .toByteString();
        ByteString prefix = ByteString.copyFrom(ByteBuffer.allocate(5).putInt(1, put.size()));

        assertThat(send(grpc("Put"), prefix.concat(put).toString(StandardCharsets.ISO_8859_1), true)
                        .response())
                .contains("grpc-status: 0");
    }
}
