package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.util.collection.LongObjectHashMap;
import io.grpc.netty.shaded.io.netty.util.collection.LongObjectMap;
import io.quorlite.internal.raft.transport.PeerUnavailableException.Reason;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to a member after a successful handshake. Reads and writes frames, matches responses to calls, and
 * detects an unresponsive peer. Any thread may call {@link #call}, {@link #send}, {@link #reply} and {@link #close}.
 * Everything else runs on the channel's event loop, which owns all fields not marked otherwise.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class PeerConnection extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    /** The minimum delay between scans for timed-out calls. A call may fail this much after its deadline. */
    private static final long EXPIRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long PING = 0;

    /** The size up to which a response may be queued even if the send queue has reached its normal limit. */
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
    private final AtomicInteger outstandingCalls = new AtomicInteger(); // shared by all callers
    private volatile @Nullable String closeReason;
    private volatile boolean used;

    private final PeerKeepAlive keepAlive;
    private final LongObjectMap<PendingCall> pending = new LongObjectHashMap<>();
    private @Nullable Future<?> expiry;
    private long expiryNanos; // when the next scan for timed-out calls is due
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
        this.queue = new OutboundQueue(channel, config.outboundBytesMax(), this::written, this::neverWritten);
    }

    long memberId() {
        return memberId;
    }

    /** Returns the peer's certificate, or null without TLS. */
    @Nullable X509Certificate certificate() {
        return certificate;
    }

    /** Sends a request. The payload is serialised before this method returns. */
    void call(int kind, FrameBody body, long timeoutNanos, ReplyListener listener) {
        used = true;
        int frameBytes = Frame.HEADER_BYTES + body.bytes();
        if (frameBytes > config.frameBytesMax() || frameBytes < 0) {
            listener.failed(tooLarge(frameBytes));
            return;
        }
        if (outstandingCalls.incrementAndGet() > config.pendingCallsMax()) {
            outstandingCalls.decrementAndGet();
            listener.failed(overloaded("too many requests are awaiting a response from member "));
            return;
        }
        if (!queue.reserve(frameBytes)) {
            outstandingCalls.decrementAndGet();
            listener.failed(overloaded("the send queue is full for member "));
            return;
        }
        long requestId = nextRequestId.getAndIncrement();
        ByteBuf frame;
        try {
            frame = encode(kind, 0, requestId, body, frameBytes);
        } catch (RuntimeException e) {
            outstandingCalls.decrementAndGet();
            throw e;
        }
        queue.add(frame, new PendingCall(requestId, kind, System.nanoTime() + timeoutNanos, listener));
    }

    /** Sends a one-way message. Returns false if it was dropped. */
    boolean send(int kind, FrameBody body) {
        used = true;
        int frameBytes = Frame.HEADER_BYTES + body.bytes();
        if (frameBytes > config.frameBytesMax() || frameBytes < 0 || !queue.reserve(frameBytes)) {
            return false;
        }
        queue.add(encode(kind, Frame.ONE_WAY, 0, body, frameBytes), null);
        return true;
    }

    /**
     * Responds to a peer's request. A response that is too large or does not fit in the queue is replaced with an error
     * response. If not even a short response fits, the peer has stopped reading and the connection is closed.
     */
    void reply(int kind, int flags, long requestId, FrameBody body) {
        int frameBytes = Frame.HEADER_BYTES + body.bytes();
        if (frameBytes > config.frameBytesMax() || frameBytes < 0) {
            replyWithError(kind, requestId, "the response exceeds the maximum frame size");
        } else if (queue.reserve(frameBytes) || (frameBytes <= SHORT_REPLY_BYTES && queue.reserveShort(frameBytes))) {
            queue.add(encode(kind, flags, requestId, body, frameBytes), null);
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
        super.channelRead(ctx, message);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < Frame.LENGTH_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (length < Frame.HEADER_BYTES - Frame.LENGTH_BYTES || length > config.frameBytesMax() - Frame.LENGTH_BYTES) {
            in.skipBytes(in.readableBytes());
            close("the peer sent a frame with the invalid length " + length);
            return;
        }
        if (in.readableBytes() < Frame.LENGTH_BYTES + length) {
            return;
        }
        receivedBytes += Frame.LENGTH_BYTES + length;
        ByteBuf frame = in.skipBytes(Frame.LENGTH_BYTES).readSlice(length);
        if (channel.isActive()) {
            dispatch(frame.readUnsignedByte(), frame.readUnsignedByte(), frame.readLong(), frame);
        }
    }

    private void dispatch(int kind, int flags, long requestId, ByteBuf payload) {
        if ((flags & Frame.REPLY) != 0) {
            handleResponse(kind, flags, requestId, payload);
        } else if (kind == PeerKinds.CONTROL) {
            reply(kind, Frame.REPLY, requestId, FrameBody.of(new byte[0]));
        } else {
            sinks.accept(new InboundRequest(this, kind, requestId, (flags & Frame.ONE_WAY) != 0), kind, payload);
        }
    }

    private void handleResponse(int kind, int flags, long requestId, ByteBuf payload) {
        if (kind == PeerKinds.CONTROL) {
            if (pinged) {
                pinged = false;
                traffic.addRoundTrip(System.nanoTime() - pingedNanos);
            }
            return;
        }
        PendingCall call = pending.remove(requestId);
        if (call == null) {
            return; // the call has already timed out
        }
        outstandingCalls.decrementAndGet();
        if ((flags & Frame.FAILURE) != 0) {
            fail(call, failureOf(payload));
        } else {
            notifySafely(() -> call.listener().replied(payload));
        }
    }

    private PeerUnavailableException failureOf(ByteBuf payload) {
        int failure = payload.isReadable() ? payload.readUnsignedByte() : Frame.FAILURE_FAILED;
        String message = MemberIds.text(memberId) + ": " + payload.toString(StandardCharsets.UTF_8);
        return switch (failure) {
            case Frame.FAILURE_UNHANDLED -> new PeerUnavailableException(Reason.UNHANDLED, message);
            case Frame.FAILURE_OVERLOADED -> new PeerUnavailableException(Reason.OVERLOADED, message);
            default -> new PeerUnavailableException(Reason.FAILED, message);
        };
    }

    private void written(PendingCall call) {
        pending.put(call.requestId(), call);
        scheduleExpiry(call.deadlineNanos());
    }

    private void neverWritten(PendingCall call) {
        outstandingCalls.decrementAndGet();
        fail(
                call,
                new PeerUnavailableException(
                        Reason.NOT_CONNECTED,
                        "the connection to " + MemberIds.text(memberId) + " was closed before the request was sent"));
    }

    /**
     * Schedules a scan for timed-out calls at {@code deadlineNanos}, unless an earlier one is scheduled. One timer for
     * the earliest deadline avoids waking an idle member for calls that completed long ago.
     */
    private void scheduleExpiry(long deadlineNanos) {
        if (expiry != null) {
            if (expiryNanos - deadlineNanos <= 0) {
                return;
            }
            expiry.cancel(false);
        }
        long delayNanos = Math.max(EXPIRY_NANOS, deadlineNanos - System.nanoTime());
        expiryNanos = deadlineNanos;
        expiry = channel.eventLoop().schedule(this::expire, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void expire() {
        expiry = null;
        long now = System.nanoTime();
        long leftNanos = Long.MAX_VALUE;
        List<PendingCall> expired = new ArrayList<>();
        for (PendingCall call : pending.values()) {
            long left = call.deadlineNanos() - now;
            if (left <= 0) {
                expired.add(call);
            } else {
                leftNanos = Math.min(leftNanos, left);
            }
        }
        for (PendingCall call : expired) {
            pending.remove(call.requestId());
            outstandingCalls.decrementAndGet();
            fail(
                    call,
                    new PeerUnavailableException(
                            Reason.TIMEOUT,
                            "a request to member " + MemberIds.text(memberId) + " timed out (request kind "
                                    + call.kind() + ")"));
        }
        if (leftNanos != Long.MAX_VALUE) {
            scheduleExpiry(now + leftNanos);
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
                close("keep-alive timeout: no data was received from the peer");
                return;
            }
            case FINE -> {
                if (outbound && !pinged && ++ticksSincePing > TICKS_BETWEEN_PINGS) {
                    ping(); // to measure the round-trip time
                }
            }
        }
        reportTraffic();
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
        List<PendingCall> lost = new ArrayList<>(pending.values());
        pending.clear();
        if (expiry != null) {
            expiry.cancel(false); // the task would retain this connection until its deadline
            expiry = null;
        }
        // Notify the owner first, so that a caller that retries a failed call does not get this connection again.
        owner.closed(this, reason);
        for (PendingCall call : lost) {
            outstandingCalls.decrementAndGet();
            fail(
                    call,
                    new PeerUnavailableException(
                            Reason.CONNECTION_LOST,
                            "the connection to " + MemberIds.text(memberId) + " was lost before the response arrived"));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close(String.valueOf(cause.getMessage()));
    }

    private void fail(PendingCall call, PeerUnavailableException failure) {
        notifySafely(() -> call.listener().failed(failure));
    }

    /** Runs a listener callback. An exception from it must not affect other calls or the connection. */
    private static void notifySafely(Runnable notification) {
        try {
            notification.run();
        } catch (RuntimeException e) {
            LOG.error("the callback of a peer request failed", e);
        }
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
