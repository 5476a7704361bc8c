package io.quorlite.etcd;

import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A listener for a call whose start is deferred. gRPC holds back messages until the real handler requests them, but may
 * then deliver them before the handler has returned its listener. Such events are buffered and forwarded afterwards.
 * Confined to the connection's event loop.
 */
final class DeferredCall<Q> extends ServerCall.Listener<Q> {
    private final Queue<Consumer<ServerCall.Listener<Q>>> buffered = new ArrayDeque<>(4);
    private ServerCall.@Nullable Listener<Q> delegate;
    private boolean cancelled;

    /**
     * Starts the call and forwards the buffered events.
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
