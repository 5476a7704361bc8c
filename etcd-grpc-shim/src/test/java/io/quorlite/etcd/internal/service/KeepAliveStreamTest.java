package io.quorlite.etcd.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeepAliveStreamTest {
    private final Client client = new Client();
    private final List<CompletableFuture<Long>> renewals = new ArrayList<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final KeepAliveStream stream =
            new KeepAliveStream(client, id -> renewals.get((int) id), ResponseHeader::getDefaultInstance, inFlight);

    /** A fake gRPC stream whose readiness the test controls. */
    private static final class Client extends ServerCallStreamObserver<LeaseKeepAliveResponse> {
        final BlockingQueue<LeaseKeepAliveResponse> answers = new LinkedBlockingQueue<>();
        final AtomicInteger asked = new AtomicInteger();
        boolean ready = true;
        String end = "";
        Runnable onReady = () -> {};

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void request(int count) {
            asked.addAndGet(count);
        }

        @Override
        public void onNext(LeaseKeepAliveResponse answer) {
            answers.add(answer);
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void onError(Throwable cause) {
            end = Status.fromThrowable(cause).getCode().name();
        }

        @Override
        public void onCompleted() {
            end = "OK";
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }

    /** Sends up to {@code count} requests, as far as the stream reads them. */
    private void send(int count) {
        for (int i = 0; i < count && renewals.size() < client.asked.get(); i++) {
            renewals.add(new CompletableFuture<>());
            stream.onNext(LeaseKeepAliveRequest.newBuilder()
                    .setID(renewals.size() - 1)
                    .build());
        }
    }

    @Test
    void runsRenewalsConcurrentlyAndRespondsInOrder() {
        send(3);
        stream.onCompleted();
        renewals.get(2).complete(12L);
        renewals.get(1).complete(11L);
        assertThat(client.answers).isEmpty();
        assertThat(client.end).isEmpty();

        renewals.get(0).complete(10L);

        assertThat(client.answers).map(LeaseKeepAliveResponse::getTTL).containsExactly(10L, 11L, 12L);
        assertThat(client.end).isEqualTo("OK");
    }

    @Test
    void limitsRenewalsPerStream() {
        send(100_000);
        assertThat(renewals).hasSize(KeepAliveStream.RENEWALS_PER_STREAM_MAX);
    }

    @Test
    void servesOneRenewalAtATimeAtTheServersLimit() {
        inFlight.set(KeepAliveStream.RENEWALS_MAX);
        send(5);
        renewals.get(0).complete(10L);
        send(5);

        assertThat(renewals).hasSize(2);
    }

    @Test
    void readsNoRequestsWhileTheClientReadsNoResponses() {
        client.ready = false;
        send(5);
        renewals.get(0).complete(10L);
        assertThat(client.asked).hasValue(1);

        client.ready = true;
        client.onReady.run();

        assertThat(client.asked).hasValue(2);
    }

    @Test
    void failsAfterTheEarlierResponsesAndReleasesLaterRenewals() {
        send(3);
        renewals.get(1).completeExceptionally(new DatastoreException(DatastoreException.Kind.NO_LEADER, "no leader"));
        renewals.get(0).complete(10L);
        renewals.get(2).complete(12L);

        assertThat(client.answers).hasSize(1);
        assertThat(client.end).isEqualTo("UNAVAILABLE");
        assertThat(inFlight).hasValue(0);
    }
}
