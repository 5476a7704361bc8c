package io.quorlite.datastore;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.raft.GatedDisk;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests closing a store on an interrupted thread, as after an executor's {@code shutdownNow}, while a disk write is in
 * progress.
 */
@Timeout(180)
@RealTime
@JdkSensitive
class InterruptedCloseTest {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    @TempDir
    Path directory;

    @Test
    @SafetyVerdict
    void keepsDirectoryLockedUntilLastWriteFinishes() throws Exception {
        GatedDisk disk = new GatedDisk();
        MemberStore store = open(disk);
        put(store, "before").get(60, TimeUnit.SECONDS);
        disk.shut();
        CompletableFuture<?> pending = put(store, "pending");
        await("the write to reach the disk", () -> disk.waiting() > 0);

        AtomicBoolean stillInterrupted = new AtomicBoolean();
        Thread closer = new Thread(() -> {
            Thread.currentThread().interrupt();
            store.close();
            stillInterrupted.set(Thread.interrupted());
        });
        closer.start();
        await("the close to begin", () -> refusal().contains("still closing"));
        closer.interrupt(); // interrupt again while it waits
        assertThatThrownBy(() -> open(new GatedDisk())).isInstanceOf(IOException.class);
        assertThat(closer.isAlive()).isTrue();
        assertThat(store.terminated()).isNotDone();

        disk.open();
        closer.join(TimeUnit.SECONDS.toMillis(90));

        assertThat(closer.isAlive()).isFalse();
        assertThat(stillInterrupted).isTrue();
        assertThat(store.terminated()).isCompletedWithValue(null);
        assertThat(pending).isDone();
        assertThat(openFiles()).as("files left open").isEmpty();
        try (MemberStore next = open(new GatedDisk())) {
            put(next, "after").get(60, TimeUnit.SECONDS);
            assertThat(next.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)
                            .get(60, TimeUnit.SECONDS)
                            .kvs())
                    .extracting(kv -> kv.key().toString())
                    .hasSizeBetween(2, 3);
        }
    }

    @Test
    void terminatedCallbackMayCallCloseAgain() throws Exception {
        MemberStore store = open(new GatedDisk());
        CompletableFuture<Void> told = store.terminated().whenComplete((ended, failure) -> store.close());

        store.close();

        told.get(30, TimeUnit.SECONDS); // completed by the closing thread, possibly after close() returns
    }

    @Test
    void writeCallbackMayCallClose() throws Exception {
        GatedDisk disk = new GatedDisk();
        MemberStore store = open(disk);
        put(store, "before").get(60, TimeUnit.SECONDS);
        disk.shut();
        CompletableFuture<?> closed = put(store, "last").thenRun(store::close);
        disk.open();

        closed.get(30, TimeUnit.SECONDS);

        store.terminated().get(30, TimeUnit.SECONDS);
        open(new GatedDisk()).close();
    }

    @Test
    void failureCallbackMayCallClose() throws Exception {
        MemberStore store = open(new GatedDisk());
        put(store, "before").get(60, TimeUnit.SECONDS);
        CompletableFuture<String> closed = store.terminated().handle((ended, failure) -> {
            store.close();
            return String.valueOf(failure.getMessage());
        });

        DatastoreAccess.node(store).replication().propose(new byte[] {99, 1, 2}, new ProposalListener() {
            @Override
            public void sent(long term) {}

            @Override
            public void refused(ReplicationException reason) {}

            @Override
            public void unknown(ReplicationException reason) {}
        });

        assertThat(closed.get(30, TimeUnit.SECONDS)).contains("version 99");
        store.close();
        assertThat(openFiles()).as("files left open").isEmpty();
    }

    private MemberStore open(GatedDisk disk) throws IOException {
        return DatastoreAccess.open(
                DatastoreConfig.inDirectory(directory),
                (config, identity, data) ->
                        disk.log(RaftConfig.builder(data.raft(), identity.clusterId(), identity.self())
                                .initialMembers(identity.initialMembers())
                                .networked(identity.networked())
                                .build()));
    }

    private static CompletableFuture<?> put(MemberStore store, String key) {
        return store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8("value")));
    }

    private String refusal() {
        try (DirectoryLock taken = DirectoryLock.take(directory)) {
            assertThat(taken).as("the lock of a directory that is written to").isNull();
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private List<Path> openFiles() throws IOException {
        List<Path> found = new ArrayList<>();
        if (!Files.isDirectory(DESCRIPTORS)) {
            return found; // not Linux
        }
        try (Stream<Path> descriptors = Files.list(DESCRIPTORS)) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    Path file = Files.readSymbolicLink(descriptor);
                    if (file.startsWith(directory.toRealPath())) {
                        found.add(file);
                    }
                } catch (NoSuchFileException e) {
                    // closed meanwhile
                }
            }
        }
        return found;
    }

    private interface Level {
        boolean reached();
    }
}
