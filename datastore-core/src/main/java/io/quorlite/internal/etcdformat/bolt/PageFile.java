package io.quorlite.internal.etcdformat.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Reads pages of a bbolt file by ID. Not thread-safe. */
final class PageFile implements Closeable {
    /**
     * The page sizes to try if the first meta page is invalid. The second meta page starts one page into the file, so
     * its offset is then unknown.
     */
    private static final int[] PAGE_SIZES = {4096, 1 << 14, 1 << 16, 512, 1024, 2048, 1 << 13, 1 << 15};

    private final FileChannel channel;
    private final BoltMeta meta;

    private PageFile(FileChannel channel, BoltMeta meta) {
        this.channel = channel;
        this.meta = meta;
    }

    static PageFile open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            BoltMeta meta = newestMeta(channel);
            long needed = meta.pages() * meta.pageSize();
            if (channel.size() < needed) {
                throw new CorruptBoltException(
                        "the file is truncated: it has " + channel.size() + " bytes, expected at least " + needed);
            }
            return new PageFile(channel, meta);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static BoltMeta newestMeta(FileChannel channel) throws IOException {
        BoltMeta first = meta(channel, 0);
        if (first != null) {
            BoltMeta second = meta(channel, first.pageSize());
            return second != null && second.transaction() > first.transaction() ? second : first;
        }
        for (int size : PAGE_SIZES) {
            BoltMeta second = meta(channel, size);
            if (second != null && second.pageSize() == size) {
                return second;
            }
        }
        throw new CorruptBoltException("the file is corrupt or is not a bbolt database: it has no valid meta page");
    }

    private static @Nullable BoltMeta meta(FileChannel channel, long page) throws IOException {
        long at = page + BoltPage.HEADER_LENGTH;
        return at + BoltMeta.LENGTH > channel.size() ? null : BoltMeta.read(read(channel, at, BoltMeta.LENGTH));
    }

    BoltMeta meta() {
        return meta;
    }

    BoltPage page(long id) throws IOException {
        String name = "bbolt page " + Long.toUnsignedString(id);
        if (id < 2 || id >= meta.pages()) {
            throw new CorruptBoltException(name + " is referenced, but its ID is out of range");
        }
        long start = id * meta.pageSize();
        ByteBuffer beginning = read(channel, start, meta.pageSize()).order(ByteOrder.LITTLE_ENDIAN);
        long pages = 1 + Integer.toUnsignedLong(beginning.getInt(12));
        if (beginning.getLong(0) != id || pages > meta.pages() - id) {
            throw new CorruptBoltException(name + " has a corrupt header");
        }
        long length = pages * meta.pageSize();
        int described = BoltPage.headerBytes(beginning);
        if (described > length) {
            throw new CorruptBoltException(name + " declares more elements than fit in it");
        }
        if (described > beginning.limit()) {
            beginning = read(channel, start, described);
        }
        return new BoltPage(name, length, beginning, (offset, wanted) -> read(channel, start + offset, wanted));
    }

    private static ByteBuffer read(FileChannel channel, long position, int length) throws IOException {
        ByteBuffer read = ByteBuffer.allocate(length);
        while (read.hasRemaining()) {
            if (channel.read(read, position + read.position()) < 0) {
                throw new CorruptBoltException("the file was truncated while it was being read");
            }
        }
        return read.flip();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
