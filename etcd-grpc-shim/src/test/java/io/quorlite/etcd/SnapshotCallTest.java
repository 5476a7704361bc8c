package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.SnapshotRequest;
import io.quorlite.etcd.proto.rpc.SnapshotResponse;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Snapshot RPC, which {@code etcdctl snapshot save} uses. */
@Timeout(120)
@RealTime
@Full
class SnapshotCallTest {
    /** Enough 1 MiB values to exceed what gRPC buffers for a client that does not read. */
    private static final int VALUES = 12;

    private static final int VALUE_BYTES = 1 << 20;

    @TempDir
    Path folder;

    private MemberStore store;
    private RunningServer server;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        for (int i = 0; i < VALUES; i++) {
            Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
            store.put(new Op.Put(Bytes.utf8("k" + i), value, 0, false, false, false))
                    .get(30, TimeUnit.SECONDS);
        }
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.close();
        store.close();
    }

    @Test
    void snapshotEndsWithHashAndReportsRemainingBytes() throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        long remaining = -1;
        for (Iterator<SnapshotResponse> parts = snapshot(); parts.hasNext(); ) {
            SnapshotResponse part = parts.next();
            if (remaining >= 0) {
                assertThat(part.getRemainingBytes())
                        .isEqualTo(remaining - part.getBlob().size());
            }
            remaining = part.getRemainingBytes();
            part.getBlob().writeTo(file);
        }
        assertThat(remaining).isZero();
        byte[] content = file.toByteArray();
        int length = content.length - 32;
        assertThat(length).isGreaterThan(VALUES * VALUE_BYTES);
        assertThat(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(content, length)))
                .isEqualTo(Arrays.copyOfRange(content, length, content.length));
    }

    @Test
    void snapshotHasEveryAcknowledgedWriteAndIsConsistentDuringCompactions() throws Exception {
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 100_000 && !done.get(); i++) {
                acknowledged.set(store.put(Op.Put.of(Bytes.utf8("hot"), Bytes.wrap(new byte[4_000])))
                        .join()
                        .revision());
                if (i % 10 == 0) {
                    store.compact(acknowledged.get(), true).join();
                }
            }
        });
        try {
            for (int i = 0; i < 2; i++) {
                long before = acknowledged.get();
                Path file = folder.resolve(i + ".db");
                try (FileChannel snapshot = store.openEtcdSnapshot(ReadLevel.LINEARIZABLE)) {
                    Files.copy(Channels.newInputStream(snapshot), file);
                }
                assertThat(EtcdSnapshot.verify(file).revision()).isGreaterThanOrEqualTo(before);
            }
        } finally {
            done.set(true);
        }
        writes.get(30, TimeUnit.SECONDS);
    }

    /** Two clients that stop reading occupy all snapshot slots. Cancelling their calls frees the slots. */
    @Test
    void cancellingCallReleasesItsSnapshot() throws Exception {
        Context.CancellableContext first = Context.current().withCancellation();
        Context.CancellableContext second = Context.current().withCancellation();
        assertThat(first.call(this::snapshot).next().getRemainingBytes()).isPositive();
        assertThat(second.call(this::snapshot).next().getRemainingBytes()).isPositive();

        assertThatThrownBy(() -> snapshot().next())
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));

        first.cancel(null);
        second.cancel(null);
        awaitSnapshot();
        assertThat(folder.resolve("data/staging")).isEmptyDirectory();
    }

    private Iterator<SnapshotResponse> snapshot() {
        return MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
    }

    /** Retries until a snapshot succeeds, because the server notices cancellations asynchronously. */
    private void awaitSnapshot() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (true) {
            try {
                snapshot().forEachRemaining(part -> {});
                return;
            } catch (StatusRuntimeException e) {
                if (System.nanoTime() > deadlineNanos) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    @Test
    void memberWithoutAQuorumSendsNoSnapshot() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                        folder.resolve("cluster"), config -> config.requestTimeout(Duration.ofSeconds(1)))
                .startAll()) {
            int survivor = cluster.leader();
            cluster.stop((survivor + 1) % LoopbackCluster.SIZE);
            cluster.stop((survivor + 2) % LoopbackCluster.SIZE);
            try (RunningServer alone = RunningServer.start(
                    cluster.member(survivor),
                    EtcdServerConfig.builder().listen("127.0.0.1", 0).build())) {
                channel.shutdownNow();
                channel = NettyChannelBuilder.forAddress("127.0.0.1", alone.port())
                        .usePlaintext()
                        .build();

                assertThatThrownBy(() -> snapshot().next())
                        .hasMessageContainingAll("FAILED_PRECONDITION", "may lack acknowledged writes", "--stale");
            }
        }
    }
}
