package io.quorlite.faults.client;

import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.etcd.proto.rpc.DeleteRangeResponse;
import io.quorlite.etcd.proto.rpc.PutResponse;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.ResponseOp;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts etcd's protobuf responses to the records that the harness stores in a history. */
final class EtcdResponses {
    private EtcdResponses() {}

    static Response.RangeResult range(RangeResponse response) {
        return new Response.RangeResult(
                response.getHeader().getRevision(),
                response.getKvsList().stream().map(EtcdResponses::keyValue).toList(),
                response.getCount(),
                response.getMore());
    }

    static Response.PutResult put(PutResponse response) {
        return new Response.PutResult(
                response.getHeader().getRevision(), response.hasPrevKv() ? keyValue(response.getPrevKv()) : null);
    }

    static Response.DeleteResult delete(DeleteRangeResponse response) {
        return new Response.DeleteResult(
                response.getHeader().getRevision(),
                response.getDeleted(),
                response.getPrevKvsList().stream().map(EtcdResponses::keyValue).toList());
    }

    static Response.TxnResult txn(TxnResponse response) {
        List<Response> parts =
                response.getResponsesList().stream().map(EtcdResponses::part).toList();
        return new Response.TxnResult(response.getHeader().getRevision(), response.getSucceeded(), parts);
    }

    static RecordedEvent event(Event event) {
        @Nullable RecordedKeyValue prevKv = event.hasPrevKv() ? keyValue(event.getPrevKv()) : null;
        return event.getType() == Event.EventType.DELETE
                ? RecordedEvent.delete(
                        EtcdMessages.text(event.getKv().getKey()), event.getKv().getModRevision(), prevKv)
                : RecordedEvent.put(keyValue(event.getKv()), prevKv);
    }

    private static Response part(ResponseOp part) {
        return switch (part.getResponseCase()) {
            case RESPONSE_RANGE -> range(part.getResponseRange());
            case RESPONSE_PUT -> put(part.getResponsePut());
            case RESPONSE_DELETE_RANGE -> delete(part.getResponseDeleteRange());
            case RESPONSE_TXN -> txn(part.getResponseTxn());
            case RESPONSE_NOT_SET ->
                throw new IllegalArgumentException("a transaction's response contains an empty operation result");
        };
    }

    private static RecordedKeyValue keyValue(io.quorlite.etcd.proto.kv.KeyValue kv) {
        return new RecordedKeyValue(
                EtcdMessages.text(kv.getKey()),
                EtcdMessages.text(kv.getValue()),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getLease());
    }
}
