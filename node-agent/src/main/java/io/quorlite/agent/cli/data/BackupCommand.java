package io.quorlite.agent.cli.data;

import io.quorlite.agent.admin.api.NodeStatus;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.BackupRoute;
import io.quorlite.agent.backup.BackupSettings;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.common.NewFile;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.StatusTable;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ErrorTranslator;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EncryptedBackup;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup}: creates, verifies, lists, prunes and schedules single-file backups of the cluster's data. */
@Command(
        name = "backup",
        description = "Creates, verifies, lists, prunes and schedules single-file backups of the cluster's data.",
        subcommands = {
            BackupCommand.Create.class,
            BackupCommand.Verify.class,
            BackupCommand.Listing.class,
            BackupPruneCommand.class,
            BackupScheduleCommand.class
        })
public final class BackupCommand extends GroupCommand {
    private static final DateTimeFormatter FILE_NAME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);
    private static final DateTimeFormatter DISPLAY_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT);

    private static final int DATABASES_NAMED = 3;

    @Command(
            name = "create",
            description = {
                "Creates an online backup from a running node: all keys with their history, leases, and"
                        + " SQL databases. The backup is a SQLite database. It gets its final name only after it is"
                        + " complete and verified.",
                "The backup omits the cluster's certificates, private keys and join tokens. It contains"
                        + " client data as it was stored, including any secrets, so protect the file accordingly."
            })
    static final class Create extends AgentCommand {
        private static final Duration LIMIT = Duration.ofHours(1);
        private static final int BUFFER_BYTES = 1 << 16;

        @Option(
                names = {"-f", "--file"},
                paramLabel = "FILE",
                description = "The destination: a new file, a directory, or - for standard output (default: a new"
                        + " timestamped file in the current directory).")
        @Nullable String file;

        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description = "The backup format: quorlite, or etcd for a snapshot that 'etcdutl snapshot restore'"
                        + " accepts (default: ${DEFAULT-VALUE}). 'restore' accepts both.")
        BackupFormat format = BackupFormat.QUORLITE;

        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Encrypt the backup with the passphrase in the first line of this file.")
        @Nullable Path passphraseFile;

        @Option(
                names = "--without",
                paramLabel = "DATABASE",
                split = ",",
                description = "Exclude this SQL database, for example if it is corrupt and no other node has it. The"
                        + " backup records the exclusion.")
        List<String> without = new ArrayList<>();

        @Override
        public ExitCode execute() throws Exception {
            if (!without.isEmpty() && format != BackupFormat.QUORLITE) {
                throw new AgentException(
                        ExitCode.USAGE,
                        "--without cannot be used with --format etcd: an etcd snapshot never contains SQL databases");
            }
            if (passphraseFile != null && (format != BackupFormat.QUORLITE || "-".equals(file))) {
                throw new AgentException(
                        ExitCode.USAGE,
                        "--passphrase-file cannot be used with --format etcd or --file -: only a backup file in"
                                + " the quorlite format can be encrypted");
            }
            Passphrase passphrase = passphraseFile == null ? null : passphrase(passphraseFile);
            AdminClient node = AdminClients.open(this);
            try {
                if ("-".equals(file)) {
                    toStandardOutput(node);
                } else {
                    toFile(node, target(), passphrase);
                }
                return ExitCode.OK;
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        private Path target() {
            String name = format.prefix()
                    + LocalDateTime.now(ZoneId.systemDefault()).format(FILE_NAME_FORMAT)
                    + (passphraseFile == null ? ".db" : ".db.enc");
            return NewFile.at(Path.of(file == null ? "" : file), name);
        }

        private void toFile(AdminClient node, Path target, @Nullable Passphrase passphrase) throws IOException {
            ProgressLines progress = new ProgressLines(this);
            Path unfinished = BackupFiles.temporaryPath(
                    passphrase == null ? target : target.resolveSibling(target.getFileName() + ".plain"));
            BackupFiles.createPrivate(unfinished);
            unfinished.toFile().deleteOnExit(); // removes the partial backup if the command is interrupted
            try {
                try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
                    download(node, out, progress);
                    out.getFD().sync();
                }
                progress.inProgress("verify", "verifying " + Sizes.format(Files.size(unfinished)), 0, 0);
                VerifiedFile verified = VerifiedFile.of(unfinished);
                if (passphrase == null) {
                    DurableFile.rename(unfinished, target);
                } else {
                    progress.inProgress("encrypt", "encrypting " + Sizes.format(verified.bytes()), 0, 0);
                    EncryptedBackup.encrypt(unfinished, target, passphrase, Throttle.none());
                }
                progress.done("backup made", "backup created", verified.content());
                progress.done(
                        passphrase == null ? "verified" : "encrypted",
                        Sizes.format(verified.bytes()) + " in " + target);
                noteOmitted(node, progress);
                progress.result("Backup", verified.fields(target));
                if (global.output == OutputForm.QUIET) {
                    out().println(target);
                }
            } finally {
                Files.deleteIfExists(unfinished);
            }
        }

        private void toStandardOutput(AdminClient node) {
            if (Terminal.isInteractive()) {
                throw new AgentException(
                        ExitCode.USAGE,
                        "Cannot write a binary backup to a terminal. Redirect standard output with | or >.");
            }
            ProgressLines progress = new ProgressLines(global.output, err());
            long bytes = download(node, new FileOutputStream(FileDescriptor.out), progress);
            progress.done("backup sent", Sizes.format(bytes));
            noteOmitted(node, progress);
        }

        private void noteOmitted(AdminClient node, ProgressLines progress) {
            if (format != BackupFormat.ETCD) {
                return;
            }
            List<DatabaseStatus> databases =
                    node.get("/v1/node", NodeStatus.class, timeout(LIMIT)).databases();
            if (databases != null) {
                progress.done(
                        "NOT included",
                        "SQL databases, which etcd's format cannot hold: "
                                + RestoreChanges.names(databases.stream()
                                        .map(DatabaseStatus::name)
                                        .toList()));
            }
        }

        private long download(AdminClient node, OutputStream out, ProgressLines progress) {
            progress.inProgress("copy", "the node is creating the backup", 0, 0);
            long[] received = {0};
            node.download(
                    "POST",
                    without.isEmpty() ? format.route() : BackupRoute.without(without),
                    (body, length) -> {
                        receive(body, length, out, progress);
                        received[0] = length;
                    },
                    timeout(LIMIT));
            return received[0];
        }

        private static void receive(InputStream body, long length, OutputStream out, ProgressLines progress)
                throws IOException {
            byte[] buffer = new byte[BUFFER_BYTES];
            long received = 0;
            while (received < length) {
                int read = body.read(buffer, 0, (int) Math.min(buffer.length, length - received));
                if (read < 0) {
                    throw new EOFException("the backup download ended prematurely after " + Sizes.format(received));
                }
                write(out, buffer, read);
                received += read;
                progress.inProgress(
                        "receive",
                        "receiving " + Sizes.format(received) + " / " + Sizes.format(length),
                        received,
                        length);
            }
        }

        private static void write(OutputStream out, byte[] buffer, int length) {
            try {
                out.write(buffer, 0, length);
            } catch (IOException e) {
                // unchecked, so that AdminClient does not report a local write error as a failure of the node
                throw new UncheckedIOException(e);
            }
        }
    }

    @Command(name = "verify", description = "Verifies the checksum and every record of a backup or an etcd snapshot.")
    static final class Verify extends AgentCommand {
        @Parameters(paramLabel = "FILE", description = "The backup file.")
        @SuppressWarnings("NullAway.Init") // injected by picocli
        Path file;

        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Decrypt the backup with the passphrase in the first line of this file.")
        @Nullable Path passphraseFile;

        @Override
        public ExitCode execute() throws Exception {
            VerifiedFile verified;
            try (DecryptedFile decrypted = DecryptedFile.of(file, passphraseFile)) {
                verified = VerifiedFile.of(decrypted.file());
            }
            if (global.output.isMachine()) {
                Output.machine(out(), global.output, "Backup", verified.fields(file));
            } else {
                ProgressLines lines = new ProgressLines(this);
                lines.done("verified", Sizes.format(verified.bytes()) + ", sha256 " + verified.sha256());
                lines.done("contains", verified.content());
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the backups in a directory and detects truncated files. Use 'verify' for a full check.")
    static final class Listing extends AgentCommand {
        @Parameters(
                paramLabel = "DIR",
                arity = "0..1",
                description = "The directory (default: the current directory and the local node's directory for"
                        + " scheduled backups).")
        @Nullable Path directory;

        @Override
        public ExitCode execute() throws Exception {
            TextTable table = new TextTable("CREATED (UTC)", "REVISION", "SIZE", "CLUSTER", "FILE");
            List<Map<String, Object>> backups = new ArrayList<>();
            boolean allIntact = true;
            List<Path> directories = directories();
            List<Path> files = new ArrayList<>();
            for (Path searched : directories) {
                files.addAll(candidates(searched));
            }
            for (Path file : files) {
                String size = Sizes.format(Files.size(file));
                try {
                    Backup backup = BackupFiles.read(file);
                    boolean encrypted = EncryptedBackup.isEncryptedBackup(file);
                    Map<String, Object> fields = fields(file, backup);
                    fields.put("encrypted", encrypted);
                    backups.add(fields);
                    table.row(
                            created(backup),
                            Long.toString(backup.revision()),
                            size,
                            StatusTable.shortId(hex(backup.clusterId())),
                            name(file) + (encrypted ? "  encrypted" : ""));
                } catch (DamagedBackupException e) {
                    allIntact = false;
                    backups.add(Map.of("file", file.toString(), "problem", String.valueOf(e.getMessage())));
                    table.row("-", "-", size, "-", name(file) + " cannot be used: " + e.getMessage());
                }
            }
            if (global.output.isMachine()) {
                Output.machine(out(), global.output, "Backups", Map.of("backups", backups));
            } else if (global.output == OutputForm.QUIET) {
                backups.forEach(backup -> out().println(backup.get("file")));
            } else {
                out().print(backups.isEmpty() ? "there are no backups in " + named(directories) + "\n" : table);
            }
            return allIntact ? ExitCode.OK : ExitCode.CORRUPTION;
        }

        private List<Path> directories() throws IOException {
            if (directory != null) {
                return List.of(directory);
            }
            Path here = Path.of("");
            Path scheduled = BackupSettings.of(folder()).directory();
            boolean isSeparateDirectory = Files.isDirectory(scheduled)
                    && Files.isReadable(scheduled)
                    && !Files.isSameFile(scheduled, here.toAbsolutePath());
            return isSeparateDirectory ? List.of(here, scheduled) : List.of(here);
        }

        private static String named(List<Path> directories) {
            return directories.stream()
                    .map(one -> one.toAbsolutePath().toString())
                    .collect(Collectors.joining(" or "));
        }

        /**
         * Returns the text for the FILE column of {@code backup list}: only the file name if the user gave a directory,
         * otherwise the path.
         */
        private String name(Path file) {
            return directory == null ? file.toString() : String.valueOf(file.getFileName());
        }
    }

    /** Returns the files in a directory that look like backups, sorted by name. */
    static List<Path> candidates(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new AgentException(ExitCode.USAGE, "NO_DIRECTORY", "Directory " + directory + " does not exist.", "");
        }
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                if (Files.isRegularFile(file) && BackupFiles.looksLikeBackup(file)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    static void requireFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new AgentException(
                    ExitCode.USAGE, "NO_FILE", "File " + file + " does not exist or is not a regular file.", "");
        }
    }

    /**
     * Reads a passphrase from the first line of a file.
     *
     * @param file a regular file or a pipe
     */
    static Passphrase passphrase(Path file) {
        try {
            return Passphrase.in(file);
        } catch (NoSuchFileException e) {
            throw new AgentException(ExitCode.USAGE, "NO_FILE", "File " + file + " does not exist.", "");
        } catch (IOException e) {
            throw new AgentException(ExitCode.USAGE, "--passphrase-file: " + ErrorTranslator.describe(e));
        }
    }

    static AgentException corrupt(Path file, DamagedBackupException corruption) {
        return new AgentException(
                ExitCode.CORRUPTION, "DAMAGED_BACKUP", file + " cannot be used: " + corruption.getMessage() + ".", "");
    }

    static String describe(Backup backup) {
        if (backup.isFromEtcd()) {
            return describeForEtcd(backup.revision());
        }
        return "revision " + backup.revision() + " of cluster " + StatusTable.shortId(hex(backup.clusterId()))
                + ", created on " + backup.member() + " at " + created(backup) + " UTC"
                + databases(", with ", backup.databases()) + databases(", WITHOUT ", backup.leftOut());
    }

    /**
     * Returns a phrase that names the SQL databases of a backup, or gives their number if there are many. The phrase
     * starts with {@code prefix}, and is empty if there are no databases.
     */
    private static String databases(String prefix, List<String> names) {
        if (names.isEmpty()) {
            return "";
        }
        return names.size() > DATABASES_NAMED
                ? prefix + names.size() + " SQL databases"
                : prefix + "the SQL database" + (names.size() == 1 ? " " : "s ") + String.join(", ", names);
    }

    static String describeForEtcd(long revision) {
        return "revision " + revision + ", in etcd's format";
    }

    private static String created(Backup backup) {
        return backup.created().atOffset(ZoneOffset.UTC).format(DISPLAY_FORMAT);
    }

    private static String hex(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }

    static Map<String, Object> fields(Path file, Backup backup) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", file.toString());
        fields.put("format", BackupFormat.QUORLITE.lowerCaseName());
        fields.put("clusterId", hex(backup.clusterId()));
        fields.put("clusterName", backup.clusterName());
        fields.put("member", backup.member());
        fields.put("revision", Long.toString(backup.revision()));
        fields.put("compactRevision", Long.toString(backup.compactRevision()));
        fields.put("hash", Integer.toUnsignedString(backup.hash()));
        fields.put("version", backup.version());
        fields.put("created", backup.created().toString());
        fields.put("databases", backup.databases());
        if (!backup.leftOut().isEmpty()) {
            fields.put("databasesLeftOut", backup.leftOut());
        }
        return fields;
    }
}
