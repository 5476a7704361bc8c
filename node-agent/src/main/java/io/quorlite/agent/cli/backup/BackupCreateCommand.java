package io.quorlite.agent.cli.backup;

import io.quorlite.agent.admin.operations.ManualBackup;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.NewFile;
import io.quorlite.agent.cli.common.NodePassphrase;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.admin.routes.ClusterCaRoute;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Location;
import io.quorlite.node.internal.data.restore.RestoreChanges;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code backup create}: fetches a backup from a running node, verifies it, and stores it in a file or in S3. */
@Command(name = "create")
final class BackupCreateCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final DateTimeFormatter FILE_NAME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "The destination: a new file, a directory, s3://BUCKET/PREFIX, or - for standard output"
                    + " (default: a new timestamped file in the current directory). An S3 URL that ends in .db, .zst or"
                    + " .enc names the object.")
    String file = "";

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "The backup format: quorlite, or etcd for a snapshot that 'etcdutl snapshot restore'"
                    + " accepts (default: ${DEFAULT-VALUE}). 'restore' accepts both.")
    BackupFormat format = BackupFormat.QUORLITE;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "Encrypt the backup with the passphrase in the first line of this file (default: the node's backup.passphraseFile).")
    @Nullable Path passphraseFile;

    @Option(names = "--no-encrypt", description = "Create a plain backup although the node has backup.passphraseFile.")
    boolean noEncrypt;

    @Option(
            names = "--without",
            paramLabel = "DATABASE",
            split = ",",
            description = "Exclude this SQL database, for example if it is corrupt and no other node has it. The"
                    + " backup records the exclusion.")
    List<String> without = new ArrayList<>();

    @Option(
            names = "--compress",
            description = "Compress the backup with zstd. Uploaded and encrypted backups are always compressed.")
    boolean compress;

    @Option(
            names = "--include-ca",
            description = "Include the cluster's CA with its private key, so that clients keep their certificates after"
                    + " a restore on new hosts. Needs a passphrase.")
    boolean includeCa;

    @Option(
            names = "--stale",
            description =
                    "Back up this node's local data even if the node has no quorum. The backup may then lack acknowledged writes.")
    boolean stale;

    @Mixin
    final S3Options s3 = new S3Options();

    @Override
    public ExitCode execute() throws Exception {
        checkOptions();
        String destination = S3Options.resolve(file);
        boolean toS3 = BackupTargets.isS3(destination);
        Passphrase given = passphraseFile == null ? null : BackupInputs.passphrase(passphraseFile);
        AdminClient node = AdminClients.open(this);
        Passphrase passphrase = given != null || noEncrypt ? given : passphraseOf(node);
        reject(
                includeCa && passphrase == null,
                "--include-ca needs --passphrase-file: only an encrypted backup can carry the CA's private key");
        // The setting entrusts the CA's key to the node's passphrase, and not to one from --passphrase-file.
        if (given == null && passphrase != null && BackupSettings.of(folder()).includeCa()) {
            includeCa = true;
        }
        Packing packing = new Packing(
                compress || (toS3 && format == BackupFormat.QUORLITE),
                passphrase,
                includeCa ? ClusterCaRoute.request(node, timeout(LIMIT)) : null);
        String name =
                format.prefix() + LocalDateTime.now(ZoneId.systemDefault()).format(FILE_NAME_FORMAT) + packing.suffix();
        try {
            if (file.equals("-")) {
                toStandardOutput(node, packing);
            } else if (toS3) {
                toS3(node, packing, name);
            } else {
                toFile(node, packing, name);
            }
            return ExitCode.OK;
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt("The new backup", e);
        } catch (AgentException e) {
            throw e.code().equals(BackupRoute.ENCRYPTION_REQUIRED) ? unreadablePassphrase("the node's file") : e;
        }
    }

    private void checkOptions() {
        boolean etcd = format != BackupFormat.QUORLITE;
        reject(
                etcd && !without.isEmpty(),
                "--without cannot be used with --format etcd: an etcd snapshot never contains SQL databases");
        reject(
                passphraseFile != null && (etcd || file.equals("-")),
                "--passphrase-file cannot be used with --format etcd or --file -: only a backup file in"
                        + " the quorlite format can be encrypted");
        reject(etcd && compress, "--compress cannot be used with --format etcd: etcdutl reads no compressed snapshot");
        reject(noEncrypt && passphraseFile != null, "--no-encrypt cannot be used with --passphrase-file");
    }

    /**
     * Returns the passphrase of the node's own backups, or null if it has none. Throws if this backup cannot use it.
     */
    private @Nullable Passphrase passphraseOf(AdminClient node) {
        String setting = NodePassphrase.setting(this, node);
        if (setting.isEmpty()) {
            return null;
        }
        if (format != BackupFormat.QUORLITE || file.equals("-")) {
            throw unencrypted("--format etcd and --file - cannot be encrypted", "Write a file in the quorlite format.");
        }
        Path path = folder().root().resolve(setting);
        if (global.endpoint != null || !Files.isReadable(path)) {
            throw unreadablePassphrase(global.endpoint != null ? "the node's file" : path.toString());
        }
        return BackupInputs.passphrase(path);
    }

    private static AgentException unreadablePassphrase(String file) {
        return unencrypted("this command cannot read " + file, "Name a file with the passphrase in --passphrase-file.");
    }

    private static AgentException unencrypted(String cause, String advice) {
        return new AgentException(
                ErrorKind.REFUSED_UNSAFE,
                BackupRoute.ENCRYPTION_REQUIRED,
                "Refused: the node has backup.passphraseFile, but " + cause + ".",
                advice + " For a plain backup, add --no-encrypt.");
    }

    private static void reject(boolean invalid, String message) {
        if (invalid) {
            throw new AgentException(ErrorKind.USAGE, message);
        }
    }

    private void toFile(AdminClient node, Packing packing, String name) throws IOException, InterruptedException {
        reject(
                file.endsWith("/") && !Files.isDirectory(Path.of(file)),
                "Directory " + file + " does not exist. Create it, or specify another path.");
        Path target = NewFile.at(Path.of(file), name);
        ProgressLines progress = new ProgressLines(this);
        String step = packing.passphrase() != null ? "encrypted" : compress ? "compressed" : "verified";
        report(node, progress, step, backup(node, packing, progress).toFile(target));
    }

    private void toS3(AdminClient node, Packing packing, String generatedName)
            throws IOException, InterruptedException {
        S3Location given = S3Options.location(file);
        boolean named = !given.key().isEmpty() && file.strip().matches(".*\\.(db|zst|enc)");
        String name = named ? given.name() : generatedName;
        ProgressLines progress = new ProgressLines(this);
        try (BackupCatalog catalog = BackupCommand.catalog(this, (named ? given.parent() : given).toString(), s3)) {
            report(node, progress, "uploaded", backup(node, packing, progress).upload(catalog, name));
        }
    }

    private void toStandardOutput(AdminClient node, Packing packing) throws IOException, InterruptedException {
        reject(
                Terminal.isInteractive(),
                "Cannot write a binary backup to a terminal. Redirect standard output with | or >.");
        ProgressLines progress = new ProgressLines(global.output, err());
        long bytes = backup(node, packing, progress).toStream(new FileOutputStream(FileDescriptor.out));
        progress.done("backup sent", Sizes.format(bytes));
        noteOmitted(node, progress);
    }

    private void report(AdminClient node, ProgressLines progress, String step, ManualBackup.Stored stored) {
        VerifiedFile verified = stored.verified();
        String location = stored.location();
        long bytes = stored.bytes();
        progress.done(
                "backup made",
                "backup created",
                BackupCommand.describe(verified) + (includeCa ? ", and the cluster's CA" : ""));
        progress.done(step, Sizes.format(bytes) + " in " + location);
        noteOmitted(node, progress);
        progress.result("Backup", BackupJson.Verified.of(location, verified, bytes, includeCa));
        if (global.output == OutputForm.QUIET) {
            out().println(location);
        }
    }

    private void noteOmitted(AdminClient node, ProgressLines progress) {
        if (format != BackupFormat.ETCD) {
            return;
        }
        List<DatabaseStatus> databases =
                node.nodeStatus(timeout(LIMIT)).resources().databases();
        if (databases != null) {
            progress.done(
                    "NOT included",
                    "SQL databases, which etcd's format cannot hold: "
                            + RestoreChanges.names(
                                    databases.stream().map(DatabaseStatus::name).toList()));
        }
    }

    private ManualBackup backup(AdminClient node, Packing packing, ProgressLines progress) {
        return new ManualBackup(
                node,
                without.isEmpty() ? format.route() : BackupRoute.without(without),
                packing,
                noEncrypt,
                stale,
                ScratchSpace.ofSqlite(System.getenv()).directory(),
                timeout(LIMIT),
                progress);
    }
}
