package io.quorlite.internal.concurrent;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TransferQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@RealTime
@JdkSensitive
class GrowingPoolTest {
    private final GrowingPool pool = new GrowingPool(3, 1, Duration.ofMinutes(1), Thread::new);
    private final Semaphore ends = new Semaphore(0);

    @AfterEach
    void close() {
        ends.release(3);
        pool.shutdownNow();
    }

    @Test
    void sequentialTasksShareOneThread() throws Exception {
        for (int i = 0; i < 5; i++) {
            pool.submit(() -> {}).get();
            await("an idle thread", ((TransferQueue<Runnable>) pool.getQueue())::hasWaitingConsumer);
        }

        assertThat(pool.getLargestPoolSize()).isOne();
    }

    @Test
    void queuesTasksOnlyAtThreadLimitAndRunsThemAfterShutdown() throws Exception {
        CountDownLatch begun = new CountDownLatch(3);
        for (int i = 0; i < 3; i++) {
            pool.execute(() -> {
                begun.countDown();
                ends.acquireUninterruptibly();
            });
        }
        begun.await();

        Future<String> waiting = pool.submit(() -> "done");
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        assertThat(waiting).isNotDone();

        pool.shutdown();
        ends.release();
        assertThat(waiting.get()).isEqualTo("done");
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
