package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.quorlite.internal.raft.transport.PeerListener;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerUnavailableException;
import io.quorlite.internal.raft.transport.ReplyListener;
import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.error.ConnectionFailureException;
import io.quorlite.sofajraft.error.InvokeTimeoutException;
import io.quorlite.sofajraft.error.RaftError;
import io.quorlite.sofajraft.error.RemotingException;
import io.quorlite.sofajraft.option.RpcOptions;
import io.quorlite.sofajraft.protobuf.InvalidProtocolBufferException;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.InvokeCallback;
import io.quorlite.sofajraft.rpc.InvokeContext;
import io.quorlite.sofajraft.rpc.RpcClient;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.ErrorResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.PingRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteResponse;
import io.quorlite.sofajraft.util.Endpoint;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft's RPC client, which sends requests through the member's {@link PeerTransport}. Thread-safe once
 * initialised.
 *
 * <p>No method waits for a connection, because SOFAJRaft requests connections while it holds the node's lock. The
 * client reports the current connection state, and the transport connects in the background.
 */
final class NettyRpcClient implements RpcClient {
    private final AppendPipelines pipelines = new AppendPipelines();
    private @Nullable PeerTransport transport;
    private @Nullable QuorliteNodeOptions options;
    private @Nullable PeerListener listener;
    private volatile boolean connectionRequested;
    private @Nullable ReplicatorGroup replicators;

    /**
     * Takes the transport from the node's options.
     *
     * @param options the node's {@link QuorliteNodeOptions}
     */
    @Override
    public boolean init(RpcOptions options) {
        if (!(options instanceof QuorliteNodeOptions node)) {
            throw new IllegalArgumentException("the node's options must be QuorliteNodeOptions");
        }
        transport = node.transport();
        this.options = node;
        if (transport != null && listener != null) {
            transport.addListener(listener);
            prepareForElection();
        }
        if (replicators != null) {
            node.replication().replicators(replicators);
        }
        return true;
    }

    /** Builds the descriptors with which SOFAJRaft reads responses. A first election would take 6 ms longer. */
    private static void prepareForElection() {
        var unusedOfVote = RequestVoteResponse.getDefaultInstance().getAllFields();
        var unusedOfAppend = AppendEntriesResponse.getDefaultInstance().getAllFields();
    }

    /**
     * Stops listening for the transport's connection events. Leaves the transport open, because this client does not
     * own it.
     */
    @Override
    public void shutdown() {
        if (transport != null && listener != null) {
            transport.removeListener(listener);
        }
    }

    /**
     * Makes a leader start replicating to a peer as soon as that peer connects. SOFAJRaft calls this method before
     * {@link #init}.
     */
    @Override
    public void registerConnectEventListener(ReplicatorGroup replicators) {
        this.replicators = replicators;
        listener = new PeerListener() {
            @Override
            public void inboundConnected(long memberId) {
                connected(memberId);
            }

            @Override
            public void connected(long memberId) {
                // A leader that could not reach the peer at first has no replicator for it until checkReplicator is
                // called. That call takes the node's lock, so it must not run on an event loop. Until SOFAJRaft first
                // requests a connection, the replicator group is still being constructed.
                if (connectionRequested) {
                    replicators.checkReplicator(PeerIds.of(memberId), true);
                }
            }
        };
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        connectionRequested = true;
        return transport().isReachable(PeerIds.memberId(endpoint));
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        connectionRequested = true;
        return createIfAbsent ? transport().connect(PeerIds.memberId(endpoint)) : checkConnection(endpoint);
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        // Keep the connection: all other traffic to that member shares it.
    }

    /**
     * Sends a request and waits for the response. A ping, which SOFAJRaft uses to connect, is answered locally with the
     * current connection state.
     */
    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        if (request instanceof PingRequest) {
            boolean connected = transport().connect(PeerIds.memberId(endpoint));
            return ErrorResponse.newBuilder()
                    .setErrorCode(connected ? 0 : RaftError.EHOSTDOWN.getNumber())
                    .setErrorMsg(connected ? "OK" : "not connected yet")
                    .build();
        }
        CompletableFuture<Message> result = new CompletableFuture<>();
        call(endpoint, request, timeoutMillis, result::complete, result::completeExceptionally);
        try {
            return result.get(2 * timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RemotingException failure ? failure : new RemotingException(e.getCause());
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException(e);
        }
    }

