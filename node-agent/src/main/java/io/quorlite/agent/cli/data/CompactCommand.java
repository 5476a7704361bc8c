package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.routes.AdminRoutes;
import io.quorlite.node.internal.support.http.Json;
import java.time.Duration;
import picocli.CommandLine.Command;

/** {@code compact}: discards the key history up to the current revision. */
@Command(name = "compact")
public final class CompactCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @Override
    public ExitCode execute() {
        String reply = AdminClients.open(this).call("POST", "/v1/compact", null, timeout(LIMIT));
        if (global.output.isMachine()) {
            Output.reply(out(), global.output, "Compaction", reply);
        } else if (global.output != OutputForm.QUIET) {
            out().println("compacted up to revision "
                    + Json.read(reply, AdminRoutes.Compaction.class).revision());
        }
        return ExitCode.OK;
    }
}
