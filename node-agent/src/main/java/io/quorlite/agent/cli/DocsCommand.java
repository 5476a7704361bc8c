package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.help.ReferencePage;
import io.quorlite.agent.support.error.ExitCode;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code docs}: prints the {@link ReferencePage}. Users can search it, or diff the output of two releases. */
@Command(name = "docs")
final class DocsCommand extends AgentCommand {
    @Override
    public ExitCode execute() {
        // A new parser keeps the page independent of the environment and of the typed name.
        out().print(ReferencePage.of(CommandLines.create(Map.of()).getCommandSpec()));
        return ExitCode.OK;
    }
}
