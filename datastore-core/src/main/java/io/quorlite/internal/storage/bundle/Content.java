package io.quorlite.internal.storage.bundle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Chunked reads and writes of the files that are appended to a {@link Bundle}. Stateless. */
final class Content {
    private Content() {}

    /**
     * Reads one file that is appended to a bundle, and passes its content to {@code chunks} chunk by chunk.
     *
     * @throws CorruptBundleException after the last chunk, if the checksum does not match
     */
    static void read(FileChannel channel, long offset, Part part, Consumer<ByteBuffer> chunks) throws IOException {
        CRC32C crc = new CRC32C();
        for (long done = 0; done < part.length(); ) {
            int length = (int) Math.min(Bundle.BUFFER_BYTES, part.length() - done);
            ByteBuffer chunk = Bundle.read(channel, offset + done, length);
            crc.update(chunk.array(), 0, length);
            chunks.accept(chunk);
            done += length;
        }
        if ((int) crc.getValue() != part.crc()) {
            throw new CorruptBundleException("SQL database " + part.name() + " in the file fails its checksum");
        }
    }

    static void write(FileChannel channel, ByteBuffer data) throws IOException {
        while (data.hasRemaining()) {
            channel.write(data);
        }
    }
}
