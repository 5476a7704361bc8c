package io.quorlite.agent.cli.data;

import io.quorlite.agent.backup.continuous.Recovery;
import io.quorlite.agent.backup.continuous.RecoveryTime;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.restore.BackupOpener;
import java.io.PrintWriter;

/** Prints the progress of a download or a replay on standard error, because standard output is for the command's result. */
final class SourceProgress implements BackupOpener.Listener {
    private final PrintWriter err;
    private final ProgressLines lines;

    SourceProgress(AgentCommand command) {
        err = command.err();
        // standard error of a command with JSON output holds no progress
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
    public void replayed(Recovery.Result result) {
        lines.done(
                "changes replayed",
                "up to " + RecoveryTime.format(result.millis())
                        + (result.isEnd() ? ", the last change in the backup" : ""));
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
