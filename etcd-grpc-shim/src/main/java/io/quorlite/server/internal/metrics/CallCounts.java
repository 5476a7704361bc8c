package io.quorlite.server.internal.metrics;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.quorlite.datastore.internal.Durations;
import io.quorlite.internal.metrics.Histogram;
import io.quorlite.server.CallListener;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Per-method gRPC call metrics and message byte counts. They are collected in a gRPC stream tracer, so rejected and
 * malformed calls are included. Calls to unknown methods are not counted, because clients could otherwise create an
 * unlimited number of metrics. Thread-safe.
 */
public final class CallCounts extends ServerStreamTracer.Factory {
    /** The latency buckets: the defaults of the Prometheus client libraries. */
    private static final long[] HANDLING_MILLIS = {5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000};

    private static final Metadata.Key<String> TRACE_PARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    private static final ServerStreamTracer UNCOUNTED = new ServerStreamTracer() {};

    private final Map<String, Method> methods = new ConcurrentHashMap<>();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private volatile @Nullable CallListener listener;

    /**
     * Sets the listener that is notified when a gRPC call completes, or removes the listener if null. Affects only
     * calls that start afterwards.
     */
    public void listener(@Nullable CallListener listener) {
        this.listener = listener;
    }

    public @Nullable CallListener listener() {
        return listener;
    }

    /** Starts counting the calls of a service. The server calls this method for each of its services. */
    public void add(ServiceDescriptor service) {
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
            methods.computeIfAbsent(method.getFullMethodName(), name -> new Method(method));
        }
    }

    /** Returns the metrics of all served methods, sorted by full method name. */
    public List<Method> methods() {
        return methods.values().stream()
                .sorted(Comparator.comparing(method -> method.descriptor.getFullMethodName()))
                .toList();
    }

    /** Returns the bytes of all received messages, excluding HTTP/2 and TLS overhead. */
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    /** Returns the bytes of all sent messages, excluding HTTP/2 and TLS overhead. */
    public long sentBytes() {
        return sentBytes.sum();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        Method method = methods.get(fullMethodName);
        if (method == null) {
            return UNCOUNTED;
        }
        CallListener currentListener = listener;
        return currentListener == null
                ? new Call(method)
                : new ObservedCall(method, currentListener, headers.get(TRACE_PARENT));
    }

    /** The metrics of one gRPC method. */
    public static final class Method {
        private final MethodDescriptor<?, ?> descriptor;
        private final LongAdder started = new LongAdder();
        private final LongAdder received = new LongAdder();
        private final LongAdder sent = new LongAdder();
        private final LongAdder[] handled =
                Stream.of(Status.Code.values()).map(code -> new LongAdder()).toArray(LongAdder[]::new);
        private final Histogram handling = Histogram.of(LongStream.of(HANDLING_MILLIS)
                .map(TimeUnit.MILLISECONDS::toNanos)
                .toArray());

        private Method(MethodDescriptor<?, ?> descriptor) {
            this.descriptor = descriptor;
        }

        /** Returns the fully qualified service name. */
        public String service() {
            return String.valueOf(descriptor.getServiceName());
        }

        public String name() {
            return String.valueOf(descriptor.getBareMethodName());
        }

        public MethodDescriptor.MethodType type() {
            return descriptor.getType();
        }

        public long started() {
            return started.sum();
        }

        /** Returns the number of calls that ended with {@code code}. */
        public long handled(Status.Code code) {
            return handled[code.value()].sum();
        }

        /**
         * Returns the latency histogram, measured from a call's arrival until its last byte is sent or its client
         * disconnects.
         */
        public Durations handling() {
            return handling;
        }

        public long messagesReceived() {
            return received.sum();
        }

        public long messagesSent() {
            return sent.sum();
        }
    }

    private class Call extends ServerStreamTracer {
        final Method method;
        final long begunNanos = System.nanoTime();

        Call(Method method) {
            this.method = method;
            method.started.increment();
        }

        @Override
        public void inboundMessage(int number) {
            method.received.increment();
        }

        @Override
        public void inboundUncompressedSize(long bytes) {
            receivedBytes.add(bytes);
        }

        @Override
        public void outboundMessage(int number) {
            method.sent.increment();
        }

        @Override
        public void outboundUncompressedSize(long bytes) {
            sentBytes.add(bytes);
        }

        @Override
        public void streamClosed(Status status) {
            method.handled[code(status).value()].increment();
            method.handling.add(System.nanoTime() - begunNanos);
        }

        /**
         * Returns CANCELLED for a client that disconnected, as etcd does. etcd's alerts count UNAVAILABLE as a failure.
         */
        private static Status.Code code(Status status) {
            boolean disconnected = status.getCode() == Status.Code.UNAVAILABLE
                    && (status.getCause() instanceof IOException
                            || "connection terminated for unknown reason".equals(status.getDescription()));
            return disconnected ? Status.Code.CANCELLED : status.getCode();
        }
    }

    private final class ObservedCall extends Call {
        private final CallListener listener;
        private final @Nullable String traceParent;

        ObservedCall(Method method, CallListener listener, @Nullable String traceParent) {
            super(method);
            this.listener = listener;
            this.traceParent = traceParent;
        }

        @Override
        public void streamClosed(Status status) {
            super.streamClosed(status);
            listener.ended(
                    method.descriptor.getFullMethodName(),
                    traceParent,
                    System.nanoTime() - begunNanos,
                    status.getCode().value());
        }
    }
}
