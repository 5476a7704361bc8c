package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.AbstractChannel;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelMetadata;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.DefaultChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpStatusClass;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.HttpConversionUtil;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.net.SocketAddress;

/**
 * One HTTP/2 stream as a channel of HTTP/1.1 messages, so that the same handlers serve both versions. Netty's own
 * stream channels need a codec that gRPC does not use. A write completes when flow control has let it pass, and closing
 * the channel resets an unfinished stream. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the stream
final class HttpStream extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final ChannelHandlerContext connection;
    private final Http2ConnectionHandler http2;
    private final Http2Stream stream;
    private final boolean omitsBody;
    private volatile boolean open = true;
    private boolean writing;
    private boolean responded;

    HttpStream(ChannelHandlerContext connection, Http2ConnectionHandler http2, Http2Stream stream, boolean omitsBody) {
        super(connection.channel());
        this.connection = connection;
        this.http2 = http2;
        this.stream = stream;
        this.omitsBody = omitsBody;
        config.setAllocator(connection.alloc());
    }

    /** Passes a part of the request to the handlers, which release it. */
    void receive(HttpObject part) {
        if (open) {
            pipeline().fireChannelRead(part).fireChannelReadComplete();
        } else {
            ReferenceCountUtil.release(part);
        }
    }

    /** Closes the channel, but first lets the write that has ended the stream complete. */
    void streamClosed() {
        eventLoop().execute(() -> {
            if (!writing) {
                unsafe().close(voidPromise());
            }
        });
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) {
        if (writing || pending.current() == null) {
            return;
        }
        if (!stream.state().localSideOpen()) {
            unsafe().close(voidPromise());
            return;
        }
        ChannelFuture written = encode((HttpObject) pending.current());
        writing = true;
        // Continue in a new task, because the listener may run inside the flow controller.
        written.addListener(done -> eventLoop().execute(() -> {
            writing = false;
            if (open && done.isSuccess()) {
                pending.remove();
            }
            if (done.isSuccess() && stream.state() != Http2Stream.State.CLOSED) {
                unsafe().flush();
            } else {
                unsafe().close(voidPromise());
            }
        }));
        http2.flush(connection);
    }

    private ChannelFuture encode(HttpObject part) {
        if (part instanceof HttpResponse head) {
            ChannelFuture written = http2.encoder()
                    .writeHeaders(
                            connection,
                            stream.id(),
                            HttpConversionUtil.toHttp2Headers(head, false),
                            0,
                            false,
                            connection.newPromise());
            if (!(part instanceof HttpContent) || head.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
                return written;
            }
        }
        responded = part instanceof LastHttpContent;
        ByteBuf body = omitsBody
                ? Unpooled.EMPTY_BUFFER
                : ((HttpContent) part).content().retainedDuplicate();
        return http2.encoder().writeData(connection, stream.id(), body, 0, responded, connection.newPromise());
    }

    @Override
    protected void doClose() {
        open = false;
        if (stream.state() != Http2Stream.State.CLOSED) {
            Http2Error error = responded && !writing ? Http2Error.NO_ERROR : Http2Error.CANCEL;
            http2.resetStream(connection, stream.id(), error.code(), connection.newPromise());
            http2.flush(connection);
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBeginRead() {} // a stream has one request, whose size the handlers limit

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("an HTTP/2 stream cannot be bound");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("an HTTP/2 stream is already connected"));
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return parent().remoteAddress();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
