package io.quorlite.node.internal.data.backup.format;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Compresses a stream with zstd and, if there is a passphrase, encrypts it. The result is an {@link EnvelopeHeader}
 * followed by either Tink's ciphertext of a zstd frame, or a zstd frame and an {@link EnvelopeChecksum}. An unencrypted
 * envelope is therefore a standard zstd file.
 *
 * <p>Deriving a key takes about half a second, so keep one instance for many streams: it derives its writing key once,
 * and caches the keys that it has derived for reading. Thread-safe; the returned streams are not. They are buffered,
 * and must be closed to free native memory.
 */
public final class Envelope {
    /** The buffer size in front of zstd, so that small reads and writes do not each make a native call. */
    private static final int BUFFER_BYTES = 1 << 14;

    private final @Nullable EnvelopeCipher cipher;

    Envelope(@Nullable EnvelopeCipher cipher) {
        this.cipher = cipher;
    }

    /**
     * Creates an instance, without deriving a key yet.
     *
     * @param passphrase null to compress without encrypting
     */
    public static Envelope of(@Nullable Passphrase passphrase) {
        return new Envelope(passphrase == null ? null : new EnvelopeCipher(passphrase, EnvelopeCipher.ITERATIONS));
    }

    public boolean encrypts() {
        return cipher != null;
    }

    /**
     * Returns a stream that writes an envelope to {@code out}. Closing the stream completes the envelope and closes
     * {@code out}, so a caller that fails halfway must discard the output. {@code flush} has no effect.
     *
     * @param context identifies the stream, such as an object's name; not stored, and {@link #unwrap} needs the same
     */
    public OutputStream wrap(OutputStream out, String context) throws IOException {
        EnvelopeHeader header = cipher == null ? EnvelopeHeader.UNENCRYPTED : cipher.header();
        byte[] associatedData = associatedData(header, context);
        out.write(header.bytes());
        OutputStream protectedOut = cipher == null
                ? EnvelopeChecksum.append(out, associatedData)
                : cipher.encrypt(new UnclosedOutput(out), associatedData);
        OutputStream compressed = ZstdStreams.compress(protectedOut);
        return new BufferedOutputStream(
                new UnclosedOutput(compressed) {
                    private boolean closed;

                    @Override
                    public void close() throws IOException {
                        if (!closed) {
                            closed = true;
                            try (out) {
                                compressed.close();
                            }
                        }
                    }
                },
                BUFFER_BYTES);
    }

    /**
     * Returns the content of the envelope in {@code in}. The content is known to be complete and intact only after a
     * read has returned -1. Reads throw {@link DamagedBackupException} if the envelope is truncated, extended or
     * altered, or has another context, and pass on the errors of {@code in} unchanged. Closing the stream closes
     * {@code in}, and so does a failure of this method.
     *
     * @throws WrongPassphraseException if the envelope was encrypted with another passphrase
     * @throws PassphraseRequiredException if the envelope is encrypted and this instance has no passphrase
     * @throws NotEncryptedException if the envelope is not encrypted and this instance has a passphrase
     * @throws DamagedBackupException if the envelope's header is corrupt
     */
    public InputStream unwrap(InputStream in, String context) throws IOException {
        try {
            EnvelopeHeader header = EnvelopeHeader.read(in);
            if (header.encrypted() != encrypts()) {
                throw encrypts() ? new NotEncryptedException() : new PassphraseRequiredException();
            }
            byte[] associatedData = associatedData(header, context);
            return new BufferedInputStream(
                    new DecodingStream(
                            in,
                            source -> ZstdStreams.decompress(
                                    cipher == null
                                            ? EnvelopeChecksum.verify(source, associatedData)
                                            : cipher.decrypt(source, header, associatedData)),
                            this::describeCorruption),
                    BUFFER_BYTES);
        } catch (IOException | RuntimeException e) {
            try (in) {
                throw e;
            }
        }
    }

    private String describeCorruption(IOException error) {
        return "the data is corrupt or truncated: "
                + (encrypts() ? "the passphrase is correct, but the integrity check fails" : error.getMessage());
    }

    private static byte[] associatedData(EnvelopeHeader header, String context) {
        byte[] head = header.bytes();
        byte[] name = context.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(head.length + name.length)
                .put(head)
                .put(name)
                .array();
    }
}
