package io.quorlite.node.internal.data.backup.format;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts streams with Tink's AES-GCM-HKDF streaming AEAD, under keys derived from one passphrase. Tink
 * derives a subkey for each stream from a random salt of its own, so many streams can share one PBKDF2 result.
 * Thread-safe.
 */
final class EnvelopeCipher {
    /** The iteration count that OWASP recommends for PBKDF2 with HMAC-SHA-256. */
    static final int ITERATIONS = 600_000;

    /** The number of keys cached for reading. */
    static final int CACHED_KEYS_MAX = 256;

    private static final int KEY_BYTES = 32;

    /** The size of a ciphertext segment. Part of the format. */
    private static final int SEGMENT_BYTES = 1 << 16;

    private record Derivation(String salt, int iterations) {}

    private record DerivedKey(EnvelopeHeader header, StreamingAead aead) {}

    private final Passphrase passphrase;
    private final int iterations;

    // in order of last use; guarded by this
    private final Map<Derivation, DerivedKey> readingKeys = new LinkedHashMap<>(16, 0.75f, true);
    private @Nullable DerivedKey writingKey;
    private int derivations;

    EnvelopeCipher(Passphrase passphrase, int iterations) {
        this.passphrase = passphrase;
        this.iterations = iterations;
    }

    /**
     * Returns the header of every stream that this instance encrypts. Derives a key, unless this instance has already
     * used one.
     */
    EnvelopeHeader header() {
        return writingKey().header();
    }

    OutputStream encrypt(OutputStream out, byte[] associatedData) throws IOException {
        try {
            return writingKey().aead().newEncryptingStream(out, associatedData);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt with AES-GCM: " + e.getMessage(), e);
        }
    }

    InputStream decrypt(InputStream in, EnvelopeHeader header, byte[] associatedData) throws IOException {
        DerivedKey key = readingKey(new Derivation(header.salt(), header.iterations()));
        if (!key.header().equals(header)) {
            throw new WrongPassphraseException();
        }
        adopt(key);
        try {
            return key.aead().newDecryptingStream(in, associatedData);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot decrypt with AES-GCM: " + e.getMessage(), e);
        }
    }

    /** Returns how often this instance has run PBKDF2. */
    synchronized int derivations() {
        return derivations;
    }

    /**
     * Uses a key that was derived for reading as the writing key, if there is no writing key yet. All writers of a
     * target thus share one key, which a reader derives only once.
     */
    private synchronized void adopt(DerivedKey key) {
        if (writingKey == null && key.header().iterations() == iterations) {
            writingKey = key;
        }
    }

    private synchronized DerivedKey writingKey() {
        if (writingKey == null) {
            byte[] salt = new byte[EnvelopeHeader.SALT_BYTES];
            new SecureRandom().nextBytes(salt);
            writingKey = readingKey(new Derivation(HexFormat.of().formatHex(salt), iterations));
        }
        return writingKey;
    }

    private synchronized DerivedKey readingKey(Derivation derivation) {
        DerivedKey key = readingKeys.computeIfAbsent(derivation, this::derive);
        if (readingKeys.size() > CACHED_KEYS_MAX) {
            readingKeys.remove(readingKeys.keySet().iterator().next());
        }
        return key;
    }

    private DerivedKey derive(Derivation derivation) {
        derivations++;
        byte[] material = passphrase.derive(HexFormat.of().parseHex(derivation.salt()), derivation.iterations());
        String check = HexFormat.of().formatHex(material, KEY_BYTES, KEY_BYTES + EnvelopeHeader.CHECK_BYTES);
        try {
            return new DerivedKey(
                    new EnvelopeHeader(derivation.iterations(), derivation.salt(), check),
                    new AesGcmHkdfStreaming(
                            Arrays.copyOf(material, KEY_BYTES), "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0));
        } catch (GeneralSecurityException e) {
            throw new AssertionError("Tink rejects the constant parameters of AES-GCM-HKDF", e);
        }
    }
}
