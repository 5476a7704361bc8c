package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.cli.common.SourceProgress;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.backup.BackupCatalog;
import io.quorlite.agent.data.backup.BackupCatalog.Entry;
import io.quorlite.agent.data.backup.BackupInputs;
import io.quorlite.agent.data.backup.BackupSettings;
import io.quorlite.agent.data.backup.Retention;
import io.quorlite.agent.data.backup.Retention.Stored;
import io.quorlite.agent.data.backup.ScheduledFiles;
import io.quorlite.agent.data.backup.format.PackedBackup;
import io.quorlite.agent.data.backup.targets.BackupTarget;
import io.quorlite.agent.data.restore.DownloadedBackup;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ErrorTranslator;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup prune}: deletes old backups. */
@Command(name = "prune")
final class BackupPruneCommand extends AgentCommand {
    @Parameters(
            paramLabel = "LOCATION",
            arity = "0..1",
            description = "A directory or s3://BUCKET/PREFIX (default: the local node's backup.directory).")
    @Nullable String location;

    @Option(names = "--keep", required = true, paramLabel = "N", description = "The number of backups to keep.")
    int keep;

    @Option(
            names = "--all",
            description = "Also prune manual backups. --keep applies to each cluster's backups separately.")
    boolean all;

    @Option(names = "--dry-run", description = "List the backups that would be deleted, and delete nothing.")
    boolean dryRun;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "The passphrase with which to verify encrypted backups (default: this node's backup.passphraseFile).")
    @Nullable Path passphraseFile;

    @Option(names = "--trust-encrypted", description = "Count encrypted backups as intact without verifying them.")
    boolean trustEncrypted;

    @Mixin
    final S3Options s3 = new S3Options();

    private @Nullable Passphrase passphrase;

    record Result(long bytes, boolean dryRun, List<String> files) {}

    @Override
    public ExitCode execute() throws Exception {
        if (keep < 1) {
            throw new AgentException(ExitCode.USAGE, "--keep: must be at least 1, not " + keep);
        }
        List<Entry> surplus = new ArrayList<>();
        int stored = 0;
        BackupSettings node = location == null ? BackupSettings.of(folder()) : null;
        // the default directory does not exist before the first scheduled backup
        if (node == null || !node.createsDirectory() || Files.isDirectory(Path.of(node.directory()))) {
            try (BackupCatalog catalog = BackupCommand.catalog(
                    this, node == null ? Objects.requireNonNull(location) : node.directory(), s3)) {
                stored = prune(catalog, surplus);
            }
        }
        long bytes = surplus.stream().mapToLong(entry -> entry.object().bytes()).sum();
        List<String> files = surplus.stream().map(Entry::location).toList();
        if (global.output.isMachine()) {
            Output.machine(out(), global.output, "BackupPruning", new Result(bytes, dryRun, files));
        } else {
            files.forEach(file -> out().println(file));
            if (global.output != OutputForm.QUIET) {
                out().println((dryRun ? "would delete " : "deleted ") + files.size() + " of " + stored
                        + (stored == 1 ? " backup, " : " backups, ") + Sizes.format(bytes));
            }
        }
        return ExitCode.OK;
    }

    /** Deletes the old backups, and adds them to {@code surplus}. Returns the number of backups that counted. */
    private int prune(BackupCatalog catalog, List<Entry> surplus) throws IOException {
        Map<String, Entry> entries = new HashMap<>();
        Map<Long, List<Stored>> clusters = new TreeMap<>();
        for (Entry entry : catalog.entries(name -> true)) {
            if (entry.backup() == null) {
                skip(
                        entry,
                        Objects.requireNonNullElse(entry.problem(), "an uncompressed backup in S3 is never pruned"));
                continue;
            }
            Stored one = new Stored(entry.object().name(), entry.backup());
            if (all || ScheduledFiles.isScheduledBackup(one)) {
                entries.put(one.name(), entry);
                clusters.computeIfAbsent(one.backup().clusterId(), id -> new ArrayList<>())
                        .add(one);
            }
        }
        for (List<Stored> cluster : clusters.values()) {
            List<Entry> newestFirst = Retention.newestFirst(cluster).stream()
                    .map(one -> Objects.requireNonNull(entries.get(one.name())))
                    .toList();
            surplus.addAll(surplus(catalog, newestFirst));
        }
        if (!dryRun) {
            catalog.target()
                    .delete(surplus.stream().map(entry -> entry.object().name()).toList());
            discardAbandonedUploads(catalog.target());
        }
        return entries.size();
    }

    private void discardAbandonedUploads(BackupTarget target) {
        Instant before = Instant.now().minus(ScheduledFiles.UPLOAD_AGE_MAX);
        try {
            for (String prefix :
                    List.of(ScheduledFiles.PREFIX, BackupFormat.QUORLITE.prefix(), BackupFormat.ETCD.prefix())) {
                target.discardUnfinished(prefix, before);
            }
        } catch (IOException e) {
            err().println("skipped unfinished uploads: " + ErrorTranslator.describe(e));
        }
    }

    /**
     * Returns the backups of one cluster that can be deleted: those older than its newest {@link #keep} intact backups.
     */
    private List<Entry> surplus(BackupCatalog catalog, List<Entry> newestFirst) throws IOException {
        List<Entry> rest = newestFirst;
        int missing = keep;
        while (missing > 0 && rest.size() > missing) {
            missing -= isIntact(catalog, rest.get(0)) ? 1 : 0;
            rest = rest.subList(1, rest.size());
        }
        return missing == 0 ? rest : List.of();
    }

    private boolean isIntact(BackupCatalog catalog, Entry entry) throws IOException {
        if (entry.encrypted() && trustEncrypted) {
            return true;
        }
        Passphrase key = entry.encrypted() ? passphrase(entry.location()) : null;
        Path file = catalog.file(entry.object().name());
        try {
            if (file != null) {
                PackedBackup.check(file, key, Throttle.none());
            } else {
                try (DownloadedBackup copy =
                        DownloadedBackup.of(catalog.target(), entry.object(), new SourceProgress(this))) {
                    PackedBackup.check(copy.file(), key, Throttle.none());
                }
            }
            return true;
        } catch (DamagedBackupException e) {
            skip(entry, e.getMessage());
        } catch (WrongPassphraseException e) {
            skip(entry, "it was encrypted with a different passphrase");
        }
        return false;
    }

    private void skip(Entry entry, @Nullable String reason) {
        err().println("skipped " + entry.location() + ": " + reason);
    }

    private Passphrase passphrase(String backup) {
        if (passphrase == null) {
            Path file = passphraseFile != null
                    ? passphraseFile
                    : BackupSettings.of(folder()).passphraseFile();
            if (file == null) {
                throw new AgentException(
                        ExitCode.USAGE,
                        "ENCRYPTED",
                        backup + " is encrypted and cannot be verified, so nothing was deleted.",
                        "Add --passphrase-file FILE, or --trust-encrypted to delete older backups anyway.");
            }
            passphrase = BackupInputs.passphrase(file);
        }
        return passphrase;
    }
}
