package io.quorlite.node.internal.support.records;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.support.Futures;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Waits for datastore operations with a timeout, and converts their failures to errors for operators. All methods
 * block.
 */
public final class DatastoreWaits {
    /** Longer than the datastore's request timeout, so that the datastore normally reports a failure first. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long POLL_MILLIS = 50;

    private DatastoreWaits() {}

    /**
     * Returns the result of an operation.
     *
     * @param what the operation, such as "removing n2", for the error message
     * @throws AgentException if the operation failed or timed out
     */
    public static <T> T awaitResult(CompletableFuture<T> future, String what) throws InterruptedException {
        try {
            return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw timeout("while " + what + "; the operation may still complete");
        } catch (ExecutionException e) {
            if (!(Futures.unwrap(e) instanceof DatastoreException failure)) {
                throw ErrorTranslator.toAgentException(e);
            }
            ErrorKind kind = kind(failure.kind());
            String prefix = kind == ErrorKind.REFUSED_UNSAFE ? "Refused: " : "";
            throw new AgentException(
                    kind,
                    failure.kind().name(),
                    ErrorTranslator.advice(failure).map(causes -> prefix + what + ": " + failure.getMessage()),
                    "");
        }
    }

    /**
     * Returns the result of an operation like {@link #awaitResult}, for background tasks that retry after an
     * {@link IOException}.
     */
    public static <T> T awaitOrThrowIo(CompletableFuture<T> future, String what) throws IOException {
        try {
            return awaitResult(future, what);
        } catch (AgentException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(what + " was interrupted", e);
        }
    }

    /**
     * Returns the result of a step of a command that is safe to run again, such as {@code join}.
     *
     * @throws AgentException if the step failed or its outcome is unknown; the hint tells the operator what to do
     */
    public static <T> T awaitRepeatable(CompletableFuture<T> future) {
        try {
            return awaitResult(future, "the cluster rejected the change");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ErrorKind.INTERRUPTED, "interrupted while waiting for the cluster");
        } catch (AgentException e) {
            throw switch (e.kind()) {
                case TIMEOUT ->
                    new AgentException(
                            ErrorKind.TIMEOUT,
                            "OUTCOME_UNKNOWN",
                            "The request timed out and its outcome is unknown: the cluster may have applied it, or"
                                    + " may still apply it.",
                            "It is safe to run the same command again.");
                case NO_LEADER ->
                    new AgentException(
                            ErrorKind.NO_LEADER,
                            "NO_LEADER",
                            "The cluster currently has no leader, so it cannot accept changes.",
                            Advice.of("To find the cause: ", Step.of("status")));
                default -> e;
            };
        }
    }

    /** Commits any number of changes unconditionally, in as many transactions as they need. */
    public static void commitAll(SystemRecords records, List<SystemTxn.Change> changes, String what)
            throws IOException {
        for (int from = 0; from < changes.size(); from += SystemTxn.CHANGES_MAX) {
            List<SystemTxn.Change> some = changes.subList(from, Math.min(changes.size(), from + SystemTxn.CHANGES_MAX));
            awaitOrThrowIo(records.commit(new SystemTxn(List.of(), some)), what);
        }
    }

    private static ErrorKind kind(DatastoreException.Kind kind) {
        return switch (kind) {
            case MEMBERSHIP -> ErrorKind.REFUSED_UNSAFE;
            case NO_LEADER, LEADER_CHANGED -> ErrorKind.NO_LEADER;
            case TIMEOUT, OUTCOME_UNKNOWN -> ErrorKind.TIMEOUT;
            case NO_SPACE -> ErrorKind.NO_SPACE;
            case COMPACTED, FUTURE_REVISION -> ErrorKind.USAGE;
            default -> ErrorKind.INTERNAL_ERROR;
        };
    }

    /**
     * Polls until the condition holds, and throws an {@link AgentException} that names {@code what} after 30 seconds.
     */
    public static void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!waitUntil(condition)) {
            throw timeout("waiting for " + what);
        }
    }

    /** Polls until the condition holds. Returns false if it does not hold within 30 seconds. */
    public static boolean waitUntil(BooleanSupplier condition) throws InterruptedException {
        return waitUntil(condition, TIMEOUT);
    }

    /** Polls until the condition holds. Returns false if it does not hold within {@code timeout}. */
    public static boolean waitUntil(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }

    private static AgentException timeout(String circumstances) {
        return new AgentException(
                ErrorKind.TIMEOUT,
                "TIMEOUT",
                "Timed out after " + TIMEOUT.toSeconds() + " s " + circumstances + ".",
                Advice.of("See: ", Step.of("status")));
    }
}
