package io.quorlite.etcd.internal.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeResponse;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.PutResponse;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import io.quorlite.etcd.proto.rpc.ResponseOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.InvalidRequestException;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.server.internal.flow.ResponseChunkPool;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.watch.WatchRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates between etcd's protobuf messages and the store's types. Values are put into responses without copying.
 * Requests that the store's types cannot represent are rejected with etcd's status. Thread-safe.
 */
public final class ProtoMapper {
    // The field numbers in WatchResponse, Event and KeyValue.
    private static final int EVENTS = 11;
    private static final int PREV_KV = 3;
    private static final int VALUE = 5;

    /**
     * The size from which a deleted value is shared instead of copied. One range deletion can remove hundreds of
     * megabytes, whose events the apply thread encodes.
     */
    private static final int SHARED_BYTES_MIN = 1 << 10;

    private static final Bytes SMALLEST_KEY = Bytes.wrap(new byte[] {0});

    private final NodeIdentity identity;
    private final ResponseChunkPool replyChunks;

    /**
     * Creates the mapper.
     *
     * @param responseMemory limits the memory of responses that clients have not read yet; encoded range responses
     *     count against it
     */
    public ProtoMapper(NodeIdentity identity, ResponseMemoryLimiter responseMemory) {
        this.identity = identity;
        this.replyChunks = new ResponseChunkPool(responseMemory);
    }

    // requests

    /**
     * Returns the content of a protobuf bytes field: its backing array if the field owns the whole array, otherwise a
     * copy. The array must not be modified.
     */
    public static Bytes bytes(ByteString source) {
        return FieldArray.of(source);
    }

    static KeyRange keys(ByteString key, ByteString rangeEnd) {
        return KeyRange.of(bytes(key), bytes(rangeEnd));
    }

    public static ReadLevel level(boolean serializable) {
        return serializable ? ReadLevel.SERIALIZABLE : ReadLevel.LINEARIZABLE;
    }

    public static Op.Range range(RangeRequest request) {
        return new Op.Range(
                keys(request.getKey(), request.getRangeEnd()),
                request.getRevision(),
                request.getLimit(),
                sortTarget(request.getSortTarget()),
                sortOrder(request.getSortOrder()),
                request.getKeysOnly(),
                request.getCountOnly(),
                request.getMinModRevision(),
                request.getMaxModRevision(),
                request.getMinCreateRevision(),
                request.getMaxCreateRevision());
    }

    public static Op.Put put(PutRequest request) {
        return new Op.Put(
                bytes(request.getKey()),
                bytes(request.getValue()),
                request.getLease(),
                request.getPrevKv(),
                request.getIgnoreValue(),
                request.getIgnoreLease());
    }

    public static Op.DeleteRange deleteRange(DeleteRangeRequest request) {
        return new Op.DeleteRange(keys(request.getKey(), request.getRangeEnd()), request.getPrevKv());
    }

    public static Txn txn(TxnRequest request) {
        List<Compare> compares = new ArrayList<>(request.getCompareCount());
        for (io.quorlite.etcd.proto.rpc.Compare compare : request.getCompareList()) {
            compares.add(compare(compare));
        }
        List<Op> success = ops(request.getSuccessList());
        List<Op> failure = ops(request.getFailureList());
        if (compares.isEmpty() && failure.isEmpty() && success.size() == 1 && success.get(0) instanceof Op.Put put) {
            // If a put is invalid in two ways, the error that etcd reports depends on whether the put is inside a
            // transaction. Without a compare, the store would treat this transaction as a standalone put, so add one
            // that is always true.
            compares.add(Compare.number(put.key(), Compare.Target.VERSION, Compare.Relation.NOT_EQUAL, -1));
        }
        return new Txn(compares, success, failure);
    }

    /** Returns the read level of a transaction: serializable only if every operation is a serializable range. */
    public static ReadLevel txnLevel(TxnRequest request) {
        return level(allSerializable(request.getSuccessList()) && allSerializable(request.getFailureList()));
    }

