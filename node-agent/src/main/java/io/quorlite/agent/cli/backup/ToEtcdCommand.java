package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.etcd.takeover.ReturnToEtcd;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.host.config.DataFolder;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code recover to-etcd}: prepares a data directory that Quorlite's {@code etcd} command has used, so that the
 * original etcd can run on it again. The node must be stopped.
 */
@Command(name = "to-etcd")
final class ToEtcdCommand extends AgentCommand {
    /** The data that etcd starts with: the data from before Quorlite took over the directory, or the current data. */
    enum Data {
        TAKEOVER,
        CURRENT
    }

    @Option(
            names = "--data",
            required = true,
            paramLabel = "WHICH",
            description = "current for the keys as they are now, or takeover for etcd's own files, without the writes"
                    + " since the takeover.")
    Data data = Data.CURRENT;

    @Option(
            names = "--etcdutl",
            paramLabel = "FILE",
            description = "The etcdutl that writes etcd's files for --data current (default: the one on the PATH).")
    String etcdutl = "etcdutl";

    record Result(long revision, String data, String movedTo) {}

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();
        folder.requireAccess();
        new BackgroundProcess(folder).requireOwner();
        ProgressLines progress = new ProgressLines(this);
        try (ReturnToEtcd member = ReturnToEtcd.open(folder.root())) {
            boolean current = data == Data.CURRENT;
            ReturnToEtcd.Plan plan = current ? member.toCurrent(etcdutl) : member.toTakeover();
            Confirmation.ask(
                    this,
                    current
                            ? "Continue with etcd from the data " + plan.clusterToken() + ", without SQL databases?"
                                    + " That name must be the same on all members."
                            : "Go back to etcd's revision " + plan.revision()
                                    + ", without the writes since the takeover?");
            Path aside = plan.apply();
            progress.done(
                    "etcd's files", "revision " + plan.revision() + (current ? ", data " + plan.clusterToken() : ""));
            progress.done("Quorlite's data", "moved to " + aside);
            progress.say("Run the same command on every other member, then start etcd. "
                    + (current
                            ? "etcd rejects a member whose data has another name."
                            : "Restart all clients, because revisions are reused."));
            progress.lastStep("ReturnToEtcd", new Result(plan.revision(), plan.clusterToken(), aside.toString()));
        }
        return ExitCode.OK;
    }
}
