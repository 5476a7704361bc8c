package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.core.Scheduler;
import io.quorlite.sofajraft.util.SPI;
import io.quorlite.sofajraft.util.timer.RaftTimerFactory;
import io.quorlite.sofajraft.util.timer.Timeout;
import io.quorlite.sofajraft.util.timer.Timer;
import io.quorlite.sofajraft.util.timer.TimerTask;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements SOFAJRaft's timers with scheduled executors, which sleep until a task is due. The default timers wake
 * every millisecond and account for most of an idle node's CPU. SOFAJRaft loads this class as a service. Each timer has
 * one lazily started thread, which is never interrupted, because an interrupt closes the file that a thread is writing.
 *
 * <p>Election and vote timers are extended by the node's {@link ElectionBackoff}; see {@link #startWithBackoff}.
 */
@SPI(priority = 10)
public final class ScheduledRaftTimerFactory implements RaftTimerFactory {
    private static final Logger LOG = Loggers.getLogger(ScheduledRaftTimerFactory.class);

    /** The timer settings of the node that the current thread is starting. */
    private static final ThreadLocal<@Nullable Starting> STARTING = new ThreadLocal<>();

    private record Starting(ElectionBackoff backoff, UnaryOperator<Timer> timers) {}

    /**
     * Runs {@code init} to start a node whose election timers follow {@code backoff}. The settings reach the timers
     * through a thread-local variable: SOFAJRaft shares this factory among all nodes of a process, but creates a node's
     * timers on the thread that starts the node.
     *
     * @param timers wraps the election, vote and step-down timers
     */
    static boolean startWithBackoff(ElectionBackoff backoff, UnaryOperator<Timer> timers, BooleanSupplier init) {
        STARTING.set(new Starting(backoff, timers));
        try {
            return init.getAsBoolean();
        } finally {
            STARTING.remove();
            backoff.started();
        }
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return backoffTimer(name, true);
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return backoffTimer(name, false);
    }

    private Timer backoffTimer(String name, boolean waitsForLeader) {
        Starting node = STARTING.get();
        Timer timer = createTimer(name);
        return node == null ? timer : new BackoffTimer(node.timers.apply(timer), node.backoff, waitsForLeader);
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        Starting node = STARTING.get();
        Timer timer = createTimer(name);
        return node == null ? timer : node.timers.apply(timer);
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return createTimer(name);
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workerNum, String name) {
        return createScheduler(workerNum, name);
    }

    @Override
    public Timer createTimer(String name) {
        return new ScheduledTimer(executor(1, name));
    }

    @Override
    public Scheduler createScheduler(int workerNum, String name) {
        return new ExecutorScheduler(executor(workerNum, name));
    }

    private static ScheduledThreadPoolExecutor executor(int threads, String name) {
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(threads, DaemonThreads.numbered(name + "-"));
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        return executor;
    }

    private record ScheduledTimer(ScheduledThreadPoolExecutor executor) implements Timer {
        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            ScheduledTimeout timeout = new ScheduledTimeout(this, task);
            timeout.future = executor.schedule(timeout, delay, unit);
            return timeout;
        }

        @Override
        public Set<Timeout> stop() {
            executor.shutdown();
            return Set.of();
        }
    }

    private static final class ScheduledTimeout implements Timeout, Runnable {
        private enum State {
            PENDING,
            EXPIRED,
            CANCELLED
        }

        private final Timer timer;
        private final TimerTask task;

        /**
         * Ensures that the timeout either runs or is cancelled, never both. {@code Future.cancel} is not enough,
         * because it also succeeds while the task runs, and SOFAJRaft's repeating timers would then run or destroy
         * themselves twice.
         */
        private final AtomicReference<State> state = new AtomicReference<>(State.PENDING);

        private volatile @Nullable ScheduledFuture<?> future;

        ScheduledTimeout(Timer timer, TimerTask task) {
            this.timer = timer;
            this.task = task;
        }

        @Override
        public void run() {
            if (!state.compareAndSet(State.PENDING, State.EXPIRED)) {
                return;
            }
            try {
                task.run(this);
            } catch (Exception e) {
                LOG.error("a SOFAJRaft timer task failed", e);
            }
        }

        @Override
        public boolean cancel() {
            if (!state.compareAndSet(State.PENDING, State.CANCELLED)) {
                return false;
            }
            ScheduledFuture<?> scheduled = future;
            if (scheduled != null) {
                scheduled.cancel(false); // removes the task from the queue
            }
            return true;
        }

        @Override
        public Timer timer() {
            return timer;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public boolean isExpired() {
            return state.get() == State.EXPIRED;
        }

        @Override
        public boolean isCancelled() {
            return state.get() == State.CANCELLED;
        }
    }

    private record ExecutorScheduler(ScheduledThreadPoolExecutor executor) implements Scheduler {
        @Override
        public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
            return executor.schedule(command, delay, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable command, long initialDelay, long period, TimeUnit unit) {
            return executor.scheduleAtFixedRate(command, initialDelay, period, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(
                Runnable command, long initialDelay, long delay, TimeUnit unit) {
            return executor.scheduleWithFixedDelay(command, initialDelay, delay, unit);
        }

        @Override
        public void shutdown() {
            executor.shutdown();
        }
    }
}
