package io.quorlite.common.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes private keys in PKCS#8, and in OpenSSL's RSA and EC formats, which the JDK does not read. Stateless. */
final class DerKeys {
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "RSASSA-PSS", "EdDSA", "DSA", "XDH");

    // DER tags, and the bit that marks a multi-byte (long form) DER length.
    private static final int INTEGER = 2;
    private static final int OCTET_STRING = 4;
    private static final int SEQUENCE = 0x30;
    private static final int CURVE = 0xa0;
    private static final int LONG_LENGTH = 0x80;

    /** The encoded OID rsaEncryption, with its null parameter. */
    private static final String RSA = "06092a864886f70d0101010500";

    /** The encoded OID id-ecPublicKey. */
    private static final String EC = "06072a8648ce3d0201";

    private DerKeys() {}

    /**
     * Decodes the content of a PEM block.
     *
     * @param publicKey supplies the algorithm and curve of a key in OpenSSL's format; if null, an EC key must name its
     *     curve
     */
    static PrivateKey decode(String label, byte[] der, @Nullable PublicKey publicKey) throws GeneralSecurityException {
        byte[] pkcs8 = label.equals("PRIVATE KEY")
                ? der
                : element(
                        SEQUENCE,
                        concat(
                                element(INTEGER, new byte[1]),
                                element(SEQUENCE, algorithm(label, der, publicKey)),
                                element(OCTET_STRING, der)));
        InvalidKeySpecException failure =
                new InvalidKeySpecException("the private key is malformed, or its algorithm is not supported");
        for (String algorithm : publicKey == null ? ALGORITHMS : List.of(publicKey.getAlgorithm())) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static byte[] algorithm(String label, byte[] key, @Nullable PublicKey publicKey)
            throws InvalidKeySpecException {
        if (publicKey != null) {
            return content(content(publicKey.getEncoded(), SEQUENCE), SEQUENCE);
        }
        return label.startsWith("RSA")
                ? HexFormat.of().parseHex(RSA)
                : concat(HexFormat.of().parseHex(EC), content(content(key, SEQUENCE), CURVE));
    }

    /** Returns the content of the first of the consecutive {@code elements} that has the tag. */
    private static byte[] content(byte[] elements, int tag) throws InvalidKeySpecException {
        ByteArrayInputStream in = new ByteArrayInputStream(elements);
        for (int found = in.read(); found >= 0; found = in.read()) {
            int length = in.read();
            if (length >= LONG_LENGTH) {
                int bytes = length - LONG_LENGTH;
                length = 0;
                for (int i = 0; i < bytes; i++) {
                    length = length << Byte.SIZE | in.read();
                }
            }
            if (length < 0 || length > in.available()) {
                break;
            }
            byte[] content = new byte[length];
            if (in.readNBytes(content, 0, length) == length && found == tag) {
                return content;
            }
        }
        throw new InvalidKeySpecException("the private key is malformed, or does not name its curve");
    }

    private static byte[] element(int tag, byte[] content) {
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (content.length > 0xff) {
            element.write(LONG_LENGTH | 2);
            element.write(content.length >> Byte.SIZE);
        } else if (content.length >= LONG_LENGTH) {
            element.write(LONG_LENGTH | 1);
        }
        element.write(content.length);
        element.writeBytes(content);
        return element.toByteArray();
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }
}
