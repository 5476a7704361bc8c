package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.etcd.reference.ScrapedMetrics;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every metric that Quorlite serves under an etcd name has the same type, labels and buckets as in etcd. */
@RealTime
@SafetyVerdict
@Full
class SameMetricsTest {
    private static final List<String> COUNTERS = List.of(
            "etcd_mvcc_put_total",
            "etcd_mvcc_delete_total",
            "etcd_mvcc_range_total",
            "etcd_mvcc_txn_total",
            "etcd_debugging_mvcc_current_revision",
            "etcd_debugging_mvcc_keys_total",
            "etcd_debugging_lease_granted_total",
            "etcd_debugging_lease_revoked_total");

    /** The metrics that etcd 3.5 lacks, or omits until their first sample. */
    private static final List<String> NEWER_METRICS = List.of(
            "etcd_server_request_duration_seconds",
            "etcd_server_client_requests_total",
            "etcd_server_healthcheck",
            "etcd_server_healthchecks_total",
            "etcd_network_known_peers");

    @TempDir
    Path folder;

    @Test
    void metricsHaveEtcdsTypesAndLabels() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (Pair pair = new Pair(folder)) {
            ScrapedMetrics etcd = ScrapedMetrics.of(pair.etcdPort());
            ScrapedMetrics ours = ScrapedMetrics.of(pair.ourPort());

            Map<String, String> expected = new TreeMap<>();
            Map<String, String> served = new TreeMap<>();
            for (String metric : ours.types().keySet()) {
                if (NEWER_METRICS.contains(metric) && !etcd.types().containsKey(metric)) {
                    continue;
                }
                expected.put(metric, etcd.types().get(metric) + " " + etcd.shape(metric));
                served.put(metric, ours.types().get(metric) + " " + ours.shape(metric));
            }

            assertThat(served).isEqualTo(expected).hasSizeGreaterThan(40);
        }
    }

    /** Compares after each step, so that a failure names the step. */
    @Test
    void clientCallsIncrementSameCountersAsEtcd() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (Pair pair = new Pair(folder)) {
            for (Map.Entry<String, Consumer<ManagedChannel>> step : steps().entrySet()) {
                assertThat(moved(pair.ourPort(), step.getValue()))
                        .as(step.getKey())
                        .isEqualTo(moved(pair.etcdPort(), step.getValue()));
            }
        }
    }

    private static Map<String, Double> moved(int port, Consumer<ManagedChannel> step) throws Exception {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            ScrapedMetrics before = ScrapedMetrics.of(port);
            step.accept(channel);
            ScrapedMetrics after = ScrapedMetrics.of(port);
            Map<String, Double> moved = new TreeMap<>();
            for (String counter : COUNTERS) {
                moved.put(counter, after.value(counter) - before.value(counter));
            }
            return moved;
        } finally {
            channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        }
    }

    private static Map<String, Consumer<ManagedChannel>> steps() {
        ByteString a = ByteString.copyFromUtf8("a");
        ByteString b = ByteString.copyFromUtf8("b");
        PutRequest put = PutRequest.newBuilder().setKey(a).setValue(a).build();
        PutRequest leased = PutRequest.newBuilder().setKey(b).setLease(7).build();
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder().setKey(a).setRangeEnd(b).build();
        RangeRequest range = RangeRequest.newBuilder().setKey(a).build();
        TxnRequest both = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range))
                .build();
        TxnRequest one = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
        Map<String, Consumer<ManagedChannel>> steps = new LinkedHashMap<>();
        steps.put("put", channel -> KVGrpc.newBlockingStub(channel).put(put));
        steps.put("put again", channel -> KVGrpc.newBlockingStub(channel).put(put));
        steps.put("get", channel -> KVGrpc.newBlockingStub(channel).range(range));
        steps.put("txn", channel -> KVGrpc.newBlockingStub(channel).txn(both));
        steps.put("txn of one put", channel -> KVGrpc.newBlockingStub(channel).txn(one));
        steps.put("delete", channel -> KVGrpc.newBlockingStub(channel).deleteRange(delete));
        steps.put("delete nothing", channel -> KVGrpc.newBlockingStub(channel).deleteRange(delete));
        steps.put(
                "grant",
                channel -> LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder()
                                .setID(7)
                                .setTTL(60)
                                .build()));
        steps.put("put on a lease", channel -> KVGrpc.newBlockingStub(channel).put(leased));
        steps.put(
                "revoke",
                channel -> LeaseGrpc.newBlockingStub(channel)
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build()));
        return steps;
    }
}