    /** Returns whether an etcd transaction only reads, in both its success and its failure branch. */
    public static boolean isReadOnly(TxnRequest request) {
        return allRead(request.getSuccessList()) && allRead(request.getFailureList());
    }

    private static boolean allRead(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (!op.hasRequestRange() && !(op.hasRequestTxn() && isReadOnly(op.getRequestTxn()))) {
                return false;
            }
        }
        return true;
    }

    /** Converts a watch request. As in etcd, an empty key means the smallest key. */
    public static WatchRequest watch(WatchCreateRequest request) {
        Bytes key = request.getKey().isEmpty() ? SMALLEST_KEY : bytes(request.getKey());
        return new WatchRequest(
                KeyRange.of(key, bytes(request.getRangeEnd())),
                request.getStartRevision(),
                request.getWatchId(),
                request.getPrevKv(),
                request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
                request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
                request.getProgressNotify());
    }

    public static Permission permission(io.quorlite.etcd.proto.auth.Permission permission) {
        Permission.Access access = switch (permission.getPermType()) {
            case READ -> Permission.Access.READ;
            case WRITE -> Permission.Access.WRITE;
            case READWRITE -> Permission.Access.READWRITE;
            case UNRECOGNIZED ->
                throw new AuthException(AuthException.Kind.INVALID_AUTH_CHANGE, "unknown permission type");
        };
        return new Permission(access, bytes(permission.getKey()), bytes(permission.getRangeEnd()));
    }

    private static List<Op> ops(List<RequestOp> requests) {
        List<Op> ops = new ArrayList<>(requests.size());
        for (RequestOp request : requests) {
            ops.add(op(request));
        }
        return ops;
    }

    private static Op op(RequestOp request) {
        return switch (request.getRequestCase()) {
            case REQUEST_RANGE -> rangeOrInvalid(request.getRequestRange());
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> deleteRange(request.getRequestDeleteRange());
            case REQUEST_TXN -> new Op.Nested(txn(request.getRequestTxn()));
            case REQUEST_NOT_SET -> new Op.Invalid(InvalidRequestException.Kind.KEY_NOT_FOUND);
        };
    }

    /**
     * Converts a range request inside a transaction. An unknown sort option yields an {@code Op.Invalid} instead of an
     * exception, so that the store reports errors in etcd's order: the first invalid operation wins, and an empty key
     * takes precedence over an invalid sort option.
     */
    private static Op rangeOrInvalid(RangeRequest request) {
        boolean sorted = request.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED
                && request.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED;
        if (sorted) {
            return range(request);
        }
        return new Op.Invalid(
                request.getKey().isEmpty()
                        ? InvalidRequestException.Kind.EMPTY_KEY
                        : InvalidRequestException.Kind.INVALID_SORT);
    }

    private static boolean allSerializable(List<RequestOp> ops) {
        return ops.stream()
                .allMatch(op -> op.hasRequestRange() && op.getRequestRange().getSerializable());
    }

    private static Compare compare(io.quorlite.etcd.proto.rpc.Compare compare) {
        Compare.Target target = target(compare.getTarget());
        return new Compare(
                keys(compare.getKey(), compare.getRangeEnd()),
                target,
                relation(compare.getResult()),
                number(compare, target),
                target == Compare.Target.VALUE ? bytes(compare.getValue()) : Bytes.EMPTY);
    }

    private static long number(io.quorlite.etcd.proto.rpc.Compare compare, Compare.Target target) {
        // A Compare holds its operand in a protobuf oneof. If the client set a field that does not match the compare's
        // target, the getter returns 0. etcd also compares with 0 in that case.
        return switch (target) {
            case VERSION -> compare.getVersion();
            case CREATE_REVISION -> compare.getCreateRevision();
            case MOD_REVISION -> compare.getModRevision();
            case LEASE -> compare.getLease();
            case VALUE -> 0;
        };
    }

    private static Compare.Target target(io.quorlite.etcd.proto.rpc.Compare.CompareTarget target) {
        return switch (target) {
            case VERSION -> Compare.Target.VERSION;
            case CREATE -> Compare.Target.CREATE_REVISION;
            case MOD -> Compare.Target.MOD_REVISION;
            case VALUE -> Compare.Target.VALUE;
            case LEASE -> Compare.Target.LEASE;
            case UNRECOGNIZED -> throw invalidCompare();
        };
    }

    private static Compare.Relation relation(io.quorlite.etcd.proto.rpc.Compare.CompareResult relation) {
        return switch (relation) {
            case EQUAL -> Compare.Relation.EQUAL;
            case GREATER -> Compare.Relation.GREATER;
            case LESS -> Compare.Relation.LESS;
            case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
            case UNRECOGNIZED -> throw invalidCompare();
        };
    }

    private static Op.SortTarget sortTarget(RangeRequest.SortTarget target) {
        return switch (target) {
            case KEY -> Op.SortTarget.KEY;
            case VERSION -> Op.SortTarget.VERSION;
            case CREATE -> Op.SortTarget.CREATE_REVISION;
            case MOD -> Op.SortTarget.MOD_REVISION;
            case VALUE -> Op.SortTarget.VALUE;
            case UNRECOGNIZED -> throw error(DatastoreException.Kind.INVALID_SORT);
        };
    }

    private static Op.SortOrder sortOrder(RangeRequest.SortOrder order) {
        return switch (order) {
            case NONE -> Op.SortOrder.NONE;
            case ASCEND -> Op.SortOrder.ASCEND;
            case DESCEND -> Op.SortOrder.DESCEND;
            case UNRECOGNIZED -> throw error(DatastoreException.Kind.INVALID_SORT);
        };
    }

    private static StatusRuntimeException error(DatastoreException.Kind kind) {
        return StatusMapper.of(kind).asRuntimeException();
    }

    private static StatusRuntimeException invalidCompare() {
        return Status.INVALID_ARGUMENT
                .withDescription("etcdserver: invalid compare in txn request")
                .asRuntimeException();
    }

    // responses

    public static ByteString byteString(Bytes source) {
        return UnsafeByteOperations.unsafeWrap(source.unsafeArray());
    }

    /** Returns a response header with the given store revision. */
    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(identity.clusterId())
                .setMemberId(identity.memberId())
                .setRevision(revision)
                .setRaftTerm(identity.term())
                .build();
    }

    /** Creates an encoder that builds a range response from the rows as they are read. */
    public RangeEncoder rangeEncoder() {
        return new RangeEncoder(identity, replyChunks);
    }

    /**
     * Creates an encoder for one chunk of a RangeStream response.
     *
     * @param chunked whether the chunk has a size limit; if not, the chunk holds the whole range
     */
    public RangePartEncoder rangeEncoder(RangePartEncoder.Progress before, boolean chunked) {
        return new RangePartEncoder(rangeEncoder(), identity, before, chunked);
    }

    public PutResponse reply(OpResult.Put result) {
        return putBody(result).setHeader(header(result.revision())).build();
    }

    public DeleteRangeResponse reply(OpResult.DeleteRange result) {
        return deleteBody(result).setHeader(header(result.revision())).build();
    }

    public TxnResponse reply(TxnResult result) {
        return txnBody(result).setHeader(header(result.revision())).build();
    }

    public static io.quorlite.etcd.proto.auth.Permission permission(Permission permission) {
        return io.quorlite.etcd.proto.auth.Permission.newBuilder()
                .setPermType(io.quorlite.etcd.proto.auth.Permission.Type.valueOf(
                        permission.access().name()))
                .setKey(byteString(permission.key()))
                .setRangeEnd(byteString(permission.rangeEnd()))
                .build();
    }

    public static io.quorlite.etcd.proto.kv.KeyValue keyValue(KeyValue kv) {
        return io.quorlite.etcd.proto.kv.KeyValue.newBuilder()
                .setKey(byteString(kv.key()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setValue(byteString(kv.value()))
                .setLease(kv.lease())
                .build();
    }

    static Event event(KeyEvent event) {
        Event.Builder builder = Event.newBuilder()
                .setType(event.isDelete() ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(keyValue(event.kv()));
        KeyValue before = event.prevKv();
        if (before != null) {
            builder.setPrevKv(keyValue(before));
        }
        return builder.build();
    }

    /** Encodes an event, including its tag and length. All watchers of the event share these bytes. */
    static EventField eventField(KeyEvent event) {
        KeyValue before = event.prevKv();
        Event message = event(event);
        try {
            if (event.isDelete() && before != null && before.value().length() >= SHARED_BYTES_MIN) {
                return sharing(message, before.value().unsafeArray());
            }
            byte[] field = new byte[CodedOutputStream.computeMessageSize(EVENTS, message)];
            CodedOutputStream out = CodedOutputStream.newInstance(field);
            out.writeMessage(EVENTS, message);
            out.checkNoSpaceLeft();
            return new EventField(List.of(field), field.length);
        } catch (IOException impossible) {
            throw new UncheckedIOException("the encoded event does not match its computed size", impossible);
        }
    }

    /** Encodes the fields around the previous value. Only the previous lease follows that value. */
    private static EventField sharing(Event message, byte[] value) throws IOException {
        var before = message.getPrevKv();
        int length = CodedOutputStream.computeMessageSize(EVENTS, message);
        byte[] lease =
                before.newBuilderForType().setLease(before.getLease()).build().toByteArray();
        byte[] head = new byte[length - value.length - lease.length];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        begin(out, EVENTS, message.getSerializedSize());
        message.toBuilder().clearPrevKv().build().writeTo(out);
        begin(out, PREV_KV, before.getSerializedSize());
        before.toBuilder().clearValue().clearLease().build().writeTo(out);
        begin(out, VALUE, value.length);
        out.checkNoSpaceLeft();
        return new EventField(lease.length == 0 ? List.of(head, value) : List.of(head, value, lease), length);
    }

    private static void begin(CodedOutputStream out, int field, int length) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(length);
    }

    private static RangeResponse.Builder rangeBody(RangeResult result) {
        RangeResponse.Builder builder =
                RangeResponse.newBuilder().setMore(result.more()).setCount(result.count());
        for (KeyValue kv : result.kvs()) {
            builder.addKvs(keyValue(kv));
        }
        return builder;
    }

    private static PutResponse.Builder putBody(OpResult.Put result) {
        PutResponse.Builder builder = PutResponse.newBuilder();
        KeyValue before = result.prevKv();
        return before == null ? builder : builder.setPrevKv(keyValue(before));
    }

    private static DeleteRangeResponse.Builder deleteBody(OpResult.DeleteRange result) {
        DeleteRangeResponse.Builder builder = DeleteRangeResponse.newBuilder().setDeleted(result.deleted());
        for (KeyValue kv : result.prevKvs()) {
            builder.addPrevKvs(keyValue(kv));
        }
        return builder;
    }

    private static TxnResponse.Builder txnBody(TxnResult result) {
        TxnResponse.Builder builder = TxnResponse.newBuilder().setSucceeded(result.succeeded());
        for (OpResult each : result.results()) {
            builder.addResponses(responseOp(each));
        }
        return builder;
    }

    /**
     * Converts the result of an operation in a transaction. As in etcd, its header has only the revision, and the
     * header of a nested transaction is empty.
     */
    private static ResponseOp responseOp(OpResult result) {
        ResponseOp.Builder builder = ResponseOp.newBuilder();
        if (result instanceof OpResult.Range range) {
            return builder.setResponseRange(rangeBody(range.result())
                            .setHeader(innerHeader(range.result().revision())))
                    .build();
        }
        if (result instanceof OpResult.Put put) {
            return builder.setResponsePut(putBody(put).setHeader(innerHeader(put.revision())))
                    .build();
        }
        if (result instanceof OpResult.DeleteRange delete) {
            return builder.setResponseDeleteRange(deleteBody(delete).setHeader(innerHeader(delete.revision())))
                    .build();
        }
        if (result instanceof OpResult.Nested nested) {
            return builder.setResponseTxn(txnBody(nested.result()).setHeader(ResponseHeader.getDefaultInstance()))
                    .build();
        }
        throw new AssertionError(result);
    }

    private static ResponseHeader innerHeader(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }
}
