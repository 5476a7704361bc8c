package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.migration.CopySource;
import io.quorlite.agent.data.migration.CopySteps;
import io.quorlite.agent.data.migration.CopyTarget;
import java.util.Locale;

/** The output that {@code import} and {@code export} share. */
final class CopyOutput {
    private final AgentCommand command;
    private final String kind;
    private final long startNanos = System.nanoTime();
    final ProgressLines lines;

    record Planned(boolean dryRun, String source, String target) {}

    /** @param kind the kind of the JSON result */
    CopyOutput(AgentCommand command, String kind) {
        this.command = command;
        this.kind = kind;
        this.lines = new ProgressLines(command);
    }

    void interrupted(String hint) {
        command.err().println("\nInterrupted. " + hint);
        command.err().flush();
    }

    void dryRun(CopySource source, CopyTarget target) {
        lines.say(
                "Nothing was changed." + (target.hasUnfinishedCopy() ? " An interrupted copy would be resumed." : ""));
        lines.lastStep(kind, new Planned(true, source.name(), target.name()));
    }

    /** @param remedy the advice for a target whose revision is lower than the source's */
    void copied(CopySteps.Copied copied, String remedy) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        lines.say(String.format(Locale.ROOT, "Copied %s in %.1f s.", CopySteps.count(copied.keys(), "key"), seconds));
        lines.lastStep(kind, copied);
        if (command.global.output == OutputForm.QUIET) {
            command.out().println(copied.keys());
        }
        if (copied.sourceRevision() > copied.targetRevision()) {
            lines.say("The source is at revision " + copied.sourceRevision() + ", but the target is only at revision "
                    + copied.targetRevision() + ". Restart all clients, otherwise their watches will miss changes. "
                    + remedy);
        }
    }
}
