package io.quorlite.agent.admin.routes;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ErrorTranslator;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Waits for cluster operations with a timeout, and converts failures to errors for operators. */
final class ClusterWaits {
    private static final Duration CHANGE = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 50;

    private ClusterWaits() {}

    static boolean waitUntil(BooleanSupplier condition) throws InterruptedException {
        return waitUntil(condition, CHANGE);
    }

    static boolean waitUntil(BooleanSupplier condition, Duration within) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + within.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!waitUntil(condition)) {
            throw new AgentException(
                    ExitCode.TIMEOUT,
                    "TIMEOUT",
                    "Timed out after " + CHANGE.toSeconds() + " s waiting for " + what + ".",
                    "See: node-agent status");
        }
    }

    static <T> T awaitResult(CompletableFuture<T> future, String what) throws InterruptedException {
        try {
            return future.get(CHANGE.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AgentException(
                    ExitCode.TIMEOUT,
                    "TIMEOUT",
                    "Timed out after " + CHANGE.toSeconds() + " s while " + what
                            + "; the operation may still complete.",
                    "See: node-agent status");
        } catch (ExecutionException e) {
            throw toAgentException(Futures.unwrap(e), what);
        }
    }

    private static AgentException toAgentException(Throwable failure, String what) {
        if (!(failure instanceof DatastoreException e)) {
            return ErrorTranslator.toAgentException(failure);
        }
        ExitCode exitCode = switch (e.kind()) {
            case MEMBERSHIP -> ExitCode.REFUSED_UNSAFE;
            case NO_LEADER, LEADER_CHANGED -> ExitCode.NO_LEADER;
            case TIMEOUT, OUTCOME_UNKNOWN -> ExitCode.TIMEOUT;
            case NO_SPACE -> ExitCode.NO_SPACE;
            case COMPACTED, FUTURE_REVISION -> ExitCode.USAGE;
            default -> ExitCode.INTERNAL_ERROR;
        };
        String text = (exitCode == ExitCode.REFUSED_UNSAFE ? "Refused: " : "") + what + ": " + e.getMessage();
        return new AgentException(exitCode, e.kind().name(), text, "");
    }
}
