package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.VersionProvider;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.host.config.Version;
import picocli.CommandLine.Command;

@Command(name = "version")
final class VersionCommand extends AgentCommand {
    record Result(String nodeAgent, String etcd) {}

    @Override
    public ExitCode execute() {
        String etcd = io.quorlite.etcd.EtcdServerConfig.DEFAULT_VERSION;
        if (global.output.isMachine()) {
            printResult("Version", new Result(Version.current(), etcd));
        } else if (global.output == OutputForm.QUIET) {
            out().println(Version.current());
        } else {
            out().println(new VersionProvider().getVersion()[0]);
        }
        return ExitCode.OK;
    }
}
