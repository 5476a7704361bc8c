package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.FindingLines;
import io.quorlite.agent.cluster.upgrade.UpgradeCheck;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.sysinfo.Finding;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

@Command(name = "check")
final class UpgradeCheckCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(15);

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = UpgradeCommand.local(this);
        AdminClient client = AdminClients.local(this);
        List<Finding> findings = UpgradeCheck.findings(
                client.clusterStatus(timeout(CALL)), UpgradeCheck.Host.read(folder, client, CALL));
        FindingLines.show(this, "UpgradeReport", findings);
        return UpgradeCheck.exitCode(findings);
    }
}
