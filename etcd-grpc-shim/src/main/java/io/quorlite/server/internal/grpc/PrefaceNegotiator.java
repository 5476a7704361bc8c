package io.quorlite.server.internal.grpc;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.flow.ArrivingRequests;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import io.quorlite.server.internal.flow.MetadataMemoryHandler;
import io.quorlite.server.internal.flow.RequestMemory;
import io.quorlite.server.internal.flow.RequestPacer;
import io.quorlite.server.internal.flow.ResponseProgressHandler;
import io.quorlite.server.internal.grpc.ClientListener.Protocol;
import io.quorlite.server.internal.http.Http2Router;
import io.quorlite.server.internal.http.HttpBodyAggregator;
import io.quorlite.server.internal.http.HttpServerContext;
import io.quorlite.server.internal.loop.DedicatedLoops;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves gRPC and HTTP/1.1 on one port, as etcd does. A connection that starts with the HTTP/2 preface goes to gRPC,
 * which shares it with an {@link Http2Router}, and any other to the HTTP/1.1 handlers. It acts as gRPC's protocol
 * negotiator, and its handler removes itself once the protocol is known. A connection that starts with the JDBC
 * driver's preface moves to a dedicated event loop, and carries {@link Frames}. Thread-safe.
 */
final class PrefaceNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final byte[] PREFACE = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);
    private static final byte TLS_HANDSHAKE_RECORD = 0x16;

    private static final byte[] FRAMES = Frames.PREFACE.getBytes(StandardCharsets.US_ASCII);

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc = InternalProtocolNegotiators.serverPlaintext();
    private final HttpServerContext http;
    private final ClientListener listener;
    private final DedicatedLoops dedicated;
    private final Semaphore httpStreams;
    private final RequestPacer.Budget largeRequests;
    private final RequestMemory requestMemory;
    private final KeepAlive keepAlive;
    private final @Nullable ConnectionSecurity security;

    PrefaceNegotiator(
            HttpServerContext http,
            ClientListener listener,
            DedicatedLoops dedicated,
            Semaphore httpStreams,
            RequestPacer.Budget largeRequests,
            RequestMemory requestMemory,
            KeepAlive keepAlive) {
        this.keepAlive = keepAlive;
        this.requestMemory = requestMemory;
        this.httpStreams = httpStreams;
        this.largeRequests = largeRequests;
        this.dedicated = dedicated;
        this.http = http;
        this.listener = listener;
        this.security = listener.tls();
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
        return new Sniffer(grpcHandler);
    }

    @Override
    public void close() {
        grpc.close();
    }

    /**
     * Buffers a connection's first bytes, after TLS decryption, until they show whether the client speaks HTTP/2 or
     * HTTP/1.1. If that takes longer than the HTTP request timeout, the connection is closed.
     */
    private final class Sniffer extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler grpcHandler;
        private final ConnectionTimeout timeout = new ConnectionTimeout(HttpBodyAggregator.REQUEST_TIMEOUT);
        private ByteBuf first = Unpooled.EMPTY_BUFFER;
        private @Nullable ProtocolNegotiationEvent negotiation;
        private @Nullable SslHandler tls;
        private boolean rejected;
        private boolean moving;

        Sniffer(GrpcHttp2ConnectionHandler grpcHandler) {
            this.grpcHandler = grpcHandler;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            if (listener.local()) {
                ctx.channel().attr(CallOrigin.ROLE).set(CallerRole.LOCAL);
            }
            if (security != null && !listener.plaintext()) {
                addTls(ctx, security);
            }
            timeout.start(ctx);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (security != null && tls != null && event instanceof SslHandshakeCompletionEvent done) {
                rejected = !security.admit(ctx, tls, done);
                return; // later handlers do not need the event
            }
            if (event instanceof ProtocolNegotiationEvent started) {
                negotiation = started; // hold this event until the connection is known to be gRPC
            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (rejected) {
                ReferenceCountUtil.release(message);
                return;
            }
            ByteBuf bytes = (ByteBuf) message;
            if (security != null && tls == null && !first.isReadable() && beginsAsTls(bytes)) {
                addTls(ctx, security); // the listener accepts connections both with and without TLS
                ctx.pipeline().fireChannelRead(bytes);
                return;
            }
            // gRPC would keep appending to a composite buffer, and copy it to the heap at every other read.
            first = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), first, bytes);
            if (moving) {
                return;
            }
            if (beginsAs(FRAMES)) {
                if (first.readableBytes() >= FRAMES.length) {
                    first.skipBytes(FRAMES.length);
                    moving = true;
                    Runnable serve = () -> handOver(
                            ctx, Protocol.GRPC, after -> http.addFramesAfter(after, keepAlive.driverIdleMax()));
                    if (listener.protocols().contains(Protocol.GRPC)) {
                        dedicated.adopt(ctx.channel(), serve);
                    } else {
                        serve.run();
                    }
                }
            } else if (!beginsAs(PREFACE)) {
                handOver(ctx, listener.servesOnlySql() ? Protocol.SQL_WITH_TOKEN : Protocol.PROBES, this::addHttp);
            } else if (first.readableBytes() >= PREFACE.length) {
                handOver(ctx, Protocol.GRPC, this::addGrpc);
            }
        }

        private void addTls(ChannelHandlerContext ctx, ConnectionSecurity settings) {
            tls = settings.newHandler(ctx.alloc(), listener.protocols().contains(Protocol.GRPC));
            tls.setHandshakeTimeoutMillis(0); // Netty's ten seconds would reject a burst; this handler has a timeout
            ctx.pipeline().addBefore(ctx.name(), null, tls);
        }

        private static boolean beginsAsTls(ByteBuf bytes) {
            return bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE_RECORD;
        }

        /** Returns whether the bytes so far match the start of {@code preface}. */
        private boolean beginsAs(byte[] preface) {
            for (int i = 0; i < Math.min(first.readableBytes(), preface.length); i++) {
                if (first.getByte(first.readerIndex() + i) != preface[i]) {
                    return false;
                }
            }
            return true;
        }

        private void handOver(ChannelHandlerContext ctx, Protocol protocol, Consumer<ChannelHandlerContext> handlers) {
            if (!listener.protocols().contains(protocol)) {
                rejected = true;
                var unused = ctx.close();
                return;
            }
            ByteBuf bytes = first;
            first = Unpooled.EMPTY_BUFFER;
            handlers.accept(ctx);
            ctx.fireChannelRead(bytes);
            ctx.pipeline().remove(this);
        }

        private void addHttp(ChannelHandlerContext ctx) {
            http.addAfter(ctx, listener.servesOnlyProbes() || listener.servesOnlySql());
            if (tls == null) {
                String codec = ctx.pipeline().context(HttpServerCodec.class).name();
                ctx.pipeline().addAfter(codec, null, new HostFilter(listener.allowedHosts()));
            }
        }

        private void addHttpToStream(ChannelPipeline stream) {
            if (tls == null) {
                stream.addLast(new HostFilter(listener.allowedHosts()));
            }
            http.addToStream(stream);
        }

        private void addGrpc(ChannelHandlerContext ctx) {
            RequestPacer.install(grpcHandler, largeRequests);
            ArrivingRequests requests = ArrivingRequests.install(ctx.channel(), grpcHandler, requestMemory);
            if (listener.protocols().contains(Protocol.PROBES)) {
                Http2Router.install(
                        grpcHandler, httpStreams, http.responseMemory().reached(), this::addHttpToStream);
            }
            ClientConnection connection = ClientConnection.open(ctx.channel(), grpcHandler, http.responseMemory());
            ctx.pipeline()
                    .addAfter(ctx.name(), null, grpc.newHandler(grpcHandler))
                    .addAfter(ctx.name(), null, new MetadataMemoryHandler(connection, http.responseMemory()))
                    .addAfter(ctx.name(), null, new ResponseProgressHandler(connection));
            awaitSettings(ctx.pipeline().context(ResponseProgressHandler.class));
            if (negotiation == null) {
                throw new IllegalStateException("received data before gRPC started protocol negotiation");
            }
            ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                    negotiation,
                    InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                            .set(ClientConnection.KEY, connection)
                            .set(ArrivingRequests.KEY, requests)
                            .set(CallOrigin.KEY, CallOrigin.of(ctx.channel(), tls))
                            .build()));
        }

        /** Closes the connection unless the client completes the HTTP/2 preface within the request timeout. */
        private void awaitSettings(ChannelHandlerContext beforeGrpc) {
            ConnectionTimeout preface = new ConnectionTimeout(HttpBodyAggregator.REQUEST_TIMEOUT);
            preface.start(beforeGrpc);
            Http2ConnectionDecoder decoder = grpcHandler.decoder();
            decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
                @Override
                public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
                    preface.cancel();
                    super.onSettingsRead(ctx, settings);
                }
            });
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            timeout.cancel();
            first.release();
        }
    }
}
