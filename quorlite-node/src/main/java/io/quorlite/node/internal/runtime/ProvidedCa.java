package io.quorlite.node.internal.runtime;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.node.internal.cluster.pki.ClusterCa;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Temporarily stores the CA certificate and key that the user supplied to {@code node-agent init}. They stay in
 * {@code pki/} until the node has written them to the cluster metadata, and are then deleted.
 */
public final class ProvidedCa {
    private static final String CERTIFICATE = "given-ca.crt";
    private static final String KEY = "given-ca.key";

    private ProvidedCa() {}

    /**
     * Validates the CA and stores it in {@code pki/}.
     *
     * @throws CertificateException if the certificate and key cannot be used as a CA
     */
    public static void store(DataFolder folder, String certificatePem, String keyPem)
            throws IOException, CertificateException {
        ClusterCa.load(certificatePem, keyPem, Instant.now());
        DurableFile.createDirectories(folder.pki());
        FileModes.set(folder.pki(), "rwxr-x---");
        DurableFile.replace(folder.pki().resolve(CERTIFICATE), certificatePem);
        DurableFile.replace(folder.pki().resolve(KEY), keyPem, DurableFile.OWNER_ONLY);
    }

    static @Nullable ClusterCa read(DataFolder folder) throws IOException, CertificateException {
        Path certificate = folder.pki().resolve(CERTIFICATE);
        return Files.exists(certificate) && Files.exists(folder.pki().resolve(KEY))
                ? ClusterCa.load(
                        Files.readString(certificate),
                        Files.readString(folder.pki().resolve(KEY)),
                        Instant.now())
                : null;
    }

    public static void delete(DataFolder folder) throws IOException {
        DurableFile.delete(folder.pki().resolve(KEY));
        DurableFile.delete(folder.pki().resolve(CERTIFICATE));
    }
}
