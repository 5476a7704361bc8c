package io.quorlite.server.internal.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Rejects gRPC calls that require a leader (metadata {@code hasleader: true}) after this member has had no leader for
 * three election timeouts. Open streams with that metadata are closed as well.
 *
 * <p>The rejection is delayed because it is costly for clients: a Kubernetes API server whose watch is rejected during
 * an election drops its cache and relists everything. An election normally ends within the three timeouts, and data
 * served meanwhile is no staler than on any follower.
 *
 * <p>Thread-safe, but only one thread may call {@link #electionTimeoutPassed}.
 */
final class LeaderGate {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final int TIMEOUTS_MAX = 3;

    /**
     * The minimum interval between checks for a leader, equal to etcd's default election timeout. The minimum applies
     * even if the store's election timeout is shorter, because a short timeout does not make elections faster on a busy
     * machine.
     */
    private static final long INTERVAL_MILLIS_MIN = 1_000;

    private final BooleanSupplier hasLeader;
    private final Set<GuardedCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    private volatile int timeoutsWithoutLeader; // written by one thread

    LeaderGate(BooleanSupplier hasLeader) {
        this.hasLeader = hasLeader;
    }

    /** Returns the interval at which {@link #electionTimeoutPassed} must be called. */
    static long intervalMillis(Duration electionTimeout) {
        return Math.max(INTERVAL_MILLIS_MIN, electionTimeout.toMillis());
    }

    /**
     * Returns an interceptor that fails calls that require a leader with the status {@code noLeader}, once this member
     * has had no leader for three election timeouts.
     */
    ServerInterceptor interceptor(Status noLeader) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return intercept(call, headers, next, noLeader);
            }
        };
    }

    private <Q, R> ServerCall.Listener<Q> intercept(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, Status noLeader) {
        if (!"true".equals(headers.get(HAS_LEADER))) {
            return next.startCall(call, headers);
        }
        if (timeoutsWithoutLeader >= TIMEOUTS_MAX && !hasLeader.getAsBoolean()) {
            call.close(noLeader, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        return guarded(call, headers, next, noLeader);
    }

    private <Q, R> ServerCall.Listener<Q> guarded(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, Status noLeader) {
        GuardedCall<Q, R> stream = new GuardedCall<>(call, noLeader);
        ServerCall.Listener<Q> listener = next.startCall(stream, headers);
        streams.add(stream);
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                streams.remove(stream);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                streams.remove(stream);
                super.onComplete();
            }
        };
    }

    /**
     * Checks whether this member has a leader; called once per election timeout. After three consecutive checks without
     * a leader, closes the open streams that require one.
     */
    void electionTimeoutPassed() {
        timeoutsWithoutLeader = hasLeader.getAsBoolean() ? 0 : timeoutsWithoutLeader + 1;
        if (timeoutsWithoutLeader >= TIMEOUTS_MAX) {
            // Each stream is removed from the set when its listener is notified of the close.
            streams.forEach(GuardedCall::loseLeader);
        }
    }

    /**
     * A streaming gRPC call that requires a leader, wrapped so that the timer thread can close it safely when the
     * leader is lost. Anything that the service sends after the close is dropped.
     */
    private static final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Status noLeader;
        private boolean closed;

        GuardedCall(ServerCall<Q, R> call, Status noLeader) {
            super(call);
            this.noLeader = noLeader;
        }

        void loseLeader() {
            close(noLeader, new Metadata());
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }
}
