package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.quorlite.internal.raft.transport.PeerUnavailableException.Reason;
import io.quorlite.internal.support.Loggers;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection to a member after a successful handshake. Reads and writes frames, matches responses to calls, and
 * detects an unresponsive peer. Any thread may call {@link #call}, {@link #send}, {@link #reply} and {@link #close}.
 * Everything else runs on the channel's event loop, which owns all fields not marked otherwise.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class PeerConnection extends ByteToMessageDecoder {
    private static final Logger LOG = Loggers.getLogger(PeerConnection.class);

    /** The reason for closing a connection on which the peer has stopped responding. */
    static final String TIMED_OUT = "keep-alive timeout: no data was received from the peer";

    private static final long PING = 0;

    /** The size up to which a response is urgent, and may be queued even if the send queue is full. */
    private static final int SHORT_REPLY_BYTES = 1 << 10;

    private static final int SILENT_TICKS_OUTBOUND = 3;
    private static final int SILENT_TICKS_INBOUND = 6;

    /**
     * The number of keep-alive checks without a request after which an idle connection is closed, unless its owner
     * wants it kept open.
     */
    private static final int UNUSED_TICKS = 300;

    /**
     * The number of keep-alive checks (about five seconds) between pings to a peer that is sending data anyway. These
     * pings only measure the round-trip time.
     */
    private static final int TICKS_BETWEEN_PINGS = 10;

    /** The owner of a connection, which is notified on the event loop when the connection closes. */
    interface Owner {
        void closed(PeerConnection connection, String reason);

        /** Returns whether to keep the connection open even if it is unused. */
        boolean kept();
    }

    private final long memberId;
    private final boolean outbound;
    private final Channel channel;
    private final PeerTransportConfig config;
    private final RequestSinks sinks;
    private final Owner owner;
    private final PeerTraffic traffic;
    private final OutboundQueue queue;
    private final @Nullable X509Certificate certificate;
    private final AtomicLong nextRequestId = new AtomicLong(1); // shared by all callers
    private final PendingCalls calls;
    private volatile @Nullable String closeReason;
    private volatile boolean used;
    private volatile long receivedNanos = System.nanoTime();

    private final PeerKeepAlive keepAlive;
    private final SendWindow window = new SendWindow();
    private @Nullable ByteBuf assembly; // the fragments of the frame that is being received
    private long fragmentNanos; // when the last fragment arrived
    private int unusedTicks;
    private int ticksSincePing = TICKS_BETWEEN_PINGS;
    private long pingedNanos;
    private boolean pinged;
    private long receivedBytes;
    private long reportedReceivedBytes;
    private long reportedSentBytes;

    PeerConnection(
            long memberId,
            boolean outbound,
            Channel channel,
            PeerTransportConfig config,
            RequestSinks sinks,
            Owner owner,
            PeerTraffic traffic) {
        this.memberId = memberId;
        this.outbound = outbound;
        this.channel = channel;
        this.config = config;
        this.sinks = sinks;
        this.owner = owner;
        this.traffic = traffic;
        this.certificate = PeerTls.certificate(channel.pipeline());
        this.keepAlive = new PeerKeepAlive(channel, outbound, outbound ? SILENT_TICKS_OUTBOUND : SILENT_TICKS_INBOUND);
        this.calls = new PendingCalls(memberId, channel.eventLoop(), config.pendingCallsMax());
        this.queue = new OutboundQueue(channel, config.outboundBytesMax(), calls, window);
    }

    long memberId() {
        return memberId;
    }

    /** Returns the peer's certificate, or null without TLS. */
    @Nullable X509Certificate certificate() {
        return certificate;
    }

    /** Returns the time since the peer last sent data, in milliseconds. May be called from any thread. */
    long silentMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - receivedNanos);
    }

    /** Sends a request. The payload is serialised before this method returns. */
    void call(int kind, FrameBody body, long timeoutNanos, ReplyListener listener) {
        used = true;
        int frameBytes = Frame.HEADER_BYTES + body.bytes();
        if (frameBytes > config.frameBytesMax() || frameBytes < 0) {
            listener.failed(tooLarge(frameBytes));
            return;
        }
        if (!calls.reserve()) {
            listener.failed(overloaded("too many requests are awaiting a response from member "));
            return;
        }
        boolean urgent = PeerKinds.isUrgent(kind) || body.isUrgent();
        if (!reserve(frameBytes, urgent)) {
            calls.release();
            listener.failed(overloaded("the send queue is full for member "));
            return;
        }
        long requestId = nextRequestId.getAndIncrement();
        ByteBuf frame;
        try {
            frame = encode(kind, listener.infersSuccess() ? Frame.SUCCESS_IMPLIED : 0, requestId, body, frameBytes);
        } catch (RuntimeException e) {
            calls.release();
            throw e;
        }
        queue.add(frame, urgent, new PendingCall(requestId, kind, timeoutNanos, listener));
    }

    private boolean reserve(int frameBytes, boolean urgent) {
        return urgent ? queue.reserveShort(frameBytes) : queue.reserve(frameBytes);
    }

    /** Sends a one-way message. Returns false if it was dropped. */
    boolean send(int kind, FrameBody body) {
        used = true;
        int frameBytes = Frame.HEADER_BYTES + body.bytes();
        boolean urgent = PeerKinds.isUrgent(kind) || body.isUrgent();
        if (frameBytes > config.frameBytesMax() || frameBytes < 0 || !reserve(frameBytes, urgent)) {
            return false;
        }
        queue.add(encode(kind, Frame.ONE_WAY, 0, body, frameBytes), urgent, null);
        return true;
    }

    /**
     * Responds to a peer's request. A response that is too large or does not fit in the queue is replaced with an error
     * response. If not even a short response fits, the peer has stopped reading and the connection is closed.
     */
    void reply(int kind, int flags, long requestId, FrameBody body) {
        int frameBytes = Frame.HEADER_BYTES + body.bytes();
        boolean urgent = frameBytes <= SHORT_REPLY_BYTES || PeerKinds.isUrgent(kind);
        if (frameBytes > config.frameBytesMax() || frameBytes < 0) {
            replyWithError(kind, requestId, "the response exceeds the maximum frame size");
        } else if (reserve(frameBytes, urgent)) {
            queue.add(encode(kind, flags, requestId, body, frameBytes), urgent, null);
        } else if (frameBytes > SHORT_REPLY_BYTES) {
            replyWithError(kind, requestId, "the response was dropped because the send queue is full");
        } else {
            close("the peer has stopped reading responses");
        }
    }

    private void replyWithError(int kind, long requestId, String why) {
        reply(kind, Frame.REPLY | Frame.FAILURE, requestId, FrameBody.failure(Frame.FAILURE_FAILED, why));
    }

    /** Closes the connection. Only the first reason is reported. */
    void close(String reason) {
        if (closeReason == null) {
            closeReason = reason;
        }
        channel.close();
    }

    private ByteBuf encode(int kind, int flags, long requestId, FrameBody body, int frameBytes) {
        ByteBuf frame = Frame.allocate(channel.alloc(), kind, flags, requestId, body.bytes());
        boolean complete = false;
        try {
            body.write(frame);
            complete = frame.readableBytes() == frameBytes;
        } finally {
            if (!complete) {
                frame.release();
                queue.release(frameBytes);
            }
        }
        if (!complete) {
            throw new IllegalStateException(
                    "the encoded size of a message of kind " + kind + " differs from its declared size");
        }
        return frame;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        scheduleTick();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        keepAlive.received();
        receivedNanos = System.nanoTime();
        super.channelRead(ctx, message);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < Frame.LENGTH_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (!Frame.isValidLength(length, config.frameBytesMax())) {
            in.skipBytes(in.readableBytes());
            close("the peer sent a frame with the invalid length " + length);
            return;
        }
        if (in.readableBytes() < Frame.LENGTH_BYTES + length) {
            return;
        }
        ByteBuf frame = in.readSlice(Frame.LENGTH_BYTES + length);
        if (!channel.isActive()) {
            return;
        }
        if ((Frame.flags(frame) & Frame.FRAGMENT) != 0) {
            assemble(frame.skipBytes(Frame.HEADER_BYTES));
        } else {
            dispatch(frame);
        }
    }

    /** Adds a fragment to the frame that is being received, and dispatches that frame once it is complete. */
    private void assemble(ByteBuf fragment) {
        ByteBuf frame = assembly;
        if (frame == null) {
            int length = fragment.readableBytes() < Frame.HEADER_BYTES ? 0 : fragment.getInt(fragment.readerIndex());
            if (!Frame.isValidLength(length, config.frameBytesMax())) {
                close("the peer sent a fragment of a frame with the invalid length " + length);
                return;
            }
            frame = channel.alloc().ioBuffer(Frame.LENGTH_BYTES + length, Frame.LENGTH_BYTES + length);
            assembly = frame;
        } else if ((Frame.flags(frame) & Frame.REPLY) != 0) {
            calls.pause(receivedNanos - fragmentNanos);
        }
        fragmentNanos = receivedNanos;
        traffic.transferred(fragmentNanos);
        if (fragment.readableBytes() > frame.writableBytes()) {
            close("the peer sent a fragment that extends beyond its frame");
        } else if (!frame.writeBytes(fragment).isWritable()) {
            assembly = null;
            try {
                dispatch(frame);
            } finally {
                frame.release();
            }
        }
    }

    private void dispatch(ByteBuf frame) {
        receivedBytes += frame.readableBytes();
        frame.skipBytes(Frame.LENGTH_BYTES);
        dispatch(frame.readUnsignedByte(), frame.readUnsignedByte(), frame.readLong(), frame);
    }

    private void dispatch(int kind, int flags, long requestId, ByteBuf payload) {
        if ((flags & Frame.REPLY) != 0) {
            handleResponse(kind, flags, requestId, payload);
        } else if (kind == PeerKinds.CONTROL) {
            reply(kind, Frame.REPLY, requestId, FrameBody.of(new byte[0]));
        } else {
            sinks.accept(new InboundRequest(this, kind, requestId, flags), kind, payload);
        }
    }

    private void handleResponse(int kind, int flags, long requestId, ByteBuf payload) {
        if (kind != PeerKinds.CONTROL) {
            PendingCall call = calls.complete(requestId, (flags & Frame.FAILURE) != 0, payload);
            window.received(call == null ? 0 : call.position);
        } else if (requestId != PING) {
            window.echoed(requestId, System.nanoTime());
            traffic.transferred(receivedNanos);
        } else if (pinged) {
            pinged = false;
            long nanos = System.nanoTime() - pingedNanos;
            traffic.addRoundTrip(nanos);
            window.roundTrip(nanos);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        super.channelReadComplete(ctx);
        if (queue.isBacklogged()) {
            queue.drain(); // a response may have freed space in the send window
        }
    }

    private void scheduleTick() {
        // The dialing side sends the pings, so an inbound connection only has to detect a long silence.
        long millis = outbound
                ? Math.max(1, config.silenceTimeoutMillis() / (SILENT_TICKS_OUTBOUND + 1))
                : 2L * config.silenceTimeoutMillis();
        channel.eventLoop().schedule(this::tick, millis, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        if (!channel.isActive()) {
            return;
        }
        switch (keepAlive.tick(queue.flushedBytes())) {
            case ASK -> ping();
            case GONE -> {
                close(TIMED_OUT);
                return;
            }
            case FINE -> {
                if (outbound && !pinged && ++ticksSincePing > TICKS_BETWEEN_PINGS) {
                    ping(); // to measure the round-trip time
                }
            }
        }
        reportTraffic();
        queue.dropObsolete();
        unusedTicks = used || owner.kept() ? 0 : unusedTicks + 1;
        used = false;
        if (unusedTicks > UNUSED_TICKS) {
            close("the connection was idle");
            return;
        }
        scheduleTick();
    }

    private void reportTraffic() {
        traffic.addBytes(queue.flushedBytes() - reportedSentBytes, receivedBytes - reportedReceivedBytes);
        reportedSentBytes = queue.flushedBytes();
        reportedReceivedBytes = receivedBytes;
    }

    private void ping() {
        ticksSincePing = 0;
        if (!pinged) {
            pinged = true;
            pingedNanos = System.nanoTime();
        }
        // Pings bypass the limited queue, because at most two are outstanding.
        channel.writeAndFlush(Frame.allocate(channel.alloc(), PeerKinds.CONTROL, 0, PING, 0));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        reportTraffic();
        String reason = closeReason == null ? "the peer closed the connection" : closeReason;
        // Notify the owner first, so that a caller that retries a failed call does not get this connection again.
        owner.closed(this, reason);
        calls.connectionLost();
        queue.drain();
        if (assembly != null) {
            assembly.release();
            assembly = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close(String.valueOf(cause.getMessage()));
    }

    private PeerUnavailableException tooLarge(int frameBytes) {
        return new PeerUnavailableException(
                Reason.TOO_LARGE,
                "a frame of " + frameBytes + " bytes exceeds the limit of " + config.frameBytesMax() + " bytes");
    }

    private PeerUnavailableException overloaded(String what) {
        return new PeerUnavailableException(Reason.OVERLOADED, what + MemberIds.text(memberId));
    }
}
