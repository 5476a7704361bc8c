package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code leave}: removes this node from the cluster and then stops it. */
@Command(name = "leave")
public final class LeaveCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration EXIT_WAIT = Duration.ofSeconds(10);

    @Option(names = "--force", description = "Proceed even if the cluster may lose quorum.")
    boolean force;

    record Result(String name, String id, String clusterId, String dataDir) {}

    @Override
    public ExitCode execute() throws Exception {
        AdminClient client = AdminClients.local(this);
        NodeStatus self = client.nodeStatus(CALL);
        ClusterStatus cluster = client.clusterStatus(CALL);
        if (cluster.members().size() == 1) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "ONLY_COPY",
                    Advice.of(
                            "This node holds the only copy of the data; leaving would delete the cluster. To wipe it:"
                                    + " ",
                            Step.of("reset")),
                    "");
        }
        Confirmation.ask(this, "Permanently remove " + self.name() + " from the cluster?");
        client.call("DELETE", "/v1/members/" + self.id() + (force ? "?force=true" : ""), null, timeout(LIMIT));
        stop(self.identity().pid());
        report(self, cluster);
        return ExitCode.OK;
    }

    /** Waits for the removed node to exit on its own, and stops it if it does not exit in time. */
    private void stop(long pid) throws Exception {
        BackgroundProcess background = new BackgroundProcess(folder());
        long deadlineNanos = System.nanoTime() + EXIT_WAIT.toNanos();
        while (background.process().isPresent() && System.nanoTime() < deadlineNanos) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        Optional<ProcessHandle> running = background.process();
        if (running.isPresent() && running.get().pid() == pid) {
            background.stop(running.get(), EXIT_WAIT, () -> {});
        }
    }

    private void report(NodeStatus self, ClusterStatus cluster) {
        DataFolder folder = folder();
        if (global.output.isMachine()) {
            printResult(
                    "Leave",
                    new Result(
                            self.name(),
                            self.id(),
                            cluster.clusterId(),
                            folder.root().toString()));
        } else if (global.output != OutputForm.QUIET) {
            out().println(self.name() + " left cluster " + LeafIdentity.shortId(cluster.clusterId())
                    + ". Its data remains in " + folder.root() + "; to join again: "
                    + suggest("join", "--reset <token>"));
        }
    }
}
