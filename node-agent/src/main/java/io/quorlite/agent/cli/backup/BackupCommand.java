package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.BackupSource;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.backup.Backup;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code backup}: creates, verifies, lists, prunes and schedules single-file backups of the cluster's data. */
@Command(
        name = "backup",
        subcommands = {
            BackupCreateCommand.class,
            BackupCommand.Verify.class,
            BackupDrillCommand.class,
            BackupListCommand.class,
            BackupPruneCommand.class,
            BackupScheduleCommand.class
        })
public final class BackupCommand extends GroupCommand {
    private static final int DATABASES_NAMED = 3;

    @Command(name = "verify")
    static final class Verify extends AgentCommand {
        @Parameters(paramLabel = "SOURCE", description = "The backup: a file or an s3:// URL.")
        @SuppressWarnings("NullAway.Init") // injected by picocli
        String file;

        @Mixin
        final BackupSource source = new BackupSource();

        @Override
        public ExitCode execute() throws Exception {
            VerifiedFile verified;
            boolean hasCa;
            try (DecryptedFile decrypted = source.open(this, file)) {
                verified = VerifiedFile.of(decrypted.file(), file);
                hasCa = decrypted.clusterCa() != null;
            }
            if (global.output.isMachine()) {
                printResult("Backup", BackupJson.Verified.of(file, verified, null, hasCa));
            } else {
                ProgressLines lines = new ProgressLines(this);
                lines.done("verified", Sizes.format(verified.bytes()) + ", sha256 " + verified.sha256());
                lines.done("contains", describe(verified) + (hasCa ? ", and the cluster's CA" : ""));
            }
            return ExitCode.OK;
        }
    }

    /**
     * Opens the backups at a location that the user named.
     *
     * @throws AgentException if the URL is invalid or the directory does not exist
     */
    static BackupCatalog catalog(AgentCommand command, String location, S3Options s3) {
        return catalog(location, () -> s3.settings(command));
    }

    static BackupCatalog catalog(String location, Supplier<S3Settings> s3) {
        String resolved = S3Options.resolve(location);
        if (BackupTargets.isS3(location)) {
            return BackupCatalog.open(resolved, s3);
        }
        Path directory = Path.of(location);
        // If this user may not look at the directory, the catalog reports the missing permission.
        if (Files.notExists(directory) || Files.isRegularFile(directory)) {
            throw new AgentException(ErrorKind.USAGE, "NO_DIRECTORY", "Directory " + location + " does not exist.", "");
        }
        return BackupCatalog.open(location, s3);
    }

    static String describe(VerifiedFile file) {
        return file.backup() == null ? describeForEtcd(file.revision()) : describe(file.backup());
    }

    static String describe(Backup backup) {
        if (backup.isFromEtcd()) {
            return describeForEtcd(backup.revision());
        }
        return "revision " + backup.revision() + " of cluster "
                + LeafIdentity.shortId(LeafIdentity.hex(backup.clusterId()))
                + ", created on " + backup.member() + " at " + RecoveryTime.format(backup.created())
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

    private static String describeForEtcd(long revision) {
        return "revision " + revision + ", in etcd's format";
    }
}
