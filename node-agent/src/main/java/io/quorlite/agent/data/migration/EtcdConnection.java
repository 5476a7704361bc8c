package io.quorlite.agent.data.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorlite.common.internal.Advice;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.AuthenticateRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveResponse;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A gRPC connection to one etcd-compatible endpoint. Its calls are thread-safe, except {@link #ttlSeconds}. */
public final class EtcdConnection implements AutoCloseable {
    private static final String UNIX = "unix:";
    private static final String UNIX_SECURE = "unixs:";
    private static final String SECURE = "https://";
    private static final String PLAIN = "http://";

    /** The maximum response size, large enough for several values of the maximum size. */
    private static final int RESPONSE_BYTES_MAX = 32 << 20;

    /** A fixed window that holds a page of keys. gRPC would otherwise send pings to size the window. */
    private static final int WINDOW_BYTES = 8 << 20;

    /**
     * A single zero byte. As a range end it means "no upper limit"; appended to a key it gives the next possible key.
     */
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private static final long FIRST_CALL_SECONDS = 10;
    private static final long CALL_SECONDS = 60;
    /** How long calls are retried while the store is unreachable or has no leader. */
    private static final long RETRY_TIMEOUT_SECONDS = 30;

    private static final long PAUSE_MILLIS = 200;

    private final String address;
    private final ManagedChannel channel;
    private final @Nullable EventLoopGroup unixLoop;
    private final StatusResponse status;
    private final RecentLeases ttlSeconds = new RecentLeases();
    private @Nullable String name;
    private final @Nullable EtcdLogin login;
    private volatile @Nullable String token; // the auth token; several threads use it

    private EtcdConnection(
            String address, ManagedChannel channel, @Nullable EventLoopGroup unixLoop, @Nullable EtcdLogin login) {
        this.address = address;
        this.channel = channel;
        this.unixLoop = unixLoop;
        this.login = login;
        try {
            authenticate();
            this.status = MaintenanceGrpc.newBlockingStub(authenticated())
                    .withDeadlineAfter(FIRST_CALL_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            close();
            AgentException error = new FailedCall(address, e).toException();
            throw new AgentException(
                    error.kind(),
                    error.code(),
                    Advice.of(error),
                    "Check the address, its scheme (http:// or https://), the CA certificate, and whether the"
                            + " server requires a client certificate or a login.");
        }
    }

    private void authenticate() {
        if (login == null) {
            return;
        }
        try {
            token = AuthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(FIRST_CALL_SECONDS, TimeUnit.SECONDS)
                    .authenticate(AuthenticateRequest.newBuilder()
                            .setName(login.user())
                            .setPassword(login.password())
                            .build())
                    .getToken();
        } catch (StatusRuntimeException e) {
            if (!"etcdserver: authentication is not enabled"
                    .equals(e.getStatus().getDescription())) {
                throw e;
            }
        }
    }

    private Channel authenticated() {
        if (token == null) {
            return channel;
        }
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /**
     * Runs a call. If it fails because the etcd auth token has expired, which can happen during a long copy,
     * authenticates again and retries once.
     */
    private <T> T withFreshToken(Supplier<T> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            if (token == null || e.getStatus().getCode() != Status.Code.UNAUTHENTICATED) {
                throw e;
            }
            authenticate();
            return call.get();
        }
    }

    /** Returns whether {@code text} is an endpoint URL rather than a file name. */
    public static boolean isAddress(String text) {
        return text.startsWith(UNIX)
                || text.startsWith(UNIX_SECURE)
                || text.startsWith(SECURE)
                || text.startsWith(PLAIN);
    }

    /**
     * Connects, logs in if a user is given, and requests the server's status.
     *
     * @param address {@code https://host:port}, {@code http://host:port}, {@code unix:///path} or {@code unixs:///path}
     * @throws AgentException if the endpoint is unreachable or does not respond like etcd
     */
    public static EtcdConnection open(String address, ClientCredentials files) {
        if (address.startsWith(UNIX) || address.startsWith(UNIX_SECURE)) {
            return unix(address, files);
        }
        boolean secure = address.startsWith(SECURE);
        if (!secure && !address.startsWith(PLAIN)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "'" + address
                            + "' is not a valid etcd endpoint: use https://host:2379, http://host:2379 or unix:///path");
        }
        PeerAddress peer;
        try {
            peer = PeerAddress.parse(
                    address.substring((secure ? SECURE : PLAIN).length()).replaceAll("/$", ""));
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, address + ": " + e.getMessage());
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(peer.host(), peer.port());
        if (secure) {
            builder.sslContext(files.context(address));
        } else {
            builder.usePlaintext();
        }
        return new EtcdConnection(
                address,
                builder.maxInboundMessageSize(RESPONSE_BYTES_MAX)
                        .flowControlWindow(WINDOW_BYTES)
                        .build(),
                null,
                files.login());
    }

    private static EtcdConnection unix(String address, ClientCredentials files) {
        File socket = new File(address.replaceFirst("^\\w+:(//)?", ""));
        if (!socket.exists()) {
            throw new AgentException(ErrorKind.UNREACHABLE, "NO_SOCKET", "There is no socket " + socket + ".", "");
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(new DomainSocketAddress(socket))
                .channelType(EpollDomainSocketChannel.class)
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .flowControlWindow(WINDOW_BYTES);
        if (address.startsWith(UNIX_SECURE)) {
            // As in etcd's client, the certificate must be valid for the socket's file name, without a port.
            String host = socket.getName().replaceFirst(":\\d+$", "");
            builder.sslContext(files.context(address))
                    .overrideAuthority(host.matches("[a-zA-Z0-9.-]+") ? host : "localhost");
        } else {
            builder.usePlaintext();
        }
        @SuppressWarnings("deprecation") // Netty's replacement for EpollEventLoopGroup changed twice within 4.x
        EventLoopGroup loop = new EpollEventLoopGroup(1);
        return new EtcdConnection(address, builder.eventLoopGroup(loop).build(), loop, files.login());
    }

    /**
     * Returns whether the server is kine (also embedded in k3s and k8s-dqlite), which implements only part of the etcd
     * API and reports member ID 0.
     */
    boolean isKine() {
        return status.getHeader().getMemberId() == 0;
    }

    String name() {
        return name != null ? name : (isKine() ? "kine" : "etcd " + status.getVersion()) + " at " + address;
    }

    /** Sets the name that messages use for this connection, and returns this connection. */
    public EtcdConnection named(String name) {
        this.name = name;
        return this;
    }

    KVGrpc.KVBlockingStub keys() {
        return KVGrpc.newBlockingStub(authenticated()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(authenticated()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Opens a lease keep-alive stream. Any thread may call this method. */
    StreamObserver<LeaseKeepAliveRequest> keepAlives(StreamObserver<LeaseKeepAliveResponse> responses) {
        return LeaseGrpc.newStub(authenticated())
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .leaseKeepAlive(responses);
    }

    /**
     * Returns the lease's granted TTL, or 0 if the lease has expired or never existed. Caches the TTL of live leases.
     */
    long ttlSeconds(long lease) {
        Long known = ttlSeconds.get(lease);
        if (known != null) {
            return known;
        }
        LeaseTimeToLiveResponse response = timeToLive(lease);
        if (response.getTTL() < 0) { // not <= 0: a live lease reports TTL 0 in its last second
            return 0;
        }
        ttlSeconds.put(lease, response.getGrantedTTL());
        return response.getGrantedTTL();
    }

    boolean hasExpired(long lease) {
        return timeToLive(lease).getTTL() < 0;
    }

    private LeaseTimeToLiveResponse timeToLive(long lease) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return withRetries(() -> leases().leaseTimeToLive(request));
    }

    /** Returns a request builder for the keys in {@code range}. */
    static RangeRequest.Builder range(KeyRange range) {
        return RangeRequest.newBuilder()
                .setKey(bytes(range.from()))
                .setRangeEnd(range.to() == null ? ZERO : bytes(range.to()));
    }

    static ByteString bytes(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
    }

    static Bytes bytes(ByteString bytes) {
        return Bytes.wrap(bytes.toByteArray());
    }

    /**
     * Converts a key-value pair from a Range response. Corrects two quirks of kine, which reports a TTL in place of the
     * lease ID, and may report the version of a live key as 0.
     */
    KeyValue keyValue(io.quorlite.etcd.proto.kv.KeyValue found) {
        Bytes key = bytes(found.getKey());
        long lease = isKine() ? KineLeases.id(found.getLease(), key) : found.getLease();
        long version = Math.max(1, found.getVersion());
        return new KeyValue(
                key, bytes(found.getValue()), found.getCreateRevision(), found.getModRevision(), version, lease);
    }

    /**
     * Runs an idempotent call, retrying for up to 30 seconds while the store is unavailable.
     *
     * @throws AgentException if the error is not transient or the retries time out
     */
    public <T> T withRetries(Supplier<T> call) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_TIMEOUT_SECONDS);
        while (true) {
            try {
                return withFreshToken(call);
            } catch (StatusRuntimeException e) {
                FailedCall failed = new FailedCall(address, e);
                if (!failed.isTransient() || System.nanoTime() > deadlineNanos) {
                    throw failed.toException();
                }
                pause();
            }
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ErrorKind.INTERRUPTED, "interrupted");
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        if (unixLoop != null) {
            var unused = unixLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
