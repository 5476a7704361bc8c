package io.quorlite.internal.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.FileReplica;
import io.quorlite.internal.raft.Trio;
import io.quorlite.internal.raft.jraft.InstallGate;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.replication.Member;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@RealTime
class SnapshotReceiverTest {
    @TempDir
    Path directory;

    /** Requests arrive on the event loop, and deleting a file of many gigabytes takes long. */
    @Test
    void requestDoesNotBlockDuringLeftoverDeletionAndRunsAfterwards() throws Exception {
        CountDownLatch deleting = new CountDownLatch(1);
        CountDownLatch deleted = new CountDownLatch(1);
        SnapshotStagingFile large = new SnapshotStagingFile(directory) {
            @Override
            void delete() throws IOException {
                deleting.countDown();
                await(deleted);
                super.delete();
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(2); // the common pool may have only one thread
        Member self = Trio.newMember(1);
        AddressBook book = new AddressBook();
        try (FileReplica replica = new FileReplica(directory.resolve("db").resolve("entries"));
                PeerTransport transport =
                        new PeerTransport(PeerTransportConfig.of(77, self.id(), self.peerAddress()), book)) {
            MemberRegistry registry = MemberRegistry.open(directory.resolve("members"), book, self, List.of());
            SnapshotReceiver receiver = new SnapshotReceiver(
                    replica,
                    new SnapshotDownload.Context(transport, registry, large),
                    new FatalFailures(replica, self.name()));
            CompletableFuture<Void> installed = new CompletableFuture<>();
            CompletableFuture<Void> deletion = CompletableFuture.runAsync(() -> receiver.deleteUnusedFor(0), threads);
            await(deleting);
            try {
                CompletableFuture.runAsync(() -> receiver.requested(ofWhatIsApplied(), turn(installed)), threads)
                        .get(30, TimeUnit.SECONDS);
                assertThat(installed).isNotDone();
            } finally {
                deleted.countDown();
            }
            deletion.get(30, TimeUnit.SECONDS);
            installed.get(30, TimeUnit.SECONDS);
            receiver.close();
        } finally {
            threads.shutdownNow();
        }
    }

    private static InstallSnapshotRequest ofWhatIsApplied() {
        return InstallSnapshotRequest.newBuilder()
                .setUri("quorlite:" + MemberIds.text(2) + "::")
                .buildPartial();
    }

    private static InstallGate.PendingInstall turn(CompletableFuture<Void> installed) {
        return new InstallGate.PendingInstall() {
            @Override
            public void install(Runnable over) {
                over.run();
                installed.complete(null);
            }

            @Override
            public void requestRetry() {
                installed.completeExceptionally(new AssertionError("asked again"));
            }
        };
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
