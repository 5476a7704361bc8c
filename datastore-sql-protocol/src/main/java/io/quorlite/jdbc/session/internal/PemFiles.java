package io.quorlite.jdbc.session.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/** A reader of PEM certificates and private keys that needs only the JDK, so that the driver can use it. Stateless. */
public final class PemFiles {
    private static final Pattern BLOCK = Pattern.compile("-+BEGIN ([A-Z0-9 ]+)-+([A-Za-z0-9+/=\\s]+)-+END ");

    // DER tags, and the bit that marks a multi-byte (long form) DER length.
    private static final int INTEGER = 2;
    private static final int OCTET_STRING = 4;
    private static final int SEQUENCE = 0x30;
    private static final int LONG_LENGTH = 0x80;

    private PemFiles() {}

    /** A PEM block, with a label such as {@code CERTIFICATE}. */
    public record Block(String label, String base64) {
        public X509Certificate certificate() throws CertificateException {
            try {
                return (X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der()));
            } catch (IllegalArgumentException e) {
                throw new CertificateException("the certificate is not valid Base64", e);
            }
        }

        private byte[] der() {
            return Base64.getMimeDecoder().decode(base64);
        }
    }

    /**
     * Returns the blocks whose label matches the regular expression {@code labels}. Skips all other text, including a
     * block that is commented out or has headers, as an encrypted key does.
     */
    public static List<Block> blocks(String text, String labels) {
        return BLOCK.matcher(text)
                .results()
                .map(match -> new Block(match.group(1), match.group(2)))
                .filter(block -> block.label().matches(labels))
                .toList();
    }

    /** Returns a trust manager that trusts only the file's certificates. */
    public static TrustManager trust(Path file) throws IOException, GeneralSecurityException {
        return TlsContexts.trusting(certificates(file));
    }

    /** Returns a key manager for a certificate chain and its unencrypted key, in PKCS#8 or OpenSSL's RSA or EC format. */
    public static KeyManager identity(Path chainFile, Path keyFile) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = certificates(chainFile);
        return TlsContexts.presenting(key(keyFile, chain.get(0).getPublicKey()), chain);
    }

    private static List<X509Certificate> certificates(Path file) throws IOException, CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : read(file, ".*CERTIFICATE", "certificate")) {
            certificates.add(block.certificate());
        }
        return certificates;
    }

    private static PrivateKey key(Path file, PublicKey publicKey) throws IOException, GeneralSecurityException {
        Block block =
                read(file, "(RSA |EC )?PRIVATE KEY", "unencrypted private key").get(0);
        byte[] pkcs8 = block.label().equals("PRIVATE KEY") ? block.der() : toPkcs8(block.der(), publicKey);
        return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    /** Wraps a key in OpenSSL's format with its algorithm identifier, which is the first element of the public key. */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int at = 2 + ((info[1] & LONG_LENGTH) == 0 ? 0 : info[1] & (LONG_LENGTH - 1));
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(element(INTEGER, new byte[1]));
        fields.write(
                info,
                at,
                2
                        + (info[at + 1]
                                & (LONG_LENGTH
                                        - 1))); // the algorithm identifier; its length fits in one byte for RSA and for
        // a named curve
        fields.writeBytes(element(OCTET_STRING, key));
        return element(SEQUENCE, fields.toByteArray());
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

    /** Returns the blocks whose label matches {@code labels}, and throws if there is none. */
    private static List<Block> read(Path file, String labels, String what) throws IOException {
        List<Block> blocks = blocks(Files.readString(file, StandardCharsets.ISO_8859_1), labels);
        if (blocks.isEmpty()) {
            throw new IOException(file + " contains no " + what);
        }
        return blocks;
    }
}
