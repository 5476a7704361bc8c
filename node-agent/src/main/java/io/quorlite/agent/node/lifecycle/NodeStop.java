package io.quorlite.agent.node.lifecycle;

import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.StopCheck;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Stops a running node gracefully: through systemd or OpenRC if a service is installed for its data directory, and with
 * a signal.
 */
public record NodeStop(DataFolder folder, ProcessHandle process) {
    /**
     * The timeout of the request that asks whether stopping this node would cost the cluster its quorum. It exceeds the
     * time for which the server waits for the voters to respond.
     */
    private static final Duration STOP_CHECK_TIMEOUT = Duration.ofSeconds(6);

    /**
     * Finds the node's process. Returns empty if the node is not running.
     *
     * @throws AgentException if the current user may not stop the process
     */
    public static Optional<NodeStop> of(DataFolder folder) throws IOException {
        Optional<ProcessHandle> running = new BackgroundProcess(folder).process();
        if (running.isEmpty() && folder.isEmbedded()) {
            throw folder.managedByApplication();
        }
        running.ifPresent(NodeStop::requireOwn);
        return running.map(process -> new NodeStop(folder, process));
    }

    /**
     * Throws if the node's process belongs to another user and the caller is not root. The stop signal would otherwise
     * fail silently.
     */
    private static void requireOwn(ProcessHandle process) {
        String self = ProcessHandle.current().info().user().orElse("root");
        String owner = process.info().user().orElse(self);
        if (!self.equals("root") && !self.equals(owner)) {
            throw new AgentException(
                    ErrorKind.UNREACHABLE,
                    "PERMISSION_DENIED",
                    "Permission denied: the node runs as " + owner + " (process " + process.pid()
                            + "), but this command runs as " + self + ".",
                    "Run the command as the node's owner or as root.");
        }
    }

    /**
     * Asks the cluster whether it would lose its quorum if this node stopped, and returns the resulting warning.
     * Returns an empty string if the stop is safe, there is no leader, or the request fails.
     */
    public String quorumWarning() {
        AdminClient client = AdminClient.local(folder);
        try {
            NodeStatus self = client.nodeStatus(STOP_CHECK_TIMEOUT);
            return self.leaderId() == null
                    ? ""
                    : client.get("/v1/members/" + self.id() + "/stop", StopCheck.class, STOP_CHECK_TIMEOUT)
                            .objection();
        } catch (AgentException e) {
            return ""; // do not block the stop; the request also fails if the leader's version lacks this check
        }
    }

    /**
     * Stops the node and waits for its process to exit.
     *
     * @param waiting called periodically during a long shutdown
     * @throws AgentException if the process is still shutting down after {@code limit}
     */
    public void stop(Duration limit, Runnable waiting) throws IOException, InterruptedException {
        Optional<InstalledService> service = InstalledService.of(folder);
        if (service.isPresent()) {
            service.get().stop();
        }
        if (!new BackgroundProcess(folder).stop(process, limit, waiting)) {
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "TIMEOUT",
                    "The node did not stop within " + limit.toSeconds() + " s. Process " + process.pid()
                            + " is still shutting down.",
                    "The node's log: " + folder.log());
        }
    }
}
