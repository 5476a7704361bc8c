package io.quorlite.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@RealTime
@JdkSensitive
class NodeThreadsTest {
    /** The task may be writing a file, which an interrupt would close. */
    @Test
    void closeDoesNotInterruptTimerTask() throws Exception {
        NodeThreads threads = NodeThreads.start("n1", 1);
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        Future<Boolean> task = threads.timer().submit(() -> {
            begun.countDown();
            return closed.await(60, TimeUnit.SECONDS);
        });
        begun.await();

        threads.close();
        closed.countDown();

        assertThat(task.get(60, TimeUnit.SECONDS)).isTrue();
    }
}
