package io.quorlite.agent.cli.data;

import io.quorlite.agent.admin.operations.Downloads;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.NodePassphrase;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.sql.databases.ImportProgress;
import io.quorlite.agent.sql.databases.SqliteFile;
import io.quorlite.agent.sql.databases.Transfer;
import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.DateConversion;
import io.quorlite.jdbc.DateReport;
import io.quorlite.jdbc.internal.conversion.UndoCopy;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sql convert-dates}: the preview, the question and the result of a {@link DateConversion}, and its undo. */
@Command(name = "convert-dates")
final class ConvertDatesCommand extends AgentCommand {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(6);

    @Parameters(index = "0", paramLabel = "DATABASE", description = "The name of the SQL database.")
    String name = "";

    @Option(
            names = "--date-class",
            paramLabel = "CLASS",
            description = "The writer's date_class: integer, which was the default, real, text or iso.")
    @Nullable String dateClass;

    @Option(
            names = "--date-precision",
            paramLabel = "UNIT",
            description = "The writer's date_precision: milliseconds or seconds (default: milliseconds).")
    @Nullable String precision;

    @Option(
            names = "--date-string-format",
            paramLabel = "PATTERN",
            description = "The writer's date_string_format, if it had one.")
    @Nullable String pattern;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "The time zone of the JVM that wrote the dates, such as UTC or Asia/Tokyo.")
    @Nullable String zone;

    @Option(
            names = "--column",
            paramLabel = "TABLE.COLUMN=MEANING",
            description = "What a column holds: instant, local-datetime, date or time; keep leaves it unchanged. The"
                    + " preview says if a column needs an option, as in instant:utc-text. Repeatable.")
    List<String> columns = new ArrayList<>();

    @Option(names = "--dry-run", description = "Show the preview, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--undo-dir",
            paramLabel = "DIR",
            description = "Where the undo copy is saved (default: the current directory).")
    Path undoDirectory = Path.of("");

    @Option(
            names = "--undo",
            paramLabel = "FILE",
            description = "Replace the database with the undo copy that a conversion saved. Later writes are lost.")
    @Nullable Path undo;

    /** @param undoFile null if there is nothing to undo */
    record Converted(
            String database,
            boolean alreadyUtc,
            boolean ready,
            boolean committed,
            List<DateReport.DateColumn> columns,
            List<String> problems,
            @Nullable String undoFile) {}

    record Undone(String database, String file, boolean committed) {}

    @Override
    public ExitCode execute() throws IOException {
        ProgressLines lines = new ProgressLines(this);
        try {
            // NODE_AGENT_UNDO, set for another command, must not replace a database.
            if (undo != null && spec.commandLine().getParseResult().hasMatchedOption("--undo")) {
                undo(undo, lines);
            } else {
                convert(conversion(), lines);
            }
            return ExitCode.OK;
        } catch (SQLException e) {
            throw Condition.DATE_CLASS.sqlState().equals(e.getSQLState())
                    ? new AgentException(
                            ErrorKind.VERSION_SKEW, "NOT_FINALIZED", Advice.stored(String.valueOf(e.getMessage())), "")
                    : SqlErrors.of(e);
        } finally {
            lines.endLine();
        }
    }

    private DateConversion conversion() {
        if (dateClass == null || zone == null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "Specify how the dates were written: --date-class (integer, unless the application set date_class)"
                            + " and --zone (the time zone of the application's JVM).");
        }
        try {
            return new DateConversion(oldOptions(), ZoneId.of(zone), columns);
        } catch (DateTimeException e) {
            throw new AgentException(
                    ErrorKind.USAGE, "--zone: '" + zone + "' is not a time zone, such as UTC or Asia/Tokyo");
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private Map<String, String> oldOptions() {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("date_class", Objects.requireNonNull(dateClass));
        if (precision != null) {
            options.put("date_precision", precision);
        }
        if (pattern != null) {
            options.put("date_string_format", pattern);
        }
        return options;
    }

    private DataSource existingDatabase() throws SQLException {
        ClusterDatabase.open(this, name, false).close(); // its error lists the existing databases
        return ClusterDatabase.source(this, name, false);
    }

    private void convert(DateConversion conversion, ProgressLines lines) throws SQLException, IOException {
        DataSource database = existingDatabase();
        if (!dryRun) {
            DateConversion.requireFinalized(database);
        }
        DateReport report = conversion.preview(database);
        lines.say(report + "\n");
        boolean hasWork = !report.alreadyUtc() || report.changes() > 0;
        if (report.ready() && hasWork && !dryRun) {
            NodePassphrase.requireChosen(undoDirectory, this);
            Confirmation.ask(
                    this, "Convert " + values(report) + ", and record the form utc in the database " + name + "?");
            report = conversion.convert(database, undoDirectory, this::export);
            sayResult(report, lines);
        } else {
            lines.say(
                    report.alreadyUtc()
                            ? "The database already has the form utc. Nothing was changed."
                            : "Nothing was changed.");
            if (report.columns().stream().anyMatch(DateReport.DateColumn::undecided)) {
                sayNextCommand(report, lines);
            }
        }
        lines.lastStep(
                "DateConversion",
                new Converted(
                        name,
                        report.alreadyUtc(),
                        report.ready(),
                        report.committed(),
                        report.columns(),
                        report.problems(),
                        Objects.toString(report.undoFile(), null)));
        if (!report.ready() && !dryRun) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "UNDECIDED_DATES",
                    report.problems().isEmpty()
                            ? "Some columns may hold dates, and are neither converted nor kept. Name each with --column."
                            : "Some values or columns cannot be converted. The preview lists the problems.",
                    "");
        }
    }

    private void export(Path file) throws IOException {
        ProgressLines silent = new ProgressLines(OutputForm.QUIET, out()); // this runs on another thread
        String route = DatabaseRoutes.fileOf(name, false, NodePassphrase.isChosen(undoDirectory));
        Downloads.database(AdminClients.open(this), route, file, timeout(TRANSFER_TIMEOUT), silent);
    }

    private static String values(DateReport report) {
        return String.format(Locale.ROOT, "%,d %s", report.changes(), report.changes() == 1 ? "value" : "values");
    }

    private void sayResult(DateReport report, ProgressLines lines) {
        lines.done("converted", values(report) + "; the database " + name + " has the form utc");
        Path undoFile = report.undoFile();
        if (undoFile != null) {
            lines.say("To undo the conversion:  "
                    + suggest("sql convert-dates", name, "--undo", Step.quoted(undoFile.toString())));
            if (global.output == OutputForm.QUIET) {
                out().println(undoFile);
            }
        }
    }

    private void sayNextCommand(DateReport report, ProgressLines lines) {
        List<String> words = new ArrayList<>(List.of(name));
        oldOptions().forEach((option, value) -> words.add("--" + option.replace('_', '-') + " " + Step.quoted(value)));
        words.add("--zone " + Step.quoted(Objects.requireNonNull(zone)));
        report.columnsToConfirm().forEach(column -> words.add("\\\n    --column " + Step.quoted(column)));
        lines.say("To convert, replace any MEANING with one of those above, or with keep, and run:\n  "
                + suggest("sql convert-dates", words.toArray(String[]::new)));
    }

    private void undo(Path file, ProgressLines lines) throws SQLException {
        if (spec.commandLine().getParseResult().hasMatchedOption("--column")) {
            throw new AgentException(
                    ErrorKind.USAGE, "--column cannot be used with --undo, which replaces the whole database");
        }
        String expected = UndoCopy.fileName(name);
        if (!file.endsWith(expected)) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "OTHER_DATABASE",
                    "Refused: " + file + " is not named " + expected + ", so it may be the copy of another database.",
                    "Pass the file that the conversion of " + name + " printed. If you have renamed that file, name it "
                            + expected + " again.");
        }
        ScratchSpace scratch = ScratchSpace.ofSqlite(System.getenv());
        try (SqliteFile copy = SqliteFile.open(file, scratch.directory(), scratch::has);
                Transfer transfer = new Transfer(copy, existingDatabase(), new ImportProgress(lines))) {
            String content = file + " (" + DatabaseCommands.summary(transfer.contents()) + ")";
            if (dryRun) {
                lines.say("The undo REPLACES the database " + name + " with " + content + ".\nNothing was changed.");
            } else {
                Confirmation.ask(
                        this, "REPLACE the database " + name + " with " + content + ", and lose all later writes?");
                transfer.replace();
                lines.done("restored", "the database " + name + " from " + content);
            }
        }
        lines.lastStep("DateConversionUndo", new Undone(name, file.toString(), !dryRun));
    }
}
