package io.quorlite.etcd.internal.service;

import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.proto.lock.LockGrpc;
import io.quorlite.etcd.proto.lock.LockRequest;
import io.quorlite.etcd.proto.lock.LockResponse;
import io.quorlite.etcd.proto.lock.UnlockRequest;
import io.quorlite.etcd.proto.lock.UnlockResponse;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;

/**
 * etcd's Lock service. Clients queue under a lock name, together with an embedding application's
 * {@link io.quorlite.locks.Locks}, and the first in the queue holds the lock. Thread-safe.
 */
public final class LockService extends LockGrpc.LockImplBase {
    /** The full name of the Lock RPC, whose calls may wait indefinitely to acquire a lock. */
    public static final String BLOCKING_METHOD = "v3lockpb.Lock/Lock";

    private final AuthInterceptor authInterceptor;
    private final ProtoMapper mapper;
    private final WaitingCalls calls;

    public LockService(AuthInterceptor authInterceptor, ProtoMapper mapper) {
        this.authInterceptor = authInterceptor;
        this.mapper = mapper;
        this.calls = new WaitingCalls(authInterceptor, "mutex: session is expired");
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> client) {
        calls.awaitAcquisition(
                client,
                calls.queue(ProtoMapper.bytes(request.getName())),
                request.getLease(),
                null,
                acquired -> LockResponse.newBuilder()
                        .setHeader(mapper.header(acquired.revision()))
                        .setKey(ProtoMapper.byteString(acquired.entry().key()))
                        .build());
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
        KeyRange key = KeyRange.single(ProtoMapper.bytes(request.getKey()));
        calls.replies()
                .send(
                        client,
                        () -> authInterceptor.store().delete(new Op.DeleteRange(key, false)),
                        deleted -> UnlockResponse.newBuilder()
                                .setHeader(mapper.header(deleted.revision()))
                                .build());
    }

    public void stop() {
        calls.stop();
    }
}
