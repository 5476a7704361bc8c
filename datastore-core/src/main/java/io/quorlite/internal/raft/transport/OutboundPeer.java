package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ConnectTimeoutException;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.internal.support.HostLookup;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The outbound connection to one member, which is redialed with a backoff after a failure. Its state is confined to one
 * event loop; fields that other threads read are volatile.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class OutboundPeer implements PeerConnection.Owner {
    /** The timeout of a TCP connect, unless earlier connects have timed out. */
    private static final int CONNECT_TIMEOUT_MILLIS = 500;

    private static final Logger LOG = Loggers.getLogger(OutboundPeer.class);

    /** A connection that lasted longer than this is considered stable, and its loss resets the reconnect backoff. */
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * After this many short-lived connections, connects and disconnects are no longer logged until a connection is
     * stable.
     */
    private static final int SHORT_CONNECTIONS_LOGGED = 5;

    /**
     * The maximum number of times that the connect timeout is doubled after timeouts. Doubling lets a link with a long
     * round-trip time connect at all.
     */
    private static final int TIMEOUT_DOUBLINGS_MAX = 2;

    private enum State {
        IDLE,
        DIALING,
        CONNECTED,
        PAUSING,
        CLOSED
    }

    private final long memberId;
    private final PeerTransportConfig config;
    private final AddressBook book;
    private final PeerEventLoops loops;
    private final EventLoop loop;
    private final RequestSinks sinks;
    private final Admission admission;
    private final HostLookup lookup;
    private final PeerEvents events;
    private final PeerTraffic traffic;
    private final String name;
    private final SegmentSize segments = new SegmentSize(Epoll.isAvailable());

    private volatile @Nullable PeerConnection connection;
    private volatile boolean kept;
    private volatile State state = State.IDLE;
    private final AtomicBoolean wakeScheduled = new AtomicBoolean();

    private int delayMillis;
    private int timeouts; // how often the connect timeout has been doubled
    private int shortConnections;
    private long connectedAtNanos;
    private boolean reportedDown;
    private @Nullable String reportedRefusal;
    private @Nullable Channel dialing;

    OutboundPeer(
            long memberId,
            PeerTransportConfig config,
            AddressBook book,
            PeerEventLoops loops,
            RequestSinks sinks,
            Admission admission,
            Executor resolver,
            PeerEvents events,
            PeerTraffic traffic) {
        this.memberId = memberId;
        this.config = config;
        this.book = book;
        this.loops = loops;
        this.loop = loops.group().next();
        this.sinks = sinks;
        this.admission = admission;
        this.lookup = new HostLookup(loop, resolver, InetAddress::getByName);
        this.events = events;
        this.traffic = traffic;
        this.name = MemberIds.text(memberId);
        this.delayMillis = config.reconnectDelayMinMillis();
    }

    /** Returns the established connection, or null if there is none. May be called from any thread. */
    @Nullable PeerConnection connection() {
        return connection;
    }

    @Override
    public boolean kept() {
        return kept;
    }

    /** Sets whether the connection is kept open permanently or closed when idle. May be called from any thread. */
    void keep(boolean keep) {
        kept = keep;
        if (keep) {
            wake();
        }
    }

    /**
     * Starts connecting, unless the peer is connected, being dialed or in backoff. Cheap; may be called from any
     * thread.
     */
    void wake() {
        if (state == State.IDLE && wakeScheduled.compareAndSet(false, true)) {
            execute(() -> {
                wakeScheduled.set(false);
                if (state == State.IDLE) {
                    dial();
                }
            });
        }
    }

    /** Closes the connection permanently. May be called from any thread. */
    void close() {
        execute(() -> {
            state = State.CLOSED;
            PeerConnection current = connection;
            if (current != null) {
                current.close("this member is shutting down");
            }
            if (dialing != null) {
                dialing.close();
            }
        });
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the transport is closed", e);
        }
    }

    private void dial() {
        state = State.DIALING;
        PeerAddress address = book.get(memberId);
        if (address == null) {
            failed("unknown", new IOException("the peer's address is unknown"));
            return;
        }
        lookup.resolve(address.host()).whenComplete((host, problem) -> {
            if (problem == null) {
                connect(address, new InetSocketAddress(host, address.port()));
            } else {
                failed(address.toString(), problem);
            }
        });
    }

    private void connect(PeerAddress address, InetSocketAddress resolved) {
        if (state != State.DIALING) {
            return;
        }
        segments.dialing(resolved.getAddress());
        CompletableFuture<PeerConnection> outcome = new CompletableFuture<>();
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(EventLoops.clientChannel())
                .option(ChannelOption.ALLOCATOR, loops.buffers().allocator())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS << timeouts)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        config.secureDialed(channel.pipeline(), address);
                        channel.pipeline()
                                .addLast(new DialingHandshake(
                                        config,
                                        memberId,
                                        admission,
                                        () -> new PeerConnection(
                                                memberId, true, channel, config, sinks, OutboundPeer.this, traffic),
                                        outcome));
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                        outcome.completeExceptionally(cause);
                        ctx.close();
                    }
                });
        if (segments.isSmall()) {
            bootstrap.option(SegmentSize.OPTION, SegmentSize.SMALL_BYTES);
        }
        long dialedNanos = System.nanoTime();
        var connecting = bootstrap.connect(resolved);
        dialing = connecting.channel();
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                segments.reset();
                outcome.completeExceptionally(done.cause());
            }
        });
        outcome.whenComplete((established, problem) -> {
            dialing = null;
            long nanos = System.nanoTime() - dialedNanos;
            if (established != null && state == State.DIALING && !segments.accepts(nanos)) {
                established.close("reconnecting with full TCP segments");
                pause(0);
            } else if (established != null) {
                established(address, established);
            } else {
                if (connecting.isSuccess() && TimeUnit.NANOSECONDS.toMillis(nanos) >= config.handshakeTimeoutMillis()) {
                    segments.hung();
                }
                failed(address.toString(), problem);
            }
        });
    }

    private void established(PeerAddress address, PeerConnection made) {
        if (state != State.DIALING) {
            made.close("this member is shutting down");
            return;
        }
        state = State.CONNECTED;
        connection = made;
        connectedAtNanos = System.nanoTime();
        reportedDown = false;
        reportedRefusal = null;
        if (shortConnections < SHORT_CONNECTIONS_LOGGED) {
            LOG.info("{} connected to {} at {}", MemberIds.text(config.memberId()), name, address);
        }
        if (segments.isSmall()) {
            LOG.warn(
                    "{} limits its packets to {} at {} to {} bytes of data, because a connection hung while small packets"
                            + " passed. If this recurs, check the MTU of the path",
                    MemberIds.text(config.memberId()),
                    name,
                    address,
                    SegmentSize.SMALL_BYTES);
        }
        events.publish(listener -> listener.connected(memberId));
    }

    private void failed(String address, Throwable problem) {
        if (state == State.CLOSED) {
            return;
        }
        traffic.failed();
        timeouts = problem instanceof ConnectTimeoutException ? Math.min(timeouts + 1, TIMEOUT_DOUBLINGS_MAX) : 0;
        String self = MemberIds.text(config.memberId());
        if (problem instanceof HandshakeException || PeerTls.isTlsProblem(problem)) {
            String reason = PeerTls.describe(problem);
            if (!reason.equals(reportedRefusal)) {
                reportedRefusal = reason;
                LOG.warn("{} cannot complete the handshake with {} at {}: {}", self, name, address, reportedRefusal);
            }
            if (problem instanceof RemovedMemberException) {
                events.publish(listener -> listener.removed(memberId));
            }
            pause(config.refusedDelayMillis());
            return;
        }
        if (!reportedDown) {
            reportedDown = true;
            // Not a warning: this happens in every join and every start of a cluster, and the status reports a lasting
            // failure.
            LOG.info(
                    "{} cannot connect to {} at {} and will keep retrying: {}",
                    self,
                    name,
                    address,
                    problem.getMessage());
        }
        pause(nextDelayMillis());
    }

    @Override
    public void closed(PeerConnection gone, String reason) {
        if (connection != gone) {
            return; // the connection closed before it was put into use
        }
        connection = null;
        events.publish(listener -> listener.disconnected(memberId));
        if (state == State.CLOSED) {
            return;
        }
        traffic.failed();
        if (reason.equals(PeerConnection.TIMED_OUT)) {
            segments.hung();
        } else if (System.nanoTime() - connectedAtNanos > STABLE_NANOS) {
            segments.reset();
        }
        reportedDown = true;
        if (System.nanoTime() - connectedAtNanos > STABLE_NANOS) {
            delayMillis = config.reconnectDelayMinMillis();
            shortConnections = 0;
        }
        if (++shortConnections <= SHORT_CONNECTIONS_LOGGED) {
            LOG.info("{} lost its connection to {}: {}", MemberIds.text(config.memberId()), name, reason);
        }
        pause(nextDelayMillis());
    }

    private int nextDelayMillis() {
        int delay = delayMillis;
        delayMillis = Math.min(2 * delay, config.reconnectDelayMaxMillis());
        return delay;
    }

    private void pause(int millis) {
        state = State.PAUSING;
        loop.schedule(
                () -> {
                    if (state == State.PAUSING) {
                        if (kept) {
                            dial();
                        } else {
                            state = State.IDLE;
                        }
                    }
                },
                millis,
                TimeUnit.MILLISECONDS);
    }
}
