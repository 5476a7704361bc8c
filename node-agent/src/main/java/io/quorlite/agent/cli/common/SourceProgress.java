package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.data.restore.BackupOpener;
import io.quorlite.node.internal.host.config.Sizes;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/**
 * Prints the progress of a download or a replay on standard error, because standard output is for the command's result.
 */
public final class SourceProgress implements BackupOpener.Listener {
    private final PrintWriter err;
    private final ProgressLines lines;

    public SourceProgress(AgentCommand command) {
        err = command.err();
        // print no progress with JSON or YAML output
        lines = new ProgressLines(command.global.output.isMachine() ? OutputForm.QUIET : command.global.output, err);
    }

    @Override
    public void downloading(long receivedBytes, long totalBytes) {
        String text = "downloading " + Sizes.format(receivedBytes) + " / " + Sizes.format(totalBytes);
        lines.inProgress("download", text, receivedBytes, totalBytes);
    }

    @Override
    public void step(String text, long done, long total) {
        lines.inProgress("replay", text, done, total);
    }

    @Override
    public void replayed(RecoveryPoint point, Recovery.Result result) {
        lines.done(
                "changes replayed",
                "up to " + RecoveryTime.format(result.millis())
                        + (result.isEnd() ? ", the last change in the backup" : "")
                        + (result.timeline() > 1 ? " (timeline " + result.timeline() + ")" : ""));
        if (point.isTime()) {
            lines.done("time", RecoveryTime.format(point.millis()) + precision(point, result));
        }
    }

    private static String precision(RecoveryPoint point, Recovery.Result result) {
        Duration uncertainty = result.uncertainty();
        if (result.isEnd() && point.millis() > result.millis()) {
            return "; a change after the last one in the backup would be missing if it was never uploaded";
        }
        return uncertainty == null
                ? "; uncertainty unknown, because the uploading node timed the next change, and may have applied it late"
                : String.format(
                        Locale.ROOT, "; uncertainty %.1f s, by the leader's clock", uncertainty.toMillis() / 1_000.0);
    }

    @Override
    public void warning(String text) {
        lines.endLine();
        err.println("WARNING: " + text);
        err.flush();
    }

    @Override
    public void stepEnded() {
        lines.endLine();
        err.flush();
    }
}
