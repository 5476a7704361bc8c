package io.quorlite.node.internal.cluster.join;

import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.ReloadingIdentity;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The trust manager of a joining node, which accepts only servers that are nodes of the cluster. The server's chain
 * must contain and validate against a CA whose public key hash is pinned in the join token. The server's certificate
 * must also name the requested host, the cluster and the node role, because a company's own CA signs other certificates
 * too. Use one instance per connection: it records which CA the server presented.
 */
final class PinnedTrust extends X509ExtendedTrustManager {
    private final List<SpkiPin> pins;
    private final long clusterId;
    private final InstantSource clock;
    private @Nullable SpkiPin presented;
    private boolean pinned;

    /**
     * Creates a trust manager.
     *
     * @param pins the public key hashes of the acceptable CAs
     * @param clusterId the expected cluster ID; 0 if unknown, in which case any node certificate that one of those CAs
     *     has signed is accepted, whichever cluster it names
     */
    PinnedTrust(List<SpkiPin> pins, long clusterId, InstantSource clock) {
        this.pins = pins;
        this.clusterId = clusterId;
        this.clock = clock;
    }

    /**
     * Returns the public key hash of the last certificate (the CA) in the server's chain, or empty if the handshake
     * failed before the server sent its chain.
     */
    Optional<SpkiPin> presented() {
        return Optional.ofNullable(presented);
    }

    boolean sawPin() {
        return pinned;
    }

    private X509ExtendedTrustManager verifier(X509Certificate[] chain) throws CertificateException {
        presented = SpkiPin.of(chain[chain.length - 1]);
        List<X509Certificate> pinnedCas = Arrays.stream(chain)
                .filter(certificate -> certificate.getBasicConstraints() >= 0)
                .filter(certificate -> pins.contains(SpkiPin.of(certificate)))
                .toList();
        if (pinnedCas.isEmpty()) {
            throw new CertificateException(
                    "no certificate in the server's chain matches a CA pinned in the join token");
        }
        pinned = true;
        requireNode(chain[0]);
        ReloadingIdentity identity = new ReloadingIdentity(clock);
        identity.setTrustedCas(pinnedCas);
        return identity.tls().trustManager();
    }

    private void requireNode(X509Certificate certificate) throws CertificateException {
        LeafIdentity holder = LeafIdentity.of(certificate).orElse(null);
        if (holder == null || holder.role() != CertificateRole.NODE) {
            throw new CertificateException("the certificate belongs to "
                    + certificate.getSubjectX500Principal().getName() + ", which is not a cluster node");
        }
        if (clusterId != 0 && holder.clusterId() != clusterId) {
            throw new CertificateException(
                    "the certificate belongs to a node of cluster " + LeafIdentity.hex(holder.clusterId())
                            + ", but the token is for cluster " + LeafIdentity.hex(clusterId));
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verifier(chain).checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verifier(chain).checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("cannot verify a server certificate without the connection's host name");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw noClients();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw noClients();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw noClients();
    }

    private static CertificateException noClients() {
        return new CertificateException("this trust manager verifies only servers, not clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
