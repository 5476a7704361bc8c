package io.quorlite.etcd.internal.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.proto.election.CampaignRequest;
import io.quorlite.etcd.proto.election.CampaignResponse;
import io.quorlite.etcd.proto.election.ElectionGrpc;
import io.quorlite.etcd.proto.election.LeaderKey;
import io.quorlite.etcd.proto.election.LeaderRequest;
import io.quorlite.etcd.proto.election.LeaderResponse;
import io.quorlite.etcd.proto.election.ProclaimRequest;
import io.quorlite.etcd.proto.election.ProclaimResponse;
import io.quorlite.etcd.proto.election.ResignRequest;
import io.quorlite.etcd.proto.election.ResignResponse;
import io.quorlite.locks.internal.QueueEntry;
import io.quorlite.locks.internal.WaitQueue;
import io.quorlite.locks.internal.Waiter;
import io.quorlite.mvcc.KeyValue;

/**
 * etcd's Election service. Candidates queue under an election name; the first in the queue is that election's leader
 * and can proclaim a value. Thread-safe.
 */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    /** The full name of the Campaign RPC, whose calls may wait indefinitely to win an election. */
    public static final String BLOCKING_METHOD = "v3electionpb.Election/Campaign";

    private final ProtoMapper mapper;
    private final WaitingCalls calls;

    public ElectionService(AuthInterceptor authInterceptor, ProtoMapper mapper) {
        this.mapper = mapper;
        this.calls = new WaitingCalls(authInterceptor, "election: not leader");
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client) {
        calls.awaitAcquisition(
                client,
                calls.queue(ProtoMapper.bytes(request.getName())),
                request.getLease(),
                ProtoMapper.bytes(request.getValue()),
                acquired -> elected(request, acquired));
    }

    private CampaignResponse elected(CampaignRequest request, Waiter.Acquired acquired) {
        QueueEntry entry = acquired.entry();
        return CampaignResponse.newBuilder()
                .setHeader(mapper.header(acquired.arrived()))
                .setLeader(LeaderKey.newBuilder()
                        .setName(request.getName())
                        .setKey(ProtoMapper.byteString(entry.key()))
                        .setRev(entry.createRevision())
                        .setLease(entry.lease()))
                .build();
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
        calls.replies()
                .send(
                        client,
                        () -> queue(request.getLeader())
                                .setValue(
                                        queueEntry(request.hasLeader(), request.getLeader()),
                                        ProtoMapper.bytes(request.getValue())),
                        revision -> ProclaimResponse.newBuilder()
                                .setHeader(mapper.header(revision))
                                .build());
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> client) {
        calls.replies()
                .send(
                        client,
                        () -> queue(request.getLeader()).leave(queueEntry(request.hasLeader(), request.getLeader())),
                        revision -> ResignResponse.newBuilder()
                                .setHeader(mapper.header(revision))
                                .build());
    }

    private WaitQueue queue(LeaderKey leader) {
        return calls.queue(ProtoMapper.bytes(leader.getName()));
    }

    private static QueueEntry queueEntry(boolean given, LeaderKey leader) {
        if (!given) {
            throw error("\"leader\" field must be provided");
        }
        return new QueueEntry(ProtoMapper.bytes(leader.getKey()), leader.getLease(), leader.getRev());
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> client) {
        calls.replies()
                .send(
                        client,
                        () -> calls.queue(ProtoMapper.bytes(request.getName())).first(0),
                        found -> {
                            if (found.kvs().isEmpty()) {
                                throw error("election: no leader");
                            }
                            return leader(found.kvs().get(0), found.revision());
                        });
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> client) {
        calls.streamHolders(
                client,
                calls.queue(ProtoMapper.bytes(request.getName())),
                holder -> leader(holder.kv(), holder.revision()));
    }

    private LeaderResponse leader(KeyValue kv, long revision) {
        return LeaderResponse.newBuilder()
                .setHeader(mapper.header(revision))
                .setKv(ProtoMapper.keyValue(kv))
                .build();
    }

    private static StatusRuntimeException error(String message) {
        return Status.UNKNOWN.withDescription(message).asRuntimeException();
    }

    public void stop() {
        calls.stop();
    }
}
