package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one kind of upload in the background, one at a time, with a backoff after failures. Confined to the thread of
 * the {@link UploadLoop}.
 */
final class UploadJob {
    private static final Logger log = Loggers.getLogger(UploadJob.class);
    private static final int PROBLEM_CHARS_MAX = 500;

    private final Executor threads;
    private final Runnable finished;
    private final IntFunction<Duration> backoff;
    private final UploadState.Task task;
    private final String name;
    private @Nullable Future<UnaryOperator<UploadState>> running;
    private boolean abandoned;
    private boolean succeeded;
    private int failures;
    private long startNanos;
    private long failureNanos;
    private String loggedProblem = "";

    /**
     * Creates an idle job.
     *
     * @param name the job's name in log messages
     * @param finished runs after each upload
     * @param backoff gives the pause after a number of consecutive failures
     */
    UploadJob(UploadState.Task task, String name, Executor threads, Runnable finished, IntFunction<Duration> backoff) {
        this.threads = threads;
        this.finished = finished;
        this.backoff = backoff;
        this.task = task;
        this.name = name;
    }

    boolean isRunning() {
        return running != null;
    }

    /** Returns whether the latest upload since this member took over has succeeded. */
    boolean hasSucceeded() {
        return succeeded;
    }

    boolean hasFailed() {
        return failures > 0;
    }

    /** Returns whether an upload may start: none is running, and the backoff has passed. */
    boolean isReady(long nanos) {
        return running == null
                && (failures == 0
                        || nanos - failureNanos >= backoff.apply(failures).toNanos());
    }

    /** Returns the start of the latest upload, as a value of {@link System#nanoTime}. */
    long startNanos() {
        return startNanos;
    }

    void start(long nanos, Callable<UnaryOperator<UploadState>> upload) {
        FutureTask<UnaryOperator<UploadState>> future = new FutureTask<>(upload) {
            @Override
            protected void done() {
                finished.run();
            }
        };
        threads.execute(future);
        running = future;
        abandoned = false;
        startNanos = nanos;
    }

    /**
     * Returns {@code state} updated with the upload's result or error if the upload has finished, and otherwise
     * unchanged.
     */
    UploadState collect(UploadState state, long nanos) throws InterruptedException {
        Future<UnaryOperator<UploadState>> done = running;
        if (done == null || !done.isDone()) {
            return state;
        }
        running = null;
        if (abandoned) {
            return state;
        }
        try {
            UploadState changed = done.get().apply(state);
            if (!loggedProblem.isEmpty()) {
                log.info("{} works again", name);
            }
            succeeded = true;
            failures = 0;
            loggedProblem = "";
            return changed.withFailure(task, null);
        } catch (ExecutionException e) {
            succeeded = false;
            failures++;
            failureNanos = nanos;
            // the job for segments begins the new timeline, after which the other jobs work again
            return e.getCause() instanceof TimelineClaim.ForkException ? state : state.withFailure(task, report(e));
        }
    }

    private String report(ExecutionException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        String problem = describe(cause);
        if (loggedProblem.isEmpty()) {
            log.warn("{} failed, and is retried with backoff: {}", name, problem);
        }
        log.debug("{} failed", name, cause);
        loggedProblem = problem;
        return problem;
    }

    /** Returns an error's text as one line of limited length, for a system record. */
    static String describe(Throwable failure) {
        String described =
                ErrorTranslator.describe(failure).replaceAll("\\p{Cntrl}", "?").replaceFirst("\\.$", "");
        return described.substring(0, Math.min(PROBLEM_CHARS_MAX, described.length()));
    }

    /** Discards the result of a running upload and the backoff, because another member has taken over. */
    void abandon() {
        abandoned = true;
        succeeded = false;
        failures = 0;
    }
}
