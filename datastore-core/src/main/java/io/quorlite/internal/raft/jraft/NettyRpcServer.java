package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.quorlite.internal.raft.transport.InboundRequest;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.protobuf.InvalidProtocolBufferException;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.Connection;
import io.quorlite.sofajraft.rpc.RpcContext;
import io.quorlite.sofajraft.rpc.RpcProcessor;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.TimeoutNowResponse;
import io.quorlite.sofajraft.rpc.RpcServer;
import io.quorlite.sofajraft.rpc.impl.ConnectionClosedEventListener;
import io.quorlite.sofajraft.rpc.impl.PingRequestProcessor;
import io.quorlite.sofajraft.rpc.impl.core.AppendEntriesRequestProcessor;
import io.quorlite.sofajraft.rpc.impl.core.GetFileRequestProcessor;
import io.quorlite.sofajraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import io.quorlite.sofajraft.rpc.impl.core.ReadIndexRequestProcessor;
import io.quorlite.sofajraft.rpc.impl.core.RequestVoteRequestProcessor;
import io.quorlite.sofajraft.rpc.impl.core.TimeoutNowRequestProcessor;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * SOFAJRaft's RPC server, which passes requests from the member's {@link PeerTransport} to SOFAJRaft's processors.
 * Thread-safe. It does not serve SOFAJRaft's CLI service, because membership changes go through the node itself.
 *
 * <p>AppendEntries is handled on the event loop: SOFAJRaft queues the entries and responds from another thread once
 * they are durable. That preserves their order, saves a thread switch, and avoids SOFAJRaft's own executor, which can
 * delay a task by a second. An AppendEntries request that arrives while a RequestVote from the same sender is being
 * handled waits for that vote ({@link VoteOrdering}). Snapshots are installed on a dedicated thread, so that they never
 * block a thread that handles votes.
 */
public final class NettyRpcServer implements RpcServer {
    private static final Logger LOG = Loggers.getLogger(NettyRpcServer.class);
    private static final int QUEUED_REQUESTS_MAX = 1_024;
    private static final Duration IDLE_THREAD_TIMEOUT = Duration.ofMinutes(1);
    private static final RequestVoteResponse NO_VOTE =
            RequestVoteResponse.newBuilder().setTerm(0).setGranted(false).build();
    private static final RequestVoteResponse PRE_VOTE =
            RequestVoteResponse.newBuilder().setTerm(0).setGranted(true).build();
    private static final TimeoutNowResponse NO_CANDIDATE =
            TimeoutNowResponse.newBuilder().setTerm(0).setSuccess(false).build();

    private final PeerTransport transport;
    private final PeerContexts contexts;
    private final VotingPolicy votingPolicy;
    private final InstallGate installs;
    private final ThreadPoolExecutor executor;
    private final ThreadPoolExecutor installer;
    private volatile Predicate<Message> admits = request -> true;
    private volatile boolean started;

    /**
     * Creates a member's server and registers SOFAJRaft's processors with the transport. Only one server may be created
     * per transport.
     *
     * @param threads the number of worker threads for votes, ReadIndex and similar requests
     */
    public NettyRpcServer(PeerTransport transport, int threads) {
        this(transport, threads, VotingPolicy.UNRESTRICTED, InstallGate.OPEN);
    }

    /**
     * Creates a server that also applies a voting policy and can delay snapshot installation.
     *
     * @param installs decides when SOFAJRaft may install a snapshot
     */
    public NettyRpcServer(PeerTransport transport, int threads, VotingPolicy votingPolicy, InstallGate installs) {
        this.transport = transport;
        this.votingPolicy = votingPolicy;
        this.installs = installs;
        this.contexts = new PeerContexts(transport, PeerContexts.STALLED_MILLIS);
        String member = MemberIds.text(transport.config().memberId());
        this.executor = threads(threads, "raft-rpc-" + member + "-");
        this.installer = threads(1, "raft-install-" + member + "-");
        registerProcessors();
    }

