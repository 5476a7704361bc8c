package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.routes.AdminRoutes;
import java.time.Duration;
import picocli.CommandLine.Command;

@Command(name = "members")
public final class MembersCommand extends AgentCommand {
    @Override
    public ExitCode execute() {
        ClusterStatus status = AdminClients.open(this).clusterStatus(timeout(Duration.ofSeconds(10)));
        if (global.output.isMachine()) {
            printResult("MemberList", new AdminRoutes.MemberList(status.members()));
            return ExitCode.OK;
        }
        if (global.output == OutputForm.QUIET) {
            status.members().forEach(member -> out().println(member.name()));
            return ExitCode.OK;
        }
        boolean wide = global.output == OutputForm.WIDE;
        TextTable table = wide
                ? new TextTable("ID", "NODE", "ROLE", "STATE", "PEER", "CLIENT", "ADMIN", "DOMAIN", "WEIGHT")
                : new TextTable("ID", "NODE", "ROLE", "STATE", "PEER");
        for (MemberStatus member : status.members()) {
            String role = member.roleText() + (member.leader() ? " (leader)" : "");
            if (wide) {
                table.row(
                        member.id(),
                        member.name(),
                        role,
                        member.state().text(),
                        member.peerAddress(),
                        member.clientUrlsText(),
                        member.adminAddress() == null ? "-" : member.adminAddress(),
                        member.failureDomain() == null || member.failureDomain().isEmpty()
                                ? "-"
                                : member.failureDomain(),
                        String.valueOf(member.weight()));
            } else {
                table.row(member.id(), member.name(), role, member.state().text(), member.peerAddress());
            }
        }
        out().print(table);
        return ExitCode.OK;
    }
}
