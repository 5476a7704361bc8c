package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.FindingLines;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.sysinfo.Finding;
import io.quorlite.node.internal.host.sysinfo.Finding.Verdict;
import io.quorlite.node.internal.host.sysinfo.HostChecks;
import io.quorlite.node.internal.host.sysinfo.Port;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "sysinfo")
public final class SysinfoCommand extends AgentCommand {
    @Mixin
    final ConfigOptions options = new ConfigOptions();

    @Option(names = "--force", description = "Report an unsuitable file system as a warning instead of a failure.")
    boolean force;

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = new DataFolder(options.dataDirectory(this, folder().root()));
        NodeSettings node = NodeSettings.of(options.load(this, folder), folder.root(), "", "");
        boolean runs = DirectoryHolder.hasNode(folder);
        List<Port> ports = runs ? List.of() : NodeSetup.ports(node);
        List<Finding> findings = new HostChecks(folder.root(), ports, force).run();
        FindingLines.show(this, "HostReport", findings);
        if (HostChecks.count(findings, Verdict.REJECT) > 0) {
            return ExitCode.of(ErrorKind.PREFLIGHT);
        }
        return HostChecks.count(findings, Verdict.WARN) > 0 ? ExitCode.of(ErrorKind.DEGRADED) : ExitCode.OK;
    }
}
