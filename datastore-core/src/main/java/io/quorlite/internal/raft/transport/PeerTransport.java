package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.internal.raft.transport.PeerUnavailableException.Reason;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries requests and responses between members. Thread-safe; only {@link #start} and {@link #close} block.
 *
 * <p>A request uses the connection that this member dialed or, without one, the connection that the peer dialed. Two
 * members can therefore work together if only one of them can reach the other's port.
 *
 * <p>Requests that one thread sends on one connection arrive in order, except that urgent ones may overtake others
 * ({@link FrameBody#isUrgent}). Nothing is resent: if a connection breaks, {@link PeerUnavailableException#kind} tells
 * whether the request may have been handled. Only simulations extend this class.
 */
public class PeerTransport implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(PeerTransport.class);
    private static final int CLOSE_SECONDS = 5;

    /**
     * The maximum number of peers for which traffic metrics are kept. A limit is needed because, without TLS, a client
     * can claim any member ID.
     */
    private static final int COUNTED_MAX = 1_000;

    private static final int IDLE_THREAD_SECONDS = 30;

    private final PeerTransportConfig config;
    private final AddressBook book;
    private final Admission admission;
    private final RequestSinks sinks = new RequestSinks();
    private final Map<Long, OutboundPeer> peers = new ConcurrentHashMap<>();
    private final Map<Long, PeerTraffic> traffic = new ConcurrentHashMap<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ThreadPoolExecutor eventThread;
    private final ThreadPoolExecutor resolverThreads;
    private final PeerEvents events;
    private final PeerEventLoops loops;
    private final EventExecutor eventLoop;
    private final InboundPeers inbound;
    private volatile @Nullable PeerAddress boundAddress;

    public PeerTransport(PeerTransportConfig config, AddressBook book) {
        this(config, book, Admission.ALL);
    }

    public PeerTransport(PeerTransportConfig config, AddressBook book, Admission admission) {
        this.config = config;
        this.book = book;
        this.admission = admission;
        String name = MemberIds.text(config.memberId());
        this.eventThread = thread("peer-events-" + name);
        this.resolverThreads = new ThreadPoolExecutor( // each peer runs one lookup at a time
                0,
                COUNTED_MAX,
                IDLE_THREAD_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                DaemonThreads.named("peer-resolver-" + name));
        this.events = new PeerEvents(eventThread);
        this.loops = PeerEventLoops.start("peer-io-" + name);
        this.eventLoop = loops.group().next();
        this.inbound = new InboundPeers(config, loops, sinks, events, admission, this::traffic);
    }

    /**
     * Creates a single-thread executor whose thread exits when idle. Its queue is implicitly limited by the number of
     * connections and calls.
     */
    private static ThreadPoolExecutor thread(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, IDLE_THREAD_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Starts listening for peers. Handlers should be registered first. */
    public void start() throws IOException {
        InetSocketAddress bound = inbound.listen();
        boundAddress = new PeerAddress(config.listen().host(), bound.getPort());
        PeerTls tls = config.tls();
        if (tls != null) {
            int millis = config.certificateCheckMillis();
            var unused = loops.group()
                    .scheduleWithFixedDelay(() -> checkCertificates(tls), millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Closes connections whose certificates have been revoked since the handshake. Expiry after the handshake does not
     * close a connection.
     */
    private void checkCertificates(PeerTls tls) {
        inbound.connections().forEach(connection -> check(tls, connection));
        for (OutboundPeer peer : peers.values()) {
            PeerConnection connection = peer.connection();
            if (connection != null) {
                check(tls, connection);
            }
        }
    }

    private void check(PeerTls tls, PeerConnection connection) {
        String rejectionReason = tls.refusalOfEstablished(connection.certificate(), connection.memberId());
        if (rejectionReason != null) {
            LOG.warn(
                    "{} is closing its connection to {}: {}",
                    MemberIds.text(config.memberId()),
                    MemberIds.text(connection.memberId()),
                    rejectionReason);
            connection.close(rejectionReason);
        }
    }

    /** Returns the listen address with the port that was actually bound. */
    public PeerAddress boundAddress() {
        PeerAddress address = boundAddress;
        if (address == null) {
            throw new IllegalStateException("the peer transport has not been started");
        }
        return address;
    }

    public PeerTransportConfig config() {
        return config;
    }

    /** Registers the handler for a request kind. It runs on the event loop. */
    public void handle(int kind, PeerHandler handler) {
        sinks.register(kind, RequestSinks.onEventLoop(handler));
    }

    /**
     * Registers the handler for a request kind. It runs on {@code executor}; if the executor rejects it, the request
     * fails as overloaded.
     */
    public void handle(int kind, PeerHandler handler, Executor executor) {
        sinks.register(kind, RequestSinks.onExecutor(kind, handler, executor));
    }

    /** Registers an event loop handler that reads the payload directly from the network buffer, without a copy. */
    public void handleOnEventLoop(int kind, RequestSink sink) {
        sinks.register(kind, sink);
    }

    public void addListener(PeerListener listener) {
        events.add(listener);
    }

    public void removeListener(PeerListener listener) {
        events.remove(listener);
    }

    /**
     * Sends a request to a member. If there is no connection, fails immediately and starts connecting.
     *
     * @return completes with the response or a {@link PeerUnavailableException}, usually on the event loop, so
     *     dependent stages must not block
     */
    public CompletableFuture<byte[]> call(long memberId, int kind, byte[] payload, Duration timeout) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        call(memberId, kind, FrameBody.of(payload), timeout.toNanos(), new ReplyListener() {
            @Override
            public void replied(ByteBuf reply) {
                response.complete(ByteBufUtil.getBytes(reply));
            }

            @Override
            public void failed(PeerUnavailableException failure) {
                response.completeExceptionally(failure);
            }
        });
        return response;
    }

    /**
     * Sends a request whose payload is serialised on the calling thread, and reports the outcome to {@code listener}.
     */
    public void call(long memberId, int kind, FrameBody body, long timeoutNanos, ReplyListener listener) {
        PeerConnection connection = route(memberId);
        if (connection == null) {
            listener.failed(new PeerUnavailableException(
                    Reason.NOT_CONNECTED, "there is no connection to " + MemberIds.text(memberId)));
        } else {
            connection.call(kind, body, timeoutNanos, listener);
        }
    }

    /** Sends a one-way message. It is dropped if there is no connection or the outbound queue is full. */
    public final void send(long memberId, int kind, byte[] payload) {
        send(memberId, kind, FrameBody.of(payload));
    }

    /** Sends a one-way message whose payload is serialised on the calling thread. */
    public void send(long memberId, int kind, FrameBody body) {
        PeerConnection connection = route(memberId);
        if (connection != null) {
            boolean unused = connection.send(kind, body);
        }
    }

    /**
     * Returns the connection for requests to the member, or null. Starts dialing if there is no outbound connection.
     */
    private @Nullable PeerConnection route(long memberId) {
        OutboundPeer peer = peer(memberId);
        PeerConnection dialed = peer.connection();
        if (dialed == null) {
            peer.wake();
            return responsiveInbound(memberId);
        }
        long silentMillis = dialed.silentMillis();
        if (silentMillis < config.silenceTimeoutMillis() * 3L / 4) {
            return dialed;
        }
        // The outbound connection is about to time out, which would fail the request, so prefer a responsive inbound
        // connection.
        PeerConnection accepted = responsiveInbound(memberId);
        return accepted != null && accepted.silentMillis() < silentMillis / 2 ? accepted : dialed;
    }

    /**
     * Returns the member's inbound connection if data has recently arrived on it. The inbound connection of a host that
     * has disappeared stays open much longer than the outbound connection to that host.
     */
    private @Nullable PeerConnection responsiveInbound(long memberId) {
        PeerConnection accepted = inbound.connection(memberId);
        return accepted != null && accepted.silentMillis() < config.silenceTimeoutMillis() ? accepted : null;
    }

    /** Returns whether requests can be sent to the member, on a connection that either side has dialed. */
    public boolean isReachable(long memberId) {
        return isConnected(memberId) || responsiveInbound(memberId) != null;
    }

    /** Returns whether the outbound connection to the member is established. */
    public boolean isConnected(long memberId) {
        OutboundPeer peer = peers.get(memberId);
        return peer != null && peer.connection() != null;
    }

    /** Returns whether the member is {@linkplain #isReachable reachable}, and dials it if it is not connected. */
    public boolean connect(long memberId) {
        return route(memberId) != null;
    }

    /**
     * Sets the members to stay connected to. Connections to other members are closed when idle and reopened on demand.
     * This member's own ID is ignored.
     */
    public void keepConnected(Collection<Long> memberIds) {
        Set<Long> kept = Set.copyOf(memberIds);
        for (long memberId : kept) {
            if (memberId != config.memberId()) {
                peer(memberId).keep(true);
            }
        }
        peers.forEach((memberId, peer) -> {
            if (!kept.contains(memberId)) {
                peer.keep(false);
            }
        });
    }

    private PeerTraffic traffic(long memberId) {
        PeerTraffic known = traffic.get(memberId);
        if (known != null) {
            return known;
        }
        return traffic.size() < COUNTED_MAX
                ? traffic.computeIfAbsent(memberId, PeerTraffic::new)
                : new PeerTraffic(memberId);
    }

    /** Returns the traffic metrics of those {@code memberIds} that have any. */
    public List<PeerCounts> counts(Collection<Long> memberIds) {
        return memberIds.stream()
                .sorted()
                .filter(traffic::containsKey)
                .map(id -> traffic(id).counts(isConnected(id)))
                .toList();
    }

    /** Returns whether bulk data is moving between this member and any other. */
    public boolean isTransferring() {
        return traffic.values().stream().anyMatch(PeerTraffic::isTransferring);
    }

    PeerBuffers buffers() {
        return loops.buffers();
    }

    /** Returns one of the I/O threads, always the same one. Tasks on it must not block. */
    public EventExecutor eventLoop() {
        return eventLoop;
    }

    /** Closes both connections with the member. */
    public void disconnect(long memberId, String reason) {
        inbound.disconnect(memberId, reason);
        OutboundPeer peer = peers.get(memberId);
        PeerConnection dialed = peer == null ? null : peer.connection();
        if (dialed != null) {
            dialed.close(reason);
        }
    }

    /** Returns whether any connection with the member is open, even an unresponsive one. */
    public boolean hasConnection(long memberId) {
        return isConnected(memberId) || inbound.connection(memberId) != null;
    }

    /**
     * Runs an infrequent task that must not run on a network event loop. It runs on the thread that calls the
     * {@link PeerListener}s, in order with connection events.
     */
    public void runOnEventThread(Runnable task) {
        try {
            eventThread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the transport is closed", e);
        }
    }

    /** Runs a task after {@code delayMillis} on the thread that calls the {@link PeerListener}s. */
    public void runOnEventThreadAfter(long delayMillis, Runnable task) {
        try {
            var unused = loops.group().schedule(() -> runOnEventThread(task), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the transport is closed", e);
        }
    }

    private OutboundPeer peer(long memberId) {
        OutboundPeer peer = peers.get(memberId);
        return peer != null
                ? peer
                : peers.computeIfAbsent(
                        memberId,
                        id -> new OutboundPeer(
                                id, config, book, loops, sinks, admission, resolverThreads, events, traffic(id)));
    }

    /** Closes all connections and fails pending calls. Idempotent. Must not be called on the event loop. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        inbound.close();
        peers.values().forEach(OutboundPeer::close);
        loops.group()
                .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS * 2L, TimeUnit.SECONDS);
        loops.buffers().close();
        resolverThreads.shutdownNow();
        eventThread.shutdown();
    }
}
