package io.quorlite.agent.join;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.system.SystemTxn;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for datastore operations with a timeout and converts their failures to user-facing errors. */
final class Commits {
    /**
     * The maximum wait for a datastore operation. It is longer than the datastore's own timeout, so that the datastore
     * normally reports an unknown outcome first.
     */
    private static final long MILLIS_MAX = 30_000;

    private Commits() {}

    static boolean commit(SystemRecords records, SystemTxn txn) {
        return get(records.commit(txn));
    }

    /**
     * Waits for the future's result.
     *
     * @throws AgentException if the operation failed or its outcome is unknown
     */
    static <T> T get(CompletableFuture<T> future) {
        try {
            return future.get(MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw toAgentException(e.getCause());
        } catch (TimeoutException e) {
            throw outcomeUnknown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ExitCode.INTERRUPTED, "interrupted while waiting for the cluster");
        }
    }

    static AgentException toAgentException(@Nullable Throwable failure) {
        if (!(failure instanceof DatastoreException datastoreError)) {
            return new AgentException(ExitCode.INTERNAL_ERROR, String.valueOf(failure));
        }
        return switch (datastoreError.kind()) {
            case OUTCOME_UNKNOWN, TIMEOUT -> outcomeUnknown();
            case NO_LEADER, LEADER_CHANGED ->
                new AgentException(
                        ExitCode.NO_LEADER,
                        "NO_LEADER",
                        "The cluster currently has no leader, so it cannot accept changes.",
                        "To find the cause: node-agent status");
            default ->
                new AgentException(
                        ExitCode.INTERNAL_ERROR,
                        datastoreError.kind().name(),
                        String.valueOf(datastoreError.getMessage()),
                        "");
        };
    }

    private static AgentException outcomeUnknown() {
        return new AgentException(
                ExitCode.TIMEOUT,
                "OUTCOME_UNKNOWN",
                "The request timed out and its outcome is unknown: the cluster may have applied it, or"
                        + " may still apply it.",
                "It is safe to run the same command again.");
    }
}
