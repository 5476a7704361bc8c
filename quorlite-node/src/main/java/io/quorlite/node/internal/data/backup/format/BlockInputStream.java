package io.quorlite.node.internal.data.backup.format;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** An input stream that implements all reads with one method. */
abstract class BlockInputStream extends InputStream {
    /** Reads up to {@code length} bytes, which is positive. Returns the number of bytes, or -1 at the end. */
    abstract int readBlock(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public final int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        return length == 0 ? 0 : readBlock(bytes, offset, length);
    }
}
