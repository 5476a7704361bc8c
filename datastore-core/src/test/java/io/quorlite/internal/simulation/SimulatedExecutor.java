package io.quorlite.internal.simulation;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An executor of a simulated process. An ordered executor models one thread and runs tasks in order, each after a
 * random delay; an unordered one runs them in any order. While the process is paused, due tasks are deferred. After
 * shutdown, pending tasks are dropped.
 */
public final class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {
    private static final long PAUSED_LOOK_NANOS = 20 * Simulation.MILLI;

    private final Simulation simulation;
    private final boolean ordered;
    private final BooleanSupplier paused;
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private long pauseNanosMax = 300_000;
    private boolean running;
    private boolean shutdown;
    private boolean killed;
    private boolean immediate;

    public SimulatedExecutor(Simulation simulation, boolean ordered, BooleanSupplier paused) {
        this.simulation = simulation;
        this.ordered = ordered;
        this.paused = paused;
    }

    /** Sets the maximum random delay before a task runs. */
    public SimulatedExecutor slow(long nanosMax) {
        pauseNanosMax = nanosMax;
        return this;
    }

    /** Simulates the death of the process: pending and future tasks are silently dropped. */
    public void kill() {
        killed = true;
        shutdown();
    }

    @Override
    public void execute(Runnable task) {
        if (killed) {
            return;
        }
        if (shutdown) {
            throw new RejectedExecutionException("shut down");
        }
        if (!ordered) {
            simulation.after(pause(), () -> runWhenAwake(task));
            return;
        }
        if (immediate) {
            task.run();
            return;
        }
        queue.add(task);
        if (!running) {
            running = true;
            simulation.after(pause(), this::runNext);
        }
    }

    /** Runs all queued tasks immediately. Only for an ordered executor. */
    public void finish() {
        while (!queue.isEmpty() && !shutdown) {
            queue.remove().run();
        }
    }

    /**
     * Runs {@code action}, which blocks until this executor's tasks are done, by running those tasks in the calling
     * thread.
     */
    public void runImmediatelyDuring(Runnable action) {
        finish();
        immediate = true;
        try {
            action.run();
        } finally {
            immediate = false;
        }
    }

    private long pause() {
        return simulation.between(0, pauseNanosMax);
    }

    private void runNext() {
        if (shutdown) {
            return;
        }
        if (paused.getAsBoolean()) {
            simulation.after(PAUSED_LOOK_NANOS, this::runNext);
            return;
        }
        Runnable next = queue.poll();
        if (next != null) { // null if finish() has already run the task
            next.run();
        }
        running = !queue.isEmpty();
        if (running) {
            simulation.after(pause(), this::runNext);
        }
    }

    private void runWhenAwake(Runnable task) {
        if (shutdown) {
            return;
        }
        if (paused.getAsBoolean()) {
            simulation.after(PAUSED_LOOK_NANOS, () -> runWhenAwake(task));
        } else {
            task.run();
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        return new Timed<>(command, unit.toNanos(delay), 0);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable command, long initialDelay, long period, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long initialDelay, long delay, TimeUnit unit) {
        return new Timed<>(command, unit.toNanos(initialDelay), unit.toNanos(delay));
    }

    @Override
    public void shutdown() {
        shutdown = true;
        queue.clear();
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return shutdown;
    }

    /** A scheduled task, which does not run if it is cancelled. */
    private final class Timed<V extends @Nullable Object> extends FutureTask<V> implements ScheduledFuture<V> {
        private final Runnable command;
        private final long againNanos;

        @SuppressWarnings("NullAway") // a Runnable's result is null
        Timed(Runnable command, long delayNanos, long againNanos) {
            super(command, null);
            this.command = command;
            this.againNanos = againNanos;
            fallDueIn(delayNanos);
        }

        private void fallDueIn(long nanos) {
            simulation.after(nanos, () -> {
                if (!shutdown && !isCancelled()) {
                    execute(this::runOnce);
                }
            });
        }

        private void runOnce() {
            if (isCancelled()) {
                return;
            }
            if (againNanos == 0) {
                run();
            } else {
                command.run();
                fallDueIn(againNanos);
            }
        }

        @Override
        public long getDelay(TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int compareTo(Delayed other) {
            throw new UnsupportedOperationException();
        }
    }
}
