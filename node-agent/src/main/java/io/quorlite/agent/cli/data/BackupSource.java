package io.quorlite.agent.cli.data;

import io.quorlite.agent.backup.continuous.Recovery;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.agent.backup.targets.BackupTargets;
import io.quorlite.agent.backup.targets.S3Location;
import io.quorlite.agent.backup.targets.S3Settings;
import io.quorlite.agent.backup.targets.TargetException;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.agent.restore.RecoveryTimeParser;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of a command that reads a backup, and the steps that turn the user's SOURCE into a plain backup file. SOURCE is a file, an S3
 * object, or the directory or S3 prefix of a continuous backup.
 */
final class BackupSource {
    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Use a continuous backup as of this time, such as \"10 minutes ago\", 14:31 (today, local time),"
 + " \"2027-01-05 14:31:20 CET\" or the output of date (default: its latest state).")
    @Nullable String toTime;

    @Option(names = "--to-revision", paramLabel = "N", description = "Use a continuous backup as of this revision.")
    @Nullable Long toRevision;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Decrypt the backup with the passphrase in the first line of this file.")
    @Nullable Path passphraseFile;

    @Option(
            names = "--bare-etcd-db",
            description =
                    "Accept a copy of etcd's member/snap/db, which has no checksum and may lack etcd's newest writes.")
    boolean bareEtcdDatabase;

    @Mixin
    final S3Options s3 = new S3Options();

    private long lastRevision;

    /** Returns the highest revision in the continuous backup that was opened, even beyond the selected point; 0 for any other source. */
    long lastRevision() {
        return lastRevision;
    }

    /** Returns whether the user selected a point of a continuous backup. */
    boolean hasPoint() {
        return toTime != null || toRevision != null;
    }

    /** Opens the backup that the user named. Closing the result deletes any temporary files. */
    DecryptedFile open(AgentCommand command, String source) throws IOException {
        RecoveryPoint point = point();
        boolean isS3 = BackupTargets.isS3(source);
        if (!isS3 && !Files.isDirectory(Path.of(source))) {
            requireNoPoint(source);
            return DecryptedFile.of(Path.of(source), passphraseFile, bareEtcdDatabase);
        }
        S3Settings settings = s3.settings(command);
        String location = isS3
                ? S3Options.location(source).toString()
                : Path.of(source).toAbsolutePath().toString();
        TargetException denied = null;
        try {
            if (isS3 && !hasPoint() && isObject(S3Options.location(source), settings)) {
                return download(command, location, settings);
            }
        } catch (TargetException e) {
            if (!isDenied(e)) {
                throw e;
            }
            denied = e; // credentials for PREFIX/* cannot read the key PREFIX
        }
        try (BackupTarget target = BackupTargets.open(location, settings)) {
            if (isContinuous(target, denied)) {
                RebuiltBackup rebuilt = new RebuiltBackup(command, target, passphraseFile);
                lastRevision = rebuilt.lastRevision();
                return rebuilt.at(point);
            }
        }
        if (denied != null) { // the URL may name an object that the credentials cannot read
            throw new AgentException(
                    ExitCode.TOKEN,
                    ExitCode.TOKEN.name(),
                    String.valueOf(denied.getMessage()),
                    "There is no continuous backup under that prefix either. To see the backups there: node-agent backup list "
                            + location);
        }
        requireNoPoint(source);
        throw new AgentException(
                ExitCode.USAGE,
                "NO_FILE",
                source + " is neither a backup file nor a continuous backup.",
                "To see the backups there: node-agent backup list "
                        + (isS3 ? S3Options.location(source).parent() : source));
    }

    /** Returns whether a URL names an object. Unlike a search for a continuous backup, this check needs no permission to list the bucket. */
    private static boolean isObject(S3Location url, S3Settings settings) throws IOException {
        try (BackupTarget parent = BackupTargets.open(url.parent().toString(), settings)) {
            // some servers report a folder as an empty object
            return !url.key().isEmpty()
                    && parent.find(url.name())
                            .filter(object -> object.bytes() > 0)
                            .isPresent();
        }
    }

    /** Returns whether a target holds a continuous backup. If this check is denied too, throws the first denial. */
    private static boolean isContinuous(BackupTarget target, @Nullable TargetException denied) throws IOException {
        try {
            return Recovery.isIn(target);
        } catch (TargetException e) {
            throw denied != null && isDenied(e) ? denied : e;
        }
    }

    private static boolean isDenied(TargetException failure) {
        return failure.getCause() instanceof AgentException cause && cause.exitCode() == ExitCode.TOKEN;
    }

    private DecryptedFile download(AgentCommand command, String url, S3Settings settings) throws IOException {
        DownloadedBackup downloaded = DownloadedBackup.of(command, url, settings);
        boolean opened = false;
        try {
            DecryptedFile file = DecryptedFile.of(downloaded.file(), passphraseFile, bareEtcdDatabase, url)
                    .closing(downloaded::close);
            opened = true;
            return file;
        } finally {
            if (!opened) {
                downloaded.close();
            }
        }
    }

    private RecoveryPoint point() {
        if (toTime != null && toRevision != null) {
            throw new AgentException(ExitCode.USAGE, "--to-time and --to-revision cannot be used together");
        }
        if (toRevision != null) {
            if (toRevision < 1 || toRevision == Long.MAX_VALUE) {
                throw new AgentException(
                        ExitCode.USAGE, "--to-revision: " + toRevision + " is not a revision; revisions start at 1");
            }
            return RecoveryPoint.atRevision(toRevision);
        }
        return toTime == null
                ? RecoveryPoint.LATEST
                : RecoveryPoint.atTime(RecoveryTimeParser.parse(toTime, Instant.now(), ZoneId.systemDefault())
                        .toEpochMilli());
    }

    private void requireNoPoint(String source) {
        if (hasPoint()) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NOT_CONTINUOUS",
                    "Cannot use " + (toTime != null ? "--to-time" : "--to-revision")
                            + ": there is no continuous backup in " + source + ".",
                    "Name the directory or S3 prefix of the setting backup.continuous.target.");
        }
    }
}
