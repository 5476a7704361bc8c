package io.quorlite.node.internal.cluster.pki;

import io.quorlite.jdbc.session.internal.PemFiles;
import io.quorlite.server.internal.tls.PemBlocks;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.NoSuchElementException;

/** Reads and writes certificates and private keys in PEM format. */
public final class Pem {
    private Pem() {}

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
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemFiles.Block block : PemFiles.blocks(text, "CERTIFICATE")) {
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
        try {
            return PemBlocks.privateKey(text).orElseThrow();
        } catch (NoSuchElementException e) {
            throw new CertificateException("no private key found in the PEM data, or the key is password-protected");
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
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

    static byte[] der(X509Certificate certificate) {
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
