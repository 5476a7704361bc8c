package io.quorlite.node.internal.cluster.pki;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Checks a node's certificate files before they are loaded. The running node's {@link Renewal} repairs the other files.
 * Stateless.
 */
public final class PkiRepair {
    private static final Logger LOG = Loggers.getLogger(PkiRepair.class);

    private PkiRepair() {}

    /** Returns a role's credentials, or empty if they are missing or corrupt. Throws after any other error. */
    public static Optional<Credentials> intact(PkiDirectory pki, CertificateRole role) throws IOException {
        try {
            return pki.credentials(role);
        } catch (IOException e) {
            requireCorruption(e);
            return Optional.empty();
        }
    }

    /** Adds the issuer of the node's certificate to {@code ca.crt} if that file is missing or corrupt. */
    public static void restoreIssuer(PkiDirectory pki, Credentials node) throws IOException {
        List<X509Certificate> trusted = new ArrayList<>();
        try {
            trusted.addAll(pki.trustedCas());
        } catch (IOException e) {
            requireCorruption(e);
        }
        if (Collections.disjoint(trusted, node.chain())) {
            LOG.warn(
                    "ca.crt in {} lacks the issuer of this node's certificate, which is added; check the disk",
                    pki.path());
            trusted.add(0, node.chain().get(node.chain().size() - 1));
            pki.storeTrustedCas(trusted);
        }
    }

    /** Renames the node's certificate and key, so that a single node issues new ones. */
    public static void setNodeAside(PkiDirectory pki) throws IOException {
        for (String name : List.of("node.crt", "node.key")) {
            Path file = pki.path().resolve(name);
            if (Files.exists(file)) {
                DurableFile.rename(file, file.resolveSibling("damaged-" + name));
            }
        }
    }

    /** {@link PkiDirectory} wraps an error in a file's content, and passes on errors such as a denied access. */
    private static void requireCorruption(IOException e) throws IOException {
        if (e.getCause() == null) {
            throw e;
        }
        LOG.warn("{}", e.getMessage());
    }
}
