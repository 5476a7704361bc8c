package io.quorlite.agent.cli;

import io.quorlite.agent.cli.backup.BackupCommand;
import io.quorlite.agent.cli.backup.ExportCommand;
import io.quorlite.agent.cli.backup.ImportCommand;
import io.quorlite.agent.cli.backup.RecoverCommand;
import io.quorlite.agent.cli.backup.RestoreCommand;
import io.quorlite.agent.cli.cluster.CertsCommand;
import io.quorlite.agent.cli.cluster.LeaveCommand;
import io.quorlite.agent.cli.cluster.MemberCommands;
import io.quorlite.agent.cli.cluster.MembersCommand;
import io.quorlite.agent.cli.cluster.TokenCommands;
import io.quorlite.agent.cli.cluster.UpgradeCommand;
import io.quorlite.agent.cli.common.HelpOptions;
import io.quorlite.agent.cli.data.CompactCommand;
import io.quorlite.agent.cli.data.DefragCommand;
import io.quorlite.agent.cli.data.EventsCommand;
import io.quorlite.agent.cli.data.KvCommand;
import io.quorlite.agent.cli.data.QuotaCommand;
import io.quorlite.agent.cli.data.SqlCommand;
import io.quorlite.agent.cli.lifecycle.ConfigCommand;
import io.quorlite.agent.cli.lifecycle.DemoCommand;
import io.quorlite.agent.cli.lifecycle.InitCommand;
import io.quorlite.agent.cli.lifecycle.JoinCommand;
import io.quorlite.agent.cli.lifecycle.LifecycleCommands;
import io.quorlite.agent.cli.lifecycle.ResetCommand;
import io.quorlite.agent.cli.lifecycle.RunCommand;
import io.quorlite.agent.cli.lifecycle.ServiceCommands;
import io.quorlite.agent.cli.lifecycle.SysinfoCommand;
import io.quorlite.agent.cli.observe.InspectCommand;
import io.quorlite.agent.cli.observe.MonitoringCommand;
import io.quorlite.agent.cli.observe.StatusCommand;
import io.quorlite.agent.cli.observe.TopCommand;
import io.quorlite.agent.cli.observe.UiCommand;
import io.quorlite.common.internal.Step;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;

/**
 * The root {@code node-agent} command. The help groups its subcommands by their packages, and keeps the order of this
 * class's list.
 */
@Command(name = Step.PROGRAM)
public final class NodeAgent {
    private static final List<Sub> COMMANDS = List.of(
            new Sub("demo", DemoCommand.class),
            new Sub("init", InitCommand.class),
            new Sub("join", JoinCommand.class),
            new Sub("run", RunCommand.class),
            new Sub("start", LifecycleCommands.Start.class),
            new Sub("stop", LifecycleCommands.Stop.class),
            new Sub("restart", LifecycleCommands.Restart.class),
            new Sub("reset", ResetCommand.class),
            new Sub("config", ConfigCommand.class),
            new Sub("sysinfo", SysinfoCommand.class),
            new Sub("install", ServiceCommands.Install.class),
            new Sub("uninstall", ServiceCommands.Uninstall.class),
            new Sub("add-node", TokenCommands.AddNode.class),
            new Sub("token", TokenCommands.Token.class),
            new Sub("members", MembersCommand.class),
            new Sub("leave", LeaveCommand.class),
            new Sub("remove-node", MemberCommands.RemoveNode.class),
            new Sub("drain", MemberCommands.Drain.class),
            new Sub("undrain", MemberCommands.Undrain.class),
            new Sub("move-leader", MemberCommands.MoveLeader.class),
            new Sub("promote", MemberCommands.Promote.class),
            new Sub("demote", MemberCommands.Demote.class),
            new Sub("weight", MemberCommands.Weight.class),
            new Sub("certs", CertsCommand.class),
            new Sub("upgrade", UpgradeCommand.class),
            new Sub("status", StatusCommand.class),
            new Sub("top", TopCommand.class),
            new Sub("ui", UiCommand.class),
            new Sub("monitoring", MonitoringCommand.class),
            new Sub("inspect", InspectCommand.class),
            new Sub("kv", KvCommand.class),
            new Sub("sql", SqlCommand.class),
            new Sub("quota", QuotaCommand.class),
            new Sub("events", EventsCommand.class),
            new Sub("compact", CompactCommand.class),
            new Sub("defrag", DefragCommand.class),
            new Sub("backup", BackupCommand.class),
            new Sub("restore", RestoreCommand.class),
            new Sub("recover", RecoverCommand.class),
            new Sub("import", ImportCommand.class),
            new Sub("export", ExportCommand.class),
            new Sub("completion", CompletionCommand.class),
            new Sub("docs", DocsCommand.class),
            new Sub("version", VersionCommand.class),
            new Sub("warm-up", WarmUpCommand.class),
            new Sub("help", HelpCommand.class));

    /** The commands that describe other commands and so need the complete parser. */
    private static final Set<String> NEED_ALL_SUBCOMMANDS = Set.of("help", "completion");

    @Mixin
    final HelpOptions help = new HelpOptions();

    private record Sub(String name, Class<?> type) {}

    /**
     * Creates the picocli parser for a command line that starts with {@code firstArgument}. If that argument names a
     * subcommand, only that subcommand is registered, because introspecting all of them would add 200 ms to startup.
     */
    static CommandLine parser(String firstArgument) {
        CommandLine parser = new CommandLine(new NodeAgent());
        boolean narrow = !NEED_ALL_SUBCOMMANDS.contains(firstArgument) && isCommand(firstArgument);
        for (Sub sub : COMMANDS) {
            if (!narrow || sub.name.equals(firstArgument)) {
                parser.addSubcommand(sub.name, sub.type);
            }
        }
        CommandLine sql = parser.getSubcommands().get("sql");
        if (sql != null) {
            // lets --database take a value that is also a subcommand's name, such as "list"
            sql.setAllowSubcommandsAsOptionParameters(true);
        }
        return parser;
    }

    private static boolean isCommand(String firstArgument) {
        return COMMANDS.stream().anyMatch(sub -> sub.name.equals(firstArgument));
    }
}
