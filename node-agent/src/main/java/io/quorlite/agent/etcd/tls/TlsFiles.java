package io.quorlite.agent.etcd.tls;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of the client ports or of the peer port.
 *
 * @param own the certificate that this member presents as a server
 * @param dialing the certificate that this member presents when it connects to a peer
 * @param trustedCa the CAs that sign the other side's certificates. If set, every client must present a certificate. If
 *     null, clients present none, and servers are verified with the system's CAs
 * @param revocations a certificate revocation list, or null
 * @param allowedCommonNames if not empty, the other side's certificate must have one of these common names
 * @param allowedHosts if not empty, the other side's certificate must be valid for one of these hosts
 * @param selfSigned whether the members generate their own certificates, so that a server cannot be verified
 */
public record TlsFiles(
        KeyPairFiles own,
        KeyPairFiles dialing,
        @Nullable Path trustedCa,
        @Nullable Path revocations,
        List<String> allowedCommonNames,
        List<String> allowedHosts,
        boolean selfSigned,
        TlsVersions versions) {
    /** The PEM files of a certificate chain and its private key. */
    public record KeyPairFiles(Path certificate, Path key) {}
}
