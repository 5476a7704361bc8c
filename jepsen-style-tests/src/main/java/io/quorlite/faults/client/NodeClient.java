package io.quorlite.faults.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.HashKVRequest;
import io.quorlite.etcd.proto.rpc.HashKVResponse;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantResponse;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveResponse;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client of one node that uses one connection and never retries. Thread-safe. */
public final class NodeClient implements AutoCloseable {
    private final String node;
    private final String host;
    private final int port;
    private final @Nullable ClientKeys keys;
    private @Nullable ManagedChannel channel; // guarded by this
    private long keysVersion; // of the channel; guarded by this

    /** Creates a plaintext client. */
    public NodeClient(String node, String host, int port) {
        this(node, host, port, null);
    }

    /**
     * Creates a client.
     *
     * @param keys the TLS credentials, whose files need not exist before the first call; null for plaintext
     */
    public NodeClient(String node, String host, int port, @Nullable ClientKeys keys) {
        this.node = node;
        this.host = host;
        this.port = port;
        this.keys = keys;
    }

    public String node() {
        return node;
    }

    /** Returns the JDBC URL of an SQL database on this node. The first connection creates the database. */
    public String databaseUrl(String database) {
        return "jdbc:quorlite://" + host + ":" + port + "/" + database + "?create=true"
                + (keys == null ? "" : "&" + keys.options());
    }

    /**
     * Sends one request and returns its response.
     *
     * @throws StatusRuntimeException if the node returns an error or the connection fails
     */
    public Response call(StoreRequest request, Duration deadline) {
        long millis = deadline.toMillis();
        if (request instanceof StoreRequest.Range range) {
            return EtcdResponses.range(kv(millis).range(EtcdMessages.range(range)));
        } else if (request instanceof StoreRequest.Put put) {
            return EtcdResponses.put(kv(millis).put(EtcdMessages.put(put)));
        } else if (request instanceof StoreRequest.DeleteRange delete) {
            return EtcdResponses.delete(kv(millis).deleteRange(EtcdMessages.delete(delete)));
        } else if (request instanceof StoreRequest.Txn txn) {
            return EtcdResponses.txn(kv(millis).txn(EtcdMessages.txn(txn)));
        } else if (request instanceof StoreRequest.Compact compact) {
            return new Response.CompactResult(kv(millis)
                    .compact(EtcdMessages.compact(compact))
                    .getHeader()
                    .getRevision());
        } else if (request instanceof StoreRequest.HashKv hash) {
            HashKVResponse response = maintenance(millis)
                    .hashKV(HashKVRequest.newBuilder()
                            .setRevision(hash.revision())
                            .build());
            return new Response.HashResult(
                    response.getHeader().getRevision(),
                    response.getHashRevision(),
                    response.getCompactRevision(),
                    Integer.toUnsignedLong(response.getHash()));
        }
        return lease(request, millis);
    }

    public StatusResponse status(Duration deadline) {
        return maintenance(deadline.toMillis()).status(StatusRequest.getDefaultInstance());
    }

    /** Returns a stub for watch streams. */
    WatchGrpc.WatchStub watches() {
        return WatchGrpc.newStub(readyChannel());
    }

    private Response lease(StoreRequest request, long millis) {
        LeaseGrpc.LeaseBlockingStub lease =
                LeaseGrpc.newBlockingStub(readyChannel()).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
        if (request instanceof StoreRequest.LeaseGrant grant) {
            LeaseGrantResponse response = lease.leaseGrant(LeaseGrantRequest.newBuilder()
                    .setID(grant.id())
                    .setTTL(grant.ttlSeconds())
                    .build());
            return new Response.LeaseResult(response.getHeader().getRevision(), response.getID(), response.getTTL());
        } else if (request instanceof StoreRequest.LeaseRevoke revoke) {
            long revision = lease.leaseRevoke(
                            LeaseRevokeRequest.newBuilder().setID(revoke.id()).build())
                    .getHeader()
                    .getRevision();
            return new Response.LeaseResult(revision, revoke.id(), 0);
        } else if (request instanceof StoreRequest.LeaseTimeToLive query) {
            LeaseTimeToLiveResponse response = lease.leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(query.id()).build());
            // A TTL of 0 means that less than a second remains; a missing lease has the TTL -1.
            long left = response.getTTL() == 0 ? 1 : response.getTTL();
            return new Response.LeaseResult(response.getHeader().getRevision(), response.getID(), left);
        } else if (request instanceof StoreRequest.LeaseKeepAlive keepAlive) {
            return keepAlive(keepAlive, millis);
        }
        throw new IllegalArgumentException("unsupported etcd request: " + request);
    }

    private Response keepAlive(StoreRequest.LeaseKeepAlive request, long millis) {
        CompletableFuture<LeaseKeepAliveResponse> response = new CompletableFuture<>();
        StreamObserver<LeaseKeepAliveRequest> stream = LeaseGrpc.newStub(readyChannel())
                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                .leaseKeepAlive(new First<>(response));
        stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(request.id()).build());
        stream.onCompleted();
        try {
            LeaseKeepAliveResponse first = response.get();
            return new Response.LeaseResult(first.getHeader().getRevision(), first.getID(), first.getTTL());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StatusRuntimeException status
                    ? status
                    : Status.UNKNOWN.withCause(e.getCause()).asRuntimeException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
    }

    private KVGrpc.KVBlockingStub kv(long millis) {
        return KVGrpc.newBlockingStub(readyChannel()).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }

    private MaintenanceGrpc.MaintenanceBlockingStub maintenance(long millis) {
        return MaintenanceGrpc.newBlockingStub(readyChannel()).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Returns the channel, and skips any reconnect backoff so that a restarted node is reached immediately. Opens a new
     * channel if the credentials have changed, because a node that has rejoined rejects its former client certificate.
     */
    private synchronized ManagedChannel readyChannel() {
        long version = keys == null ? 0 : keys.version();
        ManagedChannel open = channel;
        if (open == null || version != keysVersion) {
            try {
                open = open();
                close();
                channel = open;
                keysVersion = version;
            } catch (StatusRuntimeException e) {
                if (open == null) {
                    throw e;
                }
                // a rejoining node has no credentials yet, so calls keep failing on the old channel
            }
        }
        if (open.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            open.resetConnectBackoff();
        }
        return open;
    }

    private ManagedChannel open() {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(host, port).disableRetry().maxInboundMessageSize(Integer.MAX_VALUE);
        if (keys == null) {
            return builder.usePlaintext().build();
        }
        try {
            return builder.sslContext(keys.context()).build();
        } catch (IOException | IllegalArgumentException e) {
            throw Status.UNAVAILABLE
                    .withDescription("cannot load the client certificate of " + node
                            + ", which is probably not a member at the moment")
                    .withCause(new ConnectException(e.getMessage())) // nothing was sent
                    .asRuntimeException();
        }
    }

    @Override
    public synchronized void close() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    /** An observer that completes a future with a stream's first message, or fails it if the stream ends first. */
    private record First<T>(CompletableFuture<T> first) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            first.complete(message);
        }

        @Override
        public void onError(Throwable error) {
            first.completeExceptionally(error);
        }

        @Override
        public void onCompleted() {
            first.completeExceptionally(Status.UNKNOWN
                    .withDescription("the stream closed without a response")
                    .asRuntimeException());
        }
    }
}
