package io.quorlite.agent.cluster.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cluster.recover.RecoveryPlanner.Command;
import io.quorlite.agent.cluster.recover.RecoveryPlanner.Plan;
import io.quorlite.agent.cluster.recover.RecoverySurvey.Replica;
import io.quorlite.agent.cluster.recover.RecoverySurvey.Source;
import io.quorlite.agent.cluster.recover.RecoverySurvey.State;
import io.quorlite.internal.raft.history.LogHistory;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryPlannerTest {
    private static final String CLUSTER = "00000000000000c1";

    /** The histories of stopped members, in which all entries are committed. */
    private static final Map<String, String> LOGS = Map.of(
            "short", "2:1-10:a",
            "long", "2:1-40:a",
            "rolledBack", "2:1-10:a 5:11-12:b",
            "without-runs", "2:1-10:0");

    /** The first member is the local n1. Steps are separated by slashes, and a dash is a step without a command. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            serving unreachable     | target      | n1      | status
            running serving         |             | n2      | status
            short serving           | target      | n2      | start
            corrupt serving         | target      | n2      | start
            lost serving            | target      | n2      | start
            removed serving         |             | n2      | n2: add-node, join --reset TOKEN
            removed unreachable     | target      | unknown | a member: add-node, join --reset TOKEN
            unfinished              | target      | unknown | start
            unreadable unreachable  | target      | unknown | -
            running                 |             | unknown | status
            short                   | target      | n1      | start
            corrupt                 | target      | unknown | recover salvage --dry-run
            lost                    | target      | target  | restore target --dry-run
            no_node                 |             | unknown | -
            no_node                 | new old     | unknown | restore new --dry-run
            lost                    | foreign old | unknown | restore old --dry-run
            lost                    | new target  | unknown | restore target --dry-run, restore new --dry-run
            lost                    | t2 t1       | unknown | restore target --timeline 2 --dry-run, restore target --timeline 1 --dry-run
            short unreachable       | target      | n1      | start --wait none, n2: start --wait none / recover force-single --i-accept-data-loss
            long short              |             | n1      | start --wait none, n2: start --wait none / recover force-single --i-accept-data-loss
            short long              |             | n2      | start --wait none, n2: start --wait none / n2: recover
            corrupt long            | target      | n2      | n2: start --wait none / n2: recover
            long rolledBack         |             | unknown | that member: recover
            running unreachable     |             | unknown | n2: start --wait none / stop --yes, recover
            running running         |             | unknown | status / stop --yes, n2: stop --yes, n2: recover inspect -o json > n2.json, recover --position n2.json
            short unqueried         |             | unknown | start --wait none / n2: status / n2: stop --yes, n2: recover inspect -o json > n2.json, recover --position n2.json
            corrupt unreachable     | target      | unknown | n2: start --wait none / that member: recover / recover salvage --dry-run
            lost unreachable        | target      | unknown | n2: start --wait none / that member: recover / restore target --dry-run
            """)
    void advisesTheLeastDestructiveStepFirst(String members, @Nullable String backups, String best, String steps) {
        Plan plan = RecoveryPlanner.plan(survey(members, backups, null), List.of());

        assertThat(plan.mostComplete()).isEqualTo(best.equals("unknown") ? null : best);
        assertThat(commands(plan)).isEqualTo(steps);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            long short        |        |
            long unreachable  |        | n2
            long without-runs |        | n2
            long short        | target | the backups
            """)
    void namesTheCopiesWhoseWritesMayBeMissing(String members, @Nullable String backups, @Nullable String unproven) {
        assertThat(RecoveryPlanner.plan(survey(members, backups, null), List.of())
                        .finding())
                .endsWith(unproven == null ? "that was read." : "lack writes that " + unproven + " received.");
    }

    @Test
    void neverStartsARolledBackMemberWhoseTermWouldWinTheElection() {
        LogEnd rolledBack = new LogEnd(CLUSTER, "2", "n2", 5, 11, 10, List.of("n1", "n2"), "2:1-10:a 5:11-11:b");
        RecoverySurvey survey = new RecoverySurvey(
                replica("n1", "long"),
                List.of(new Replica("n2", State.STOPPED, CLUSTER, "", rolledBack)),
                List.of(),
                List.of(),
                null);

        Plan plan = RecoveryPlanner.plan(survey, List.of("--compare", "n2"));

        assertThat(plan.mostComplete()).isEqualTo("n1");
        assertThat(commands(plan)).isEqualTo("recover force-single --compare n2 --i-accept-data-loss");
    }

    @Test
    void servingClusterIsNotTheMostCompleteCopyWhileItWarnsOfABackup() {
        RecoverySurvey survey =
                new RecoverySurvey(replica("n1", "serving"), List.of(), List.of(), List.of("a fork"), null);

        Plan plan = RecoveryPlanner.plan(survey, List.of());

        assertThat(plan.mostComplete()).isNull();
        assertThat(commands(plan)).isEqualTo("status");
    }

    @Test
    void mentionsSurvivorsBeforeARestoreInADirectoryWithoutANode() {
        Plan plan = RecoveryPlanner.plan(survey("no_node", "target", null), List.of());

        assertThat(plan.steps().get(0).text()).containsSubsequence("surviving member", "--data-dir", "restore");
    }

    @Test
    void leavesStartsAndStopsToAnotherLauncher() {
        assertThat(commands(RecoveryPlanner.plan(survey("short", null, "Start the pod"), List.of())))
                .isEqualTo("-");
        assertThat(commands(RecoveryPlanner.plan(survey("running unreachable", null, "Start the pod"), List.of())))
                .isEqualTo("- / recover");
    }

    private static RecoverySurvey survey(String members, @Nullable String backups, @Nullable String otherStart) {
        String[] states = members.split(" ", -1);
        return new RecoverySurvey(
                replica("n1", states[0]),
                IntStream.range(1, states.length)
                        .mapToObj(i -> replica("n" + (i + 1), states[i]))
                        .toList(),
                backups == null
                        ? List.of()
                        : Stream.of(backups.split(" ", -1))
                                .map(RecoveryPlannerTest::source)
                                .toList(),
                List.of(),
                otherStart);
    }

    private static Replica replica(String name, String state) {
        String history = LOGS.get(state);
        if (history == null) {
            return new Replica(name, State.valueOf(state.toUpperCase(Locale.ROOT)), CLUSTER, "", null);
        }
        List<LogHistory.Span> spans = LogHistory.parse(history).spans();
        LogHistory.Span end = spans.get(spans.size() - 1);
        LogEnd log = new LogEnd(CLUSTER, name, name, end.term(), end.last(), end.last(), List.of("n1", "n2"), history);
        return new Replica(name, State.STOPPED, CLUSTER, "", log);
    }

    private static Source source(String name) {
        int timeline = name.matches("t\\d") ? name.charAt(1) - '0' : 0;
        boolean continuous = name.startsWith("t");
        String cluster = name.equals("foreign") ? "00000000000000c2" : CLUSTER;
        return new Source(
                continuous ? "target" : name, continuous, timeline, cluster, 1, Instant.EPOCH, false, List.of());
    }

    private static String commands(Plan plan) {
        return plan.steps().stream()
                .map(step -> step.commands().isEmpty()
                        ? "-"
                        : step.commands().stream()
                                .map(RecoveryPlannerTest::text)
                                .collect(Collectors.joining(", ")))
                .collect(Collectors.joining(" / "));
    }

    private static String text(Command command) {
        return ((command.host().isEmpty() ? "" : command.host() + ": ") + command.name() + " "
                        + String.join(" ", command.arguments()))
                .strip();
    }
}
