package io.quorlite.benchmarks.soak.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the soak traffic against one in-process store, through three clients that stand in for three members. */
@RealTime
@SafetyVerdict
@Full
class SoakTrafficTest {
    private static final int PER_SECOND = 100;
    private static final long SECONDS_MAX = 60;

    @TempDir
    Path directory;

    private final AbortSignal alarm = new AbortSignal();
    private MemberStore store;
    private RunningServer server;
    private List<MemberClient> apis;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        store.checkLinearizable().get(SECONDS_MAX, TimeUnit.SECONDS);
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        apis = List.of(api("n1"), api("n2"), api("n3"));
    }

    private MemberClient api(String name) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        return new MemberClient(name, channel);
    }

    @AfterEach
    void stop() {
        server.stop();
        store.close();
    }

    @Test
    void correctStoreRaisesNoAlarm() throws Exception {
        try (SoakTraffic traffic = new SoakTraffic(apis, alarm, 1, 1)) {
            traffic.start(PER_SECOND);
            awaitAnswered(traffic, 2 * PER_SECOND);
            traffic.settle();

            assertThat(alarm.failure()).isNull();
            assertThat(traffic.changes()).isGreaterThan(PER_SECOND);
        }
    }

    @Test
    void detectsObjectChangedByAnotherClient() throws Exception {
        try (SoakTraffic traffic = new SoakTraffic(apis, alarm, 60, 60)) {
            traffic.start(PER_SECOND);
            awaitAnswered(traffic, PER_SECOND);
            var unused = apis.get(0)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("/registry/leases/kube-node-lease/000001"))
                            .setValue(ByteString.copyFromUtf8("by somebody else"))
                            .build());

            assertThat(alarm.await(TimeUnit.SECONDS.toNanos(SECONDS_MAX))).isTrue();
            assertThat(alarm.failure()).contains("/registry/leases/kube-node-lease/000001");
        }
    }

    private void awaitAnswered(SoakTraffic traffic, long requests) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (traffic.answered() < requests) {
            assertThat(System.nanoTime()).as("answered " + traffic.answered()).isLessThan(deadline);
            assertThat(alarm.failure()).isNull();
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
}
