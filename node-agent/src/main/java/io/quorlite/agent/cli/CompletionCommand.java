package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.node.ExitCode;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "completion")
final class CompletionCommand extends AgentCommand {
    /**
     * The shells for which a completion script can be generated. bash and zsh share one script, which enables zsh's
     * bash compatibility (bashcompinit) if needed.
     */
    enum Shell {
        BASH,
        ZSH,
        FISH
    }

    @Parameters(index = "0", paramLabel = "SHELL", description = "The shell: bash, zsh or fish.")
    Shell shell = Shell.BASH;

    @Override
    public ExitCode execute() {
        CommandLine root = spec.root().commandLine();
        out().println(shell == Shell.FISH ? FishCompletion.of(root) : AutoComplete.bash(root.getCommandName(), root));
        return ExitCode.OK;
    }
}
