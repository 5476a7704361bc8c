package io.quorlite.etcd.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates the transactions that {@code node-agent import} sends, followed at once by reads, hashes and watches at the
 * last revision and its neighbours. Each transaction rewrites a marker key and is guarded by the marker's revision.
 */
final class ImportSteps {
    private static final ByteString MARKER = Steps.key("quorlite/copying");
    private static final long LEASE = 4_711;
    private static final int PUTS_MAX = 127;

    private final Random random;

    ImportSteps(Random random) {
        this.random = random;
    }

    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        ByteString from = Steps.key("a");
        ByteString to = Steps.key("z");
        add(steps, DeleteRangeRequest.newBuilder().setKey(from).setRangeEnd(to).build());
        add(
                steps,
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(from)
                                .setRangeEnd(to)
                                .setTarget(Compare.CompareTarget.MOD)
                                .setResult(Compare.CompareResult.LESS)
                                .setModRevision(1))
                        .addCompare(markerAt(0))
                        .addSuccess(put(MARKER, 0))
                        .build());
        add(steps, LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(1_000).build());
        for (int batch = random.nextInt(2); batch >= 0; batch--) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = random.nextInt(4) == 0 ? PUTS_MAX : 1 + random.nextInt(5); i > 0; i--) {
                puts.addSuccess(put(Steps.key("imported/" + batch + "/" + i), random.nextInt(4) == 0 ? LEASE : 0));
            }
            TxnRequest txn = puts.addSuccess(put(MARKER, 0)).build();
            steps.add(new Step.Call(
                    revision -> txn.toBuilder().addCompare(markerAt(revision)).build()));
        }
        steps.add(new Step.Call(revision -> TxnRequest.newBuilder()
                .addCompare(markerAt(revision))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(MARKER)))
                .build()));
        steps.addAll(new BoundarySteps(random).probes(0));
        return steps;
    }

    private static void add(List<Step> steps, Message request) {
        steps.add(new Step.Call(revision -> request));
    }

    private static Compare.Builder markerAt(long revision) {
        return Compare.newBuilder()
                .setKey(MARKER)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision);
    }

    private static RequestOp.Builder put(ByteString key, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(key).setLease(lease));
    }
}
