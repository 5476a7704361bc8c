package io.quorlite.node.internal.data.backup;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A copy of one S3 object in a private temporary directory. The copy is deleted on close and if the command is
 * interrupted.
 */
public final class DownloadedBackup implements Closeable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final TemporaryDirectory directory;
    private final Path file;

    /** A listener for the progress of a download. */
    public interface Listener {
        void downloading(long receivedBytes, long totalBytes);

        /** Called after a step has completed or failed. */
        void stepEnded();
    }

    private DownloadedBackup(TemporaryDirectory directory, Path file) {
        this.directory = directory;
        this.file = file;
    }

    /**
     * Downloads an object of an open target.
     *
     * @throws AgentException if the disk has too little space
     */
    public static DownloadedBackup of(BackupTarget target, StoredObject object, Listener listener) throws IOException {
        TemporaryDirectory directory = TemporaryDirectory.in(TemporaryDirectory.defaultParent());
        boolean succeeded = false;
        try {
            long free = Files.getFileStore(directory.path()).getUsableSpace();
            if (free < object.bytes()) {
                throw new AgentException(
                        ErrorKind.NO_SPACE,
                        "NO_SPACE",
                        "Cannot download " + target.location(object.name()) + ": it needs "
                                + Sizes.format(object.bytes()) + " in " + TemporaryDirectory.defaultParent()
                                + ", which has " + Sizes.format(free) + " free.",
                        "Set TMPDIR to a directory with more space.");
            }
            Path file = directory
                    .path()
                    .resolve(object.name().substring(object.name().lastIndexOf('/') + 1));
            BackupFiles.createPrivate(file);
            try (InputStream in = target.open(object.name());
                    OutputStream out = Files.newOutputStream(file)) {
                copy(in, out, object.bytes(), listener);
            }
            succeeded = true;
            return new DownloadedBackup(directory, file);
        } finally {
            if (!succeeded) {
                directory.close();
            }
        }
    }

    private static void copy(InputStream in, OutputStream out, long bytes, Listener listener) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long received = 0;
        try {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                out.write(buffer, 0, read);
                long megabytesBefore = received >> 20;
                received += read;
                if (received >> 20 > megabytesBefore) {
                    listener.downloading(received, bytes);
                }
            }
        } finally {
            listener.stepEnded();
        }
    }

    public Path file() {
        return file;
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
