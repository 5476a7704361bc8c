package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.common.SuggestedCommands;
import org.junit.jupiter.api.Test;

class NodeAgentCommandsTest {
    @Test
    void suggestionsRecognizeEveryCommand() {
        assertThat(NodeAgent.parser("help").getSubcommands().values())
                .isNotEmpty()
                .allMatch(command -> SuggestedCommands.isCommand(command.getCommandName()));
    }
}
