package io.quorlite.etcd.internal.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantResponse;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.etcd.proto.rpc.LeaseLeasesRequest;
import io.quorlite.etcd.proto.rpc.LeaseLeasesResponse;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.LeaseRevokeResponse;
import io.quorlite.etcd.proto.rpc.LeaseStatus;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveResponse;
import io.quorlite.mvcc.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** etcd's Lease service. Thread-safe. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    private static final long NO_LEASE_TTL = -1;

    private final MemberStore store;
    private final AuthInterceptor authInterceptor;
    private final ProtoMapper mapper;
    private final AtomicInteger renewals = new AtomicInteger();

    public LeaseService(MemberStore store, AuthInterceptor authInterceptor, ProtoMapper mapper) {
        this.store = store;
        this.authInterceptor = authInterceptor;
        this.mapper = mapper;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().grantLease(request.getID(), request.getTTL()),
                lease -> LeaseGrantResponse.newBuilder()
                        .setHeader(mapper.header(store.revision()))
                        .setID(lease.id())
                        .setTTL(lease.grantedTtlSeconds())
                        .build());
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().revokeLease(request.getID()),
                revision -> LeaseRevokeResponse.newBuilder()
                        .setHeader(mapper.header(revision))
                        .build());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> client) {
        return new KeepAliveStream(
                (ServerCallStreamObserver<LeaseKeepAliveResponse>) client,
                authInterceptor.store()::keepLeaseAlive,
                () -> mapper.header(store.revision()),
                renewals);
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().leaseTimeToLive(request.getID(), request.getKeys()),
                lease -> timeToLive(request, lease));
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> client) {
        StatusMapper.REPLIES.send(client, authInterceptor.store()::leasesByExpiry, this::leases);
    }

    private LeaseTimeToLiveResponse timeToLive(
            LeaseTimeToLiveRequest request, io.quorlite.datastore.LeaseStatus lease) {
        LeaseTimeToLiveResponse.Builder reply = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(mapper.header(store.revision()))
                .setID(request.getID());
        if (lease.remainingSeconds() < 0) {
            return reply.setTTL(NO_LEASE_TTL).build();
        }
        for (Bytes key : lease.keys()) {
            reply.addKeys(ProtoMapper.byteString(key));
        }
        return reply.setTTL(lease.remainingSeconds())
                .setGrantedTTL(lease.grantedTtlSeconds())
                .build();
    }

    private LeaseLeasesResponse leases(List<Long> ids) {
        LeaseLeasesResponse.Builder reply = LeaseLeasesResponse.newBuilder().setHeader(mapper.header(store.revision()));
        for (long id : ids) {
            reply.addLeases(LeaseStatus.newBuilder().setID(id));
        }
        return reply.build();
    }
}
