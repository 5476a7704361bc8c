package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.cluster.recover.RecoveryPlanner.Command;
import io.quorlite.agent.cluster.recover.RecoveryPlanner.Plan;
import io.quorlite.agent.cluster.recover.RecoverySurvey;
import io.quorlite.agent.cluster.recover.RecoverySurvey.Source;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code recover}.
 *
 * @param mostComplete null if unknown
 * @param steps the alternatives, with the least destructive one first
 */
record SurveyReport(
        List<Copy> copies,
        List<String> problems,
        @Nullable String mostComplete,
        String finding,
        List<Alternative> steps) {
    /** The number of backup files that the report lists. {@code backup list} shows all files. */
    private static final int FILES_MAX = 3;

    /** A member or a backup. {@code clusterId} is empty if unknown. */
    record Copy(String name, String state, String clusterId, String detail) {}

    record Alternative(String text, List<String> commands) {}

    static SurveyReport of(AgentCommand command, RecoverySurvey survey, List<String> problems, Plan plan) {
        List<Copy> copies = new ArrayList<>();
        Stream.concat(Stream.of(survey.local()), survey.peers().stream())
                .forEach(one -> copies.add(new Copy(one.name(), one.state().text(), one.clusterId(), one.detail())));
        Stream.concat(
                        survey.backups().stream().filter(Source::continuous),
                        survey.backups().stream()
                                .filter(one -> !one.continuous())
                                .limit(FILES_MAX))
                .forEach(one -> copies.add(new Copy(
                        one.location(),
                        one.timeline() != 0
                                ? "timeline " + one.timeline()
                                : one.continuous()
                                        ? "continuous backup"
                                        : one.diverged() ? "diverged backup file" : "backup file",
                        one.clusterId(),
                        "revision " + one.revision() + ", " + RecoveryTime.format(one.time()))));
        List<Alternative> steps = plan.steps().stream()
                .map(step -> new Alternative(
                        step.text(),
                        step.commands().stream().map(one -> line(command, one)).toList()))
                .toList();
        long omitted =
                survey.backups().stream().filter(one -> !one.continuous()).count() - FILES_MAX;
        List<String> remarks = new ArrayList<>(problems);
        if (omitted > 0) {
            remarks.add(omitted + " more backup " + (omitted == 1 ? "file is" : "files are")
                    + " not shown; 'backup list' shows all.");
        }
        return new SurveyReport(copies, remarks, plan.mostComplete(), plan.finding(), steps);
    }

    private static String line(AgentCommand command, Command suggested) {
        return suggested.host().isEmpty()
                ? command.suggest(suggested.name(), suggested.arguments().toArray(String[]::new))
                : SuggestedCommands.on(
                        suggested.host(), (suggested.name() + " " + String.join(" ", suggested.arguments())).strip());
    }

    void print(ProgressLines lines) {
        TextTable table = new TextTable("COPY", "STATE", "CLUSTER", "DETAIL");
        for (Copy copy : copies) {
            table.row(
                    copy.name,
                    copy.state,
                    copy.clusterId.isEmpty() ? "-" : LeafIdentity.shortId(copy.clusterId),
                    copy.detail);
        }
        lines.say(table.unwrapped());
        problems.forEach(lines::say);
        lines.say("Most complete data found: " + Objects.requireNonNullElse(mostComplete, "unknown") + ". " + finding);
        for (Alternative step : steps) {
            lines.say("\n" + step.text);
            step.commands.forEach(command -> lines.say("    " + command));
        }
        lines.say("\nNothing was changed.");
        lines.result("RecoverySurvey", this);
    }
}
