package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.cli.common.SourceProgress;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.backup.BackupPruning;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.BackupCatalog.Entry;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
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

    @Option(
            names = "--force",
            description =
                    "Also delete old backups that do not record their ancestry, such as those of an older release.")
    boolean force;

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
            throw new AgentException(ErrorKind.USAGE, "--keep: must be at least 1, not " + keep);
        }
        List<Entry> surplus = List.of();
        int stored = 0;
        BackupSettings node = location == null ? BackupSettings.of(folder()) : null;
        // the default directory does not exist before the first scheduled backup
        if (node == null || !node.createsDirectory() || Files.isDirectory(Path.of(node.directory()))) {
            try (BackupCatalog catalog = BackupCommand.catalog(
                    this, node == null ? Objects.requireNonNull(location) : node.directory(), s3)) {
                BackupPruning.Outcome outcome = new BackupPruning(
                                catalog,
                                keep,
                                trustEncrypted ? null : this::passphrase,
                                new SourceProgress(this),
                                what -> err().println("skipped " + what))
                        .prune(all, force, dryRun);
                stored = outcome.counted();
                surplus = outcome.surplus();
            }
        }
        long bytes = surplus.stream().mapToLong(entry -> entry.object().bytes()).sum();
        List<String> files = surplus.stream().map(Entry::location).toList();
        if (global.output.isMachine()) {
            printResult("BackupPruning", new Result(bytes, dryRun, files));
        } else {
            files.forEach(file -> out().println(file));
            if (global.output != OutputForm.QUIET) {
                out().println((dryRun ? "would delete " : "deleted ") + files.size() + " of " + stored
                        + (stored == 1 ? " backup, " : " backups, ") + Sizes.format(bytes));
            }
        }
        return ExitCode.OK;
    }

    private Passphrase passphrase(String backup) {
        if (passphrase == null) {
            Path file = passphraseFile != null
                    ? passphraseFile
                    : BackupSettings.of(folder()).passphraseFile();
            if (file == null) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "ENCRYPTED",
                        backup + " is encrypted and cannot be verified, so nothing was deleted.",
                        "Add --passphrase-file FILE, or --trust-encrypted to delete older backups anyway.");
            }
            passphrase = BackupInputs.passphrase(file);
        }
        return passphrase;
    }
}
