package io.quorlite.etcd.internal.service;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.internal.support.Futures;
import io.quorlite.locks.internal.HolderObserver;
import io.quorlite.locks.internal.WaitQueue;
import io.quorlite.locks.internal.Waiter;
import io.quorlite.mvcc.Bytes;
import io.quorlite.server.internal.grpc.UnaryReplies;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open calls of etcd's Lock and Election services, which may wait indefinitely. A call is aborted when its
 * client cancels it or the server stops. Thread-safe.
 */
final class WaitingCalls {
    private final AuthInterceptor authInterceptor;
    private final String keyLostMessage;
    private final UnaryReplies replies = new UnaryReplies(this::status);
    /** One action for each open lock or election call, which aborts that call when the server stops. */
    private final Set<Runnable> cancellers = ConcurrentHashMap.newKeySet();

    /**
     * Creates the tracker for one service, Lock or Election.
     *
     * @param keyLostMessage the error message for a client whose key in the lock's or election's wait queue no longer
     *     exists
     */
    WaitingCalls(AuthInterceptor authInterceptor, String keyLostMessage) {
        this.authInterceptor = authInterceptor;
        this.keyLostMessage = keyLostMessage;
    }

    /**
     * Returns the wait queue of the lock or election with this name, accessed with the permissions of the current gRPC
     * call's user.
     */
    WaitQueue queue(Bytes name) {
        return new WaitQueue(authInterceptor.store(), name);
    }

    /**
     * Returns the sender of responses for lock and election calls that do not wait, such as Unlock and Resign. It maps
     * errors in the same way as for the waiting calls.
     */
    UnaryReplies replies() {
        return replies;
    }

    /**
     * Adds the client to the wait queue of a lock or election, and responds once the client is first in the queue, that
     * is, holds the lock or has won the election. See {@link Waiter#await}.
     */
    <R> void awaitAcquisition(
            StreamObserver<R> client,
            WaitQueue waitQueue,
            long lease,
            @Nullable Bytes value,
            Function<Waiter.Acquired, R> reply) {
        ServerCallStreamObserver<R> call = (ServerCallStreamObserver<R>) client;
        Waiter waiter = Waiter.await(authInterceptor.store(), waitQueue, lease, value, UnaryReplies.loop());
        Runnable end = () -> waiter.cancel(StatusMapper.STOPPED.asRuntimeException());
        cancellers.add(end);
        replies.send(
                client,
                () -> {
                    call.setOnCancelHandler(end);
                    return waiter.acquired().whenComplete((acquired, failure) -> cancellers.remove(end));
                },
                acquired -> {
                    if (!call.isCancelled() && !waiter.markReported()) {
                        throw StatusMapper.STOPPED.asRuntimeException();
                    }
                    return reply.apply(acquired);
                });
    }

    /**
     * Streams each new leader of an election (the first entry of its wait queue) to {@code client}, with flow control,
     * until the client cancels.
     */
    <R> void streamHolders(StreamObserver<R> client, WaitQueue waitQueue, Function<HolderObserver.Holder, R> reply) {
        Executor loop = UnaryReplies.loop();
        new HolderStream<>(
                        (ServerCallStreamObserver<R>) client,
                        new HolderObserver(authInterceptor.store(), waitQueue, loop),
                        reply,
                        loop)
                .begin();
    }

    /** Aborts all open lock and election calls because the server is stopping. */
    void stop() {
        cancellers.forEach(Runnable::run);
    }

    /**
     * Maps a failure to the gRPC status that etcd's Lock and Election services would return. Those services report
     * errors with the code UNKNOWN, and clients match on the message. Only UNAVAILABLE is preserved, so that clients
     * retry.
     */
    private Status status(Throwable failure) {
        if (Futures.unwrap(failure) instanceof DatastoreException refused
                && refused.kind() == DatastoreException.Kind.KEY_NOT_FOUND) {
            return Status.UNKNOWN.withDescription(keyLostMessage);
        }
        Status status = StatusMapper.of(failure);
        return status.getCode() == Status.Code.UNAVAILABLE
                ? status
                : Status.UNKNOWN.withDescription(status.getDescription());
    }

    /**
     * One call of the election Observe RPC, which streams the election's leader changes to a client. Confined to one
     * event loop.
     */
    private final class HolderStream<R> {
        private final ServerCallStreamObserver<R> client;
        private final HolderObserver holders;
        private final Function<HolderObserver.Holder, R> reply;
        private final Executor loop;
        private final Runnable stop = this::stopped;
        private boolean due;
        private boolean ended;

        HolderStream(
                ServerCallStreamObserver<R> client,
                HolderObserver holders,
                Function<HolderObserver.Holder, R> reply,
                Executor loop) {
            this.client = client;
            this.holders = holders;
            this.reply = reply;
            this.loop = loop;
        }

        void begin() {
            cancellers.add(stop);
            client.setOnCancelHandler(this::end);
            client.setOnCloseHandler(this::end);
            client.setOnReadyHandler(() -> {
                if (due) {
                    next();
                }
            });
            next();
        }

        private void next() {
            due = false;
            var unused = holders.next()
                    .whenCompleteAsync(
                            (holder, failure) -> {
                                if (failure == null) {
                                    send(holder);
                                } else {
                                    fail(failure);
                                }
                            },
                            loop);
        }

        private void send(HolderObserver.Holder holder) {
            if (ended) {
                return;
            }
            client.onNext(reply.apply(holder));
            if (client.isReady()) {
                next();
            } else {
                due = true;
            }
        }

        private void fail(Throwable failure) {
            if (!ended) {
                end();
                client.onError(status(failure).asRuntimeException());
            }
        }

        private void stopped() {
            loop.execute(() -> fail(StatusMapper.STOPPED.asRuntimeException()));
        }

        private void end() {
            ended = true;
            cancellers.remove(stop);
            holders.close();
        }
    }
}
