package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.NodeIdentity;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.service.LeaseService;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backpressure on keep-alive streams: the server reads no more requests while the client is not reading its
 * responses.
 */
@Timeout(60)
class UnreadKeepAlivesTest {
    private static final long LEASE = 7;

    /** A fake gRPC stream whose readiness the test controls. */
    private static final class Client extends ServerCallStreamObserver<LeaseKeepAliveResponse> {
        final BlockingQueue<LeaseKeepAliveResponse> answers = new LinkedBlockingQueue<>();
        final AtomicInteger asked = new AtomicInteger();
        volatile boolean ready = true;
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
            throw new AssertionError("the stream failed", cause);
        }

        @Override
        public void onCompleted() {}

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

    @Test
    void readsNextRequestOnlyWhenClientAcceptsResponses(@TempDir Path directory) throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(directory))) {
            store.grantLease(LEASE, 600).get(30, TimeUnit.SECONDS);
            LeaseService service = new LeaseService(
                    store,
                    new AuthInterceptor(store),
                    new ProtoMapper(new NodeIdentity(1, 2, () -> 3), new ResponseMemoryLimiter(Long.MAX_VALUE)));
            Client client = new Client();
            StreamObserver<LeaseKeepAliveRequest> requests = service.leaseKeepAlive(client);
            assertThat(client.asked).hasValue(1);
            renew(requests, client);
            renew(requests, client);

            client.ready = false;
            LeaseKeepAliveRequest third =
                    LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
            requests.onNext(third);
            assertThat(client.answers.poll(30, TimeUnit.SECONDS)).isNotNull();
            synchronized (requests) { // the responding thread holds this lock until it has decided whether to read on
                assertThat(client.asked).as("requests asked for").hasValue(3);
            }
            client.onReady.run();
            assertThat(client.asked)
                    .as("requests asked for once answers are taken")
                    .hasValue(4);
        }
    }

    /** Sends a keep-alive and waits until the server requests the next message. */
    private static void renew(StreamObserver<LeaseKeepAliveRequest> requests, Client client) throws Exception {
        int asked = client.asked.get();
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
        LeaseKeepAliveResponse answer = client.answers.poll(30, TimeUnit.SECONDS);
        assertThat(answer).isNotNull();
        assertThat(answer.getTTL()).isEqualTo(600);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (client.asked.get() == asked && System.nanoTime() < deadline) {
            Thread.onSpinWait();
        }
        assertThat(client.asked).hasValue(asked + 1);
    }
}
