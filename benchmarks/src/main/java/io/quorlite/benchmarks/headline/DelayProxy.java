package io.quorlite.benchmarks.headline;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.quorlite.internal.support.EventLoops;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy on loopback that delays both directions. Like a real link, it carries many messages at once, so the delay
 * does not limit throughput. It uses epoll, because the timers of Java's selector are too coarse.
 */
final class DelayProxy implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final EventLoopGroup loop = EventLoops.start(1, "delay-proxy");
    private final int targetPort;
    private final Duration delay;

    DelayProxy(int targetPort, Duration delay) {
        this.targetPort = targetPort;
        this.delay = delay;
    }

    /** Starts to accept connections, and returns the proxy's port. */
    int listen() throws InterruptedException {
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        connect(client);
                    }
                })
                .bind(HOST, 0)
                .sync()
                .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void connect(Channel client) {
        ChannelFuture target = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .handler(new DelayedRelay(client))
                .connect(HOST, targetPort);
        client.pipeline().addLast(new DelayedRelay(target.channel()));
        var unused = target.addListener(connected -> {
            if (connected.isSuccess()) {
                client.config().setAutoRead(true);
            } else {
                var unusedClose = client.close();
            }
        });
    }

    @Override
    public void close() {
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Passes one channel's input, and its end, to the other channel after the delay. */
    private final class DelayedRelay extends ChannelInboundHandlerAdapter {
        private final Channel other;

        DelayedRelay(Channel other) {
            this.other = other;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            later(() -> {
                var unused = other.writeAndFlush(bytes);
            });
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            other.config().setAutoRead(context.channel().isWritable());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            later(() -> {
                var unused = other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close(); // a killed node resets its connections
        }

        private void later(Runnable action) {
            var unused = loop.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
