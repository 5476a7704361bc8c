package io.quorlite.node.internal.cluster.pki;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The key that encrypts a CA's private key: 256 random bits, identical on all members. Each member stores it in a local
 * file. The replicated cluster metadata contains it only encrypted for individual members, as {@link KeyShare}s.
 */
public final class KeyEncryptionKey {
    private static final int LENGTH = 32;

    private final byte[] bytes;

    private KeyEncryptionKey(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a key-encryption key must have 32 bytes, not " + bytes.length);
        }
        this.bytes = bytes;
    }

    public static KeyEncryptionKey generate() {
        byte[] bytes = new byte[LENGTH];
        new SecureRandom().nextBytes(bytes);
        return new KeyEncryptionKey(bytes);
    }

    /** Creates a key from 32 bytes that were derived from an ECDH key agreement. */
    static KeyEncryptionKey of(byte[] agreed) {
        return new KeyEncryptionKey(agreed);
    }

    /** Parses the Base64 form that {@link #text} returns. */
    public static KeyEncryptionKey parse(String text) {
        try {
            return new KeyEncryptionKey(Base64.getDecoder().decode(text.strip()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid key-encryption key: expected 32 bytes in Base64",
                    e); // the message must not include the input
        }
    }

    /** Returns the key in Base64. Write it only to an owner-only file or an authenticated TLS connection. */
    public String text() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    byte[] bytes() {
        return bytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyEncryptionKey key && MessageDigest.isEqual(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return 0; // constant, so that it reveals nothing about the key
    }

    @Override
    public String toString() {
        return "(key-encryption key)";
    }
}
