package io.quorlite.node.internal.admin.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.cluster.join.MemoryMembers;
import io.quorlite.node.internal.cluster.pki.MemoryRecords;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
@Full
class StatusSourceTest {
    private static final long N2 = 2;
    private static final byte[] RECORD_OF_16_KIB = {0x16, 3, 3, 0x40, 0};

    private final TestPki pki = new TestPki();
    private final MemoryRecords records = new MemoryRecords();

    @TempDir
    Path folder;

    /** The member sends one byte at a time, within the read timeout, but never completes its response. */
    @Test
    void timesOutMemberThatTricklesItsResponse() throws Exception {
        ScheduledExecutorService drops = Executors.newSingleThreadScheduledExecutor();
        try (ServerSocket slow = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder));
                StatusSource status = new StatusSource(node(store, "127.0.0.1:" + slow.getLocalPort()))) {
            CompletableFuture<ClusterStatus> asked = CompletableFuture.supplyAsync(status::cluster);
            try (Socket call = slow.accept()) {
                call.getOutputStream().write(RECORD_OF_16_KIB);
                drops.scheduleWithFixedDelay(() -> drop(call), 0, 100, TimeUnit.MILLISECONDS);

                assertThat(asked.get(30, TimeUnit.SECONDS).members())
                        .extracting(MemberStatus::name, MemberStatus::message)
                        .containsExactly(tuple("n2", "not reachable: timeout"));
            }
        } finally {
            drops.shutdownNow();
        }
    }

    /** The store closes later, and still passes its peers' requests on. */
    @Test
    void failsAPeersRequestAfterItHasClosed() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder))) {
            LocalNode node = node(store, "127.0.0.1:1");
            new StatusSource(node).close();

            assertThat(((MemoryMembers) node.members()).publishedStatus()).isCompletedExceptionally();
        }
    }

    @Test
    void isNotReadyBeforeTheClientPortsAreOpen() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder));
                StatusSource status = new StatusSource(node(store, "127.0.0.1:1"), null)) {
            store.checkLinearizable().get();
            assertThat(status.local().ready()).isFalse();
            status.serving(new ReachedLimits(System::nanoTime));
            Polling.await("readiness", () -> status.local().ready());
        }
    }

    @Test
    void nodeOfAnotherClusterAtAMembersAddressIsNotThatMember() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("own")));
                MemberStore other = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("other")));
                StatusSource foreign = new StatusSource(node(other, "127.0.0.1:1"));
                StatusSource status = new StatusSource(node(store, "127.0.0.1:1"), member -> foreign.local())) {
            MemberStatus member = status.cluster().members().get(0);

            assertThat(member.state()).isEqualTo(MemberState.DOWN);
            assertThat(member.message())
                    .contains("another cluster", foreign.local().clusterId());
        }
    }

    private static void drop(Socket call) {
        try {
            call.getOutputStream().write(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cancels the scheduled task
        }
    }

    private LocalNode node(MemberStore store, String adminOfN2) {
        records.commit(SystemTxn.put(NodeRecord.recordName(N2), new NodeRecord("n2", adminOfN2, "1", null).encode()))
                .join();
        return new LocalNode(
                "n1",
                "1",
                new NodeStatus.Addresses(List.of(), "127.0.0.1:1", null),
                store,
                records,
                new MemoryMembers().voter(N2, "n2", "127.0.0.1:1"),
                pki.context(pki.node(1)),
                () -> null,
                () -> {});
    }
}
