package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.help.ReferencePage;
import io.quorlite.agent.node.ExitCode;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code docs}: prints the {@link ReferencePage}. Users can search it, or diff the output of two releases. */
@Command(name = "docs")
final class DocsCommand extends AgentCommand {
    @Override
    public ExitCode execute() {
        // Use a new parser, so that the page depends neither on environment variables nor on the program name that the
        // user typed.
        out().print(ReferencePage.of(CommandLines.create(Map.of()).getCommandSpec()));
        return ExitCode.OK;
    }
}
