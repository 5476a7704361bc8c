package io.quorlite.etcd.internal.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.codec.WatchEncoder;
import io.quorlite.etcd.internal.usage.UsageCall;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.RequestPhases;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One client's gRPC watch stream. Client requests are passed to the store's {@link WatchStream}, and the store's
 * messages are sent to the client through a bounded queue. The gRPC listener methods run on the connection's event
 * loop, and the {@link WatchSink} methods on the store's threads. No requests are read while the queue is full.
 */
final class WatchCall extends ServerCall.Listener<WatchRequest> implements WatchSink {
    private static final Logger LOG = Loggers.getLogger(WatchCall.class);
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<WatchRequest, EncodedReply> call;
    private final Executor loop;
    private final WatchEncoder encoder;
    private final WatchQueue queue;
    private final WatchMemory memory;
    private final Function<WatchSink, WatchStream> store;
    private final Consumer<WatchCall> onEnd;
    private final Runnable auditDenial = AuthInterceptor.denialOfCurrentCall();
    private final AtomicBoolean ended = new AtomicBoolean();

    /** Whether the client is etcd's Go client, which drops the reason if the server cancels a watch. */
    private boolean goClient;

    private volatile boolean requestDue;
    private volatile RequestPhases usage = RequestPhases.NONE;
    /**
     * The store's stream, which handles this client's watch requests. {@link #start} sets it before the first request
     * is read. It is still null if the store calls {@link #fail} while the stream is being opened.
     */
    private volatile @Nullable WatchStream watches;

    /**
     * The IDs of the watches that were created with etcd's {@code fragment} option, which allows a large response to be
     * split. This set's monitor guards the set and {@link #pendingCreates}.
     */
    private final Set<Long> fragmented = new HashSet<>();
    /** The {@code fragment} option of each watch create request that has no response yet, in request order. */
    private final Queue<Boolean> pendingCreates = new ArrayDeque<>();

    WatchCall(
            ServerCall<WatchRequest, EncodedReply> call,
            Executor loop,
            WatchEncoder encoder,
            long queueBytesMax,
            WatchMemory memory,
            Function<WatchSink, WatchStream> store,
            Consumer<WatchCall> onEnd) {
        this.call = call;
        this.loop = loop;
        this.encoder = encoder;
        this.onEnd = onEnd;
        this.memory = memory;
        this.queue = new WatchQueue(loop, call::isReady, call::sendMessage, this::onCapacity, queueBytesMax, memory);
        this.store = store;
    }

    /**
     * Opens the store's watch stream, and asks gRPC for the client's first request. Must be called once, on the
     * connection's event loop.
     */
    void start(Metadata headers) {
        goClient = String.valueOf(headers.get(USER_AGENT)).contains("grpc-go/");
        call.sendHeaders(new Metadata());
        WatchStream opened = store.apply(this);
        watches = opened;
        if (ended.get()) {
            opened.close();
        } else {
            call.request(1);
        }
    }

    /** Closes the client's watch stream with the given gRPC status. */
    void close(Status status) {
        if (end()) {
            loop.execute(() -> call.close(status, new Metadata()));
        }
    }

    /** Resumes sending watch events. Called when the memory budget that all watch queues share has capacity again. */
    void resume() {
        queue.resume();
    }

    WatchQueue queue() {
        return queue;
    }

    // Events from the client

    @Override
    public void onMessage(WatchRequest request) {
        WatchStream stream = Objects.requireNonNull(watches, "a watch request arrived before the stream was opened");
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(stream, request.getCreateRequest());
            case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> stream.requestProgress();
            case REQUESTUNION_NOT_SET -> LOG.debug("ignoring a watch request of an unknown type, as etcd does");
        }
        requestDue = true;
        requestNext();
    }

    private void create(WatchStream stream, WatchCreateRequest request) {
        usage = RequestPhases.current();
        synchronized (fragmented) {
            pendingCreates.add(request.getFragment());
        }
        stream.create(ProtoMapper.watch(request));
    }

    private void requestNext() {
        if (requestDue && queue.hasCapacity()) {
            requestDue = false;
            call.request(1);
        }
    }

    private void onCapacity() {
        requestNext();
        WatchStream stream = watches;
        if (stream != null) {
            stream.sinkReady();
        }
    }

    @Override
    public void onReady() {
        queue.resume();
    }

    @Override
    public void onCancel() {
        end();
    }

    @Override
    public void onComplete() {
        end();
    }

    /**
     * Releases the watch stream's resources. Returns false if they were already released. Not called when the client
     * half-closes the stream, because such a client still receives events.
     */
    private boolean end() {
        if (!ended.compareAndSet(false, true)) {
            return false;
        }
        queue.close();
        WatchStream stream = watches;
        if (stream != null) {
            stream.close();
        }
        onEnd.accept(this);
        return true;
    }

    // Events from the store

    @Override
    public boolean isReady() {
        return queue.hasCapacity();
    }

    @Override
    public void deliver(WatchMessage message) {
        List<EncodedReply> frames = encoder.encode(message, track(message));
        if (message instanceof WatchMessage.Events events) {
            memory.hold(events, frames);
            UsageCall.countEvents(usage, events.events(), frames);
        } else if (message instanceof WatchMessage.Rejected rejected
                && rejected.reason() == WatchMessage.Reason.TOO_MANY_WATCHES) {
            ClientConnection.reached(call, ReachedLimits.Limit.WATCHES);
        }
        queue.offer(frames);
    }

    @Override
    public void denied(long watchId, RuntimeException reason, long revision) {
        auditDenial.run();
        if (goClient && watchId != WatchMessage.NO_WATCH) {
            // The client resumes its watches on a new stream, and reports the reason when this watch is rejected there.
            queue.close();
            loop.execute(() -> fail(reason));
            return;
        }
        synchronized (fragmented) {
            if (watchId == WatchMessage.NO_WATCH) {
                pendingCreates.poll();
            } else {
                fragmented.remove(watchId);
            }
        }
        queue.offer(encoder.denied(watchId, reason, revision));
    }

    @Override
    public void fail(Throwable cause) {
        // the store has already logged the cause
        LOG.debug("closing a watch stream because the store cannot serve it", cause);
        Status status = StatusMapper.of(cause);
        // A client resumes after UNAVAILABLE; any other code would end its watch permanently.
        close(
                status.getCode() == Status.Code.UNKNOWN
                        ? StatusMapper.STOPPED
                        : cause instanceof AuthException
                                // the client reauthenticates when it resumes the watch
                                ? Status.UNAVAILABLE.withDescription(status.getDescription())
                                : status);
    }

    /**
     * Updates the set of watches that were created with etcd's {@code fragment} option, and returns whether
     * {@code message} may be split into fragments. Relies on the store responding to create requests in request order.
     */
    private boolean track(WatchMessage message) {
        synchronized (fragmented) {
            if (message instanceof WatchMessage.Events events) {
                return fragmented.contains(events.watchId());
            }
            if (message instanceof WatchMessage.Created response) {
                if (Boolean.TRUE.equals(pendingCreates.poll())) {
                    fragmented.add(response.watchId());
                }
            } else if (message instanceof WatchMessage.Rejected) {
                pendingCreates.poll();
            } else if (message instanceof WatchMessage.Cancelled response) {
                fragmented.remove(response.watchId());
            } else if (message instanceof WatchMessage.Compacted response) {
                fragmented.remove(response.watchId());
            }
            return false;
        }
    }
}
