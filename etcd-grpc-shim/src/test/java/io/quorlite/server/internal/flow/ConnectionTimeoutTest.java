package io.quorlite.server.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionTimeoutTest {
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
    private static final long NO_TASK = -1;

    private final EmbeddedChannel connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final ChannelHandlerContext ctx = connection.pipeline().firstContext();
    private final ConnectionTimeout timeout = new ConnectionTimeout(TEN_SECONDS);

    @BeforeEach
    void freezeTime() {
        connection.freezeTime();
    }

    @Test
    void startDoesNotExtendARunningTimer() {
        timeout.start(ctx);
        assertThat(isOpenAfter(9)).isTrue();

        timeout.start(ctx);
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void restartGivesTheFullTimeout() {
        timeout.start(ctx);
        assertThat(isOpenAfter(9)).isTrue();

        timeout.restart(ctx);
        assertThat(isOpenAfter(9)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void closesOnlyIfAWriteStaysUnread() {
        ChannelPromise write = connection.newPromise();
        ConnectionTimeout.limit(ctx, write, TEN_SECONDS);
        write.trySuccess();
        assertThat(isOpenAfter(60)).isTrue();

        ConnectionTimeout.limit(ctx, connection.newPromise(), TEN_SECONDS);
        assertThat(isOpenAfter(10)).isFalse();
    }

    @Test
    void leavesNoTaskForAClosedConnection() {
        timeout.start(ctx);
        var unused = ctx.close(); // EmbeddedChannel.close would cancel all tasks itself
        assertThat(connection.runScheduledPendingTasks()).isEqualTo(NO_TASK);

        timeout.start(ctx);
        assertThat(connection.runScheduledPendingTasks()).isEqualTo(NO_TASK);
    }

    private boolean isOpenAfter(int seconds) {
        connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
        connection.runScheduledPendingTasks();
        return connection.isOpen();
    }
}
