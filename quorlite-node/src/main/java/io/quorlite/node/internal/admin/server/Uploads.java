package io.quorlite.node.internal.admin.server;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** Stores uploaded files, one at a time. Each file is deleted when its connection closes. Thread-safe. */
final class Uploads {
    private static final Logger LOG = Loggers.getLogger(Uploads.class);

    private final Path directory;
    private final AtomicBoolean taken = new AtomicBoolean();

    /**
     * Creates the storage for uploaded files.
     *
     * @param directory the local directory for the files; files left there by a crash are removed at startup
     */
    Uploads(Path directory) {
        this.directory = directory;
    }

    /** An upload that is in progress or complete. */
    final class Upload {
        private final Path file;
        private final FileChannel channel;
        private boolean ended; // guarded by this

        private Upload(Path file) throws IOException {
            this.file = file;
            BackupFiles.createPrivate(file);
            this.channel = FileChannel.open(file, StandardOpenOption.WRITE);
        }

        FileChannel channel() {
            return channel;
        }

        /**
         * Returns the uploaded file's name. The name replaces the upload as the request's body, and {@link #fileOf}
         * resolves it to the file.
         */
        String name() {
            return String.valueOf(file.getFileName());
        }

        /** Deletes the file after the client has disconnected. Idempotent. */
        synchronized void end() {
            if (ended) {
                return;
            }
            ended = true;
            try {
                channel.close();
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.warn("cannot delete the uploaded file {}", file, e);
            }
            taken.set(false);
        }
    }

    /**
     * Creates the file for an upload of {@code bytes} bytes.
     *
     * @throws AgentException if another upload exists or the length is unknown
     * @throws io.quorlite.internal.storage.sqlite.InsufficientSpaceException if there is not enough free disk space
     */
    Upload begin(long bytes) throws IOException {
        if (bytes <= 0) {
            throw new AgentException(
                    ErrorKind.USAGE, "MALFORMED", "The upload is empty or has no Content-Length header.", "");
        }
        DatabaseCopies.requireSpace(bytes, directory);
        if (!taken.compareAndSet(false, true)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "UPLOAD_UNDER_WAY",
                    "Another upload to this node is in progress.",
                    "Try again later.");
        }
        try {
            return new Upload(directory.resolve("upload-" + UUID.randomUUID()));
        } catch (IOException | RuntimeException e) {
            taken.set(false);
            throw e;
        }
    }

    /** Returns the uploaded file that the request's body names. */
    Path fileOf(AdminRequest request) {
        String name = request.body();
        if (!name.matches("upload-[0-9a-f-]{36}")) {
            throw new AgentException(ErrorKind.USAGE, "MALFORMED", request.target() + " requires a file upload", "");
        }
        return directory.resolve(name);
    }
}
