package io.quorlite.agent.cli.data;

import io.quorlite.agent.admin.operations.Downloads;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.NewFile;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.sql.databases.ImportProgress;
import io.quorlite.agent.sql.databases.SqliteFile;
import io.quorlite.agent.sql.databases.Transfer;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sql} subcommands that list, drop, import and export SQL databases. */
public final class DatabaseCommands {
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final Duration TRANSFER = Duration.ofHours(6);

    private DatabaseCommands() {}

    /** @param tables the number of rows, by table */
    record Imported(String database, Map<String, Long> tables) {}

    record Exported(String database, String file) {}

    /** Returns a summary such as "2 tables, 300 rows", given the number of rows in each table. */
    public static String summary(Map<String, Long> tables) {
        long rows = tables.values().stream().mapToLong(Long::longValue).sum();
        return String.format(
                Locale.ROOT,
                "%d %s, %,d %s",
                tables.size(),
                tables.size() == 1 ? "table" : "tables",
                rows,
                rows == 1 ? "row" : "rows");
    }

    @Command(name = "list")
    static final class ListAll extends AgentCommand {
        @Override
        public ExitCode execute() {
            List<String> names = ClusterDatabase.names(this);
            if (global.output.isMachine()) {
                printResult("DatabaseList", new DatabaseRoutes.Names(names));
            } else {
                names.forEach(out()::println);
                if (global.output != OutputForm.QUIET) {
                    names.stream()
                            .filter(spec.parent().subcommands()::containsKey)
                            .forEach(this::sayHowToOpen);
                }
            }
            return ExitCode.OK;
        }

        /**
         * Prints how to open a database whose name is also an {@code sql} subcommand. A user who types {@code sql list}
         * may have meant to open a database called "list".
         */
        private void sayHowToOpen(String name) {
            err().println("To open the database " + name + ":  "
                    + suggest("sql", SqlCommand.openArguments(this, name)));
            err().flush();
        }
    }

    @Command(name = "drop")
    static final class Drop extends AgentCommand {
        @Parameters(index = "0", paramLabel = "DATABASE", description = "The name of the SQL database.")
        String name = "";

        @Override
        public ExitCode execute() {
            AdminClient node = AdminClients.open(this);
            if (!ClusterDatabase.names(this).contains(name)) {
                throw new AgentException(ErrorKind.USAGE, "NO_DATABASE", "Database " + name + " does not exist.", "");
            }
            Confirmation.ask(
                    this, "Delete database " + name + " and all its data, and revoke its tokens and permissions?");
            String left = node.call("DELETE", DatabaseRoutes.pathOf(name), null, timeout(CALL));
            if (global.output.isMachine()) {
                printResult("DatabaseList", Json.read(left, DatabaseRoutes.Names.class));
            } else if (global.output != OutputForm.QUIET) {
                out().println("Deleted database " + name + ".");
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "import")
    static final class Import extends AgentCommand {
        @Parameters(index = "0", paramLabel = "FILE", description = "The SQLite file.")
        @SuppressWarnings("NullAway.Init") // injected by picocli
        Path file;

        @Parameters(
                index = "1",
                paramLabel = "DATABASE",
                description = "The name of the target database, which must be new or empty.")
        String name = "";

        @Option(
                names = "--no-foreign-keys",
                description = "Accept rows that violate foreign keys, and turn their enforcement off in the database.")
        boolean noForeignKeys;

        @Override
        public ExitCode execute() throws IOException {
            ProgressLines lines = new ProgressLines(this);
            boolean begun = false;
            ScratchSpace scratch = ScratchSpace.ofSqlite(System.getenv());
            try (SqliteFile source = SqliteFile.open(file, scratch.directory(), scratch::has);
                    Transfer transfer =
                            new Transfer(source, ClusterDatabase.source(this, name, true), new ImportProgress(lines))) {
                Map<String, Long> tables = transfer.contents();
                lines.done("source", file + ", " + summary(tables) + ", " + Sizes.format(Files.size(file)));
                transfer.requireEmpty();
                if (noForeignKeys) {
                    source.turnForeignKeysOff();
                }
                begun = true;
                transfer.copy();
                lines.done("copied", summary(tables) + " to the database " + name);
                transfer.compare();
                lines.done("compared", summary(tables) + ": identical");
                if (noForeignKeys) {
                    lines.say("Foreign keys are off. To check and enforce them:  PRAGMA quorlite_foreign_keys = ON");
                }
                lines.say("To use it:  " + suggest("sql", SqlCommand.openArguments(this, name)));
                lines.result("DatabaseImport", new Imported(name, tables));
                return ExitCode.OK;
            } catch (AgentException e) {
                throw begun ? unfinished(e) : e;
            } finally {
                lines.endLine();
            }
        }

        /**
         * Returns the import's error with a hint on how to drop the partly imported database. That database is not
         * dropped automatically, because other clients may have written to it.
         */
        private AgentException unfinished(AgentException cause) {
            return new AgentException(
                    cause.kind(),
                    cause.code(),
                    Advice.of(cause),
                    Advice.of(
                            (cause.hint().isEmpty() ? "" : Advice.of(cause.hint(), "\n")),
                            "The database was kept, and may be empty or incomplete. To delete it:  ",
                            Step.of("sql drop", name)));
        }
    }

    @Command(name = "export")
    static final class Export extends AgentCommand {
        @Parameters(index = "0", paramLabel = "DATABASE", description = "The name of the SQL database.")
        String name = "";

        @Parameters(
                index = "1",
                paramLabel = "FILE",
                description = "The file to create, or a directory in which to create it.")
        @SuppressWarnings("NullAway.Init") // injected by picocli
        Path file;

        @Option(
                names = "--stale",
                description =
                        "Export this node's local replica, even if the node has no quorum or the replica is incomplete.")
        boolean stale;

        @Option(
                names = "--no-encrypt",
                description = "Export the plain file although the node has backup.passphraseFile.")
        boolean noEncrypt;

        @Override
        public ExitCode execute() throws IOException {
            Path target = NewFile.at(file, name + ".db");
            ProgressLines lines = new ProgressLines(this);
            try {
                Downloads.database(
                        AdminClients.open(this),
                        DatabaseRoutes.fileOf(name, stale, noEncrypt),
                        target,
                        timeout(TRANSFER),
                        lines);
            } catch (AgentException e) {
                throw e.code().equals(BackupRoute.ENCRYPTION_REQUIRED)
                        ? new AgentException(
                                e.kind(), e.code(), Advice.of(e), "To export a plain SQLite file, add --no-encrypt.")
                        : e;
            }
            lines.done("exported", Sizes.format(Files.size(target)) + " in " + target);
            lines.result("DatabaseExport", new Exported(name, target.toString()));
            if (global.output == OutputForm.QUIET) {
                out().println(target);
            }
            return ExitCode.OK;
        }
    }
}
