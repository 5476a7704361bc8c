package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cluster.recover.AddressChange;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code recover set-addresses}: tells a stopped node the new addresses of its cluster's members. */
@Command(name = "set-addresses")
final class SetAddressesCommand extends AgentCommand {

    @Parameters(
            arity = "1..*",
            split = ",",
            paramLabel = "NAME=HOST[:PORT]",
            description = "A member and its new peer address. The port stays the same if you omit it, and members that"
                    + " you omit keep their addresses.")
    List<String> assignments = new ArrayList<>();

    /** @param members every member's peer address, by name */
    record Result(Map<String, String> members) {}

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();
        folder.requireAccess();

        ProgressLines progress = new ProgressLines(this);
        Map<String, String> changed = AddressChange.apply(folder, assignments, progress);
        progress.say("Run the same command on every other node. " + nextStep(folder));
        progress.lastStep("AddressChange", new Result(changed));
        return ExitCode.OK;
    }

    private String nextStep(DataFolder folder) {
        if (NodeLauncher.of(folder) == NodeLauncher.ETCD_COMMAND) {
            return "Then change the listen and advertise URLs in each launcher's flags, replace the certificates that"
                    + " you supply if they name the old addresses, and start the members.";
        }
        return folder.isInitialised()
                ? "Then start each node: " + suggest("start", "--wait none")
                : "Then start each node with the new addresses in --initial-cluster.";
    }
}
