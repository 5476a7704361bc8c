package io.quorlite.etcd.internal.service;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.metrics.RequestMetrics;
import io.quorlite.etcd.internal.usage.UsageCall;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.CompactionResponse;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeResponse;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.PutResponse;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import io.quorlite.internal.support.RequestPhases;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.EncodedReplyMarshaller;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** etcd's KV service. As in etcd, a request's structure is validated before its size. Thread-safe. */
public final class KvService extends KVGrpc.KVImplBase {
    private final AuthInterceptor authInterceptor;
    private final ProtoMapper mapper;
    private final RequestLimits limits;
    private final ResponseMemoryLimiter responseMemory;
    private final RequestMetrics metrics;

    public KvService(
            AuthInterceptor authInterceptor,
            ProtoMapper mapper,
            RequestLimits limits,
            ResponseMemoryLimiter responseMemory,
            RequestMetrics metrics) {
        this.authInterceptor = authInterceptor;
        this.mapper = mapper;
        this.limits = limits;
        this.responseMemory = responseMemory;
        this.metrics = metrics;
    }

    /**
     * Returns the gRPC definition of the KV service, with Range and RangeStream replaced by handlers that encode rows
     * directly to bytes instead of building protobuf objects.
     */
    public ServerServiceDefinition definition() {
        MethodDescriptor<RangeRequest, EncodedReply> range = encoded(KVGrpc.getRangeMethod());
        MethodDescriptor<RangeRequest, EncodedReply> inParts = encoded(KVGrpc.getRangeStreamMethod());
        List<ServerMethodDefinition<?, ?>> methods =
                new ArrayList<>(bindService().getMethods());
        Set<String> encoded = Set.of(range.getFullMethodName(), inParts.getFullMethodName());
        methods.removeIf(method -> encoded.contains(method.getMethodDescriptor().getFullMethodName()));
        methods.add(ServerMethodDefinition.create(range, ServerCalls.asyncUnaryCall(this::rangeEncoded)));
        methods.add(ServerMethodDefinition.create(inParts, ServerCalls.asyncServerStreamingCall(this::rangeInParts)));
        return EncodedReplyMarshaller.service(KVGrpc.getServiceDescriptor(), methods);
    }

    private static <Q> MethodDescriptor<Q, EncodedReply> encoded(MethodDescriptor<Q, ?> method) {
        return method.toBuilder(method.getRequestMarshaller(), EncodedReplyMarshaller.INSTANCE)
                .build();
    }

    private void rangeInParts(RangeRequest request, StreamObserver<EncodedReply> client) {
        Op.Range range;
        try {
            range = UsageCall.describe(ProtoMapper.range(request));
        } catch (StatusRuntimeException refused) {
            client.onError(refused);
            return;
        }
        // As in etcd, a sort target without a sort order is accepted, and means ascending.
        boolean sorted = range.sortOrder() == Op.SortOrder.DESCEND
                || (range.sortOrder() == Op.SortOrder.ASCEND && range.sortTarget() != Op.SortTarget.KEY);
        boolean filtered = range.minModRevision() != 0
                || range.maxModRevision() != 0
                || range.minCreateRevision() != 0
                || range.maxCreateRevision() != 0;
        if ((sorted || filtered) && !request.getKey().isEmpty()) {
            client.onError(Status.UNIMPLEMENTED
                    .withDescription(
                            "RangeStream does not support " + (sorted ? "custom sort orders" : "revision filters"))
                    .asRuntimeException());
            return;
        }
        new RangeStreamCall(
                        (ServerCallStreamObserver<EncodedReply>) client,
                        authInterceptor.store(),
                        // Each message continues after the last key of the previous one, which works only in ascending
                        // key order. A range in any other order is sent as a single message.
                        progress -> mapper.rangeEncoder(progress, range.isNaturalOrder()),
                        range,
                        ProtoMapper.level(request.getSerializable()))
                .start();
    }

    private void rangeEncoded(RangeRequest request, StreamObserver<EncodedReply> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor
                        .store()
                        .range(
                                UsageCall.describe(ProtoMapper.range(request)),
                                ProtoMapper.level(request.getSerializable()),
                                mapper::rangeEncoder),
                reply -> reply);
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> {
                    Op.Put put = UsageCall.describe(ProtoMapper.put(request));
                    limits.checkWrite(request);
                    return authInterceptor.store().put(put);
                },
                mapper::reply);
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> {
                    Op.DeleteRange delete = UsageCall.describe(ProtoMapper.deleteRange(request));
                    limits.checkWrite(request);
                    return authInterceptor.store().delete(delete);
                },
                mapper::reply);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
        RequestPhases call = RequestPhases.current();
        StatusMapper.REPLIES.send(
                client,
                () -> {
                    Txn txn = ProtoMapper.txn(request);
                    UsageCall.describe(new Op.Nested(txn));
                    if (!txn.isReadOnly()) {
                        limits.checkWrite(request);
                    }
                    return metrics.timeTxn(
                            txn.isReadOnly(), () -> authInterceptor.store().txn(txn, ProtoMapper.txnLevel(request)));
                },
                ProtoMapper.isReadOnly(request)
                        ? this::replyToRead
                        : result -> {
                            UsageCall.describe(call, result);
                            return mapper.reply(result);
                        });
    }

    /**
     * Builds the response to a read-only transaction. Like a Range response, it is rejected if it does not fit into the
     * memory limit for responses that clients have not read yet.
     */
    private TxnResponse replyToRead(TxnResult result) {
        TxnResponse reply = mapper.reply(result);
        responseMemory.requireCapacity(reply.getSerializedSize());
        return reply;
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().compact(request.getRevision(), request.getPhysical()),
                revision -> CompactionResponse.newBuilder()
                        .setHeader(mapper.header(revision))
                        .build());
    }
}
