package io.quorlite.etcd.internal.auth;

import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC listener that stands in for the real handler while a call waits for its auth token to be looked up. gRPC can
 * deliver call events before the real handler has returned its own listener, so this class buffers those events and
 * forwards them afterwards. Confined to the connection's event loop.
 */
final class DeferredCall<Q> extends ServerCall.Listener<Q> {
    private final Queue<Consumer<ServerCall.Listener<Q>>> buffered = new ArrayDeque<>(4);
    private ServerCall.@Nullable Listener<Q> delegate;
    private boolean cancelled;

    /**
     * Starts the real handler of the deferred gRPC call, and forwards the buffered events to it.
     *
     * @param serving starts the real handler; not invoked if the call was cancelled
     */
    void begin(Supplier<ServerCall.Listener<Q>> serving) {
        if (cancelled) {
            return;
        }
        ServerCall.Listener<Q> begun = serving.get();
        for (var next = buffered.poll(); next != null; next = buffered.poll()) {
            next.accept(begun);
        }
        delegate = begun;
    }

    private void dispatch(Consumer<ServerCall.Listener<Q>> event) {
        if (delegate == null) {
            buffered.add(event);
        } else {
            event.accept(delegate);
        }
    }

    @Override
    public void onMessage(Q message) {
        dispatch(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        dispatch(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        cancelled = true;
        dispatch(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        dispatch(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        dispatch(ServerCall.Listener::onReady);
    }
}
