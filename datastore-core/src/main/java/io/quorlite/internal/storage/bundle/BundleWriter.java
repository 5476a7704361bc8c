package io.quorlite.internal.storage.bundle;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Appends other files (parts) to an existing file, making it a {@link Bundle}. The bundle is not valid until
 * {@link #finish} is called. Not thread-safe.
 */
public final class BundleWriter implements Closeable {
    private final FileChannel channel;
    private final long firstBytes;
    private final List<Part> parts = new ArrayList<>();

    public BundleWriter(Path first) throws IOException {
        this(FileChannel.open(first, StandardOpenOption.WRITE, StandardOpenOption.APPEND), Files.size(first));
    }

    private BundleWriter(FileChannel channel, long firstBytes) {
        this.channel = channel;
        this.firstBytes = firstBytes;
    }

    /**
     * Creates a writer that leaves the bundle's first file, of {@code firstBytes} bytes, unchanged, and writes
     * everything that follows it to the new file {@code tail}.
     */
    public static BundleWriter ofTail(Path tail, long firstBytes) throws IOException {
        return new BundleWriter(
                FileChannel.open(tail, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW), firstBytes);
    }

    /**
     * Appends {@code content} to the bundle as a named file.
     *
     * @param name must be unique in the bundle
     * @param step called after each chunk
     */
    public void add(String name, InputStream content, Runnable step) throws IOException {
        int nameBytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (parts.size() == Bundle.PARTS_MAX || nameBytes > Bundle.NAME_BYTES_MAX) {
            throw new IOException("cannot append SQL database " + name + ": the limits are " + Bundle.PARTS_MAX
                    + " databases per file and " + Bundle.NAME_BYTES_MAX + " bytes per name");
        }
        CRC32C crc = new CRC32C();
        byte[] buffer = new byte[Bundle.BUFFER_BYTES];
        long length = 0;
        for (int read = content.read(buffer); read >= 0; read = content.read(buffer)) {
            crc.update(buffer, 0, read);
            Content.write(channel, ByteBuffer.wrap(buffer, 0, read));
            length += read;
            step.run();
        }
        parts.add(new Part(name, length, (int) crc.getValue()));
    }

    /**
     * Writes the list of appended files and the footer, and syncs the bundle. At least one file must have been
     * appended.
     */
    public void finish() throws IOException {
        if (parts.isEmpty()) {
            throw new IllegalStateException("cannot finish a bundle without any appended part");
        }
        Content.write(channel, Directory.encode(firstBytes, parts));
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
