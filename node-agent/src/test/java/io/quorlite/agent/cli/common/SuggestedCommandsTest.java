package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.support.Suggestion;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import io.quorlite.testing.Seeds;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuggestedCommandsTest {
    private static final String NAME = "node.agent.name";

    @AfterEach
    void clearTypedName() {
        System.clearProperty(NAME);
    }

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

    @ParameterizedTest
    @ValueSource(strings = {"sql token list", "events clean", "kv list", "monitoring export"})
    void addsOptionsAfterTheSubcommand(String command) {
        assertThat(named("See: node-agent " + command)).isEqualTo("See: node-agent " + command + " --data-dir /d");
    }

    @Test
    void addsEndpointToCommandThatHasOnlyTheUsersDataDirectory() {
        GlobalOptions options = new GlobalOptions();
        options.dataDirectory = Path.of("/var/lib/node-agent");
        options.endpoint = "https://n2:2382";
        String text = "node-agent sql shop" + options.dataDirOption() + "; node-agent status --data-dir /other";

        assertThat(SuggestedCommands.withNodeOptions(text, options, false))
                .isEqualTo("node-agent sql --endpoint https://n2:2382 shop --data-dir /var/lib/node-agent;"
                        + " node-agent status --data-dir /other");
    }

    @Test
    void usesTypedNameForEveryHostButNotForTheAccount() {
        System.setProperty(NAME, "quorlite");

        assertThat(named("sudo -u node-agent node-agent start; " + Suggestion.on("n2", "stop")))
                .isEqualTo("sudo -u node-agent quorlite start --data-dir /d; [on n2] quorlite stop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cannot read /srv/node-agent status",
                "the prefix my-node-agent backup is full",
                "the key node-agent status/a",
                "so node-agent cannot start it",
                "user 'bob's node-agent status' has no role",
                "the key \"run node-agent stop\" changed"
            })
    void leavesPathsKeysAndProseUnchanged(String text) {
        System.setProperty(NAME, "quorlite");

        assertThat(named(text)).isEqualTo(text);
    }

    @Test
    void leavesQuotedArgumentUnchanged() {
        System.setProperty(NAME, "quorlite");
        GlobalOptions options = new GlobalOptions();
        options.arguments = List.of("kv", "get", "node-agent status");

        assertThat(SuggestedCommands.withNodeOptions(
                        "no key 'node-agent status'; see: node-agent kv list", options, false))
                .isEqualTo("no key 'node-agent status'; see: quorlite kv list");
    }

    @Test
    void builtCommandKeepsItsArgumentsAndSelectsTheUsersNode() {
        System.setProperty(NAME, "quorlite");
        GlobalOptions options = new GlobalOptions();
        options.dataDirectory = Path.of("/my node-agent stop");
        options.endpoint = "https://n2:2382";

        assertThat(SuggestedCommands.of(options, "kv get", "'node-agent status'"))
                .isEqualTo(
                        "quorlite kv get --endpoint https://n2:2382 'node-agent status' --data-dir '/my node-agent stop'");
        assertThat(SuggestedCommands.of(options, "start")).isEqualTo("quorlite start --data-dir '/my node-agent stop'");
    }

    @Test
    void leavesGeneratedDirectoriesUnchanged() {
        System.setProperty(NAME, "quorlite");
        List<String> parts = List.of("a", " ", "'", "\"", ";", "\\", "$1", "] ", " node-agent stop", " --endpoint ");
        Random random = new Random(Seeds.first());
        for (int run = 0; run < 2_000; run++) {
            String directory = random.ints(1 + random.nextInt(6), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining("", "/", ""));
            String option = Suggestion.dataDir(Path.of(directory));

            assertThat(named("Run: node-agent start" + option + "; then: node-agent status"))
                    .isEqualTo("Run: quorlite start" + option + "; then: quorlite status --data-dir /d");
        }
    }

    @Test
    void leavesSqlErrorUnchanged() {
        System.setProperty(NAME, "quorlite");
        StringWriter err = new StringWriter();
        AgentException failure = new AgentException(ExitCode.USAGE, "SQL", "no such table: node-agent status", "");

        ErrorReporter.report(failure, new GlobalOptions(), false, new PrintWriter(err));

        assertThat(err).hasToString("no such table: node-agent status\n");
    }

    private static String named(String text) {
        GlobalOptions options = new GlobalOptions();
        options.dataDirectory = Path.of("/d");
        return SuggestedCommands.withNodeOptions(text, options, false);
    }
}
