package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Imports data from a real etcd and exports it to another. */
@Full
@RealTime
@SafetyVerdict
class MigrationTest {
    private static final int KEYS = 900;
    private static final int IDENTITY = 7;
    private static final int CONFLICT = 9;
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    @Test
    void importsAllKeysFromEtcdAndExportsThemToAnother() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (AgentCluster cluster = AgentCluster.of(1);
                RealEtcd old = RealEtcd.start(cluster.folder().resolve("old"));
                RealEtcd next = RealEtcd.start(cluster.folder().resolve("next"))) {
            AgentNode node = cluster.node(1);
            Map<String, String> stored = with(old, MigrationTest::fill);

            String snapshot = cluster.folder().resolve("etcd.db").toString();
            RealEtcd.run("etcdctl", "--endpoints", url(old), "snapshot", "save", snapshot);
            assertThat(node.ok("import", "--from", snapshot, "--dry-run").out()).contains(KEYS + " keys, ");
            assertThat(node.ok("import", "--from", url(old)).out())
                    .contains(KEYS + " keys identical", "running clients relist")
                    .doesNotContain("Restart all clients");
            assertThat(contents(node.channel())).isEqualTo(stored);

            // the second step of a migration
            RealEtcd.run("etcdctl", "--endpoints", url(old), "put", "/registry/pods/1", "changed");
            stored.put("/registry/pods/1", "changed 0");
            assertThat(node.ok("import", "--from", url(old)).out()).contains("only the differences", " 1 key to ");
            assertThat(contents(node.channel())).isEqualTo(stored);
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(node.channel())
                            .range(RangeRequest.newBuilder()
                                    .setKey(EVERYTHING)
                                    .setRevision(KEYS + 2)
                                    .build()))
                    .as("a read at the source's revision")
                    .hasMessageContaining("compacted");

            assertThat(node.ok("export", "--to", url(next)).out()).contains(KEYS + " keys identical");
            assertThat(with(next, MigrationTest::contents)).isEqualTo(stored);
            assertThat(node.ok("export", "--to", url(next)).out()).contains("only the differences are copied");
            assertThat(node.exits(CONFLICT, "export", "--to", url(old)).err()).contains("already has keys");

            importOverTls(node, cluster.node(2));
            assertThat(contents(cluster.node(2).channel())).isEqualTo(stored);
        }
    }

    private static void importOverTls(AgentNode from, AgentNode to) throws Exception {
        to.init();
        assertThat(to.exits(IDENTITY, "import", "--from", from.url()).err()).contains("--source-cacert");
        to.ok(
                "import",
                "--from",
                from.url(),
                "--source-cacert",
                from.pki("ca.crt").toString(),
                "--source-cert",
                from.pki("client.crt").toString(),
                "--source-key",
                from.pki("client.key").toString());
    }

    /** Writes the test keys, one in a hundred with a lease, and returns the contents. */
    private static Map<String, String> fill(ManagedChannel channel) {
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(5_000).build())
                .getID();
        for (int i = 0; i < KEYS; i++) {
            var unused = KVGrpc.newBlockingStub(channel)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("/registry/pods/" + i))
                            .setValue(ByteString.copyFromUtf8("pod " + i))
                            .setLease(i % 100 == 0 ? lease : 0)
                            .build());
        }
        return contents(channel);
    }

    /** Returns the value and lease of each key. */
    private static Map<String, String> contents(ManagedChannel channel) {
        Map<String, String> contents = new TreeMap<>();
        for (KeyValue kv : KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder()
                        .setKey(EVERYTHING)
                        .setRangeEnd(EVERYTHING)
                        .build())
                .getKvsList()) {
            contents.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8() + " " + kv.getLease());
        }
        return contents;
    }

    private static String url(RealEtcd etcd) {
        return "http://127.0.0.1:" + etcd.port();
    }

    private static Map<String, String> with(RealEtcd etcd, Function<ManagedChannel, Map<String, String>> calls) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", etcd.port())
                .usePlaintext()
                .build();
        try {
            return calls.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }
}
