package io.quorlite.etcd.internal.service;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.RangeEncoder;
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
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.EncodedReplyMarshaller;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.flow.WaitingReads;
import io.quorlite.server.internal.grpc.UnaryReplies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** etcd's KV service. As in etcd, a request's structure is validated before its size. Thread-safe. */
public final class KvService extends KVGrpc.KVImplBase {
    private final AuthInterceptor authInterceptor;
    private final ProtoMapper mapper;
    private final RequestLimits limits;
    private final ResponseMemoryLimiter responseMemory;
    private final RequestMetrics metrics;
    private final WaitingReads waiting;
    private final UnaryReplies replies;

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
        this.waiting = new WaitingReads(responseMemory, WaitingReads.TIMEOUT);
        this.replies = new UnaryReplies(failure -> {
            responseMemory.reached().addFailure(failure);
            return StatusMapper.of(failure);
        });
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
                        waiting,
                        replies,
                        // Each message continues after the last key of the previous one, which works only in ascending
                        // key order. A range in any other order is sent as a single message.
                        progress -> mapper.rangeEncoder(progress, range.isNaturalOrder()),
                        range,
                        ProtoMapper.level(request.getSerializable()))
                .start();
    }

    private void rangeEncoded(RangeRequest request, StreamObserver<EncodedReply> client) {
        replies.send(client, () -> waiting.run(new RangeRead(request, client)), reply -> reply);
    }

    /** A read on behalf of the current call's user. Must be created on the thread that received the request. */
    private abstract class ClientRead<T> implements WaitingReads.Read<T> {
        final StoreClient store = authInterceptor.store();
        private final ServerCallStreamObserver<T> client;

        ClientRead(StreamObserver<T> client) {
            this.client = (ServerCallStreamObserver<T>) client;
        }

        @Override
        public boolean isCancelled() {
            return client.isCancelled();
        }
    }

    private final class RangeRead extends ClientRead<EncodedReply> {
        private final Op.Range range;
        private final ReadLevel level;
        private @Nullable RangeEncoder encoder;

        RangeRead(RangeRequest request, StreamObserver<EncodedReply> client) {
            super(client);
            this.range = UsageCall.describe(ProtoMapper.range(request));
            this.level = ProtoMapper.level(request.getSerializable());
        }

        @Override
        public CompletableFuture<EncodedReply> attempt() {
            return store.range(range, level, () -> {
                encoder = mapper.rangeEncoder();
                return encoder;
            });
        }

        @Override
        public long reachedBytes() {
            return encoder == null ? 0 : encoder.sizeBytes();
        }
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
        replies.send(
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
        replies.send(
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
        if (ProtoMapper.isReadOnly(request)) {
            replies.send(
                    client,
                    () -> {
                        TxnRead read = new TxnRead(request, client);
                        return metrics.timeTxn(true, () -> waiting.run(read));
                    },
                    reply -> reply);
            return;
        }
        RequestPhases call = RequestPhases.current();
        replies.send(
                client,
                () -> {
                    Txn txn = described(request);
                    if (!txn.isReadOnly()) {
                        limits.checkWrite(request);
                    }
                    return metrics.timeTxn(
                            txn.isReadOnly(), () -> authInterceptor.store().txn(txn, ProtoMapper.txnLevel(request)));
                },
                result -> {
                    UsageCall.describe(call, result);
                    return mapper.reply(result);
                });
    }

    private static Txn described(TxnRequest request) {
        Txn txn = ProtoMapper.txn(request);
        UsageCall.describe(new Op.Nested(txn));
        return txn;
    }

    /**
     * A read-only transaction. Its response is checked against the memory limit and sent in the same event loop task.
     */
    private final class TxnRead extends ClientRead<TxnResponse> {
        private final Executor loop = UnaryReplies.loop();
        private final Txn txn;
        private final ReadLevel level;
        private long bytes;

        TxnRead(TxnRequest request, StreamObserver<TxnResponse> client) {
            super(client);
            this.txn = described(request);
            this.level = ProtoMapper.txnLevel(request);
        }

        @Override
        public CompletableFuture<TxnResponse> attempt() {
            return store.txn(txn, level)
                    .thenApplyAsync(
                            result -> {
                                TxnResponse reply = mapper.reply(result);
                                bytes = reply.getSerializedSize();
                                responseMemory.requireCapacity(bytes);
                                return reply;
                            },
                            loop);
        }

        @Override
        public long reachedBytes() {
            return bytes;
        }
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
        replies.send(
                client,
                () -> authInterceptor.store().compact(request.getRevision(), request.getPhysical()),
                revision -> CompactionResponse.newBuilder()
                        .setHeader(mapper.header(revision))
                        .build());
    }
}
