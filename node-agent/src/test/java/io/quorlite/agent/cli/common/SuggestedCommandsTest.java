package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.support.error.Suggestion;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SuggestedCommandsTest {
    @Test
    void addsDataDirectoryToCommandAtStartOfText() {
        assertThat(named("node-agent status")).isEqualTo("node-agent status --data-dir /d");
    }

    @Test
    void leavesCommandForAnotherHostUnchanged() {
        String text = "Create a token: " + Suggestion.on("a member", "add-node");

        assertThat(named(text)).isEqualTo(text);
    }

    @Test
    void markAppliesOnlyToCommandThatFollowsIt() {
        assertThat(named(Suggestion.on("n2", "stop") + "; then: node-agent start"))
                .isEqualTo("[on n2] node-agent stop; then: node-agent start --data-dir /d");
    }

    @Test
    void wordingDoesNotMarkCommandForAnotherHost() {
        assertThat(named("There is no leader; see: node-agent status"))
                .isEqualTo("There is no leader; see: node-agent status --data-dir /d");
    }

    @Test
    void leavesCommandForEachNodeFromRelease02Unchanged() {
        String text = "On each node: node-agent config set storage.sqlQuotaBytes=SIZE";

        assertThat(named(text)).isEqualTo(text);
    }

    private static String named(String text) {
        GlobalOptions options = new GlobalOptions();
        options.dataDirectory = Path.of("/d");
        return SuggestedCommands.withNodeOptions(text, options, false);
    }
}
