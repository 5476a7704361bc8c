package io.quorlite.internal.raft.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.testing.Polling;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs clients in loops, and collects the violations that they see. */
final class ClientThreads implements AutoCloseable {
    interface Step {
        void run(SplittableRandom random) throws Exception;
    }

    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> violations = new ConcurrentLinkedQueue<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    void repeat(SplittableRandom random, int pauseMillisMax, Step step) {
        threads.add(DaemonThreads.start("swarm-client", () -> {
            try {
                do {
                    step.run(random);
                } while (pause(random.nextInt(pauseMillisMax)));
            } catch (Exception | AssertionError e) {
                violations.add(e);
            }
        }));
    }

    /** Sleeps, and returns whether the clients are to continue. */
    boolean pause(long millis) throws InterruptedException {
        return !stopped.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Stops the clients, and throws if one of them has seen a violation. */
    @Override
    @SafetyVerdict
    public void close() {
        stopped.countDown();
        Polling.await("the clients' last calls", () -> threads.stream().noneMatch(Thread::isAlive));
        assertThat(violations).isEmpty();
    }
}
