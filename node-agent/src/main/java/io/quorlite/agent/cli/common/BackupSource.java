package io.quorlite.agent.cli.common;

import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.data.restore.RecoveryTimeParser;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.restore.BackupOpener;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a command that reads a backup with a {@link BackupOpener}. */
public final class BackupSource {
    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Use a continuous backup as of this time, such as \"10 minutes ago\", \"14:31 UTC\" (today),"
                    + " \"2027-01-05 14:31:20 CET\" or the output of date (default: its latest state).")
    @Nullable String toTime;

    @Option(names = "--to-revision", paramLabel = "N", description = "Use a continuous backup as of this revision.")
    @Nullable Long toRevision;

    @Option(
            names = "--timeline",
            paramLabel = "N",
            description =
                    "Use this timeline of a continuous backup (default: the newest one, or the one that has the time or revision).")
    @Nullable Integer timeline;

    @Option(
            names = "--ignore-hash-mismatch",
            description =
                    "Replay a continuous backup past a state hash that differs. The result may mix two histories.")
    boolean ignoreHashMismatch;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "Decrypt the backup with the passphrase in the first line of this file (default: the local node's backup.passphraseFile).")
    @Nullable Path passphraseFile;

    @Option(
            names = "--bare-etcd-db",
            description =
                    "Accept a copy of etcd's member/snap/db, which has no checksum and may lack etcd's newest writes.")
    boolean bareEtcdDatabase;

    @Mixin
    final S3Options s3 = new S3Options();

    @Mixin
    final VersionsOption versions = new VersionsOption();

    /** Returns whether the user selected a point of a continuous backup. */
    public boolean hasPoint() {
        return toTime != null || toRevision != null || timeline != null;
    }

    /** Opens the backup that the user named. Closing the result deletes any temporary files. */
    public DecryptedFile open(AgentCommand command, String source) throws IOException {
        RecoveryPoint point = point();
        if (BackupTargets.isS3(source)) {
            var unused = S3Options.location(source); // rejects an invalid URL
        }
        DecryptedFile opened = new BackupOpener(
                        passphraseFile,
                        knownPassphraseFile(command.folder()),
                        ScratchSpace.ofSqlite(System.getenv()).directory(),
                        bareEtcdDatabase,
                        versions.of(source, () -> s3.settings(command)),
                        Recovery.Options.of(timeline == null ? 0 : timeline, ignoreHashMismatch),
                        new SourceProgress(command))
                .open(source, point);
        if (opened == null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_CONTINUOUS",
                    "Cannot use " + (toTime != null ? "--to-time" : toRevision != null ? "--to-revision" : "--timeline")
                            + ": there is no continuous backup in " + source + ".",
                    "Name the directory or S3 prefix of the setting backup.continuous.target.");
        }
        return opened;
    }

    /** Returns the local node's passphrase file, or null if this user cannot read that file or the configuration. */
    private static @Nullable Path knownPassphraseFile(DataFolder folder) {
        try {
            Path file = BackupSettings.of(folder).passphraseFile();
            return file != null && Files.isReadable(file) ? file : null;
        } catch (AgentException unreadable) {
            return null;
        }
    }

    private @Nullable RecoveryPoint point() {
        if (toTime != null && toRevision != null) {
            throw new AgentException(ErrorKind.USAGE, "--to-time and --to-revision cannot be used together");
        }
        if (timeline != null && timeline < 1) {
            throw new AgentException(ErrorKind.USAGE, "--timeline: timelines start at 1, not " + timeline);
        }
        if (toRevision != null) {
            if (toRevision < 1 || toRevision == Long.MAX_VALUE) {
                throw new AgentException(
                        ErrorKind.USAGE, "--to-revision: " + toRevision + " is not a revision; revisions start at 1");
            }
            return RecoveryPoint.atRevision(toRevision);
        }
        return toTime == null
                ? timeline == null ? null : RecoveryPoint.LATEST
                : RecoveryPoint.atTime(RecoveryTimeParser.parse(toTime, Instant.now(), ZoneId.systemDefault())
                        .toEpochMilli());
    }
}
