package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cluster.upgrade.UpgradeCheck;
import io.quorlite.common.internal.Advice;
import io.quorlite.node.internal.host.sysinfo.Finding;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Prints the results of diagnostic checks, each with its verdict (pass, warn or reject), as text or in a
 * machine-readable format. Stateless.
 */
public final class FindingLines {
    /**
     * The labels that text output shows instead of the names of some diagnostic checks. JSON and YAML output keep the
     * original names, because scripts may depend on them.
     */
    private static final Map<String, String> LABELS = Map.of(UpgradeCheck.DISK_SPACE, "disk");

    private FindingLines() {}

    record Report(List<Finding> findings) {}

    /**
     * Prints check results in the command's output format.
     *
     * @param kind the {@code kind} field of JSON or YAML output
     */
    public static void show(AgentCommand command, String kind, List<Finding> findings) {
        GlobalOptions global = command.global;
        if (global.output.isMachine()) {
            command.printResult(kind, new Report(findings));
            return;
        }
        Colours colours = Colours.of(global);
        for (Finding finding : findings) {
            String verdict = finding.verdict().name().toLowerCase(Locale.ROOT);
            String painted = switch (finding.verdict()) {
                case PASS -> colours.green(verdict);
                case WARN -> colours.yellow(verdict);
                case REJECT -> colours.red(verdict);
            };
            String label = global.output == OutputForm.QUIET
                    ? finding.name()
                    : LABELS.getOrDefault(finding.name(), finding.name());
            command.out()
                    .println(label + ": " + finding.value() + " (" + painted + ")"
                            + (finding.advice().isEmpty()
                                    ? ""
                                    : ": " + command.hint(Advice.received(finding.advice(), finding.steps()))));
        }
    }
}
