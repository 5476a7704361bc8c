package io.quorlite.common.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * Reads and writes certificates and private keys in PEM format. Needs only the JDK, so that the driver can use it.
 * Stateless.
 */
public final class Pem {
    private static final String KEY_LABELS = "(RSA |EC )?PRIVATE KEY";
    private static final Pattern BLOCK = Pattern.compile("-+BEGIN ([A-Z0-9 ]+)-+([A-Za-z0-9+/=\\s]+)-+END ");

    private Pem() {}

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

        public byte[] der() {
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
        return TlsContexts.trusting(certificatesIn(file));
    }

    /** Returns a key manager for a certificate chain and its unencrypted key. */
    public static KeyManager identity(Path chainFile, Path keyFile) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = certificatesIn(chainFile);
        Block key = read(keyFile, KEY_LABELS, "unencrypted private key").get(0);
        return TlsContexts.presenting(
                DerKeys.decode(key.label(), key.der(), chain.get(0).getPublicKey()), chain);
    }

    private static List<X509Certificate> certificatesIn(Path file) throws IOException, CertificateException {
        return decode(read(file, ".*CERTIFICATE", "certificate"));
    }

    /** Returns the blocks whose label matches {@code labels}, and throws if there is none. */
    private static List<Block> read(Path file, String labels, String what) throws IOException {
        List<Block> blocks = blocks(Files.readString(file, StandardCharsets.ISO_8859_1), labels);
        if (blocks.isEmpty()) {
            throw new IOException(file + " contains no " + what);
        }
        return blocks;
    }

    /** Parses all certificates in {@code text}, in order. */
    public static List<X509Certificate> certificates(String text) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        for (Certificate certificate :
                factory.generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))) {
            certificates.add((X509Certificate) certificate);
        }
        return requireAny(certificates);
    }

    /** Parses the certificates in a file that may also contain keys and comments, as Go's TLS library accepts it. */
    public static List<X509Certificate> certificateBlocks(String text) throws CertificateException {
        return decode(blocks(text, "CERTIFICATE"));
    }

    private static List<X509Certificate> decode(List<Block> blocks) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            certificates.add(block.certificate());
        }
        return requireAny(certificates);
    }

    private static List<X509Certificate> requireAny(List<X509Certificate> certificates) throws CertificateException {
        if (certificates.isEmpty()) {
            throw new CertificateException("no certificate found in the PEM data");
        }
        return List.copyOf(certificates);
    }

    /**
     * Parses the private key in {@code text}, which must be unencrypted and in PKCS#8 or a traditional OpenSSL format.
     */
    public static PrivateKey privateKey(String text) throws CertificateException {
        Block key = blocks(text, KEY_LABELS).stream()
                .findFirst()
                .orElseThrow(() -> new CertificateException(
                        "no private key found in the PEM data, or the key is password-protected"));
        try {
            return DerKeys.decode(key.label(), key.der(), null);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new CertificateException("the private key cannot be read", e);
        }
    }

    public static String of(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(block("CERTIFICATE", der(certificate)));
        }
        return text.toString();
    }

    public static String of(PrivateKey key) {
        return block("PRIVATE KEY", key.getEncoded());
    }

    private static byte[] der(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateException e) {
            throw new IllegalStateException("cannot encode the certificate as DER", e);
        }
    }

    private static String block(String what, byte[] der) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + what + "-----\n" + base64 + "\n-----END " + what + "-----\n";
    }
}
