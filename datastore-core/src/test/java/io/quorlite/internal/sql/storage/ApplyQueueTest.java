package io.quorlite.internal.sql.storage;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@RealTime
@SafetyVerdict
class ApplyQueueTest {
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final DispatchedIndex passed = new DispatchedIndex();
    private final AtomicReference<Throwable> fatal = new AtomicReference<>();

    @Test
    void runsTasksInOrderAndAwaitsOnlyUpToRequestedIndex() throws Exception {
        List<Integer> done = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch slow = new CountDownLatch(1);
        passed.set(4);
        try (ApplyQueue thread = new ApplyQueue(InMemoryMember.THREADS, passed, fatal::set)) {
            thread.await(4, NANOS_MAX);
            thread.add(7, 1, () -> awaitQuietly(slow));
            thread.add(7, 1, () -> done.add(1));
            thread.add(9, 1, () -> done.add(2));
            passed.set(10);
            thread.await(6, NANOS_MAX); // no task at or below this index

            assertThat(done).isEmpty();
            slow.countDown();
            thread.await(10, NANOS_MAX);
            assertThat(done).containsExactly(1, 2);
        }
    }

    @Test
    void addBlocksWhileQueueIsFull() throws Exception {
        CountDownLatch slow = new CountDownLatch(1);
        try (ApplyQueue thread = new ApplyQueue(InMemoryMember.THREADS, passed, fatal::set)) {
            thread.add(1, 60 << 20, () -> awaitQuietly(slow));
            Thread log = new Thread(() -> thread.add(2, 60 << 20, () -> {}));
            log.start();
            while (log.getState() != Thread.State.WAITING) {
                Thread.sleep(1);
            }
            slow.countDown();
            log.join();
            passed.set(2);
            thread.await(2, NANOS_MAX);
        }
    }

    /** Shutdown would otherwise wait for slow statements. The dropped entries are replayed after a restart. */
    @Test
    void shutdownUnblocksAddAndDropsQueuedTasks() throws Exception {
        CountDownLatch slow = new CountDownLatch(1);
        List<Integer> done = new ArrayList<>();
        try (ApplyQueue thread = new ApplyQueue(InMemoryMember.THREADS, passed, fatal::set)) {
            thread.add(1, 60 << 20, () -> awaitQuietly(slow));
            Thread log = new Thread(() -> thread.add(2, 60 << 20, () -> done.add(2)));
            log.start();
            while (log.getState() != Thread.State.WAITING) {
                Thread.sleep(1);
            }
            thread.beginShutdown();
            log.join();
            passed.set(2);
            assertThat(thread.appliedIndex()).isZero();
            slow.countDown();
        }
        assertThat(done).isEmpty();
    }

    @Test
    void runsNoTaskAfterFailure() throws Exception {
        IllegalStateException failure = new IllegalStateException("broken");
        List<Integer> done = new ArrayList<>();
        try (ApplyQueue thread = new ApplyQueue(InMemoryMember.THREADS, passed, fatal::set)) {
            thread.add(1, 1, () -> {
                throw failure;
            });
            thread.add(2, 1, () -> done.add(2));
            assertThatThrownBy(() -> thread.await(2, NANOS_MAX))
                    .hasMessage("the database is currently unavailable on this member");
        }
        await("the failure, which the queue reports after it has stopped", () -> fatal.get() != null);
        assertThat(fatal.get()).isSameAs(failure);
        assertThat(done).isEmpty();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
