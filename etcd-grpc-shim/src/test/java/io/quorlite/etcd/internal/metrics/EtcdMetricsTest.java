package io.quorlite.etcd.internal.metrics;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import io.quorlite.etcd.reference.ScrapedMetrics;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.ClientLimits;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.RealTime;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the etcd-compatible metrics. It runs two members, because some metrics describe a peer. */
@Timeout(120)
@RealTime
class EtcdMetricsTest {
    private static final ByteString SECRET = ByteString.copyFromUtf8("secret-text");

    /**
     * The metrics that the dashboard and alert rules of etcd's mixin select, including older ones. Each line has a
     * metric name and the labels that are matched or grouped by, with a value if a specific one is selected.
     */
    private static final String SELECTED = """
            etcd_server_has_leader
            etcd_server_leader_changes_seen_total
            etcd_server_proposals_committed_total
            etcd_server_proposals_applied_total
            etcd_server_proposals_pending
            etcd_server_proposals_failed_total
            etcd_server_quota_backend_bytes
            etcd_mvcc_db_total_size_in_bytes
            etcd_mvcc_db_total_size_in_use_in_bytes
            etcd_disk_wal_fsync_duration_seconds_bucket le=0.512
            etcd_disk_backend_commit_duration_seconds_bucket le=0.256
            etcd_network_client_grpc_received_bytes_total
            etcd_network_client_grpc_sent_bytes_total
            etcd_network_peer_received_bytes_total From
            etcd_network_peer_sent_bytes_total To
            etcd_network_peer_sent_failures_total To
            etcd_network_peer_round_trip_time_seconds_bucket To le=0.1024
            grpc_server_started_total grpc_type=unary
            grpc_server_started_total grpc_type=bidi_stream grpc_service=etcdserverpb.Watch
            grpc_server_started_total grpc_type=bidi_stream grpc_service=etcdserverpb.Lease
            grpc_server_handled_total grpc_type=bidi_stream grpc_service=etcdserverpb.Watch
            grpc_server_handled_total grpc_type=bidi_stream grpc_service=etcdserverpb.Lease
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=Unknown
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=FailedPrecondition
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=ResourceExhausted
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=Internal
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=Unavailable
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=DataLoss
            grpc_server_handled_total grpc_type=unary grpc_method grpc_code=DeadlineExceeded
            grpc_server_handling_seconds_bucket grpc_type=unary grpc_method le=0.1
            process_resident_memory_bytes
            """;

    @TempDir
    static Path directory;

    private static MemberStore store;
    private static MemberStore other;
    private static RunningServer server;
    private static ManagedChannel channel;

    @BeforeAll
    static void start() throws Exception {
        List<Integer> ports = FreePorts.draw(2);
        store = open("n0", ports);
        other = open("n1", ports);
        await(
                "there is a leader",
                () -> store.checkLinearizable()
                        .handle((revision, failure) -> failure == null)
                        .get(30, TimeUnit.SECONDS));
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
    }

    private static MemberStore open(String name, List<Integer> ports) throws Exception {
        return MemberStore.open(DatastoreConfig.builder(directory.resolve(name))
                .name(name)
                .peer("n0", new PeerAddress("127.0.0.1", ports.get(0)))
                .peer("n1", new PeerAddress("127.0.0.1", ports.get(1)))
                .build());
    }

