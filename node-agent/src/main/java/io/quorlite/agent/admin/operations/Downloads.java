package io.quorlite.agent.admin.operations;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Receives files from a node's admin API. Stateless. */
public final class Downloads {
    private static final int BUFFER_BYTES = 1 << 20;

    private Downloads() {}

    /**
     * Exports an SQL database from a path of {@link DatabaseRoutes#fileOf(String, boolean, boolean)}. The file is
     * private, and gets its final name only after it is complete and synced.
     */
    public static void database(
            AdminClient node, String route, Path target, Duration timeout, ProgressListener progress)
            throws IOException {
        Path unfinished = target.resolveSibling(target.getFileName() + ".part");
        progress.inProgress("copy", "the node is copying the database");
        try {
            BackupFiles.createPrivate(unfinished);
            try (FileChannel file = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                var unused = receive(node, route, Channels.newOutputStream(file), timeout, progress);
                file.force(true);
            }
            DurableFile.rename(unfinished, target);
        } finally {
            progress.endLine();
            Files.deleteIfExists(unfinished);
        }
    }

    /** Writes the response of a route to {@code out}, and returns its size in bytes. */
    static long receive(AdminClient node, String route, OutputStream out, Duration timeout, ProgressListener progress)
            throws IOException {
        AtomicLong size = new AtomicLong();
        try {
            node.download(
                    "POST",
                    route,
                    (body, length) -> {
                        receive(body, length, out, progress);
                        size.set(length);
                    },
                    timeout);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return size.get();
    }

    private static void receive(InputStream body, long length, OutputStream out, ProgressListener progress)
            throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long received = 0;
        while (received < length) {
            int read = body.readNBytes(buffer, 0, (int) Math.min(buffer.length, length - received));
            if (read == 0) {
                throw new EOFException("the download ended prematurely after " + Sizes.format(received));
            }
            write(out, buffer, read);
            received += read;
            progress.inProgress(
                    "receive", "receiving " + Sizes.format(received) + " / " + Sizes.format(length), received, length);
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
