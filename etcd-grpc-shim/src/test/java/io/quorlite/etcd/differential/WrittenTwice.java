package io.quorlite.etcd.differential;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates a case that random steps rarely produce: a transaction that puts keys and deletes some of them, a
 * compaction at exactly its revision, and watches from that revision.
 */
final class WrittenTwice {
    private static final String[] KEYS = {"a", "ab", "b", "c/1", "c/2", "d"};
    private static final ByteString TO_THE_END = ByteString.copyFrom(new byte[] {0});

    private final Random random;

    WrittenTwice(Random random) {
        this.random = random;
    }

    /** Returns the steps, which must run consecutively. */
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        TxnRequest txn = txn();
        steps.add(new Step.Call(revision -> txn));
        int later = random.nextInt(3);
        for (int i = 0; i < later; i++) {
            PutRequest put = put("d");
            steps.add(new Step.Call(revision -> put));
        }
        if (random.nextInt(4) == 0) {
            steps.add(watch(later)); // this watch catches up before the compaction
        }
        boolean physical = random.nextInt(4) != 0;
        steps.add(new Step.Call(revision -> CompactionRequest.newBuilder()
                .setRevision(revision - later)
                .setPhysical(physical)
                .build()));
        for (int i = random.nextInt(3); i >= 0; i--) {
            steps.add(watch(later));
        }
        return steps;
    }

    /**
     * Returns a transaction that puts and deletes the same keys. etcd allows that only in separate nested transactions.
     */
    private TxnRequest txn() {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        TxnRequest.Builder deletions = TxnRequest.newBuilder();
        for (String key : KEYS) {
            if (random.nextInt(3) != 0) {
                puts.addSuccess(RequestOp.newBuilder().setRequestPut(put(key)));
            }
            if (random.nextInt(4) == 0) {
                deletions.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete(key, random.nextInt(3) == 0)));
            }
        }
        puts.addSuccess(RequestOp.newBuilder().setRequestPut(put("e")));
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(puts))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(deletions))
                .build();
    }

    private PutRequest put(String key) {
        return PutRequest.newBuilder()
                .setKey(Steps.key(key))
                .setValue(Steps.key("twice" + random.nextInt(5)))
                .build();
    }

    private static DeleteRangeRequest delete(String key, boolean andAllBehind) {
        return DeleteRangeRequest.newBuilder()
                .setKey(Steps.key(key))
                .setRangeEnd(andAllBehind ? TO_THE_END : ByteString.EMPTY)
                .build();
    }

    private Step watch(int back) {
        boolean one = random.nextInt(4) == 0;
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(Steps.key("a"))
                .setRangeEnd(one ? ByteString.EMPTY : Steps.key("f"))
                .setPrevKv(random.nextBoolean());
        return new Step.Watch(
                revision -> watch.clone().setStartRevision(revision - back).build());
    }
}