    /**
     * Registers the same processors as SOFAJRaft's {@code RaftRpcServerFactory}, except those of the unused CLI
     * service.
     */
    private void registerProcessors() {
        AppendEntriesRequestProcessor entries = new AppendEntriesRequestProcessor(executor);
        registerConnectionClosedEventListener(entries);
        registerProcessor(entries);
        registerProcessor(new GetFileRequestProcessor(executor));
        registerProcessor(new InstallSnapshotRequestProcessor(executor));
        registerProcessor(new RequestVoteRequestProcessor(executor));
        registerProcessor(new PingRequestProcessor(null)); // answered on the event loop
        registerProcessor(new TimeoutNowRequestProcessor(executor));
        registerProcessor(new ReadIndexRequestProcessor(executor));
    }

    private static ThreadPoolExecutor threads(int count, String name) {
        return DaemonThreads.boundedPool(count, QUEUED_REQUESTS_MAX, IDLE_THREAD_TIMEOUT, DaemonThreads.numbered(name));
    }

    /** Makes the server reject the requests that fail {@code check}, which runs on the event loop. */
    public void admitOnly(Predicate<Message> check) {
        admits = check;
    }

    @Override
    public boolean init(@Nullable Void options) {
        transport.addListener(contexts);
        started = true;
        return true;
    }

