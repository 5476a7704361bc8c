package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.testing.Seeds;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SuggestedCommandsTest {
    private static final String NAME = "node.agent.name";

    @AfterEach
    void clearTypedName() {
        System.clearProperty(NAME);
    }

    @Test
    void addsDataDirectoryOnlyToStepsForTheReportingNode() {
        assertThat(named(Step.on("n2", "stop"), "; then: ", Step.of("stop"), "; ", Step.of("backup list", "DIR")))
                .isEqualTo("[on n2] node-agent stop; then: node-agent stop --data-dir /d; node-agent backup list DIR");
    }

    @Test
    void addsEndpointUnlessTheCommandIsLocalOrNamesItsDirectory() {
        GlobalOptions options = new GlobalOptions();
        options.endpoint = "https://n2:2382";
        Advice advice = Advice.of(
                Step.of("sql token list", "shop"),
                "; ",
                Step.of("status").in(Path.of("/other")),
                "; ",
                Step.of("start"));
        assertThat(SuggestedCommands.worded(advice, options, false))
                .isEqualTo(
                        "node-agent sql token list --endpoint https://n2:2382 shop; node-agent status --data-dir /other; node-agent start");
    }

    @Test
    void usesTypedNameForEveryHostButNotInOtherText() {
        System.setProperty(NAME, "quorlite");
        assertThat(named(
                        "the key node-agent status: sudo -u node-agent ",
                        Step.of("start"),
                        "; ",
                        Step.on("n2", "stop")))
                .isEqualTo(
                        "the key node-agent status: sudo -u node-agent quorlite start --data-dir /d; [on n2] quorlite stop");
    }

    @Test
    void stepsSurviveTheAdminApi() {
        AgentException sent = new AgentException(
                ErrorKind.CONFLICT,
                "X",
                Advice.of("See: ", Step.of("status")),
                Advice.of("Run: ", Step.of("reset", "--yes")));
        AgentException received =
                Json.read(Json.write(ErrorReply.of(sent)), ErrorReply.class).toException();
        assertThat(named(received.text()))
                .isEqualTo("See: node-agent status --data-dir /d\nRun: node-agent reset --data-dir /d --yes");
    }

    @Test
    void leavesGeneratedDirectoriesUnchanged() {
        System.setProperty(NAME, "quorlite");
        List<String> parts = List.of("a", " ", "'", "\"", ";", "\\E", "$1", "] ", " node-agent status", " --endpoint ");
        Random random = new Random(Seeds.first());
        for (int run = 0; run < 2_000; run++) {
            String directory = random.ints(1 + random.nextInt(6), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining("", "/", ""));
            assertThat(named("Run: ", Step.of("start").in(Path.of(directory)), "; then: ", Step.of("status")))
                    .isEqualTo("Run: quorlite start --data-dir " + Step.quoted(directory)
                            + "; then: quorlite status --data-dir /d");
        }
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
    void leavesSqlErrorUnchanged() {
        System.setProperty(NAME, "quorlite");
        StringWriter err = new StringWriter();
        AgentException failure = new AgentException(ErrorKind.USAGE, "SQL", "no such table: node-agent status", "");

        ErrorReporter.report(failure, new GlobalOptions(), false, new PrintWriter(err));

        assertThat(err).hasToString("no such table: node-agent status\n");
    }

    private static String named(Object... parts) {
        GlobalOptions options = new GlobalOptions();
        options.dataDirectory = Path.of("/d");
        return SuggestedCommands.worded(Advice.of(parts), options, false);
    }

    @Test
    void adaptsTheStepsThatThePreviousReleaseSendsAsText() {
        System.setProperty(NAME, "quorlite");
        String hint =
                "[on n2] node-agent reset; node-agent reset --yes --data-dir '/a b'. Or node-agent start --data-dir /x. Or: node-agent recover salvage --yes";
        assertThat(named(new ErrorReply("Error", "X", 5, "To wipe it: node-agent reset", hint, null)
                        .toException()
                        .text()))
                .isEqualTo(
                        "To wipe it: quorlite reset --data-dir /d\n[on n2] quorlite reset; quorlite reset --yes --data-dir '/a b'. Or quorlite start --data-dir /x. Or: quorlite recover salvage --data-dir /d --yes");
    }
}
