package io.quorlite.etcd.internal.usage;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.support.RequestPhases;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.flow.ClientName;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.watch.WatchEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call that is counted, and logged if it is slow. A unary call is counted once, when it closes. A stream is
 * counted at each message. The call's messages must be in encoded form, as streams of bytes. A service uses the static
 * methods to record details of a call, such as its operation and result. Those methods do nothing if the call is not a
 * {@code UsageCall}.
 */
public final class UsageCall<Q, R> extends SimpleForwardingServerCall<Q, R> implements RequestPhases {
    private static final String KV = "etcdserverpb.KV";
    private static final String WATCH = "etcdserverpb.Watch";
    private static final Phase[] PHASES = Phase.values();

    private final RequestUsage usage;
    private final boolean kv;
    private final boolean watch;
    /** Whether the call is one request that ends by itself: a unary call, or a range whose response is streamed. */
    private final boolean single;

    private final boolean waits;
    private final long begunNanos = System.nanoTime();
    private final long[] phaseNanos = new long[PHASES.length];
    private Phase phase = Phase.RECEIVE;
    private long phaseBegunNanos = begunNanos;

    private ClientName client;
    private @Nullable Op op;
    private @Nullable TxnResult result;
    private long received;
    private long sent;

    UsageCall(ServerCall<Q, R> call, RequestUsage usage, boolean waits) {
        super(call);
        this.usage = usage;
        this.kv = KV.equals(call.getMethodDescriptor().getServiceName());
        this.watch = WATCH.equals(call.getMethodDescriptor().getServiceName());
        this.single = kv || call.getMethodDescriptor().getType() == MethodType.UNARY;
        this.waits = waits;
        this.client = CallOrigin.of(call).client();
    }

    /** Attributes a call to an authenticated user, instead of the name of its connection. */
    public static void identify(ServerCall<?, ?> call, Caller caller) {
        if (call instanceof UsageCall<?, ?> observed && caller instanceof Caller.User user) {
            observed.client = observed.client.withUser(user.name());
        }
    }

    /**
     * Records {@code op} as the operation of the current gRPC call, and returns {@code op}. Must be called on the
     * thread that has just received the request.
     */
    public static <T extends Op> T describe(T op) {
        if (RequestPhases.current() instanceof UsageCall<?, ?> observed) {
            observed.op = op;
        }
        return op;
    }

    /**
     * Records a transaction's result, which shows which of the transaction's puts were applied.
     *
     * @param call the value that {@link RequestPhases#current} returned when the request was received
     */
    public static void describe(RequestPhases call, TxnResult result) {
        if (call instanceof UsageCall<?, ?> observed) {
            observed.result = result;
        }
    }

    /**
     * Counts the events of one watch response. The response's exact size is added to the client's traffic. That size is
     * also divided among the directories of the events' keys, in proportion to the size of each event's key and value.
     *
     * @param call the value that {@link RequestPhases#current} returned when the watch was requested
     */
    public static void countEvents(RequestPhases call, List<WatchEvent> events, List<EncodedReply> frames) {
        if (!(call instanceof UsageCall<?, ?> observed) || !observed.usage.isCounting()) {
            return;
        }
        long bytes = 0;
        for (int i = 0; i < frames.size(); i++) {
            bytes += frames.get(i).sizeBytes();
        }
        long rowBytes = 0;
        for (int i = 0; i < events.size(); i++) {
            KeyValue row = events.get(i).event().kv();
            rowBytes += row.key().length() + row.value().length();
        }
        UsageCounters.Tables tables = observed.usage.counters().lock();
        try {
            tables.addClient(observed.client, 0, 0, bytes, events.size());
            for (int i = 0; i < events.size(); i++) {
                KeyValue row = events.get(i).event().kv();
                long share = row.key().length() + row.value().length();
                tables.addEvent(row.key(), share >= rowBytes ? bytes : bytes * share / rowBytes);
            }
        } finally {
            tables.unlock();
        }
    }

