package io.quorlite.server.internal.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.ErrorStatuses;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends the results of futures as unary gRPC responses. Responses are passed to the connection's event loop, so that
 * the responses to one batch of writes share one socket write per connection. If the thread that completes the future
 * sent them, each response would wake the event loop and be flushed separately.
 *
 * <p>Pre-encoded read responses are the exception, and are sent by the completing thread: most reads complete on the
 * event loop anyway, and the store's read threads have little else to do. Thread-safe.
 */
public final class UnaryReplies {
    private static final Logger LOG = Loggers.getLogger(UnaryReplies.class);

    private final ErrorStatuses errors;

    /**
     * Creates a sender of unary gRPC responses.
     *
     * @param mapper maps a failure to the status that clients receive
     */
    public UnaryReplies(Function<Throwable, Status> mapper) {
        this.errors = new ErrorStatuses(mapper);
    }

    /**
     * Invokes {@code call}, then sends {@code client} the result converted by {@code reply}, or the failure. Must be
     * called on the thread that received the request.
     */
    public <T, R> void send(StreamObserver<R> client, Supplier<CompletableFuture<T>> call, Function<T, R> reply) {
        // With a cancel handler set, responding to a cancelled call is a no-op instead of throwing.
        ((ServerCallStreamObserver<R>) client).setOnCancelHandler(() -> {});
        CompletableFuture<T> result;
        try {
            result = call.get();
        } catch (RuntimeException refused) {
            client.onError(errors.of(refused).asRuntimeException());
            return;
        }
        EventExecutor loop = ThreadExecutorMap.currentExecutor();
        if (loop == null || result.isDone()) {
            var unused = result.whenComplete((value, failure) -> respond(client, value, failure, reply));
            return;
        }
        var unused = result.whenComplete((value, failure) -> {
            if (value instanceof EncodedReply || loop.inEventLoop()) {
                respond(client, value, failure, reply);
            } else {
                loop.execute(() -> respond(client, value, failure, reply));
            }
        });
    }

    /** Fails a streaming call, using the same error mapping as unary calls. */
    public void fail(StreamObserver<?> client, Throwable failure) {
        client.onError(logged(failure).asRuntimeException());
    }

    private <T, R> void respond(StreamObserver<R> client, T value, @Nullable Throwable failure, Function<T, R> reply) {
        if (failure == null) {
            respond(client, value, reply);
        } else {
            client.onError(logged(failure).asRuntimeException());
        }
    }

    private <T, R> void respond(StreamObserver<R> client, T value, Function<T, R> reply) {
        R message;
        try {
            message = reply.apply(value);
        } catch (RuntimeException broken) {
            client.onError(logged(broken).asRuntimeException());
            return;
        }
        try {
            client.onNext(message);
        } finally {
            if (message instanceof EncodedReply encoded) {
                // releases the response's buffers, even if the call was cancelled and nothing was sent
                encoded.written();
            }
        }
        client.onCompleted();
    }

    /** Returns the event loop of the current thread, or a direct executor if the thread is not an event loop. */
    public static Executor loop() {
        Executor loop = ThreadExecutorMap.currentExecutor();
        return loop == null ? Runnable::run : loop;
    }

    private Status logged(Throwable failure) {
        Status status = errors.of(failure);
        if (status.getCode() == Status.Code.UNKNOWN && !isExpected(failure)) {
            LOG.warn("a call failed with an unexpected error, which the client receives as UNKNOWN", failure);
        }
        return status;
    }

    /** Returns whether the failure is an expected error, which is not logged even if its code is UNKNOWN. */
    private static boolean isExpected(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof DatastoreException
                || cause instanceof AuthException
                || cause instanceof StatusRuntimeException;
    }
}
