package io.quorlite.node.internal.data.backup.format;

import io.quorlite.backup.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The trailer of an unencrypted envelope: a skippable zstd frame with a CRC-32C of the associated data and the
 * compressed bytes. zstd's own checksum covers only the content of one frame, so it detects neither a missing or
 * appended frame nor an object that is stored under another object's name.
 */
final class EnvelopeChecksum {
    private static final int MAGIC = 0x184D2A5C;
    private static final int TRAILER_BYTES = 3 * Integer.BYTES;
    private static final int BUFFER_BYTES = 1 << 16;

    private EnvelopeChecksum() {}

    /** Returns a stream that writes the trailer when it is closed. Does not close {@code out}. */
    static OutputStream append(OutputStream out, byte[] associatedData) {
        CRC32C crc = new CRC32C();
        crc.update(associatedData);
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                crc.update(bytes, offset, length);
                out.write(bytes, offset, length);
            }

            @Override
            public void close() throws IOException {
                out.write(trailer(crc));
            }
        };
    }

    /** Returns a stream that withholds the trailer and verifies it at the end. Does not close {@code in}. */
    static InputStream verify(InputStream in, byte[] associatedData) {
        CRC32C crc = new CRC32C();
        crc.update(associatedData);
        return new BlockInputStream() {
            private final byte[] buffer = new byte[BUFFER_BYTES];
            private int start;
            private int end;

            @Override
            int readBlock(byte[] bytes, int offset, int length) throws IOException {
                while (end - start <= TRAILER_BYTES) {
                    System.arraycopy(buffer, start, buffer, 0, end - start);
                    end -= start;
                    start = 0;
                    int read = in.read(buffer, end, buffer.length - end);
                    if (read < 0) {
                        if (!Arrays.equals(buffer, 0, end, trailer(crc), 0, TRAILER_BYTES)) {
                            throw new DamagedBackupException("its checksum is missing or does not match");
                        }
                        return -1;
                    }
                    end += read;
                }
                int count = Math.min(length, end - start - TRAILER_BYTES);
                System.arraycopy(buffer, start, bytes, offset, count);
                crc.update(buffer, start, count);
                start += count;
                return count;
            }
        };
    }

    private static byte[] trailer(CRC32C crc) {
        return ByteBuffer.allocate(TRAILER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MAGIC)
                .putInt(Integer.BYTES)
                .putInt((int) crc.getValue())
                .array();
    }
}
