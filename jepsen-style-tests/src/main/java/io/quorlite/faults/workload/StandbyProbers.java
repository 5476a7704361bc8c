package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Idle clients of every node, which send probes in the background. An ordinary worker blocks on a paused leader before
 * the next leader has written anything, so its reads cannot be stale. These clients keep their connections free for the
 * time after that write. Thread-safe.
 */
final class StandbyProbers {
    private static final int PER_NODE = 6;

    /** A probe, which a worker sends to its current node. */
    interface Task {
        void run(Worker worker) throws InterruptedException;
    }

    private static final class Prober {
        final Worker worker;
        final int node;

        @Nullable Thread thread;

        Prober(Worker worker, int node) {
            this.worker = worker;
            this.node = node;
        }
    }

    private final List<Prober> probers = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private int round;

    /** Creates the clients, which are closed with {@code owner}. */
    synchronized void create(Worker owner) {
        for (int i = 0; i < PER_NODE * owner.nodes(); i++) {
            probers.add(new Prober(owner.newCompanion(), i % owner.nodes()));
        }
    }

    /** Starts {@code task} on every idle client. */
    synchronized void startAll(Task task) {
        probers.forEach(prober -> start(prober, task));
    }

    /**
     * Starts {@code task} on one client of each node, in rotation. This also reopens the connections that a fault has
     * closed.
     */
    synchronized void startNext(Task task) {
        int nodes = probers.size() / PER_NODE;
        round = (round + 1) % PER_NODE;
        probers.subList(round * nodes, (round + 1) * nodes).forEach(prober -> start(prober, task));
    }

    private void start(Prober prober, Task task) {
        if (prober.thread != null && prober.thread.isAlive()) {
            return;
        }
        Thread thread = new Thread(
                () -> {
                    try {
                        prober.worker.goTo(prober.node);
                        task.run(prober.worker);
                    } catch (InterruptedException | RuntimeException | Error e) {
                        failure.set(e);
                    }
                },
                "standby-probe");
        thread.setDaemon(true);
        thread.start();
        prober.thread = thread;
    }

    /**
     * Waits for the probes in flight.
     *
     * @throws IllegalStateException if a task threw an exception
     */
    synchronized void await() throws InterruptedException {
        for (Prober prober : probers) {
            if (prober.thread != null) {
                prober.thread.join();
            }
        }
        if (failure.get() != null) {
            throw new IllegalStateException("a background probe failed", failure.get());
        }
    }
}