    @AfterAll
    static void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
        other.close();
        store.close();
    }

    private static ScrapedMetrics scrape() throws Exception {
        return ScrapedMetrics.of(server.port());
    }

    private static double handled(String method, String code) throws Exception {
        return scrape().value("grpc_server_handled_total", Map.of("grpc_method", method, "grpc_code", code));
    }

    private static KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(SECRET)
                .build();
    }

    @Test
    void exposesAllMetricsUsedByEtcdDashboardAndRules() throws Exception {
        await(
                "the other member was measured",
                () -> !scrape().find("etcd_network_peer_round_trip_time_seconds_count", Map.of())
                        .isEmpty());
        ScrapedMetrics metrics = scrape();

        assertThat(SELECTED.lines()).allSatisfy(line -> {
            String[] words = line.split(" ");
            Map<String, String> values = new TreeMap<>();
            for (int i = 1; i < words.length; i++) {
                String[] label = words[i].split("=");
                if (label.length == 2) {
                    values.put(label[0], label[1]);
                }
            }
            List<ScrapedMetrics.Sample> found = metrics.find(words[0], values);
            assertThat(found).isNotEmpty();
            for (int i = 1; i < words.length; i++) {
                String label = words[i].split("=")[0];
                assertThat(found).allMatch(sample -> sample.labels().containsKey(label));
            }
        });
    }

    @Test
    void countsClientRequests() throws Exception {
        ScrapedMetrics before = scrape();
        double putsHandled = handled("Put", "OK");

        kv().put(put("a"));
        kv().range(RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .build());

        ScrapedMetrics after = scrape();
        assertThat(after.value("etcd_mvcc_put_total")).isEqualTo(before.value("etcd_mvcc_put_total") + 1);
        assertThat(after.value("etcd_mvcc_range_total")).isEqualTo(before.value("etcd_mvcc_range_total") + 1);
        assertThat(after.value("etcd_debugging_mvcc_keys_total")).isPositive();
        for (String grows : List.of(
                "etcd_debugging_mvcc_current_revision",
                "etcd_server_proposals_applied_total",
                "etcd_server_proposals_committed_total",
                "etcd_disk_wal_fsync_duration_seconds_count",
                "etcd_disk_backend_commit_duration_seconds_sum",
                "etcd_network_client_grpc_received_bytes_total",
                "etcd_network_client_grpc_sent_bytes_total")) {
            assertThat(after.value(grows)).as(grows).isGreaterThan(before.value(grows));
        }
        await("the put's end was seen", () -> handled("Put", "OK") == putsHandled + 1);
    }

    @Test
    void countsFailedComparesAndRejectedTransactions() throws Exception {
        double txns = scrape().value("etcd_mvcc_txn_total");
        double refused = handled("Txn", "InvalidArgument");
        RequestOp write = RequestOp.newBuilder().setRequestPut(put("b")).build();
        RequestOp read = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")))
                .build();
        TxnRequest failing = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(ByteString.copyFromUtf8("nothing"))
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(7))
                .addSuccess(write)
                .addFailure(read)
                .addFailure(read)
                .build();

        assertThat(kv().txn(failing).getSucceeded()).isFalse();
        assertThatThrownBy(() -> kv().txn(TxnRequest.newBuilder()
                        .addSuccess(write)
                        .addSuccess(write)
                        .build()))
                .isInstanceOf(StatusRuntimeException.class);

        assertThat(scrape().value("etcd_mvcc_txn_total")).isEqualTo(txns + 1);
        await("the refusal was seen", () -> handled("Txn", "InvalidArgument") == refused + 1);
    }

    @Test
    void countsWatchesAndSlowWatches() throws Exception {
        double events = scrape().value("etcd_debugging_mvcc_events_total");
        try (WatchStream slow = store.watch(new NeverReadySink())) {
            slow.create(new io.quorlite.watch.WatchRequest(KeyRange.all(), 0, 0, false, false, false, false));
            await("the watch stands", () -> scrape().value("etcd_debugging_mvcc_watcher_total") == 1);
            assertThat(scrape().value("etcd_debugging_mvcc_slow_watcher_total")).isZero();

            kv().put(put("c"));

            await("the watch is slow", () -> scrape().value("etcd_debugging_mvcc_slow_watcher_total") == 1);
            assertThat(scrape().value("etcd_debugging_mvcc_watch_stream_total")).isEqualTo(1);
        }
        assertThat(scrape().value("etcd_debugging_mvcc_watcher_total")).isZero();

        ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        double cancelled = handled("Watch", "Canceled");
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.request(10);
        call.sendMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("c")))
                .build());
        await("the watch stands", () -> scrape().value("etcd_debugging_mvcc_watcher_total") == 1);
        kv().put(put("c"));
        assertThat(scrape().value("etcd_debugging_mvcc_events_total")).isEqualTo(events + 1);
        call.cancel("enough", null);
        await("its end was seen", () -> handled("Watch", "Canceled") == cancelled + 1);
    }

    /** A sink that is never ready for events. */
    private static final class NeverReadySink implements WatchSink {
        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public void deliver(WatchMessage message) {}

        @Override
        public void fail(Throwable cause) {}
    }

    @Test
    void metricsContainNoClientSuppliedText() throws Exception {
        kv().put(put("secret-key"));
        MethodDescriptor<PutRequest, WatchResponse> madeUp = MethodDescriptor.<PutRequest, WatchResponse>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("secret.Service/SecretMethod")
                .setRequestMarshaller(KVGrpc.getPutMethod().getRequestMarshaller())
                .setResponseMarshaller(WatchGrpc.getWatchMethod().getResponseMarshaller())
                .build();
        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        channel, madeUp, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), put("x")))
                .extracting(failure -> Status.fromThrowable(failure).getCode())
                .isEqualTo(Status.Code.UNIMPLEMENTED);

        assertThat(server.probe("GET", "/metrics?secret=1").join().body())
                .contains("etcd_mvcc_put_total")
                .doesNotContainIgnoringCase("secret");
    }

    @Test
    void metricsCountAgainstResponseMemoryButProbesDoNot() throws Exception {
        EtcdServerConfig narrow = EtcdServerConfig.builder()
                .listen("127.0.0.1", 0)
                .clients(new ClientLimits(100, 100, 20_000, 20_000))
                .build();
        try (RunningServer full = RunningServer.start(store, narrow)) {
            assertThatThrownBy(() -> ScrapedMetrics.of(full.port())).hasMessageStartingWith("503 ");
            assertThatThrownBy(() -> ScrapedMetrics.of(full.port())).hasMessageStartingWith("503 ");
            assertThat(full.probe("GET", "/livez").join().status()).isEqualTo(200);
        }
        scrape();
        await("all answers were taken", () -> server.unreadBytes() == 0);
    }
}
