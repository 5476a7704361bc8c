package io.quorlite.agent.data.backup.targets;

import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;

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

    private static final Pattern PEM = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

    private S3Trust() {}

    /**
     * Trusts only the CAs in a PEM file.
     *
     * @throws AgentException if the file is missing or holds no valid certificate
     */
    static TrustManagerFactory only(Path caFile) {
        Matcher pem = PEM.matcher(SecretText.read(caFile));
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            while (pem.find()) {
                try {
                    byte[] der = Base64.getMimeDecoder().decode(pem.group(1));
                    store.setCertificateEntry(
                            "ca" + store.size(), factory.generateCertificate(new ByteArrayInputStream(der)));
                } catch (CertificateException | IllegalArgumentException e) {
                    continue; // one certificate that Java cannot parse must not disable a whole bundle
                }
            }
            if (store.size() == 0) {
                throw new AgentException(
                        ExitCode.IDENTITY, "the CA file " + caFile + " contains no valid PEM certificate");
            }
            return trusting(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot create a trust store", e);
        }
    }

    /** Trusts the operating system's CAs or, if it has none, as in the container image, those of the Java runtime. */
    static TrustManagerFactory system() {
        return SYSTEM_BUNDLES.stream()
                .map(Path::of)
                .filter(Files::isReadable)
                .findFirst()
                .map(S3Trust::only)
                .orElseGet(S3Trust::runtime);
    }

    static TrustManagerFactory runtime() {
        Path file = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
        try {
            return trusting(KeyStore.getInstance(file.toFile(), (char[]) null));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new AgentException(
                    ExitCode.IDENTITY,
                    "this host has no CA certificates; install ca-certificates, or set backup.s3.caFile or --s3-ca-file");
        }
    }

    private static TrustManagerFactory trusting(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust;
    }
}
