package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.Futures;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.cluster.join.PendingJoins;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The admin API route that finalizes an upgrade: it irreversibly raises the cluster version, which enables features
 * that older binaries do not support. Blocking and thread-safe.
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
     * @param clusterVersion the cluster version after the request
     * @param changed whether this request raised the cluster version
     */
    public record Finalized(String clusterVersion, boolean changed) {}

    Finalized finalizeUpgrade() throws InterruptedException {
        String before = node.store().version().current().toString();
        List<String> joining = new PendingJoins(node.records()).names();
        if (!joining.isEmpty()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "JOINING",
                    "Cannot finalize the upgrade while nodes are joining, because they may run an older version: "
                            + String.join(", ", joining) + ".",
                    Advice.of("Try again after the join has completed or was cancelled; see: ", Step.of("status")));
        }
        try {
            node.store().finalizeUpgrade().get(SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "TIMEOUT",
                    "Finalizing the upgrade timed out after " + SECONDS_MAX + " s; it may still complete.",
                    Advice.of("See: ", Step.of("upgrade")));
        } catch (ExecutionException e) {
            throw toAgentException(e);
        }
        String now = node.store().version().current().toString();
        return new Finalized(now, !now.equals(before));
    }

    private static AgentException toAgentException(ExecutionException failure) {
        if (Futures.unwrap(failure) instanceof DatastoreException e && e.kind() == DatastoreException.Kind.MEMBERSHIP) {
            return new AgentException(
                    ErrorKind.VERSION_SKEW,
                    "NOT_ALL_UPGRADED",
                    "The upgrade was not finalized: " + e.getMessage() + ".",
                    Advice.of(
                            "Upgrade or start that node, or remove it if it is permanently lost; see: ",
                            Step.of("status")));
        }
        return ErrorTranslator.toAgentException(failure);
    }
}
