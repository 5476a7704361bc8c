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
final class LateCall<Q> extends ServerCall.Listener<Q> {
    private final Queue<Consumer<ServerCall.Listener<Q>>> early = new ArrayDeque<>(4);
    private ServerCall.@Nullable Listener<Q> served;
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
        for (var next = early.poll(); next != null; next = early.poll()) {
            next.accept(begun);
        }
        served = begun;
    }

    private void tell(Consumer<ServerCall.Listener<Q>> event) {
        if (served == null) {
            early.add(event);
        } else {
            event.accept(served);
        }
    }

    @Override
    public void onMessage(Q message) {
        tell(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        tell(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        cancelled = true;
        tell(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        tell(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        tell(ServerCall.Listener::onReady);
    }
}
