package io.quorlite.agent.cli.data;

import io.quorlite.agent.admin.operations.RollingDefragmentation;
import io.quorlite.agent.admin.operations.RollingDefragmentation.Member;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code defrag}: returns unused database space to the file system. */
@Command(name = "defrag")
public final class DefragCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Option(names = "--cluster", description = "Defragment all nodes one at a time, the leader last.")
    boolean cluster;

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "With --cluster: the time to wait between nodes (default: ${DEFAULT-VALUE}).")
    String pause = "60s";

    record Result(boolean complete, List<Member> members) {}

    @Override
    public ExitCode execute() throws InterruptedException {
        Duration between = DurationText.parse("--pause", pause, "s");
        AdminClient node = AdminClients.open(this);
        ProgressLines progress = new ProgressLines(this);
        RollingDefragmentation run =
                new RollingDefragmentation(node, timeout(LIMIT), progress, member -> report(member, progress));
        List<Member> members = cluster ? run.ofAll(between) : List.of(run.of(null));
        boolean complete = members.stream().allMatch(Member::complete);
        progress.result("Defragmentation", new Result(complete, members));
        if (!complete) {
            progress.say("Defragmentation is incomplete. Run the command again to resume. To see which nodes are"
                    + " down: " + suggest("status"));
        }
        return complete ? ExitCode.OK : ExitCode.of(ErrorKind.DEGRADED);
    }

    private void report(Member member, ProgressLines progress) {
        String sizes = member.bytesBefore() == null || member.bytesAfter() == null
                ? ""
                : Sizes.format(member.bytesBefore()) + " before, " + Sizes.format(member.bytesAfter()) + " now";
        if (member.error() != null) {
            progress.say(member.name() + ": " + (sizes.isEmpty() ? "" : sizes + "; ") + member.error());
        } else if (!global.output.isMachine()) {
            progress.done(member.name(), sizes);
        }
    }
}
