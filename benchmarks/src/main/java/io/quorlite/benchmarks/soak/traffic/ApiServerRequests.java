package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import java.nio.charset.StandardCharsets;

/** Builders for requests in the forms that kube-apiserver sends. */
final class ApiServerRequests {
    private ApiServerRequests() {}

    static ByteString key(String text) {
        return ByteString.copyFrom(text, StandardCharsets.US_ASCII);
    }

    /** Returns the exclusive range end for {@code prefix}, which must end with a slash. */
    static ByteString end(String prefix) {
        return key(prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1));
    }

    /**
     * Returns a transaction that writes the key if it has this mod revision (0 if it must not exist) and otherwise
     * reads it.
     */
    static TxnRequest put(String key, long modRevision, ByteString value, long lease) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key(key))
                .setValue(value)
                .setLease(lease)
                .build();
        return ifUnchanged(
                key, modRevision, RequestOp.newBuilder().setRequestPut(put).build());
    }

    /** Returns a transaction that deletes the key if it has this mod revision and otherwise reads it. */
    static TxnRequest delete(String key, long modRevision) {
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder().setKey(key(key)).build();
        return ifUnchanged(
                key,
                modRevision,
                RequestOp.newBuilder().setRequestDeleteRange(delete).build());
    }

    private static TxnRequest ifUnchanged(String key, long modRevision, RequestOp write) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key(key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modRevision))
                .addSuccess(write)
                .addFailure(RequestOp.newBuilder().setRequestRange(get(key)))
                .build();
    }

    static RangeRequest get(String key) {
        return RangeRequest.newBuilder().setKey(key(key)).build();
    }

    static RangeRequest count(String prefix) {
        return RangeRequest.newBuilder()
                .setKey(key(prefix))
                .setRangeEnd(end(prefix))
                .setCountOnly(true)
                .build();
    }

    /**
     * Returns the request for one page of a list.
     *
     * @param from the page's first key
     * @param revision the first page's revision; 0 for the current revision
     */
    static RangeRequest page(ByteString from, String prefix, long revision, int limit) {
        return RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(end(prefix))
                .setRevision(revision)
                .setLimit(limit)
                .build();
    }
}
