package io.quorlite.benchmarks.failover;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.PutResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An open-loop writer that sends a put every 5 ms to the members in rotation, without waiting for earlier puts, and
 * tracks the longest gap between acknowledgements. The gap thus shows when the cluster accepts writes again, not how
 * long a lost request takes to time out. Thread-safe.
 */
final class SteadyPuts implements AutoCloseable {
    private static final long PERIOD_MILLIS = 5;
    private static final int KEYS = 1_000;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);
    private static final long CALL_SECONDS = 5;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private int number; // confined to the timer thread
    private long acknowledged; // guarded by this, as are the next two
    private long lastNanos = System.nanoTime();
    private long longestNanos;

    SteadyPuts(List<Integer> ports) {
        for (int port : ports) {
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .build());
        }
        timer.scheduleAtFixedRate(this::put, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void put() {
        ManagedChannel channel = channels.get(number % channels.size());
        KVGrpc.newStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("steady/" + number % KEYS))
                                .setValue(VALUE)
                                .build(),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(PutResponse response) {
                                acknowledge();
                            }

                            @Override
                            public void onError(Throwable failure) {} // failures show up as a gap in acknowledgements

                            @Override
                            public void onCompleted() {}
                        });
        number++;
    }

    private synchronized void acknowledge() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        acknowledged++;
        notifyAll();
    }

    /** Waits until {@code count} more puts have been acknowledged. */
    synchronized void awaitMore(int count, long seconds) throws InterruptedException {
        long goal = acknowledged + count;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (acknowledged < goal) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                throw new IllegalStateException(
                        "fewer than " + count + " writes were acknowledged within " + seconds + " s");
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Returns the longest gap between two acknowledged writes since the previous call, in milliseconds. */
    synchronized long takeLongestPauseMillis() {
        long pause = TimeUnit.NANOSECONDS.toMillis(longestNanos);
        longestNanos = 0;
        return pause;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
