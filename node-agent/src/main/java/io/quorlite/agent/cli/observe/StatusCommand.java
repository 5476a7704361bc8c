package io.quorlite.agent.cli.observe;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Colours;
import io.quorlite.agent.cli.common.StatusTable;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code status}: shows the cluster's status on one screen. */
@Command(name = "status")
public final class StatusCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final long WAIT_POLL_MILLIS = 100;
    private static final long WATCH_MILLIS = 2_000;
    /**
     * The longest time that {@code status} waits for a leader election to finish. It allows for several election
     * rounds, because votes may split.
     */
    private static final Duration ELECTION = Duration.ofSeconds(5);

    /** The conditions that {@code status --wait} can wait for. */
    enum Wait {
        /** Wait until the queried node serves requests. */
        READY,
        /** Wait until the cluster is highly available: it tolerates the failure of a node and is not degraded. */
        HA
    }

    @Option(
            names = "--wait",
            paramLabel = "LEVEL",
            description = "Wait until the node serves requests (ready), or until the cluster tolerates a failure (ha).")
    @Nullable Wait wait;

    @Option(
            names = "--watch",
            description = "Refresh the status every two seconds until interrupted, or until --timeout.")
    boolean watch;

    @Override
    public ExitCode execute() throws Exception {
        AdminClient client = AdminClients.open(this);
        ClusterStatus awaited = wait == null ? null : awaitLevel(client, wait);
        if (!watch) {
            // A second request could meet a leadership transfer, which often follows a member's return.
            return show(awaited == null ? settled(client) : awaited);
        }
        long startNanos = System.nanoTime();
        Duration limit = timeout(Duration.ofDays(36_500));
        ExitCode last = ExitCode.of(ErrorKind.UNREACHABLE);
        while (true) {
            if (Terminal.isInteractive()) {
                out().print("\u001b[H\u001b[2J");
            }
            try {
                last = show(client.clusterStatus(CALL));
            } catch (AgentException e) {
                last = ExitCode.of(e.kind());
                out().println(hint(e.text())); // keep watching: the node may come back
            }
            long leftMillis = limit.minusNanos(System.nanoTime() - startNanos).toMillis();
            if (isOutputClosed() || leftMillis <= 0) {
                return last;
            }
            TimeUnit.MILLISECONDS.sleep(Math.min(WATCH_MILLIS, leftMillis));
        }
    }

    /**
     * Fetches the cluster status. If a leader election is in progress, polls for a few seconds until it ends, so that a
     * momentary election is not reported as a cluster without a leader.
     */
    private ClusterStatus settled(AdminClient client) throws InterruptedException {
        Duration given = timeout(ELECTION);
        long limitNanos = (given.compareTo(ELECTION) < 0 ? given : ELECTION).toNanos();
        long startNanos = System.nanoTime();
        while (true) {
            ClusterStatus status = client.clusterStatus(CALL);
            boolean electing = status.hasNoLeader() && status.quorum().holds();
            if (!electing || System.nanoTime() - startNanos > limitNanos) {
                return status;
            }
            TimeUnit.MILLISECONDS.sleep(WAIT_POLL_MILLIS);
        }
    }

    /** Returns the cluster status that ended the wait, or null if the level concerns only the node. */
    private @Nullable ClusterStatus awaitLevel(AdminClient client, Wait level) throws InterruptedException {
        Duration limit = timeout(Duration.ofMinutes(1));
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        String last = "";
        while (System.nanoTime() < deadlineNanos) {
            try {
                ClusterStatus status = level == Wait.HA ? client.clusterStatus(CALL) : null;
                if (status == null ? client.nodeStatus(CALL).ready() : isHighlyAvailable(status)) {
                    return status;
                }
                last = level == Wait.READY
                        ? "the node is not serving requests yet"
                        : "the cluster is not highly available yet";
            } catch (AgentException e) {
                last = String.valueOf(e.getMessage());
            }
            TimeUnit.MILLISECONDS.sleep(WAIT_POLL_MILLIS);
        }
        throw new AgentException(
                ErrorKind.TIMEOUT,
                "TIMEOUT",
                "Timed out waiting for '" + level.name().toLowerCase(java.util.Locale.ROOT) + "' after "
                        + limit.toSeconds() + " s: " + last,
                "To wait longer, add an option such as --timeout 5m.");
    }

    private static boolean isHighlyAvailable(ClusterStatus status) {
        return status.ha() && status.degraded() == null;
    }

    private ExitCode show(ClusterStatus status) {
        if (global.output.isMachine()) {
            printResult("ClusterStatus", status);
        } else if (global.output == OutputForm.QUIET) {
            out().println(status.degraded() != null ? "degraded" : status.ha() ? "ha" : "ok");
        } else {
            out().print(StatusTable.of(
                    status, global.output == OutputForm.WIDE, Instant.now(), Colours.of(global), this::hint));
        }
        if (status.degraded() == null) {
            return ExitCode.OK;
        }
        return status.hasNoLeader() ? ExitCode.of(ErrorKind.NO_LEADER) : ExitCode.of(ErrorKind.DEGRADED);
    }
}
