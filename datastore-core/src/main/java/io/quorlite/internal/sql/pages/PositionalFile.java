package io.quorlite.internal.sql.pages;

import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.support.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A file that is read and written at explicit offsets. Unlike a {@link FileChannel}, it stays open if a thread is
 * interrupted. That matters because closing any descriptor of a file releases all of this process's POSIX locks on that
 * file, including SQLite's. Thread-safe.
 */
public final class PositionalFile implements Closeable {
    private final Path path;
    private final RandomAccessFile file;
    private boolean deleteOnClose;

    private PositionalFile(Path path, String mode) throws IOException {
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), mode);
    }

    public static PositionalFile openForReading(Path path) throws IOException {
        return new PositionalFile(path, "r");
    }

    /** Opens a file for reading and writing, creating it if it is missing. */
    public static PositionalFile openForWriting(Path path) throws IOException {
        return new PositionalFile(path, "rw");
    }

    /** Creates a file whose space is freed when it is closed. {@code path} can be used again at once. */
    public static PositionalFile openTemporary(Path path) throws IOException {
        PositionalFile opened = openForWriting(FileModes.POSIX ? path : Files.createTempFile("quorlite", null));
        opened.deleteOnClose = !FileModes.POSIX;
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            opened.close();
            throw e;
        }
        return opened;
    }

    /**
     * Reads {@code length} bytes into the start of {@code target}. Bytes beyond the end of the file read as zeros, as
     * in SQLite.
     */
    public synchronized void read(long offset, byte[] target, int length) throws IOException {
        file.seek(offset);
        for (int done = 0; done < length; ) {
            int count = file.read(target, done, length - done);
            if (count < 0) {
                Arrays.fill(target, done, length, (byte) 0);
                return;
            }
            done += count;
        }
    }

    /** Writes the first {@code length} bytes of {@code source}. */
    public synchronized void write(long offset, byte[] source, int length) throws IOException {
        file.seek(offset);
        file.write(source, 0, length);
    }

    public synchronized long length() throws IOException {
        return file.length();
    }

    synchronized void truncate(long length) throws IOException {
        file.setLength(length);
    }

    /** Makes the file's content durable. Does not block reads and writes. */
    public void sync() throws IOException {
        file.getFD().sync();
    }

    /**
     * Maps a range of the file into memory. The mapping is made on a thread of its own, because an interrupt of the
     * calling thread would close the file.
     */
    MappedByteBuffer map(long offset, int length) throws IOException {
        CompletableFuture<MappedByteBuffer> mapped = new CompletableFuture<>();
        DaemonThreads.start("sql-map", () -> {
            try {
                mapped.complete(file.getChannel().map(FileChannel.MapMode.READ_WRITE, offset, length));
            } catch (IOException | RuntimeException | Error e) {
                mapped.completeExceptionally(e);
            }
        });
        try {
            return mapped.join();
        } catch (CompletionException e) {
            throw new IOException("cannot map " + path + " into memory", e.getCause());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
        if (deleteOnClose) {
            Files.deleteIfExists(path);
        }
    }
}
