package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.AlarmMember;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AlarmType;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.HashKVRequest;
import io.quorlite.etcd.proto.rpc.HashRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseLeasesRequest;
import io.quorlite.etcd.proto.rpc.LeaseStatus;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.SnapshotRequest;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.reference.ScrapedMetrics;
import io.quorlite.testing.RealTime;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the alarms, hashes, lists and metrics that operators' tools expect from etcd 3.7. */
@Timeout(60)
@RealTime
class MaintenanceParityTest {
    private static final int QUOTA_BYTES = 1_000_000;

    private MemberStore store;
    private RunningServer server;
    private ManagedChannel channel;
    private KVGrpc.KVBlockingStub kv;
    private MaintenanceGrpc.MaintenanceBlockingStub maintenance;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        store = MemberStore.open(
                DatastoreConfig.builder(directory).quotaBytes(QUOTA_BYTES).build());
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        kv = KVGrpc.newBlockingStub(channel);
        maintenance = MaintenanceGrpc.newBlockingStub(channel);
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
        store.close();
    }

    private void put(int valueBytes) {
        var unused = kv.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build());
    }

    private int probe(String path) {
        return server.probe("GET", path).join().status();
    }

    private List<AlarmMember> alarms() {
        return maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
    }

    private void disarm() {
        var unused = maintenance.alarm(AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setAlarm(AlarmType.NOSPACE)
                .setMemberID(alarms().get(0).getMemberID())
                .build());
    }

    @Test
    void disarmedAlarmOfFullStoreReturnsWithNextRejectedPut() {
        store.quotaBytes(1);

        disarm();

        assertThat(alarms()).isEmpty();
        assertThatThrownBy(() -> put(1)).hasMessageContaining("database space exceeded");
        assertThat(alarms()).hasSize(1);
    }

    @Test
    void putLargerThanQuotaRaisesAlarmUntilDisarmedOrAnotherPutFits() {
        assertThatThrownBy(() -> put(QUOTA_BYTES)).hasMessageContaining("database space exceeded");

        assertThat(alarms()).extracting(AlarmMember::getAlarm).containsExactly(AlarmType.NOSPACE);
        assertThat(probe("/health")).isEqualTo(503);

        disarm();
        assertThat(probe("/health")).isEqualTo(200);

        assertThatThrownBy(() -> put(QUOTA_BYTES)).hasMessageContaining("database space exceeded");
        put(1);
        assertThat(alarms()).isEmpty();
    }

    @Test
    void hashIsNotZeroWhenEmptyAndSurvivesCompaction() {
        assertThat(maintenance.hash(HashRequest.getDefaultInstance()).getHash()).isNotZero();
        assertThat(maintenance.hashKV(HashKVRequest.getDefaultInstance()).getHash())
                .isNotZero();
        put(1);
        put(2);
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(3).build();
        int before = maintenance.hashKV(request).getHash();

        var unused = kv.compact(
                CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build());

        assertThat(maintenance.hashKV(request).getHash()).isEqualTo(before);
    }

    @Test
    void listsLeasesByExpiry() {
        store.grantLease(1, 3_000).join();
        store.grantLease(2, 1_000).join();
        store.grantLease(3, 2_000).join();

        assertThat(LeaseGrpc.newBlockingStub(channel)
                        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                        .getLeasesList())
                .extracting(LeaseStatus::getID)
                .containsExactly(2L, 3L, 1L);
        assertThat(store.leases().join()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void snapshotHasStorageVersion() {
        StringBuilder file = new StringBuilder();
        maintenance
                .snapshot(SnapshotRequest.getDefaultInstance())
                .forEachRemaining(chunk -> file.append(chunk.getBlob().toString(StandardCharsets.ISO_8859_1)));

        assertThat(file.indexOf("storageVersion3.6.0")).isPositive(); // bbolt stores a value directly after its key
    }

    @Test
    void countsRequestsAndProbes() throws Exception {
        put(1);
        var unused = kv.txn(TxnRequest.getDefaultInstance());
        assertThat(probe("/health")).isEqualTo(200);
        assertThat(probe("/livez")).isEqualTo(200);
        assertThatThrownBy(() -> put(QUOTA_BYTES)).hasMessageContaining("database space exceeded");
        assertThat(probe("/health")).isEqualTo(503);

        ScrapedMetrics metrics = ScrapedMetrics.of(server.port());

        assertThat(metrics.value("etcd_server_client_requests_total", Map.of("type", "unary")))
                .isEqualTo(3);
        for (Map<String, String> labels : List.of(
                Map.of("type", "Put", "success", "true"),
                Map.of("type", "Put", "success", "false"),
                Map.of("type", "ReadonlyTxn", "success", "true"))) {
            assertThat(metrics.value("etcd_server_request_duration_seconds_count", labels))
                    .isEqualTo(1);
        }
        assertThat(metrics.value("etcd_server_health_success")).isEqualTo(1);
        assertThat(metrics.value("etcd_server_health_failures")).isEqualTo(1);
        assertThat(metrics.value("etcd_server_healthchecks_total", Map.of("type", "livez", "status", "success")))
                .isEqualTo(1);
    }
}
