package io.quorlite.etcd.internal.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.common.internal.HeapBudget;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import io.quorlite.server.internal.grpc.UnaryReplies;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * One client's lease keep-alive stream. Renewals run concurrently, so that they share the quorum round that confirms
 * them, and are answered in request order. The stream reads no requests while the client is not reading its responses.
 * This object's monitor guards its state.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    static final int RENEWALS_PER_STREAM_MAX = 2_048;

    /** The renewals in flight on all streams from which each stream gets only one: a 32nd of the heap at 1 KiB each. */
    static final int RENEWALS_MAX = (int) Math.min(16_384, HeapBudget.bytes() / 32 >> 10);

    private record Renewal(ResponseHeader header, long id, CompletableFuture<Long> ttlSeconds) {}

    private final Executor loop = UnaryReplies.loop();
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;
    private final LongFunction<CompletableFuture<Long>> renew;
    private final Supplier<ResponseHeader> headers;
    private final AtomicInteger inFlight;
    private final Queue<Renewal> unanswered = new ArrayDeque<>(1);
    private boolean requested = true;
    private boolean halfClosed;
    private boolean ended;

    /** @param inFlight counts the renewals of all streams that have no response yet */
    KeepAliveStream(
            ServerCallStreamObserver<LeaseKeepAliveResponse> client,
            LongFunction<CompletableFuture<Long>> renew,
            Supplier<ResponseHeader> headers,
            AtomicInteger inFlight) {
        this.client = client;
        this.renew = renew;
        this.headers = headers;
        this.inFlight = inFlight;
        client.disableAutoRequest();
        client.setOnCancelHandler(this::end);
        client.setOnReadyHandler(this::advance);
        client.request(1);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        // Read the header's revision before renewing. A later revision could be one at which the lease was already
        // revoked, and the response would show the lease as alive at that revision.
        ResponseHeader header = headers.get();
        Renewal renewal = new Renewal(header, request.getID(), renew.apply(request.getID()));
        inFlight.incrementAndGet();
        synchronized (this) {
            requested = false;
            unanswered.add(renewal);
        }
        var unused = renewal.ttlSeconds.whenComplete((ttl, failure) -> loop.execute(this::advance));
        advance();
    }

    /** Sends the responses that are due, and reads the next request if the limits allow. */
    private synchronized void advance() {
        while (!unanswered.isEmpty() && unanswered.element().ttlSeconds.isDone()) {
            inFlight.decrementAndGet();
            Renewal done = unanswered.remove();
            if (!ended) {
                respond(done);
            }
        }
        if (ended) {
            return;
        }
        if (halfClosed && unanswered.isEmpty()) {
            ended = true;
            client.onCompleted();
        } else if (!requested && client.isReady() && hasCapacity()) {
            requested = true;
            client.request(1);
        }
    }

    private boolean hasCapacity() {
        return unanswered.isEmpty() || (unanswered.size() < RENEWALS_PER_STREAM_MAX && inFlight.get() < RENEWALS_MAX);
    }

    private void respond(Renewal done) {
        try {
            client.onNext(LeaseKeepAliveResponse.newBuilder()
                    .setHeader(done.header)
                    .setID(done.id)
                    .setTTL(done.ttlSeconds.join())
                    .build());
        } catch (CompletionException failure) {
            ended = true;
            client.onError(StatusMapper.of(failure).asRuntimeException());
        }
    }

    @Override
    public synchronized void onCompleted() {
        halfClosed = true;
        advance();
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    private synchronized void end() {
        ended = true;
    }
}
