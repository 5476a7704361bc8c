package io.quorlite.internal.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs periodic tasks on one thread with shared wake-ups, so that an idle member sleeps in between. Not thread-safe.
 */
public final class PeriodicTasks {
    /** The shortest period. All other periods must be multiples of it. */
    static final long TICK_MILLIS = 100;

    private record Task(long everyTicks, Runnable work) {}

    private final Consumer<Runnable> runner;
    private final List<Task> tasks = new ArrayList<>();
    private long ticks;

    /**
     * Creates an empty schedule.
     *
     * @param runner runs each task; it must not throw, or the timer cancels all tasks
     */
    public PeriodicTasks(Consumer<Runnable> runner) {
        this.runner = runner;
    }

    /** Registers a task that runs every {@code millis} ms, starting after one period. Call it before {@link #start}. */
    public void every(long millis, Runnable work) {
        if (millis <= 0 || millis % TICK_MILLIS != 0) {
            throw new IllegalArgumentException(
                    "the period of " + millis + " ms is not a positive multiple of " + TICK_MILLIS + " ms");
        }
        tasks.add(new Task(millis / TICK_MILLIS, work));
    }

    public void start(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void tick() {
        ticks++;
        for (Task task : tasks) {
            if (ticks % task.everyTicks() == 0) {
                runner.accept(task.work());
            }
        }
    }
}
