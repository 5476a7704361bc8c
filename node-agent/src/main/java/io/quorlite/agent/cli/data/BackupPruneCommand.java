package io.quorlite.agent.cli.data;

import io.quorlite.agent.backup.BackupSettings;
import io.quorlite.agent.backup.Retention;
import io.quorlite.agent.backup.Retention.Stored;
import io.quorlite.agent.backup.ScheduledFiles;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EncryptedBackup;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup prune}: deletes old backups. */
@Command(
        name = "prune",
        description = {
            "Deletes old scheduled backups and keeps the newest ones.",
            "Every backup that is kept is verified first. A corrupt backup does not count towards"
                    + " --keep and is not deleted. Other files are not touched."
        })
final class BackupPruneCommand extends AgentCommand {
    @Parameters(
            paramLabel = "DIR",
            arity = "0..1",
            description = "The directory (default: the local node's directory for scheduled backups).")
    @Nullable Path directory;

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

    private @Nullable Passphrase passphrase;

    @Override
    public ExitCode execute() throws Exception {
        if (keep < 1) {
            throw new AgentException(ExitCode.USAGE, "--keep: must be at least 1, not " + keep);
        }
        List<Stored> surplus = new ArrayList<>();
        int stored = 0;
        for (List<Stored> cluster : byCluster().values()) {
            stored += cluster.size();
            surplus.addAll(surplus(cluster));
        }
        long bytes = 0;
        List<String> files = new ArrayList<>();
        for (Stored one : surplus) {
            bytes += Files.size(one.file());
            files.add(one.file().toString());
            if (!dryRun) {
                Files.delete(one.file());
            }
        }
        if (global.output.isMachine()) {
            Map<String, Object> result = new TreeMap<>();
            result.put("dryRun", dryRun);
            result.put("files", files);
            result.put("bytes", bytes);
            Output.machine(out(), global.output, "BackupPruning", result);
        } else {
            files.forEach(file -> out().println(file));
            if (global.output != OutputForm.QUIET) {
                out().println((dryRun ? "would delete " : "deleted ") + files.size() + " of " + stored
                        + (stored == 1 ? " backup, " : " backups, ") + Sizes.format(bytes));
            }
        }
        return ExitCode.OK;
    }

    private Map<Long, List<Stored>> byCluster() throws IOException {
        List<Stored> stored = new ArrayList<>();
        for (Path file : candidates()) {
            try {
                Stored one = new Stored(file, BackupFiles.read(file));
                if (all || ScheduledFiles.isScheduledBackup(one)) {
                    stored.add(one);
                }
            } catch (DamagedBackupException e) {
                err().println("skipped " + file + ": " + e.getMessage());
            }
        }
        return stored.stream()
                .collect(Collectors.groupingBy(one -> one.backup().clusterId(), TreeMap::new, Collectors.toList()));
    }

    private List<Path> candidates() throws IOException {
        if (directory != null) {
            return BackupCommand.candidates(directory);
        }
        Path scheduled = BackupSettings.of(folder()).directory();
        return Files.isDirectory(scheduled)
                ? BackupCommand.candidates(scheduled)
                : List.of(); // the directory does not exist before the first scheduled backup
    }

    /**
     * Returns the backups of one cluster that can be deleted: those older than its newest {@link #keep} intact backups.
     */
    private List<Stored> surplus(List<Stored> cluster) throws IOException {
        List<Stored> rest = Retention.newestFirst(cluster);
        int missing = keep;
        while (missing > 0 && rest.size() > missing) {
            missing -= isIntact(rest.get(0).file()) ? 1 : 0;
            rest = rest.subList(1, rest.size());
        }
        return missing == 0 ? rest : List.of();
    }

    private boolean isIntact(Path file) throws IOException {
        try {
            if (!EncryptedBackup.isEncryptedBackup(file)) {
                var unused = BackupFiles.verify(file);
            } else if (!trustEncrypted) {
                EncryptedBackup.check(file, passphrase(file), Throttle.none());
            }
            return true;
        } catch (DamagedBackupException e) {
            err().println("skipped " + file + ": " + e.getMessage());
        } catch (WrongPassphraseException e) {
            err().println("skipped " + file + ": it was encrypted with a different passphrase");
        }
        return false;
    }

    private Passphrase passphrase(Path backup) {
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
            passphrase = BackupCommand.passphrase(file);
        }
        return passphrase;
    }
}
