package io.quorlite.agent.admin;

import io.quorlite.agent.join.Newcomers;
import io.quorlite.agent.refusal.Diagnosis;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.datastore.DatastoreException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finalizes an upgrade irreversibly, which lets the cluster use features that only this version supports. Blocking and
 * thread-safe.
 */
public final class UpgradeRoute {
    public static final String PATH = "/v1/upgrade/finalize";

    private static final long SECONDS_MAX = 30;

    private final LocalNode node;

    UpgradeRoute(LocalNode node) {
        this.node = node;
    }

    /**
     * The result of finalizing an upgrade.
     *
     * @param clusterVersion the cluster version afterwards
     * @param changed whether this request raised the version
     */
    public record Finalized(String clusterVersion, boolean changed) {}

    Finalized end() throws InterruptedException {
        String before = node.store().version().current().toString();
        List<String> joining = new Newcomers(node.records()).names();
        if (!joining.isEmpty()) {
            throw new Refusal(
                    ExitCode.CONFLICT,
                    "JOINING",
                    String.join(", ", joining) + " is joining, and may be of an older version.",
                    "Try again when it has joined or given up; see: node-agent status");
        }
        try {
            node.store().finalizeUpgrade().get(SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new Refusal(
                    ExitCode.TIMEOUT, "TIMEOUT", "No end within " + SECONDS_MAX + " s.", "See: node-agent upgrade");
        } catch (ExecutionException e) {
            throw refusal(e);
        }
        String now = node.store().version().current().toString();
        return new Finalized(now, !now.equals(before));
    }

    private static Refusal refusal(ExecutionException failure) {
        if (Diagnosis.unwrap(failure) instanceof DatastoreException e
                && e.kind() == DatastoreException.Kind.MEMBERSHIP) {
            return new Refusal(
                    ExitCode.VERSION_SKEW,
                    "NOT_ALL_UPGRADED",
                    "Nothing was changed: " + e.getMessage() + ".",
                    "Upgrade it, start it, or remove it if it is gone; see: node-agent status");
        }
        return Diagnosis.refusal(failure);
    }
}
