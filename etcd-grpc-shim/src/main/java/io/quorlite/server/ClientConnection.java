package io.quorlite.server;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client connection and the accounting of its unread responses. Thread-safe. */
public final class ClientConnection {
    static final Attributes.Key<ClientConnection> KEY = Attributes.Key.create("client-connection");

    /** The number of consecutive checks without progress after which a client counts as stalled. */
    static final int STALLED_CHECKS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

    /** The stream ID used for every call on an HTTP/1.1 connection, which serves one call at a time. */
    static final int ONLY_STREAM = 0;

    /**
     * The size from which a response is checked for stalls individually, because a client may keep reading other
     * streams but never this one.
     */
    private static final int LARGE_BYTES = 64 << 10;

    private final Channel channel;
    private final @Nullable GrpcHttp2ConnectionHandler http2;
    private final ResponseMemoryLimiter all;
    private final AtomicLong unread = new AtomicLong();
    /**
     * The calls with a large response that was sent since the last check or was still unread at that check, by stream
     * ID.
     */
    private final Map<Integer, Unread> large = new ConcurrentHashMap<>(1);

    private volatile boolean taken;
    private int stalledChecks; // checks without progress; used only by the checking thread

    private ClientConnection(Channel channel, @Nullable GrpcHttp2ConnectionHandler http2, ResponseMemoryLimiter all) {
        this.channel = channel;
        this.http2 = http2;
        this.all = all;
    }

    /**
     * Creates a connection and registers it with {@code all} until its channel closes.
     *
     * @param http2 null for an HTTP/1.1 connection
     */
    static ClientConnection open(
            Channel channel, @Nullable GrpcHttp2ConnectionHandler http2, ResponseMemoryLimiter all) {
        ClientConnection connection = new ClientConnection(channel, http2, all);
        all.add(connection);
        var unused = channel.closeFuture().addListener(closed -> all.remove(connection));
        return connection;
    }

    /** Returns the event loop that serves {@code call}, or a direct executor if the call has no client connection. */
    public static Executor loopOf(ServerCall<?, ?> call) {
        ClientConnection connection = call.getAttributes().get(KEY);
        return connection == null ? Runnable::run : connection.channel.eventLoop();
    }

    /**
     * Starts the accounting for a new call. Must be called on the event loop when the call starts, because it takes the
     * client's newest stream as the call's stream.
     */
    Unread begin() {
        return new Unread(
                this, http2 == null ? ONLY_STREAM : http2.connection().remote().lastStreamCreated());
    }

    /** The response bytes of one call that the client has not read yet. */
    static final class Unread {
        private static final long ENDED = -1;

        private final ClientConnection connection;
        private final int stream;
        private final AtomicLong bytes = new AtomicLong();
        private volatile boolean progressed;
        private int stalledChecks; // used only by the checking thread

        private Unread(ClientConnection connection, int stream) {
            this.connection = connection;
            this.stream = stream;
        }

        void sent(long more) {
            long now;
            do {
                now = bytes.get();
                if (now == ENDED) {
                    return; // the call has ended, so gRPC drops the message
                }
            } while (!bytes.compareAndSet(now, now + more));
            connection.sent(more);
            if (more >= LARGE_BYTES) {
                connection.large.put(stream, this);
            }
        }

        /** Records that the client has read everything sent so far. */
        void markRead() {
            long now = bytes.get();
            if (now > 0 && bytes.compareAndSet(now, 0)) {
                connection.taken(now);
            }
        }

        /** Releases the call's bytes because the call has ended. */
        void end() {
            long now = bytes.getAndSet(ENDED);
            if (now > 0) {
                connection.taken(now);
            }
        }

        private boolean isLarge() {
            return bytes.get() >= LARGE_BYTES;
        }

        /** Runs one stall check, and returns the number of checks since the client last read part of this response. */
        private int checkStall() {
            stalledChecks = progressed ? 0 : stalledChecks + 1;
            progressed = false;
            return stalledChecks;
        }
    }

    /**
     * Records progress: part of the response on {@code stream} is being written, so the client has read the previous
     * part.
     */
    void recordProgress(int stream) {
        if (!taken) {
            taken = true;
        }
        Unread answer = large.isEmpty() ? null : large.get(stream);
        if (answer != null) {
            answer.progressed = true;
        }
    }

    void sent(long bytes) {
        unread.addAndGet(bytes);
        all.count(bytes);
    }

    void taken(long bytes) {
        unread.addAndGet(-bytes);
        all.count(-bytes);
        if (!taken) {
            taken = true;
        }
    }

    long unreadBytes() {
        return unread.get();
    }

    /**
     * Runs one stall check. Returns whether the client has read nothing at all, or nothing of some large response, for
     * {@link #STALLED_CHECKS} checks.
     */
    boolean isStalled() {
        stalledChecks = taken || unread.get() <= 0 ? 0 : stalledChecks + 1;
        taken = false;
        boolean stalled = stalledChecks >= STALLED_CHECKS;
        large.values().removeIf(one -> !one.isLarge());
        for (Unread one : large.values()) {
            stalled |= one.checkStall() >= STALLED_CHECKS;
        }
        return stalled;
    }

    /** Closes the connection to reclaim the memory of its unread responses. */
    void evict(String why) {
        close("the client left " + (unreadBytes() >> 10) + " KiB of responses unread", why);
    }

    /**
     * Closes the connection without waiting for calls in flight.
     *
     * @param reason the text for the log
     * @param why the text for the client
     */
    void close(String reason, String why) {
        LOG.warn("closing the connection from {} because {}", channel.remoteAddress(), reason);
        channel.eventLoop().execute(() -> {
            ChannelHandlerContext context =
                    http2 == null ? null : channel.pipeline().context(http2);
            if (http2 == null || context == null) {
                // bypass handlers that wait for pending responses
                ChannelHandlerContext first = channel.pipeline().firstContext();
                var unused = first == null ? channel.close() : first.close();
                return;
            }
            // Send NO_ERROR: clients treat an HTTP/2 error as a rejection, but a write in flight may have been applied.
            var unusedWord = http2.goAway(
                    context,
                    http2.connection().remote().lastStreamCreated(),
                    Http2Error.NO_ERROR.code(),
                    ByteBufUtil.writeUtf8(channel.alloc(), why),
                    context.newPromise());
            context.flush();
            var unusedEnd = context.close(); // bypass gRPC, which would wait for pending responses
        });
    }
}
