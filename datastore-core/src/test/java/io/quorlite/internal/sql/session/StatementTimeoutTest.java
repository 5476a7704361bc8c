package io.quorlite.internal.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.RealTime;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@RealTime
class StatementTimeoutTest {
    private static final int LONG_MILLIS = 600_000;

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void manyShortCallsShareOneTimerTask() {
        try (StatementTimeout timeout = new StatementTimeout(timer, () -> {})) {
            for (int i = 0; i < 100; i++) {
                timeout.begin(LONG_MILLIS);
                timeout.end();
            }
            assertThat(timer.getQueue()).hasSize(1);
        }
    }

    @Test
    void shorterTimeoutReschedulesTimer() throws Exception {
        CountDownLatch cancelled = new CountDownLatch(3); // the cancellation repeats until the call ends
        try (StatementTimeout timeout = new StatementTimeout(timer, cancelled::countDown)) {
            timeout.begin(LONG_MILLIS);
            timeout.end();
            timeout.begin(1);
            assertThat(cancelled.await(30, TimeUnit.SECONDS)).isTrue();
            timeout.end();
        }
    }

    @Test
    void callIsNotCancelledByPreviousCallsTimeout() throws Exception {
        CountDownLatch cancelled = new CountDownLatch(1);
        try (StatementTimeout timeout = new StatementTimeout(timer, cancelled::countDown)) {
            CountDownLatch looking = new CountDownLatch(1);
            timer.submit(() -> looking.await(30, TimeUnit.SECONDS)); // delays the first timeout check
            timeout.begin(1);
            timeout.end();
            timeout.begin(LONG_MILLIS);
            looking.countDown();
            while (timer.getCompletedTaskCount() < 2) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            assertThat(cancelled.getCount()).isEqualTo(1);
            assertThat(timer.getQueue()).as("its own look").hasSize(1);
        }
    }
}
