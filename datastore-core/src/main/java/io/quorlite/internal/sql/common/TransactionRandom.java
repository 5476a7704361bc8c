package io.quorlite.internal.sql.common;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.function.LongSupplier;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The random numbers of one transaction: the key stream of AES-256 in counter mode. The key belongs to this transaction
 * alone, and never leaves the member's memory. Each statement has its own range of counters, so a replay repeats the
 * statement's numbers, and no two statements share any.
 *
 * <p>The key and each statement's cipher are created at their first use. This class is thread-safe, but the generators
 * that it returns are not.
 */
public final class TransactionRandom {
    private static final int KEY_BYTES = 32;
    private static final int COUNTER_BYTES = 16;

    /** The plaintext of each call of a cipher. Its length is a multiple of the block size. */
    private static final byte[] ZEROS = new byte[256];

    /** The kinds of statements, which are numbered independently. */
    private enum Use {
        WRITE,
        QUERY,
        STREAMED_QUERY
    }

    private final LongSupplier source;
    private @Nullable SecretKeySpec key; // guarded by this
    private long streamedQueries; // guarded by this

    /**
     * Creates the random numbers of a new transaction.
     *
     * @param source supplies the key, and must be cryptographically secure
     */
    public TransactionRandom(LongSupplier source) {
        this.source = source;
    }

    /**
     * Returns the generator of a statement that writes.
     *
     * @param ordinal the statement's position among the transaction's writes
     */
    public LongSupplier ofWrite(int ordinal) {
        return new KeyStream(Use.WRITE, ordinal);
    }

    /**
     * Returns the generator of a query that may be replayed.
     *
     * @param ordinal the query's position among the transaction's recorded statements
     */
    public LongSupplier ofQuery(int ordinal) {
        return new KeyStream(Use.QUERY, ordinal);
    }

    /** Returns the generator of a query that is never replayed. Each call returns a different sequence. */
    public synchronized LongSupplier ofNextStreamedQuery() {
        return new KeyStream(Use.STREAMED_QUERY, streamedQueries++);
    }

    private synchronized SecretKeySpec key() {
        if (key == null) {
            ByteBuffer bytes = ByteBuffer.allocate(KEY_BYTES);
            while (bytes.hasRemaining()) {
                bytes.putLong(source.getAsLong());
            }
            key = new SecretKeySpec(bytes.array(), "AES");
        }
        return key;
    }

    private final class KeyStream implements LongSupplier {
        private final Use use;
        private final long ordinal;
        private @Nullable Cipher cipher;
        private @Nullable ByteBuffer unused;

        KeyStream(Use use, long ordinal) {
            this.use = use;
            this.ordinal = ordinal;
        }

        @Override
        public long getAsLong() {
            if (unused == null || !unused.hasRemaining()) {
                if (cipher == null) {
                    cipher = newCipher();
                }
                unused = ByteBuffer.wrap(cipher.update(ZEROS));
            }
            return unused.getLong();
        }

        private Cipher newCipher() {
            // The last seven bytes count the statement's blocks, which suffices for 2^60 bytes.
            ByteBuffer counter =
                    ByteBuffer.allocate(COUNTER_BYTES).put((byte) use.ordinal()).putLong(ordinal);
            try {
                Cipher created = Cipher.getInstance("AES/CTR/NoPadding");
                created.init(Cipher.ENCRYPT_MODE, key(), new IvParameterSpec(counter.array()));
                return created;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("cannot generate random numbers: this JVM has no AES-256-CTR", e);
            }
        }
    }
}
