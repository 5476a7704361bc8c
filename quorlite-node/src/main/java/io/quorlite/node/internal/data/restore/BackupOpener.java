package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.backup.DownloadedBackup;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.backup.format.NotEncryptedException;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Location;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.data.backup.targets.TargetException;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the source that a user named into a plain backup file. The source is a file, an S3 object, or the directory or
 * S3 prefix of a continuous backup.
 *
 * @param passphraseFile the file with the passphrase, or null if none was given
 * @param knownPassphraseFile the file to use for an encrypted backup if none was given, or null
 * @param scratch the directory in which a continuous backup is replayed, and a backup file is decrypted
 * @param bareEtcdDatabase whether to accept a copy of etcd's {@code member/snap/db}, which has no checksum
 * @param s3 is called only for a source in S3
 */
public record BackupOpener(
        @Nullable Path passphraseFile,
        @Nullable Path knownPassphraseFile,
        Path scratch,
        boolean bareEtcdDatabase,
        Supplier<S3Settings> s3,
        Recovery.Options options,
        Listener listener) {
    /** A receiver of the progress of a download or a replay. */
    public interface Listener extends Recovery.Listener, DownloadedBackup.Listener {

        void replayed(RecoveryPoint point, Recovery.Result result);
    }

    /**
     * Opens a backup. Closing the result deletes any temporary files.
     *
     * @param source a path or a valid S3 URL
     * @param point the state to rebuild from a continuous backup, or null to accept any backup at its latest state
     * @return null if a point is given, but the source is no continuous backup
     */
    public @Nullable DecryptedFile open(String source, @Nullable RecoveryPoint point) throws IOException {
        S3Location url = BackupTargets.isS3(source) ? S3Location.parse(source) : null;
        if (url == null && !Files.isDirectory(Path.of(source))) {
            Path file = Path.of(source);
            return point == null
                    ? DecryptedFile.of(file, anyPassphraseFile(), bareEtcdDatabase, file.toString(), scratch)
                    : null;
        }
        TargetException denied = null;
        if (url != null && point == null && !url.key().isEmpty()) {
            // Unlike the search for a continuous backup, this needs no permission to list the bucket.
            try (BackupTarget parent = BackupTargets.open(url.parent().toString(), s3.get())) {
                StoredObject object = parent.find(url.name()).orElse(null);
                if (object != null && object.bytes() > 0) { // some servers report a folder as an empty object
                    return download(parent, object);
                }
            } catch (TargetException e) {
                if (!isDenied(e)) {
                    throw e;
                }
                denied = e; // access limited to PREFIX/* is denied the object PREFIX itself
            }
        }
        try (BackupTarget target = url == null
                ? BackupTargets.open(Path.of(source).toAbsolutePath().normalize())
                : BackupTargets.open(url.toString(), s3.get())) {
            if (isContinuous(target, denied)) {
                return rebuild(target, Objects.requireNonNullElse(point, RecoveryPoint.LATEST));
            }
        }
        if (point != null) {
            return null;
        }
        if (denied != null) { // the URL may name an object that the credentials cannot read
            throw new AgentException(
                    ErrorKind.TOKEN,
                    ErrorKind.TOKEN.name(),
                    String.valueOf(denied.getMessage()),
                    Advice.of(
                            "There is no continuous backup under that prefix either. To see the backups there: ",
                            Step.of("backup list", Step.quoted(String.valueOf(url)))));
        }
        throw new AgentException(
                ErrorKind.USAGE,
                "NO_FILE",
                source + " is neither a backup file nor a continuous backup.",
                Advice.of(
                        "To see the backups there: ",
                        Step.of(
                                "backup list",
                                url == null
                                        ? Step.quoted(source)
                                        : Step.quoted(url.parent().toString())
                                                + "\nIf the objects were deleted from a versioned or locked bucket, add --s3-versions-at TIME.")));
    }

    /**
     * Returns whether a target holds a continuous backup. If access is denied and {@code denied}, the error of an
     * earlier request, is not null, throws {@code denied} instead of the new error.
     */
    private static boolean isContinuous(BackupTarget target, @Nullable TargetException denied) throws IOException {
        try {
            return Recovery.isIn(target);
        } catch (TargetException e) {
            throw denied != null && isDenied(e) ? denied : e;
        }
    }

    private static boolean isDenied(TargetException failure) {
        return failure.getCause() instanceof AgentException cause && cause.kind() == ErrorKind.TOKEN;
    }

    private DecryptedFile download(BackupTarget target, StoredObject object) throws IOException {
        DownloadedBackup copy = DownloadedBackup.of(target, object, listener);
        try {
            return DecryptedFile.of(
                            copy.file(), anyPassphraseFile(), bareEtcdDatabase, target.location(object.name()), scratch)
                    .closing(copy);
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    private @Nullable Path anyPassphraseFile() {
        return passphraseFile != null ? passphraseFile : knownPassphraseFile;
    }

    private DecryptedFile rebuild(BackupTarget target, RecoveryPoint point) throws IOException {
        Recovery recovery;
        Path used = passphraseFile;
        try {
            recovery = list(target, used);
        } catch (PassphraseRequiredException e) {
            if (knownPassphraseFile == null) {
                throw BackupInputs.encrypted(target.location(""));
            }
            used = knownPassphraseFile;
            recovery = list(target, used);
        }
        TemporaryDirectory directory = TemporaryDirectory.in(scratch);
        boolean rebuilt = false;
        try {
            Path file = directory.path().resolve("backup.db");
            Recovery.Result result = recovery.rebuild(point, file);
            listener.replayed(point, result);
            String location = target.location("");
            var source = new BackupContinuation.Source(
                    location,
                    BackupTargets.isS3(location) ? s3.get() : null,
                    used,
                    result,
                    recovery.lastRevision(),
                    recovery.replacement(result));
            DecryptedFile opened = DecryptedFile.temporary(directory, file, recovery.clusterCa(), source);
            rebuilt = true;
            return opened;
        } catch (InsufficientSpaceException e) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Cannot replay the continuous backup in " + scratch + ": " + e.getMessage() + ".",
                    "Set TMPDIR to a directory with more space.");
        } catch (OutOfMemoryError e) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Cannot replay the continuous backup: its keys do not fit in a heap of "
                            + (Runtime.getRuntime().maxMemory() >> 20) + " MiB.",
                    "Run the command with NODE_AGENT_HEAP set to the heap that the nodes have.");
        } finally {
            listener.stepEnded();
            if (!rebuilt) {
                directory.close();
            }
        }
    }

    private Recovery list(BackupTarget target, @Nullable Path file) throws IOException {
        String source = target.location("");
        try {
            return new Recovery(target, file == null ? null : BackupInputs.passphrase(file), listener, options);
        } catch (NotEncryptedException e) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_ENCRYPTED",
                    source + " is not encrypted, so the passphrase cannot prove its origin.",
                    "If that is expected, omit --passphrase-file.");
        } catch (WrongPassphraseException e) {
            throw BackupInputs.wrongPassphrase(source, file);
        }
    }
}
