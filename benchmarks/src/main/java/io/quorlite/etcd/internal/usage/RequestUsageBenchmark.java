package io.quorlite.etcd.internal.usage;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorlite.benchmarks.micro.Samples;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.server.internal.grpc.EncodedMessages;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures what the usage counters and the slow request log add to a put, with a service that responds at once. Every
 * put has another key, which is the worst case for the table of written keys.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RequestUsageBenchmark {
    private static final MethodDescriptor<InputStream, InputStream> PUT = MethodDescriptor.newBuilder(
                    EncodedMessages.PASS_THROUGH, EncodedMessages.PASS_THROUGH)
            .setFullMethodName("etcdserverpb.KV/Put")
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();

    @Param({"true", "false"})
    private boolean on;

    private final RequestUsage usage = new RequestUsage(System::nanoTime);
    private final ServerCallHandler<InputStream, InputStream> handler = handler();
    private final Metadata metadata = new Metadata();
    private final Op.Put[] puts = IntStream.range(0, Samples.KEYS)
            .mapToObj(number -> Op.Put.of(Samples.key(number), Bytes.EMPTY))
            .toArray(Op.Put[]::new);
    private final InputStream message = new ByteArrayInputStream(new byte[1_024]);
    private int next;

    @Setup
    public void configure() {
        usage.configure(on, on ? Duration.ofMinutes(1) : Duration.ZERO);
    }

    @Benchmark
    public Object put() {
        ServerCall.Listener<InputStream> listener = handler.startCall(new NoClient(), metadata);
        listener.onMessage(message);
        listener.onHalfClose();
        return listener;
    }

    @SuppressWarnings("unchecked") // the only method is Put
    private ServerCallHandler<InputStream, InputStream> handler() {
        ServerServiceDefinition service = ServerServiceDefinition.builder("etcdserverpb.KV")
                .addMethod(PUT, (call, headers) -> new ServerCall.Listener<InputStream>() {
                    @Override
                    public void onHalfClose() {
                        UsageCall.describe(puts[Math.floorMod(next++, puts.length)]);
                        call.sendMessage(message);
                        call.close(Status.OK, metadata);
                    }
                })
                .build();
        return (ServerCallHandler<InputStream, InputStream>) usage.wrap(() -> service, method -> false)
                .bindService()
                .getMethods()
                .iterator()
                .next()
                .getServerCallHandler();
    }

    private static final class NoClient extends ServerCall<InputStream, InputStream> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(InputStream message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return PUT;
        }
    }
}
