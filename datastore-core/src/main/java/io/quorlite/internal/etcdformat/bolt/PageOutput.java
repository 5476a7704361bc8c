package io.quorlite.internal.etcdformat.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Assigns page IDs and writes pages sequentially. Not thread-safe. */
final class PageOutput implements Closeable {
    private static final int METAS = 2;
    private static final int BUFFER_BYTES = 1 << 16;

    private final FileChannel channel;
    private final int pageSize;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private long pages = METAS;

    private PageOutput(FileChannel channel, int pageSize) {
        this.channel = channel;
        this.pageSize = pageSize;
    }

    static PageOutput open(Path file, int pageSize) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        PageOutput output = new PageOutput(channel, pageSize);
        channel.position((long) METAS * pageSize);
        return output;
    }

    int pageSize() {
        return pageSize;
    }

    /** Writes a page and the overflow pages that its elements need, and returns the page ID. */
    long write(int kind, List<TreeWriter.Element> elements) throws IOException {
        long needed = BoltPage.HEADER_LENGTH;
        for (TreeWriter.Element element : elements) {
            needed += element.bytes();
        }
        long count = (needed + pageSize - 1) / pageSize;
        long id = pages;
        header(id, kind, elements.size(), (int) (count - 1));
        writeElementHeaders(kind, elements);
        for (TreeWriter.Element element : elements) {
            write(element.key());
            write(element.value());
        }
        write(new byte[(int) (count * pageSize - needed)]);
        pages += count;
        return id;
    }

    private void header(long id, int kind, int count, int overflow) throws IOException {
        write(header(id, kind).putShort((short) count).putInt(overflow).array());
    }

    private static ByteBuffer header(long id, int kind) {
        return ByteBuffer.allocate(BoltPage.HEADER_LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(id)
                .putShort((short) kind);
    }

    /** Writes the element headers. Each key's offset is relative to the element's own header. */
    private void writeElementHeaders(int kind, List<TreeWriter.Element> elements) throws IOException {
        int position = elements.size() * BoltPage.ELEMENT_LENGTH;
        for (TreeWriter.Element element : elements) {
            ByteBuffer elementHeader =
                    ByteBuffer.allocate(BoltPage.ELEMENT_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
            if (kind == BoltPage.BRANCH) {
                elementHeader.putInt(position).putInt(element.key().length).putLong(element.number());
            } else {
                elementHeader
                        .putInt((int) element.number())
                        .putInt(position)
                        .putInt(element.key().length)
                        .putInt(element.value().length);
            }
            write(elementHeader.array());
            position += element.bytes() - 2 * BoltPage.ELEMENT_LENGTH;
        }
    }

    private void write(byte[] bytes) throws IOException {
        if (bytes.length > buffer.remaining()) {
            flush();
        }
        if (bytes.length > buffer.capacity()) {
            writeOut(ByteBuffer.wrap(bytes));
        } else {
            buffer.put(bytes);
        }
    }

    private void flush() throws IOException {
        writeOut(buffer.flip());
        buffer.clear();
    }

    private void writeOut(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Writes the two meta pages, which make the file a valid database. */
    void finish(long root) throws IOException {
        flush();
        channel.position(0);
        for (int id = 0; id < METAS; id++) {
            write(header(id, BoltPage.META).array());
            write(new BoltMeta(pageSize, root, pages, id).write().array());
            write(new byte[pageSize - BoltPage.HEADER_LENGTH - BoltMeta.LENGTH]);
        }
        flush();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
