package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is kept alive for the whole run. If its keep-alive stream ends, a new one is opened on the next member.
 * Not thread-safe.
 */
final class KeepAliveLease {
    static final String PREFIX = "/registry/masterleases/";

    private static final long LIFE_SECONDS = 120;

    private final List<MemberClient> apis;
    private final AbortSignal alarm;
    private final long id;
    private int nextMember;
    private @Nullable Stream stream;

    /** Grants the lease and attaches a key that must never expire. */
    KeepAliveLease(List<MemberClient> apis, int first, WatchChecker watchChecker, AbortSignal alarm) {
        this.apis = apis;
        this.nextMember = first;
        this.alarm = alarm;
        MemberClient api = apis.get(first);
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setTTL(LIFE_SECONDS).build();
        this.id = api.lease().leaseGrant(grant).getID();
        String key = PREFIX + api.name();
        ByteString value = Values.of(key, 0, 0);
        long revision = api.kv()
                .txn(ApiServerRequests.put(key, 0, value, id))
                .getHeader()
                .getRevision();
        watchChecker.acknowledged(revision, key, value);
    }

    void renew() {
        if (stream == null || stream.over) {
            MemberClient api = apis.get(nextMember++ % apis.size());
            stream = new Stream();
            stream.requests = api.keepAlives().leaseKeepAlive(stream);
        }
        if (stream.requests != null) {
            stream.requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }
    }

    private final class Stream implements StreamObserver<LeaseKeepAliveResponse> {
        private volatile boolean over;
        private @Nullable StreamObserver<LeaseKeepAliveRequest> requests;

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            if (response.getTTL() <= 0) {
                alarm.raise("a lease expired although it was renewed continuously");
            }
        }

        @Override
        public void onError(Throwable error) {
            over = true;
        }

        @Override
        public void onCompleted() {
            over = true;
        }
    }
}