    @Override
    public void shutdown() {
        started = false;
        transport.removeListener(contexts);
        contexts.dropAll();
        executor.shutdown(); // no interrupt, because a vote may be in the middle of a disk write
        installer.shutdown();
    }

    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
        contexts.add(listener);
    }

    @Override
    public void registerProcessor(RpcProcessor<?> processor) {
        EngineMessage kind = EngineMessage.ofJavaClass(processor.interest());
        if (kind == null) {
            LOG.debug("ignoring the processor for the unsupported request type {}", processor.interest());
            return;
        }
        @SuppressWarnings("unchecked") // the processor declared interest in requests of this class
        RpcProcessor<Message> typed = (RpcProcessor<Message>) processor;
        transport.handleOnEventLoop(kind.kind(), (request, payload) -> accept(kind, typed, request, payload));
    }

    private void accept(EngineMessage kind, RpcProcessor<Message> processor, InboundRequest request, ByteBuf payload) {
        if (!started) {
            request.refuseUnhandled();
            return;
        }

        Message message;
        try {
            message = ProtoBody.parseRequest(kind, payload);
        } catch (InvalidProtocolBufferException e) {
            request.disconnect("the peer sent a malformed " + kind.protoName());
            return;
        }
        if (!admits.test(message)) {
            request.refuseOverloaded(); // the sender backs off and retries
            return;
        }
        if (message instanceof RequestVoteRequest vote
                && ((vote.getPreVote() && votingPolicy.leads())
                        || !votingPolicy.mayVoteFor(vote.getLastLogTerm(), vote.getLastLogIndex()))) {
            request.send(ProtoBody.response(NO_VOTE));
            return;
        }
        if (message instanceof RequestVoteRequest vote
                && vote.getPreVote()
                && votingPolicy.grantsPreVoteToUnknown(
                        request.fromMemberId(), vote.getLastLogTerm(), vote.getLastLogIndex())) {
            request.send(ProtoBody.response(PRE_VOTE));
            return;
        }
        if (kind == EngineMessage.TIMEOUT_NOW) {
            if (!votingPolicy.mayStand()) {
                request.send(ProtoBody.response(NO_CANDIDATE));
                return;
            }
            votingPolicy.electionRequested();
        }
        if (message instanceof AppendEntriesRequest append && hasLaterEntries(append)) {
            request.fail("the AppendEntries request contains entries from a later term than the sender's");
            return;
        }
        if (message instanceof InstallSnapshotRequest install) {
            installs.requested(install, new Installing(processor, request, install));
            return;
        }
        PeerContexts.MemberConnection connection = contexts.of(request.fromMemberId());
        if (kind == EngineMessage.APPEND_ENTRIES) {
            append(processor, request, message, connection);
            return;
        }
        RpcContext context = new Context(request, connection, NettyRpcServer::nothing);
        Runnable handle = () -> processor.handleRequest(context, message);
        if (kind == EngineMessage.PING) {
            handle.run();
        } else if (message instanceof RequestVoteRequest vote && !vote.getPreVote()) {
            connection.voteOrdering().voteStarted();
            runOnWorker(request, handle, connection.voteOrdering()::voteFinished);
        } else {
            runOnWorker(request, handle, NettyRpcServer::nothing);
        }
    }

    private void append(
            RpcProcessor<Message> processor,
            InboundRequest request,
            Message message,
            PeerContexts.MemberConnection connection) {
        boolean sequenced = isSequenced(message);
        if (connection.voteOrdering().isFull()) {
            request.refuseOverloaded(); // the leader backs off and retries
            return;
        }
        RpcContext context =
                new Context(request, connection, sequenced ? connection::answered : NettyRpcServer::nothing);
        if (sequenced) {
            connection.began();
        }
        connection.voteOrdering().submit(() -> processor.handleRequest(context, message));
    }

    /**
     * Handles a request on a worker thread, or rejects it as overloaded if the queue is full.
     *
     * @param finished runs after {@code handle}, and also if {@code handle} throws or is rejected
     */
    private void runOnWorker(InboundRequest request, Runnable handle, Runnable finished) {
        try {
            executor.execute(() -> {
                try {
                    handle.run();
                } finally {
                    finished.run();
                }
            });
        } catch (RejectedExecutionException e) {
            request.refuseOverloaded();
            finished.run();
        }
    }

    private static void nothing() {}

    /**
     * Returns whether the request contains entries from a later term than its own. A leader that is deposed while it
     * collects entries for a follower may read entries that its successor has written over its log. Such a mix was
     * never a valid log, and a follower that accepted it would keep the stale entries permanently.
     */
    private static boolean hasLaterEntries(AppendEntriesRequest append) {
        int count = append.getEntriesCount();
        return count > 0
                && append.getEntries(count - 1).getTerm()
                        > append.getTerm(); // terms never decrease, so checking the last entry is enough
    }

    /**
     * Returns whether the message is an AppendEntries request with entries, whose responses SOFAJRaft sends in request
     * order. Heartbeats are answered outside that order.
     */
    private static boolean isSequenced(Message message) {
        return message instanceof AppendEntriesRequest append && (append.getEntriesCount() > 0 || append.hasData());
    }

    @Override
    public int boundPort() {
        return transport.boundAddress().port();
    }

    @Override
    public boolean isStarted() {
        return started;
    }

    /** One pending InstallSnapshot request. */
    private final class Installing implements InstallGate.PendingInstall {
        private final RpcProcessor<Message> processor;
        private final InboundRequest request;
        private final InstallSnapshotRequest message;

        Installing(RpcProcessor<Message> processor, InboundRequest request, InstallSnapshotRequest message) {
            this.processor = processor;
            this.request = request;
            this.message = message;
        }

        @Override
        public void install(Runnable finished) {
            RpcContext context = new Context(request, contexts.of(request.fromMemberId()), finished);
            try {
                installer.execute(() -> processor.handleRequest(context, message));
            } catch (RejectedExecutionException e) {
                request.refuseOverloaded(); // the server is shutting down
            }
        }

        @Override
        public void requestRetry() {
            request.send(ProtoBody.response(InstallSnapshotResponse.newBuilder()
                    .setTerm(message.getTerm())
                    .setSuccess(false)
                    .build()));
        }
    }

    /** The response channel of one request. {@code answered} runs just before the response is sent. */
    private record Context(InboundRequest request, PeerContexts.MemberConnection connection, Runnable answered)
            implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            answered.run();
            request.send(ProtoBody.response((Message) response));
        }

        @Override
        public Connection getConnection() {
            return connection;
        }

        @Override
        public String getRemoteAddress() {
            return MemberIds.text(request.fromMemberId());
        }
    }
}
