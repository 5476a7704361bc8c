package io.quorlite.locks.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class HolderObserverTest {
    @TempDir
    Path folder;

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    /** The holder leaves and the history is compacted while no call to {@code next} is pending. */
    @Test
    void findsNextHolderAfterCompaction() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder))) {
            StoreClient client = store.client(Caller.NOBODY);
            WaitQueue line = new WaitQueue(client, Bytes.utf8("line"));
            QueueEntry first = line.enter(0, Bytes.EMPTY).get().entry();
            HolderObserver holders = new HolderObserver(client, line, tasks::add);
            assertThat(told(holders.next())).isEqualTo(first.key());

            line.leave(first).get();
            Bytes other = Bytes.utf8("other");
            client.compact(client.put(Op.Put.of(other, other, 0)).get().revision(), false)
                    .get();
            CompletableFuture<HolderObserver.Holder> next = holders.next();
            runOne(); // handles the compaction and reads the current holder
            runOne(); // finds no holder
            QueueEntry second = line.enter(0, Bytes.EMPTY).get().entry();

            assertThat(told(next)).isEqualTo(second.key());
        }
    }

    private Bytes told(CompletableFuture<HolderObserver.Holder> next) throws InterruptedException {
        runOne();
        assertThat(next).isCompleted();
        return next.join().kv().key();
    }

    private void runOne() throws InterruptedException {
        Runnable task = tasks.poll(20, TimeUnit.SECONDS);
        assertThat(task).as("a task").isNotNull();
        task.run();
    }
}