    /**
     * Sends a request to another member and passes the response to {@code callback}. Serialises the request before
     * returning, because SOFAJRaft reuses its buffers. The callback of a {@link OneWayHeartbeat} gets no response.
     */
    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMillis) {
        call(
                endpoint,
                request,
                timeoutMillis,
                response -> answered(endpoint, callback, response),
                failure -> complete(callback, () -> callback.complete(null, failure)));
    }

    private interface Sink<T> {
        void take(T value);
    }

    private void call(
            Endpoint endpoint, Object request, long timeoutMillis, Sink<Message> answered, Sink<Throwable> failed) {
        if (!(request instanceof Message message)) {
            throw new IllegalArgumentException("the request is not a SOFAJRaft protobuf message: " + request);
        }
        EngineMessage kind = EngineMessage.of(message);
        if (kind == null) {
            throw new IllegalArgumentException("unsupported message type for an RPC between members: "
                    + message.getDescriptorForType().getFullName());
        }
        long term = message instanceof AppendEntriesRequest append ? append.getTerm() : Long.MAX_VALUE;
        if (isTermOver(term)) {
            // A deposed leader's replicator may still finish its current request. That request may contain entries with
            // which the new leader overwrote this log, or combine the new leader's commit index with the deposed
            // leader's entries.
            failed.take(new RemotingException(
                    "AppendEntries was not sent: this member is no longer the leader of term " + term));
            return;
        }
        long memberId = PeerIds.memberId(endpoint);
        if (OneWayHeartbeat.takeMark()) {
            transport().send(memberId, kind.kind(), ProtoBody.request(message));
            return;
        }
        long timeoutNanos = options == null
                ? TimeUnit.MILLISECONDS.toNanos(timeoutMillis)
                : options.responseTimeoutNanos(kind, timeoutMillis);
        AppendPipelines.Pipeline pipeline =
                message instanceof AppendEntriesRequest append ? pipelines.of(memberId, append) : null;
        long position = pipeline == null ? 0 : pipeline.add();
        if (pipeline != null && pipeline.followsFailure(position)) {
            failed.take(new RemotingException("AppendEntries was not sent, because an earlier request failed"));
            return;
        }
        PeerResponses.Request tracked =
                options == null ? null : options.responses().sent(memberId, message);
        ReplyListener reply = new ReplyListener() {
            @Override
            public void replied(ByteBuf payload) {
                Message response;
                try {
                    response = ProtoBody.parseResponse(kind, payload);
                } catch (InvalidProtocolBufferException e) {
                    over();
                    failed.take(new RemotingException(e));
                    return;
                }
                if (tracked != null) {
                    tracked.answered(response);
                }
                answered.take(response);
            }

            @Override
            public void failed(PeerUnavailableException failure) {
                over();
                failed.take(translated(failure));
            }

            /**
             * Returns whether this queued request should fail instead of being sent. A request with log entries waits
             * for a slow link without a time limit, as long as the follower can still accept the request.
             */
            @Override
            public boolean isObsolete(boolean overdue) {
                return pipeline == null ? overdue : pipeline.followsFailure(position) || isTermOver(term);
            }

            private void over() {
                if (pipeline != null) {
                    pipeline.failed(position);
                }
                if (tracked != null) {
                    tracked.failed();
                }
            }
        };
        transport().call(memberId, kind.kind(), ProtoBody.request(message), timeoutNanos, reply);
    }

    private boolean isTermOver(long term) {
        return options != null && options.isTermOver(term);
    }

    private static RemotingException translated(PeerUnavailableException failure) {
        return switch (failure.reason()) {
            case TIMEOUT -> new InvokeTimeoutException(failure.getMessage(), failure);
            case NOT_CONNECTED, CONNECTION_LOST -> new ConnectionFailureException(failure.getMessage(), failure);
            default -> new RemotingException(failure.getMessage(), failure);
        };
    }

    /**
     * Delivers a response. Called on the thread that read it, with no locks held, so the callback runs inline if that
     * thread is its executor.
     */
    private void answered(Endpoint endpoint, InvokeCallback callback, Message response) {
        Runnable deliver = () -> {
            callback.complete(response, null);
            if (response instanceof AppendEntriesResponse && options != null) {
                options.replication().answered(PeerIds.memberId(endpoint));
            }
        };
        if (callback.executor() instanceof ResponseExecutor loop && loop.isCurrentThread()) {
            deliver.run();
        } else {
            complete(callback, deliver);
        }
    }

    /**
     * Runs a callback on its executor, never on the calling thread, which may be an event loop or hold SOFAJRaft's
     * locks. If the executor rejects the callback, the transport's helper thread runs it, because a replicator would
     * otherwise wait forever.
     */
    private void complete(InvokeCallback callback, Runnable completion) {
        Executor executor = callback.executor();
        try {
            if (executor != null) {
                executor.execute(completion);
                return;
            }
        } catch (RejectedExecutionException e) {
            // Fall back to the transport's helper thread.
        }
        transport().runOnEventThread(completion);
    }

    private PeerTransport transport() {
        PeerTransport initialised = transport;
        if (initialised == null) {
            throw new IllegalStateException("the RPC client is not initialised");
        }
        return initialised;
    }
}
