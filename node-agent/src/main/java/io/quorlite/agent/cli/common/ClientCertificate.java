package io.quorlite.agent.cli.common;

import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Builds the TLS context with which a CLI command calls a node's admin API over TCP. It uses {@code --cacert},
 * {@code --cert} and {@code --key}, which default to the CA and the admin certificate in the data directory.
 */
public final class ClientCertificate {
    private ClientCertificate() {}

    static SSLContext context(GlobalOptions options, DataFolder folder) {
        Files pemFiles = files(options, folder);
        return context(pemFiles.authority, pemFiles.certificate, pemFiles.key);
    }

    /** The PEM files for a TLS client: the CA certificate, the client certificate and its private key. */
    public record Files(Path authority, Path certificate, Path key) {}

    public static Files files(GlobalOptions options, DataFolder folder) {
        return new Files(
                options.caCertificate == null ? folder.pki().resolve("ca.crt") : options.caCertificate,
                options.certificate == null ? folder.pki().resolve("admin.crt") : options.certificate,
                options.key == null ? folder.pki().resolve("admin.key") : options.key);
    }

    /** Returns a TLS context with the certificate of the node in {@code folder}. */
    public static SSLContext node(DataFolder folder) {
        Path pki = folder.pki();
        return context(pki.resolve("ca.crt"), pki.resolve("node.crt"), pki.resolve("node.key"));
    }

    private static SSLContext context(Path caCertificate, Path certificate, Path key) {
        try {
            KeyManager identity = TlsContexts.presenting(
                    Pem.privateKey(read("--key", key)), Pem.certificates(read("--cert", certificate)));
            TrustManager trust = TlsContexts.trusting(Pem.certificates(read("--cacert", caCertificate)));
            return TlsContexts.create(identity, trust);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.IDENTITY, "cannot load the TLS certificates for --endpoint: " + e.getMessage());
        }
    }

    private static String read(String option, Path file) throws IOException {
        if (!file.toFile().exists()) {
            throw new AgentException(
                    ErrorKind.IDENTITY,
                    "an https endpoint requires TLS certificates, but " + file
                            + " does not exist; specify the file with " + option);
        }
        return TextFile.read(file);
    }
}
