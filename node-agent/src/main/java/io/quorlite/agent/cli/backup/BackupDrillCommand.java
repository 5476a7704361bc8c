package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.routes.ContinuousBackupRoutes;
import io.quorlite.node.internal.data.backup.continuous.RestoreDrill;
import java.time.Duration;
import picocli.CommandLine.Command;

/**
 * {@code backup drill}: makes a node verify the continuous backup now, with a test restore into a temporary directory.
 */
@Command(name = "drill")
final class BackupDrillCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofHours(6);

    @Override
    public ExitCode execute() {
        RestoreDrill.Proof proof = AdminClients.open(this)
                .post(ContinuousBackupRoutes.DRILL, null, RestoreDrill.Proof.class, timeout(LIMIT));
        if (global.output.isMachine()) {
            printResult("Drill", proof);
        } else {
            ProgressLines lines = new ProgressLines(this);
            lines.done("restored", "revision " + proof.revision() + " from " + proof.target() + ", on " + proof.node());
            lines.done("proven", "the hash " + proof.hash() + " equals the live store's");
        }
        return ExitCode.OK;
    }
}