    ServerCall.Listener<Q> start(ServerCallHandler<Q, R> next, Metadata headers) {
        return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
            @Override
            public void onMessage(Q message) {
                received = size(message);
                if (!single) {
                    count(1, received, 0, false);
                }
                if (!watch) {
                    super.onMessage(message);
                    return;
                }
                RequestPhases.setCurrent(UsageCall.this);
                try {
                    super.onMessage(message);
                } finally {
                    RequestPhases.setCurrent(NONE);
                }
            }

            /**
             * Runs the service's handler, and times its phases if the call is a single request. No phases are timed for
             * a call that may wait indefinitely, such as a lock request.
             */
            @Override
            public void onHalfClose() {
                if (!single || waits) {
                    super.onHalfClose();
                    return;
                }
                if (!kv) {
                    enter(Phase.HANDLE);
                }
                RequestPhases.setCurrent(UsageCall.this);
                try {
                    super.onHalfClose();
                } finally {
                    RequestPhases.setCurrent(NONE);
                }
            }
        };
    }

    @Override
    public void enter(Phase next, long nowNanos) {
        long since = Math.max(0, nowNanos - phaseBegunNanos);
        phaseNanos[phase.ordinal()] += since;
        phaseBegunNanos += since;
        phase = next;
    }

    @Override
    public void sendMessage(R message) {
        if (!watch) { // countEvents counts the responses of a watch
            long bytes = size(message);
            sent += bytes;
            if (!single) {
                count(0, 0, bytes, false);
            }
        }
        super.sendMessage(message);
    }

    private static long size(Object message) {
        try {
            return ((InputStream) message).available();
        } catch (IOException impossible) {
            throw new UncheckedIOException("cannot determine the size of an in-memory message", impossible);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (single) {
            count(1, received, sent, status.isOk());
        }
        if (single && !waits) {
            long nowNanos = System.nanoTime();
            if (usage.slowLog().admits(nowNanos - begunNanos)) {
                enter(phase, nowNanos);
                usage.slowLog()
                        .logCall(
                                String.valueOf(getMethodDescriptor().getBareMethodName()),
                                (isCancelled() ? Status.Code.CANCELLED : status.getCode()).name(),
                                phaseNanos,
                                received,
                                sent,
                                client,
                                op == null ? null : keysOf(op));
            }
        }
        super.close(status, trailers);
    }

    private void count(long requests, long receivedBytes, long sentBytes, boolean succeeded) {
        if (!usage.isCounting()) {
            return;
        }
        KeyRange keys = op == null ? null : keysOf(op);
        UsageCounters.Tables tables = usage.counters().lock();
        try {
            tables.addClient(client, requests, receivedBytes, sentBytes, 0);
            if (keys != null) {
                tables.addRange(keys, requests, receivedBytes, sentBytes);
            }
            if (succeeded && op instanceof Op.Put put) {
                tables.addPut(put.key(), put.value().length());
            } else if (result != null && op instanceof Op.Nested nested) {
                countPuts(tables, nested.txn(), result);
            }
        } finally {
            tables.unlock();
        }
    }

    private static void countPuts(UsageCounters.Tables tables, Txn txn, TxnResult result) {
        List<Op> ops = result.succeeded() ? txn.success() : txn.failure();
        for (int i = 0; i < ops.size(); i++) {
            if (ops.get(i) instanceof Op.Put put) {
                tables.addPut(put.key(), put.value().length());
            } else if (ops.get(i) instanceof Op.Nested nested
                    && result.results().get(i) instanceof OpResult.Nested inner) {
                countPuts(tables, nested.txn(), inner.result());
            }
        }
    }

    /**
     * Returns the keys of an operation; for a transaction, those of its first operation or comparison. Null if none.
     */
    private static @Nullable KeyRange keysOf(Op op) {
        if (op instanceof Op.Range range) {
            return range.keys();
        } else if (op instanceof Op.Put put) {
            return KeyRange.single(put.key());
        } else if (op instanceof Op.DeleteRange delete) {
            return delete.keys();
        } else if (op instanceof Op.Nested nested) {
            List<Op> ops = nested.txn().success().isEmpty()
                    ? nested.txn().failure()
                    : nested.txn().success();
            if (!ops.isEmpty()) {
                return keysOf(ops.get(0));
            }
            return nested.txn().compares().isEmpty()
                    ? null
                    : nested.txn().compares().get(0).range();
        }
        return null;
    }
}
