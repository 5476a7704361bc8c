package io.quorlite.locks.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the race between acquiring a lock and ending the wait. If the wait ends before the client is notified, the lock
 * must be released.
 */
@Timeout(60)
@RealTime
@SafetyVerdict
class WaiterTest {
    @TempDir
    Path folder;

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private MemberStore store;
    private WaitQueue queue;
    private QueueEntry before;
    private Waiter waiter;

    @BeforeEach
    void waitBehindAnother() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        StoreClient client = store.client(Caller.NOBODY);
        queue = new WaitQueue(client, Bytes.utf8("line"));
        before = queue.enter(0, Bytes.EMPTY).get().entry();
        waiter = Waiter.await(client, queue, 0, null, tasks::add);
        next().run(); // handles the queue entry
        next().run(); // reads the queue and starts waiting
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void releasesLockIfWaitEndsBeforeAcquisitionIsSeen() throws Exception {
        queue.leave(before).get();
        next().run(); // handles the holder's departure and reads the queue again
        Runnable sees = next();

        waiter.cancel(new IllegalStateException("over"));
        next().run();
        sees.run();

        assertThat(waiter.markReported()).isFalse();
        awaitEmptyQueue();
        assertThat(waiter.acquired()).failsWithin(30, TimeUnit.SECONDS);
    }

    @Test
    void releasesLockIfWaitEndsBeforeClientIsNotified() throws Exception {
        queue.leave(before).get();
        next().run();
        next().run();
        assertThat(waiter.acquired()).isCompleted();

        waiter.cancel(new IllegalStateException("over"));
        next().run();

        assertThat(waiter.markReported()).isFalse();
        awaitEmptyQueue();
    }

    @Test
    void keepsLockAfterClientIsNotified() throws Exception {
        queue.leave(before).get();
        next().run();
        next().run();
        assertThat(waiter.markReported()).isTrue();

        waiter.cancel(new IllegalStateException("over"));
        next().run();

        assertThat(queue.first(0).get().kvs())
                .singleElement()
                .matches(kv -> kv.key().equals(waiter.acquired().join().entry().key()));
    }

    private Runnable next() throws InterruptedException {
        Runnable task = tasks.poll(30, TimeUnit.SECONDS);
        assertThat(task).isNotNull();
        return task;
    }

    private void awaitEmptyQueue() throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!queue.first(0).get().kvs().isEmpty() && System.nanoTime() < deadlineNanos) {
            TimeUnit.MILLISECONDS.sleep(2);
        }
        assertThat(queue.first(0).get().kvs()).isEmpty();
    }
}
