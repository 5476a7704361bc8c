package io.quorlite.etcd.differential;

import com.google.protobuf.Message;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.HashKVRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Generates a compaction that is followed at once by reads, hashes and watches at the compacted revision and its
 * neighbours.
 */
final class BoundarySteps {
    private final Random random;

    BoundarySteps(Random random) {
        this.random = random;
    }

    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        // etcd caches the hashes of earlier compactions, so the revision before the compacted one must be new as well.
        steps.add(call(put("a")));
        steps.add(call(
                random.nextBoolean()
                        ? put("a")
                        : DeleteRangeRequest.newBuilder().setKey(Steps.key("a")).build()));
        int later = random.nextInt(2);
        if (later > 0) {
            steps.add(call(put("b")));
        }
        boolean physical = random.nextBoolean();
        steps.add(new Step.Call(revision -> CompactionRequest.newBuilder()
                .setRevision(revision - later)
                .setPhysical(physical)
                .build()));

        steps.addAll(probes(later));
        return steps;
    }

    /**
     * Returns reads, hashes and watches around the revision that is {@code later} below the current one, and then a
     * write.
     */
    List<Step> probes(int later) {
        List<Step> probes = new ArrayList<>();
        for (int offset = -1; offset <= 1; offset++) {
            long ahead = offset - later;
            boolean prevKv = random.nextBoolean();
            probes.add(new Step.Call(revision -> range(revision + ahead)));
            probes.add(new Step.Call(revision -> txn(revision + ahead)));
            probes.add(new Step.Call(revision -> hash(revision + ahead)));
            probes.add(new Step.Watch(
                    revision -> watch(revision + ahead).setPrevKv(prevKv).build()));
        }
        Collections.shuffle(probes, random);
        probes.add(call(put("a")));
        return probes;
    }

    private static Step call(Message request) {
        return new Step.Call(revision -> request);
    }

    static PutRequest put(String key) {
        return PutRequest.newBuilder()
                .setKey(Steps.key(key))
                .setValue(Steps.key("boundary"))
                .build();
    }

    static RangeRequest range(long revision) {
        return RangeRequest.newBuilder()
                .setKey(Steps.key("a"))
                .setRangeEnd(Steps.key("z"))
                .setRevision(revision)
                .build();
    }

    static TxnRequest txn(long revision) {
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range(revision)))
                .build();
    }

    static HashKVRequest hash(long revision) {
        return HashKVRequest.newBuilder().setRevision(revision).build();
    }

    static WatchCreateRequest.Builder watch(long revision) {
        return WatchCreateRequest.newBuilder()
                .setKey(Steps.key("a"))
                .setRangeEnd(Steps.key("z"))
                .setStartRevision(revision);
    }
}
