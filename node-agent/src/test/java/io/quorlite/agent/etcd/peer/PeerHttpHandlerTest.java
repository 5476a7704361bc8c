package io.quorlite.agent.etcd.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerHttpHandlerTest {
    private final PeerRoutes routes = new PeerRoutes();
    private final Queue<ChannelPromise> unread = new ArrayDeque<>();
    private final EmbeddedChannel connection = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ReferenceCountUtil.release(message);
            unread.add(promise);
        }
    });

    @BeforeEach
    void install() {
        connection.freezeTime();
        PeerHttpHandler.install(connection.pipeline().firstContext(), routes, Runnable::run);
    }

    @Test
    void closesAConnectionThatSendsNoCompleteRequest() {
        assertThat(isOpenAfter(29)).isTrue();
        send("GET /");
        assertThat(isOpenAfter(2)).isFalse();
    }

    @Test
    void closesADownloadOnlyAfterItStalls(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("db"), new byte[512 << 10]);
        routes.put("/db", () -> PeerRoutes.Reply.of(file));

        assertThat(isOpenAfter(29)).isTrue();
        send("GET /db HTTP/1.1\r\n\r\n");
        unread.remove().trySuccess(); // the head
        for (int chunk = 0; chunk < 4; chunk++) {
            assertThat(isOpenAfter(29)).isTrue();
            unread.remove().trySuccess();
        }

        assertThat(isOpenAfter(31)).isFalse();
    }

    private void send(String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    private boolean isOpenAfter(int seconds) {
        connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
        connection.runPendingTasks();
        return connection.isOpen();
    }
}
