package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;

/**
 * The CAs that may sign an S3 server's certificate. The JVM's default trust store cannot be used, because the launcher
 * switches it off.
 */
final class S3Trust {
    /** The CA bundles of Debian and Alpine, of Red Hat, of SUSE, and of macOS and the BSDs. */
    private static final List<String> SYSTEM_BUNDLES = List.of(
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem");

    private S3Trust() {}

    /**
     * Trusts only the CAs in a PEM file.
     *
     * @throws AgentException if the file is missing or holds no valid certificate
     */
    static TrustManager only(Path caFile) {
        List<X509Certificate> cas = new ArrayList<>();
        for (Pem.Block block : Pem.blocks(SecretText.read(caFile), "CERTIFICATE")) {
            try {
                cas.add(block.certificate());
            } catch (CertificateException e) {
                continue; // one certificate that Java cannot parse must not disable a whole bundle
            }
        }
        if (cas.isEmpty()) {
            throw new AgentException(
                    ErrorKind.IDENTITY, "the CA file " + caFile + " contains no valid PEM certificate");
        }
        try {
            return TlsContexts.trusting(cas);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot create a trust store", e);
        }
    }

    /** Trusts the operating system's CAs or, if it has none, as in the container image, those of the Java runtime. */
    static TrustManager system() {
        return SYSTEM_BUNDLES.stream()
                .map(Path::of)
                .filter(Files::isReadable)
                .findFirst()
                .map(S3Trust::only)
                .orElseGet(S3Trust::runtime);
    }

    static TrustManager runtime() {
        Path file = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
        try {
            return TlsContexts.trusting(KeyStore.getInstance(file.toFile(), (char[]) null));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.IDENTITY,
                    "this host has no CA certificates; install ca-certificates, or set backup.s3.caFile or --s3-ca-file");
        }
    }
}
