package io.quorlite.node.internal.cluster.pki;

import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.Bytes;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/**
 * The SHA-256 hash of a public key's SubjectPublicKeyInfo (RFC 7469). It identifies a key independently of any
 * certificate.
 */
public record SpkiPin(Bytes sha256) {
    public static final int LENGTH = 32;
    private static final String PREFIX = "sha256:";

    public SpkiPin {
        if (sha256.length() != LENGTH) {
            throw new IllegalArgumentException("a SHA-256 hash must have 32 bytes, not " + sha256.length());
        }
    }

    public static SpkiPin of(PublicKey key) {
        return new SpkiPin(Bytes.wrap(Sha256.of(key.getEncoded())));
    }

    public static SpkiPin of(X509Certificate certificate) {
        return of(certificate.getPublicKey());
    }

    /** Parses {@code sha256:} followed by 64 hexadecimal digits. */
    public static SpkiPin parse(String text) {
        if (!text.matches("sha256:[0-9a-fA-F]{64}")) {
            throw new IllegalArgumentException(
                    "invalid CA pin '" + text + "': expected sha256: followed by 64 hexadecimal digits");
        }
        return new SpkiPin(Bytes.wrap(HexFormat.of().parseHex(text.substring(PREFIX.length()))));
    }

    public String hex() {
        return HexFormat.of().formatHex(sha256.unsafeArray());
    }

    /** Returns an abbreviated form for visual comparison. */
    public String brief() {
        String hex = hex();
        return PREFIX + hex.substring(0, 4) + "…" + hex.substring(60);
    }

    @Override
    public String toString() {
        return PREFIX + hex();
    }
}
