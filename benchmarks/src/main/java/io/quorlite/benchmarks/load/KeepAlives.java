package io.quorlite.benchmarks.load;

import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantResponse;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Lease keep-alive requests, over one long-lived stream per connection as real clients send them. A stream's responses
 * arrive in request order.
 */
public final class KeepAlives implements LoadOperation {
    private static final int STREAMS = 6;
    private static final long TTL_SECONDS = 3_600;

    private final List<Renewals> streams = new ArrayList<>();

    public KeepAlives(ClusterConnections target) {
        for (int i = 0; i < STREAMS; i++) {
            LeaseGrantResponse lease = LeaseGrpc.newBlockingStub(target.channel(i))
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build());
            streams.add(new Renewals(target, i, lease.getID()));
        }
    }

    @Override
    public void start(int number, Done done) {
        streams.get(Math.floorMod(number, STREAMS)).renew(done);
    }

    private static final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {
        private final Queue<Done> waiting = new ConcurrentLinkedQueue<>();
        private final LeaseKeepAliveRequest request;
        private final StreamObserver<LeaseKeepAliveRequest> requests;

        Renewals(ClusterConnections target, int number, long lease) {
            this.request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            this.requests = target.lease(number).leaseKeepAlive(this);
        }

        /**
         * Sends a keep-alive. Synchronized so that the callbacks are queued in the order in which the requests are
         * sent, and so match the responses.
         */
        synchronized void renew(Done done) {
            waiting.add(done);
            requests.onNext(request);
        }

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            Done done = waiting.remove();
            if (response.getTTL() > 0) {
                done.succeeded(1);
            } else {
                done.failed(new IllegalStateException("lease " + response.getID() + " has expired"));
            }
        }

        @Override
        public void onError(Throwable error) {
            for (Done done = waiting.poll(); done != null; done = waiting.poll()) {
                done.failed(error);
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the server closed the keep-alive stream"));
        }
    }
}
