package io.quorlite.agent.data.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.Full;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests against a mock server that behaves like kine and k8s-dqlite, which implement only part of the etcd API. */
@Timeout(60)
class KineEndpointTest {
    private static final ClientCredentials NONE = new ClientCredentials("--", null, null, null);
    private static final int KEYS = 1_234;
    private static final long EVENT_SECONDS = 3_660;

    @TempDir
    Path folder;

    private final TreeMap<String, Long> leases = new TreeMap<>();
    private Server server;

    @BeforeEach
    void start() throws Exception {
        for (int i = 0; i < KEYS; i++) {
            leases.put("/registry/pods/" + i, i % 100 == 0 ? EVENT_SECONDS : 0);
        }
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Keys())
                .addService(new Maintenance())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @Test
    @Full
    void copiesKineKeysAndConvertsTtlsToLeases() throws Exception {
        try (LiveStore store = new LiveStore(folder);
                CopyTarget target = store.target();
                CopySource source = Sources.open(address(), Bytes.EMPTY, NONE)) {
            Copier copier = new Copier(source, target);
            assertThat(copier.copy(keys -> {})).isEqualTo(KEYS);
            leases.remove("/registry/pods/100"); // simulates the key's expiry

            KeyComparison comparison = copier.compare(keys -> {});

            assertThat(comparison.isEqual()).isTrue();
            assertThat(comparison.keys()).isEqualTo(KEYS - 1);
            assertThat(comparison.expired()).isEqualTo(1);
            assertThat(store.store().leases().join())
                    .isNotEmpty()
                    .allSatisfy(lease -> assertThat(store.store()
                                    .leaseTimeToLive(lease, false)
                                    .join()
                                    .grantedTtlSeconds())
                            .isEqualTo(EVENT_SECONDS));
        }
    }

    @Test
    void rejectsKineAsTarget() {
        assertThatThrownBy(() -> CopyTarget.empty(EtcdConnection.open(address(), NONE), Bytes.EMPTY))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining("the target must be etcd");
    }

    private String address() {
        return "http://127.0.0.1:" + server.getPort();
    }

    /** Returns a status without a member ID, as kine does. */
    private static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
            observer.onNext(StatusResponse.newBuilder().setVersion("3.5.13").build());
            observer.onCompleted();
        }
    }

    private final class Keys extends KVGrpc.KVImplBase {
        /** Supports only prefix lists, and ignores a trailing zero byte in the start key, as kine did until 2023. */
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
            if (!request.getRangeEnd().equals(ByteString.copyFromUtf8("0")) || request.getSerializable()) {
                observer.onError(Status.UNKNOWN.withDescription("unsupported").asRuntimeException());
                return;
            }
            String start = request.getKey().toStringUtf8().replace("\0", "");
            List<KeyValue> found = new ArrayList<>();
            leases.tailMap(start, true)
                    .forEach((key, lease) -> found.add(KeyValue.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8("value of " + key))
                            .setLease(lease)
                            .setModRevision(5)
                            .build()));
            boolean more = request.getLimit() > 0 && found.size() > request.getLimit();
            observer.onNext(RangeResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(KEYS))
                    .addAllKvs(more ? found.subList(0, (int) request.getLimit()) : found)
                    .setMore(more)
                    .build());
            observer.onCompleted();
        }
    }
}
