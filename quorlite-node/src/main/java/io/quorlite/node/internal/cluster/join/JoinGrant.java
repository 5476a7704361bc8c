package io.quorlite.node.internal.cluster.join;

import static java.util.Objects.requireNonNull;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.DatastoreConfig.Invitation;
import io.quorlite.node.internal.cluster.pki.KeyEncryptionKey;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.util.List;

/**
 * The response to a successful join request: the identity and credentials that the new member needs to start.
 *
 * @param clusterId the cluster ID, as 16 hexadecimal digits
 * @param memberId the new member's ID, as 16 hexadecimal digits
 * @param certificate the new member's certificate and its CA's certificate, in PEM
 * @param authorities the CAs to trust, in PEM
 * @param keyEncryptionKey the key that decrypts the CA's private key; each member stores it in {@code pki/kek}
 * @param version the version of the responding member
 */
public record JoinGrant(
        String clusterId,
        String memberId,
        String certificate,
        String authorities,
        String keyEncryptionKey,
        String version,
        List<Peer> members) {
    public JoinGrant {
        requireNonNull(clusterId); // the values come from the network and may be missing
        requireNonNull(memberId);
        requireNonNull(certificate);
        requireNonNull(authorities);
        requireNonNull(keyEncryptionKey);
        members = List.copyOf(members);
    }

    /** A member of the cluster, possibly the joining node itself. */
    public record Peer(String id, String name, String peerAddress, boolean voter) {}

    /** Returns the cluster ID and member ID for the joining node's datastore configuration. */
    public Invitation invitation() {
        return new Invitation(Long.parseUnsignedLong(clusterId, 16), Long.parseUnsignedLong(memberId, 16));
    }

    /** Stores the certificates and keys on disk, after which the node can be started. */
    public void store(NodeSecurity security, KeyPair keys) throws IOException {
        try {
            security.accept(
                    keys,
                    Pem.certificates(certificate),
                    Pem.certificates(authorities),
                    KeyEncryptionKey.parse(keyEncryptionKey));
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException("cannot use the certificates and keys that the cluster issued: " + e.getMessage(), e);
        }
    }

    /** Returns a description that omits the key-encryption key. */
    @Override
    public String toString() {
        return "member " + memberId + " of cluster " + clusterId;
    }
}
