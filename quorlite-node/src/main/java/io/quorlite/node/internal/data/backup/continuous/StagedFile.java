package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.node.internal.data.backup.format.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * A private file in a node's staging directory, which is deleted on close. A backup object is written to this file
 * before its upload, so that a slow target does not block the writing.
 */
record StagedFile(Path path) implements Closeable {
    static StagedFile in(Path staging) throws IOException {
        Path path = staging.resolve("continuous-" + UUID.randomUUID());
        BackupFiles.createPrivate(path);
        return new StagedFile(path);
    }

    /**
     * Returns a stream that writes a backup object to this file, compressed and, if there is a passphrase, encrypted.
     * The file is complete after the stream is closed.
     */
    OutputStream write(Envelope envelope, String context) throws IOException {
        return envelope.wrap(Files.newOutputStream(path), context);
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
    }
}
