package io.quorlite.datastore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A manual scheduler that runs tasks only when the test says so, and records the requested delays. */
public final class ScheduledSteps extends ScheduledThreadPoolExecutor {
    public final Queue<Runnable> waiting = new ArrayDeque<>();
    public final List<Long> pauses = new ArrayList<>();

    public ScheduledSteps() {
        super(1);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        waiting.add(task);
        pauses.add(unit.toNanos(delay));
        return super.schedule(() -> {}, 0, unit);
    }

    public void runOne() {
        waiting.remove().run();
    }

    public void runAll() {
        while (!waiting.isEmpty()) {
            runOne();
        }
    }
}
