package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.BackupSource;
import io.quorlite.agent.cli.common.CopyProgress;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.sql.kvsql.KeyTables;
import io.quorlite.agent.sql.shell.Database;
import io.quorlite.agent.sql.shell.Mode;
import io.quorlite.agent.sql.shell.Shell;
import io.quorlite.agent.sql.shell.ShellSettings;
import io.quorlite.agent.sql.shell.TerminalPrompt;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sql}: an SQL shell for a replicated database, or for read-only queries over the key space. */
@Command(
        name = "sql",
        subcommands = {
            DatabaseCommands.ListAll.class,
            DatabaseCommands.Import.class,
            DatabaseCommands.Export.class,
            DatabaseCommands.Drop.class,
            ConvertDatesCommand.class,
            SqlTokenCommand.class
        })
public final class SqlCommand extends AgentCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "DATABASE", description = "An SQL database of the cluster.")
    @Nullable String name;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "The database to open. Use this option if its name is also a sub-command: list, import,"
                    + " export, drop, convert-dates or token.")
    @Nullable String database;

    @Option(names = "--create", description = "Create the database if it does not exist.")
    boolean create;

    @Option(names = "--kv", description = "Open the key space.")
    boolean kv;

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "Run these statements and exit.")
    @Nullable String command;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The encoding of a script on standard input, such as windows-1252 (default: UTF-8).")
    String encoding = "UTF-8";

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "The output mode: table, csv, json or line (default: table).")
    @Nullable Mode mode;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "With --kv: load only keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--revision",
            paramLabel = "N",
            description = "With --kv: read the keys at this revision (default: the current revision).")
    long revision;

    @Option(
            names = "--backup",
            paramLabel = "SOURCE",
            description = "With --kv: read a backup or an etcd snapshot instead of a running node.")
    @Nullable String backup;

    @Option(
            names = "--stopped",
            description = "With --kv: read the data directory of a stopped node. The node cannot start while its"
                    + " data is being copied.")
    boolean stopped;

    @Option(
            names = "--stale",
            description =
                    "With --stopped: read the data although it may lack acknowledged writes, as in a cluster with other voters.")
    boolean stale;

    @Mixin
    final BackupSource backupSource = new BackupSource();

    @Override
    public ExitCode execute() throws Exception {
        if (revision < 0) {
            throw new AgentException(ErrorKind.USAGE, "--revision: must not be negative, but is " + revision);
        }
        if (command != null) {
            SqlArgument.requireIntact(command, SqlArgument.OWN_COMMAND_LINE);
        }
        try (Database database = database()) {
            Shell shell = new Shell(database, out(), settings(), this::isOutputClosed);
            if (command != null) {
                shell.run(command);
            } else if (Terminal.isInteractive()) {
                runInteractive(shell);
                return ExitCode.OK;
            } else {
                shell.run(System.in, encoding);
            }
            shell.requireFinished();
            return ExitCode.OK;
        }
    }

    private Database database() throws IOException, SQLException {
        String chosen = chosen();
        if (kv == (chosen != null)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_DATABASE",
                    "Specify either a database name, or --kv for the key space.",
                    kv ? "" : knownDatabasesHint());
        }
        if (!stopped && spec.commandLine().getParseResult().hasMatchedOption("--stale")) {
            throw new AgentException(ErrorKind.USAGE, "--stale requires --kv --stopped");
        }
        if (backup == null && backupSource.hasPoint()) {
            throw new AgentException(ErrorKind.USAGE, "--to-time and --to-revision require --kv --backup SOURCE");
        }
        if (chosen == null) {
            return KeyTables.open(keys(), revision, new CopyProgress(new ProgressLines(global.output, err())));
        }
        if (backup != null || stopped || revision != 0 || !prefix.isEmpty()) {
            throw new AgentException(ErrorKind.USAGE, "--backup, --stopped, --revision and --prefix require --kv");
        }
        return ClusterDatabase.open(this, chosen, create);
    }

    /**
     * Returns the name of the SQL database to open, from the positional argument or {@code --database}, or null if
     * there is none. A name or {@code --kv} on the command line overrides {@code NODE_AGENT_DATABASE}.
     */
    private @Nullable String chosen() {
        boolean typed = spec.commandLine().getParseResult().hasMatchedOption("--database");
        if (typed && name != null) {
            throw new AgentException(
                    ErrorKind.USAGE, "Specify only one database, not both " + name + " and " + database);
        }
        return name != null || kv && !typed ? name : database;
    }

    /**
     * Returns the arguments of {@code node-agent sql} that open the database {@code name}, for use in a hint. They
     * include {@code --database} if the name is also a subcommand, such as "list".
     */
    static String openArguments(AgentCommand command, String name) {
        CommandSpec own = command.spec;
        CommandSpec sql = own.userObject() instanceof SqlCommand ? own : own.parent();
        return (sql.subcommands().containsKey(name) ? "--database " : "") + name;
    }

    private CharSequence knownDatabasesHint() {
        try {
            List<String> names = ClusterDatabase.names(this);
            return names.isEmpty()
                    ? Advice.of("No SQL database exists yet. To create one: ", Step.of("sql", "--create NAME"))
                    : "Existing databases: " + String.join(", ", names);
        } catch (AgentException e) {
            return ""; // the node is unreachable
        }
    }

    private KeyVersions keys() throws IOException {
        if (backup != null) {
            if (stopped) {
                throw new AgentException(ErrorKind.USAGE, "--backup and --stopped cannot be used together");
            }
            return KeySources.ofBackup(this, backupSource, backup, prefix);
        }
        return stopped ? KeySources.ofDirectory(this, prefix, stale) : KeySources.ofNode(this, prefix);
    }

    private void runInteractive(Shell shell) throws IOException {
        out().println((kv ? "The keys are in the tables kv and history. " : "")
                + "'.help' lists commands, Ctrl-D exits.");
        out().flush();
        String chosen = chosen();
        String shown = chosen == null ? "kv" : chosen;
        try (TerminalPrompt prompt = TerminalPrompt.open(shell, shown, historyFile(System.getenv()))) {
            shell.runInteractive(prompt);
        }
    }

    /**
     * Returns the file that stores the SQL shell's command history, under {@code XDG_STATE_HOME} or else
     * {@code ~/.local/state}.
     */
    static Path historyFile(Map<String, String> environment) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        Path directory = state.isEmpty() ? Path.of(System.getProperty("user.home"), ".local", "state") : Path.of(state);
        return directory.resolve("node-agent").resolve("sql_history");
    }

    private ShellSettings settings() {
        Mode chosen = mode != null
                ? mode
                : switch (global.output) {
                    case JSON -> Mode.JSON;
                    case QUIET -> Mode.CSV;
                    case YAML ->
                        throw new AgentException(
                                ErrorKind.USAGE,
                                "sql does not support YAML output; use --mode table, csv, json or line");
                    default -> Mode.TABLE;
                };
        boolean headers = global.output != OutputForm.QUIET;
        return Terminal.isInteractive()
                ? ShellSettings.forTerminal(chosen, Terminal.hasSymbols()).withHeaders(headers)
                : ShellSettings.forPipe(chosen, headers).onTerminal(Terminal.isOutputTerminal());
    }
}
