package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.cli.common.VersionsOption;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.backup.Backup;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.BackupCatalog.Entry;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.continuous.ContinuousSettings;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.data.backup.continuous.RestorableSpan;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code backup list}: lists the backups in a directory or an S3 prefix. */
@Command(name = "list")
final class BackupListCommand extends AgentCommand {
    @Parameters(
            paramLabel = "LOCATION",
            arity = "0..1",
            description = "A directory or s3://BUCKET/PREFIX (default: the current directory and the local node's"
                    + " backup.directory and backup.continuous.target).")
    @Nullable String location;

    @Mixin
    final S3Options s3 = new S3Options();

    @Mixin
    final VersionsOption versions = new VersionsOption();

    /** @param continuous null if there is no continuous backup */
    record Result(List<BackupJson.Listed> backups, @Nullable List<Span> continuous) {}

    record Span(
            String target,
            int timeline,
            String clusterId,
            boolean encrypted,
            String earliest,
            long firstRevision,
            String latest,
            long lastRevision,
            List<String> caveats) {
        static Span of(RestorableSpan span) {
            return new Span(
                    span.target(),
                    span.timeline(),
                    span.clusterId(),
                    span.encrypted(),
                    span.earliest().toString(),
                    span.firstRevision(),
                    span.latest().toString(),
                    span.lastRevision(),
                    span.caveats());
        }
    }

    @Override
    public ExitCode execute() throws Exception {
        List<Entry> entries = new ArrayList<>();
        List<String> searched = new ArrayList<>();
        List<RestorableSpan> spans = new ArrayList<>();
        List<Exception> failures = new ArrayList<>();
        for (String one : locations()) {
            // After runuser, the current directory often belongs to root. It must not hide the node's backups.
            Consumer<Exception> report = location == null && one.isEmpty() ? this::warn : failures::add;
            try (BackupCatalog catalog = BackupCommand.catalog(one, versions.of(one, () -> s3.settings(this)))) {
                entries.addAll(catalog.readableEntries(
                        problem -> report.accept(new AgentException(ErrorKind.INTERNAL_ERROR, problem))));
                spans.addAll(RestorableSpan.in(catalog.target()));
                searched.add(catalog.target().location(""));
            } catch (IOException | AgentException e) {
                report.accept(e);
            }
        }
        if (failures.isEmpty()) {
            show(entries, spans, searched);
            return entries.stream().anyMatch(entry -> entry.problem() != null && !entry.archived())
                    ? ExitCode.of(ErrorKind.CORRUPTION)
                    : ExitCode.OK;
        }
        // A person can use an incomplete list, but a program would take the list for a complete one.
        if (!global.output.isMachine() && !(entries.isEmpty() && spans.isEmpty())) {
            show(entries, spans, searched);
            out().flush();
        }
        failures.stream().skip(1).forEach(this::warn);
        throw failures.get(0);
    }

    private void warn(Exception failure) {
        err().println("The list may be incomplete: " + ErrorTranslator.describe(failure));
    }

    private List<String> locations() throws IOException {
        return location == null ? locationsOf(folder()) : List.of(location);
    }

    /**
     * Returns the locations of a node's scheduled and continuous backups. The current directory comes first, as an
     * empty string, unless it is one of those locations.
     */
    static List<String> locationsOf(DataFolder folder) throws IOException {
        BackupSettings scheduled = BackupSettings.of(folder);
        ContinuousSettings continuous = ContinuousSettings.of(SharedSettings.inEffect(folder), folder.root());
        Set<String> locations = new LinkedHashSet<>();
        // The default directory does not exist before the first scheduled backup.
        if (!scheduled.createsDirectory()
                || !Files.notExists(Path.of(scheduled.directory()), LinkOption.NOFOLLOW_LINKS)) {
            locations.add(scheduled.directory());
        }
        if (continuous != null) {
            locations.add(continuous.target());
        }
        for (String one : locations) {
            if (isCurrentDirectory(one)) {
                return List.copyOf(locations);
            }
        }
        return Stream.concat(Stream.of(""), locations.stream()).toList();
    }

    private static boolean isCurrentDirectory(String location) throws IOException {
        Path current = Path.of("").toAbsolutePath();
        return !BackupTargets.isS3(location)
                && Files.exists(current)
                && Files.exists(Path.of(location))
                && Files.isSameFile(Path.of(location), current);
    }

    private void show(List<Entry> entries, List<RestorableSpan> spans, List<String> searched) {
        if (global.output.isMachine()) {
            Result result = new Result(
                    entries.stream().map(BackupListCommand::listed).toList(),
                    spans.isEmpty() ? null : spans.stream().map(Span::of).toList());
            printResult("Backups", result);
        } else if (global.output == OutputForm.QUIET) {
            entries.forEach(entry -> out().println(entry.location()));
        } else if (entries.isEmpty() && spans.isEmpty()) {
            out().println(
                            searched.isEmpty()
                                    ? "found no backups"
                                    : "there are no backups in " + String.join(" or ", searched));
        } else {
            TextTable table = new TextTable("CREATED", "REVISION", "SIZE", "CLUSTER", "FILE");
            entries.forEach(entry -> addRow(table, entry));
            out().print(entries.isEmpty() ? "" : table.unwrapped());
            boolean numbered = spans.stream().anyMatch(span -> span.timeline() > 1);
            spans.forEach(span -> out().println(describe(span, numbered)));
        }
    }

    private static String describe(RestorableSpan span, boolean numbered) {
        return "continuous backup"
                + (span.clusterId().isEmpty() ? "" : " of cluster " + LeafIdentity.shortId(span.clusterId()))
                + (numbered ? ", timeline " + span.timeline() : "")
                + (span.encrypted() ? ", encrypted" : "") + ": from "
                + RecoveryTime.format(span.earliest()) + " (revision " + span.firstRevision() + ") to "
                + RecoveryTime.format(span.latest()) + " (revision " + span.lastRevision() + ")"
                + span.caveats().stream().map(text -> "\n  " + text).collect(Collectors.joining());
    }

    private void addRow(TextTable table, Entry entry) {
        String name = location == null ? entry.location() : entry.object().name();
        String size = Sizes.format(entry.object().bytes());
        Backup backup = entry.backup();
        if (backup == null) {
            String note = entry.problem() == null
                    ? "  uncompressed; 'verify' shows its content"
                    : " cannot be used: " + entry.problem();
            table.row("-", "-", size, "-", name + note);
            return;
        }
        table.row(
                RecoveryTime.format(backup.created()),
                Long.toString(backup.revision()),
                size,
                LeafIdentity.shortId(LeafIdentity.hex(backup.clusterId())),
                name + (entry.encrypted() ? "  encrypted" : "") + (includesCa(entry) ? ", with the CA" : ""));
    }

    private static BackupJson.Listed listed(Entry entry) {
        if (entry.problem() != null) {
            return new BackupJson.Unusable(entry.location(), entry.problem());
        }
        return new BackupJson.Usable(
                entry.location(),
                entry.backup() == null ? null : BackupJson.Quorlite.of(entry.backup()),
                entry.encrypted(),
                entry.object().bytes(),
                includesCa(entry));
    }

    private static boolean includesCa(Entry entry) {
        return entry.header() != null && entry.header().hasClusterCa();
    }
}
