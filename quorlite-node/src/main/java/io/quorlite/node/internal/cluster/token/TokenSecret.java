package io.quorlite.node.internal.cluster.token;

import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.Bytes;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A join token's secret of 128 random bits. Comparisons take constant time, and {@link #toString} does not reveal it.
 */
public final class TokenSecret {
    public static final int LENGTH = 16;

    private final byte[] bytes;

    private TokenSecret(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a token secret must have 16 bytes, not " + bytes.length);
        }
        this.bytes = bytes;
    }

    static TokenSecret generate(SecureRandom random) {
        byte[] bytes = new byte[LENGTH];
        random.nextBytes(bytes);
        return new TokenSecret(bytes);
    }

    public static TokenSecret of(byte[] bytes) {
        return new TokenSecret(bytes.clone());
    }

    /** Parses the Base64url form that {@link #text} returns. */
    public static TokenSecret parse(String text) {
        try {
            return new TokenSecret(Base64.getUrlDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid token secret", e); // the message must not include the input
        }
    }

    /** Returns the secret in Base64url. Send it only over a verified TLS connection. */
    public String text() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the hash that the cluster stores. A secret of 128 random bits needs neither a salt nor a slow hash. */
    public Bytes sha256() {
        return Bytes.wrap(Sha256.of(bytes));
    }

    /** Returns whether this secret has the given hash, comparing in constant time. */
    public boolean matches(Bytes sha256) {
        return MessageDigest.isEqual(sha256().unsafeArray(), sha256.unsafeArray());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TokenSecret secret && MessageDigest.isEqual(bytes, secret.bytes);
    }

    @Override
    public int hashCode() {
        return sha256().hashCode();
    }

    @Override
    public String toString() {
        return "(secret)";
    }
}
