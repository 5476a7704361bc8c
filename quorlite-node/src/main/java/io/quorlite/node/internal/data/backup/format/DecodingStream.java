package io.quorlite.node.internal.data.backup.format;

import io.quorlite.backup.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a source through a decoder, and distinguishes corrupt data from a failure of the source. Decompressors and
 * ciphers report both as a plain {@link IOException}, but only a failure of the source is worth a retry. After a failed
 * read, every read fails. Not thread-safe.
 */
final class DecodingStream extends BlockInputStream {
    /** Opens a decompressing or decrypting stream. */
    @FunctionalInterface
    interface Decoder {
        InputStream open(InputStream source) throws IOException;
    }

    private final InputStream source;
    private final InputStream decoded;
    private final Function<IOException, String> describe;
    private @Nullable Exception failure;
    private boolean closed;

    /**
     * Opens the decoder.
     *
     * @param describe returns the message of the {@link DamagedBackupException} for an error of the decoder
     */
    DecodingStream(InputStream source, Decoder decoder, Function<IOException, String> describe) throws IOException {
        this.source = source;
        this.describe = describe;
        this.decoded = decoder.open(new BlockInputStream() {
            @Override
            int readBlock(byte[] bytes, int offset, int length) throws IOException {
                try {
                    return source.read(bytes, offset, length);
                } catch (IOException | RuntimeException e) {
                    failure = e;
                    throw e;
                }
            }
        });
    }

    @Override
    int readBlock(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            throw new IOException("the stream is closed");
        }
        if (failure == null) {
            try {
                return decoded.read(bytes, offset, length);
            } catch (IOException e) {
                if (failure == null) {
                    failure = new DamagedBackupException(describe.apply(e));
                    failure.initCause(e);
                }
            }
        }
        if (failure instanceof IOException e) {
            throw e;
        }
        throw (RuntimeException) failure;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        try (source) {
            decoded.close();
        }
    }
}
