package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorlite.agent.cli.help.HelpText;
import io.quorlite.agent.cli.help.HelpTopic;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Checks the help of every command against the parser. */
class HelpTest {
    private static final int LINES_MAX = 60;
    private static final int COLUMNS_MAX = 100;
    private static final Pattern SHELL_WORD = Pattern.compile("\"[^\"]*\"|'[^']*'|\\S+");

    private static final CommandLine ROOT = CommandLines.create(Map.of());
    private static final List<CommandSpec> COMMANDS = below(ROOT).toList();

    private static Stream<CommandSpec> below(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), below(command)));
    }

    @Test
    void everyCommandHasOneSentenceAndTwoToFourExamples() {
        assertThat(COMMANDS).hasSizeGreaterThan(80).allSatisfy(command -> {
            HelpTopic topic = HelpTopic.of(command);
            assertThat(topic.summary()).matches("[A-Z].*\\.").doesNotContain(". ");
            assertThat(topic.examples()).as(command.qualifiedName()).hasSizeBetween(2, 4);
            assertThat(command.usageMessage().description())
                    .as("a description in the annotation, which no help shows")
                    .satisfiesAnyOf(
                            description -> assertThat(description).isEmpty(),
                            description -> assertThat(command.helpCommand()).isTrue());
        });
    }

    @Test
    void everyHelpIsShortAndNarrow() {
        assertThat(COMMANDS)
                .allSatisfy(command -> assertThat(HelpText.of(command, false).lines())
                        .as(command.qualifiedName())
                        .hasSizeLessThanOrEqualTo(LINES_MAX)
                        .allMatch(line -> line.length() <= COLUMNS_MAX));
    }

    @Test
    void everyPrintedExampleParsesAsItsCommand() {
        for (CommandSpec command : COMMANDS) {
            List<String> examples = HelpText.of(command, false)
                    .replace("\\\n", "")
                    .lines()
                    .filter(line -> line.startsWith("  node-agent "))
                    .toList();
            assertThat(examples).hasSameSizeAs(HelpTopic.of(command).examples());
            for (String example : examples) {
                assertThatCode(() -> {
                            ParseResult parsed = ROOT.parseArgs(arguments(example));
                            assertThat(parsed.asCommandLineList()).contains(command.commandLine());
                        })
                        .as(example)
                        .doesNotThrowAnyException();
            }
        }
    }

    /** Returns the arguments that a shell would pass to the first program of a command line. */
    private static String[] arguments(String line) {
        return SHELL_WORD
                .matcher(line)
                .results()
                .skip(1)
                .map(word -> word.group().replaceAll("^[\"']|[\"']$", ""))
                .takeWhile(word -> !word.equals(">") && !word.equals("|"))
                .toArray(String[]::new);
    }

    @Test
    void fullHelpDescribesEveryOptionOnce() {
        for (CommandSpec command : COMMANDS) {
            List<String> lines = HelpText.of(command, true).lines().toList();
            command.options().stream()
                    .filter(option -> !option.hidden())
                    .map(option -> "  " + String.join(", ", option.names()) + " ")
                    .forEach(label -> assertThat(lines)
                            .as(command.qualifiedName() + label)
                            .filteredOn(line -> line.startsWith(label))
                            .hasSize(1));
        }
    }

    @Test
    void topLevelHelpGroupsCommandsByTaskOneLineEach() {
        String help = output("--help");

        assertThat(help)
                .containsSubsequence("Set up and run a node:", "  init ", "Manage the cluster:", "  drain ")
                .containsSubsequence("Observe the cluster:", "  top ", "Work with data:", "  compact ")
                .containsSubsequence("Back up, recover and migrate:", "  restore ", "Other:", "  version ")
                .doesNotContain("warm-up", "\n   ");
        assertThat(help.lines()).allMatch(line -> line.length() <= 80);
    }

    @Test
    void restoreHelpNamesSharedOptionsThatOnlyFullHelpDescribes() {
        assertThat(output("restore", "--help"))
                .contains("s3://", "--to-time TIME", "S3 options:", "Node settings:", "Connection options:")
                .doesNotContain("--watch-progress-notify-interval", "--s3-region REGION", "rejoin with a token");
        assertThat(output("restore", "--help-all"))
                .contains("--watch-progress-notify-interval DURATION", "--s3-region REGION", "rejoin with a token");
    }

    @Test
    void fullHelpWorksForNestedCommandsAndWithoutRequiredOptions() {
        assertThat(output("sql", "token", "--help-all")).contains("Usage: node-agent sql token COMMAND");
        assertThat(output("backup", "prune", "--help-all")).contains("--s3-region REGION");
        assertThat(output("help", "restore", "--help-all")).isEqualTo(output("restore", "--help-all"));
    }

    @Test
    void configSetHelpListsTheLiveSettings() {
        assertThat(output("config", "set", "--help-all"))
                .contains("storage.quotaBytes", "tls.san", "cluster.role")
                .doesNotContain("storage.*", "storage.sqlStatementTimeout");
    }

    @Test
    void configSetHelpSaysWhichSettingsTheClusterStores() {
        assertThat(output("config", "set", "--help-all").replaceAll("\\s+", " "))
                .contains("The cluster stores the settings for compaction and backups");
    }

    private static String output(String... arguments) {
        StringWriter out = new StringWriter();
        assertThat(CommandLines.execute(Map.of(), parser -> parser.setOut(new PrintWriter(out)), arguments))
                .isZero();
        return out.toString();
    }
}
