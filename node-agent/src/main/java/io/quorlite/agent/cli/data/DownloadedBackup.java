package io.quorlite.agent.cli.data;

import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.agent.backup.targets.BackupTarget.StoredObject;
import io.quorlite.agent.backup.targets.BackupTargets;
import io.quorlite.agent.backup.targets.S3Location;
import io.quorlite.agent.backup.targets.S3Settings;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.config.TemporaryDirectory;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.internal.backup.BackupFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A copy of one S3 object in a private temporary directory. The copy is deleted on close and if the command is
 * interrupted.
 */
final class DownloadedBackup implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final TemporaryDirectory directory;
    private final Path file;

    private DownloadedBackup(TemporaryDirectory directory, Path file) {
        this.directory = directory;
        this.file = file;
    }

    /**
     * Downloads the object at an {@code s3://} URL, and shows the progress on standard error.
     *
     * @throws AgentException if the URL is invalid, the object does not exist, or the disk has too little space
     */
    static DownloadedBackup of(AgentCommand command, String url, S3Settings s3) throws IOException {
        S3Location location = S3Options.location(url);
        try (BackupTarget target = BackupTargets.open(location.parent().toString(), s3)) {
            Optional<StoredObject> object = location.key().isEmpty() ? Optional.empty() : target.find(location.name());
            return of(
                    command,
                    target,
                    object.orElseThrow(() -> new AgentException(
                            ExitCode.USAGE,
                            "NO_FILE",
                            "Object " + location + " does not exist.",
                            "To see the backups there: node-agent backup list " + location.parent())));
        }
    }

    /** Downloads an object of an open target. */
    static DownloadedBackup of(AgentCommand command, BackupTarget target, StoredObject object) throws IOException {
        TemporaryDirectory directory = TemporaryDirectory.in(TemporaryDirectory.defaultParent());
        boolean succeeded = false;
        try {
            long free = Files.getFileStore(directory.path()).getUsableSpace();
            if (free < object.bytes()) {
                throw new AgentException(
                        ExitCode.NO_SPACE,
                        "NO_SPACE",
                        "Cannot download " + target.location(object.name()) + ": it needs " + Sizes.format(object.bytes())
                                + " in " + TemporaryDirectory.defaultParent() + ", which has " + Sizes.format(free) + " free.",
                        "Set TMPDIR to a directory with more space.");
            }
            Path file = directory
                    .path()
                    .resolve(object.name().substring(object.name().lastIndexOf('/') + 1));
            BackupFiles.createPrivate(file);
            try (InputStream in = target.open(object.name());
                    OutputStream out = Files.newOutputStream(file)) {
                copy(command, in, out, object.bytes());
            }
            succeeded = true;
            return new DownloadedBackup(directory, file);
        } finally {
            if (!succeeded) {
                directory.close();
            }
        }
    }

    private static void copy(AgentCommand command, InputStream in, OutputStream out, long bytes) throws IOException {
        // standard error of a command with JSON output holds only the error
        OutputForm form = command.global.output.isMachine() ? OutputForm.QUIET : command.global.output;
        ProgressLines progress = new ProgressLines(form, command.err());
        byte[] buffer = new byte[BUFFER_BYTES];
        long received = 0;
        try {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                out.write(buffer, 0, read);
                long megabytesBefore = received >> 20;
                received += read;
                if (received >> 20 > megabytesBefore) {
                    String text = "downloading " + Sizes.format(received) + " / " + Sizes.format(bytes);
                    progress.inProgress("download", text, received, bytes);
                }
            }
        } finally {
            progress.endLine();
            command.err().flush();
        }
    }

    Path file() {
        return file;
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
