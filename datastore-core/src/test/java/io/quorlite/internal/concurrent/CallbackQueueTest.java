package io.quorlite.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@RealTime
@JdkSensitive
@Timeout(60)
class CallbackQueueTest {
    private final CallbackQueue queue = new CallbackQueue("test");
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @AfterEach
    void finish() {
        release.complete(true);
        queue.finish();
    }

    @ParameterizedTest
    @CsvSource({"400, 1, false", "2, 250, false", "200, 1, true"})
    void runsCallbacksThatOnlyComputeOneAtATimeAndInOrder(int count, long millis, boolean afterBlocked)
            throws Exception {
        List<Integer> steps = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch done = new CountDownLatch(count);
        if (afterBlocked) {
            queue.execute(release::join);
        }
        for (int i = 0; i < count; i++) {
            int begin = 2 * i;
            queue.execute(() -> {
                steps.add(begin);
                long begunNanos = System.nanoTime();
                while (System.nanoTime() - begunNanos < millis * 1_000_000) {
                    Thread.onSpinWait();
                }
                steps.add(begin + 1);
                done.countDown();
            });
        }

        done.await();

        assertThat(steps).isSorted();
    }

    @Test
    void passesCallbacksThatWaitForAFutureOrASocket() throws Exception {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                sockets.add(socket);
                queue.execute(new FutureTask<>(socket::accept));
                queue.execute(release::join);
            }
            queue.execute(() -> release.complete(true));

            assertThat(release).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    @Full
    void passesACallbackThatSpinsUntilALaterCallbackHasRun() {
        queue.execute(() -> {
            while (!release.isDone()) {
                Thread.onSpinWait();
            }
        });
        queue.execute(() -> release.complete(true));

        assertThat(release).succeedsWithin(Duration.ofSeconds(50));
    }

    @Test
    void anOverdueBacklogDoesNotOvertakeACallbackThatBlocksOnlyBriefly() {
        CompletableFuture<Thread> stuck = new CompletableFuture<>();
        CompletableFuture<Boolean> sampled = new CompletableFuture<>();
        CompletableFuture<Boolean> inOrder = new CompletableFuture<>();
        AtomicInteger samples = new AtomicInteger();
        CallbackQueue scripted = new CallbackQueue("scripted", thread -> {
            if (thread.equals(stuck.join())) {
                return true;
            }
            if (samples.incrementAndGet() == 30) {
                sampled.complete(true);
            }
            return samples.get() % 3 != 0;
        });
        try {
            scripted.execute(() -> {
                stuck.complete(Thread.currentThread());
                release.join();
            });
            scripted.execute(sampled::join);
            scripted.execute(() -> inOrder.complete(sampled.isDone()));

            assertThat(inOrder).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
        } finally {
            sampled.complete(true);
            release.complete(true);
            scripted.finish();
        }
    }

    @Test
    void overtakesABacklogOfCallbacksThatEachWaitBriefly() {
        AtomicInteger running = new AtomicInteger();
        for (int i = 0; i < 5_000; i++) {
            queue.execute(() -> {
                if (running.incrementAndGet() > 1) {
                    release.complete(true);
                }
                if (!release.isDone()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(3));
                }
                running.decrementAndGet();
            });
        }
        queue.execute(() -> release.complete(false));

        assertThat(release.join()).as("whether two callbacks overlapped").isTrue();
    }
}
