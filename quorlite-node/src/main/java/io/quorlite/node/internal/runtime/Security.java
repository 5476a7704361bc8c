package io.quorlite.node.internal.runtime;

import io.quorlite.common.internal.TlsContexts;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.admin.routes.NodeCleanup;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.cluster.join.Admissions;
import io.quorlite.node.internal.cluster.join.ClusterState;
import io.quorlite.node.internal.cluster.join.JoinReconciler;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.pki.CaRotation;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.ClusterCa;
import io.quorlite.node.internal.cluster.pki.ExportedCa;
import io.quorlite.node.internal.cluster.pki.InheritedClients;
import io.quorlite.node.internal.cluster.pki.KeyEncryptionKeys;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.RenewalSettings;
import io.quorlite.node.internal.cluster.pki.RestoredCa;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Wires up a node's certificates and the components that depend on them. The certificates are created at the first
 * start and loaded at later starts.
 */
final class Security implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(Security.class);

    private final NodeSettings settings;
    private final DataFolder folder;
    private final NodeSecurity certificates;
    private volatile @Nullable CaRecords caRecords; // null until the datastore is open
    private volatile @Nullable InheritedClients inherited; // null until the datastore is open

    private Security(NodeSettings settings, DataFolder folder, NodeSecurity certificates) {
        this.settings = settings;
        this.folder = folder;
        this.certificates = certificates;
    }

    static Security open(NodeSettings settings, DataFolder folder) throws IOException {
        PkiDirectory directory = new PkiDirectory(folder.pki());
        setAsideForeignCertificates(folder, directory);
        return new Security(settings, folder, NodeSecurity.open(directory, InstantSource.system()));
    }

    /**
     * Moves the node's certificates aside if they belong to a different cluster than its data. This happens if a
     * recovery created a new cluster but was interrupted before it replaced the certificates. Left in place, those
     * certificates would still give access to the old cluster.
     */
    private static void setAsideForeignCertificates(DataFolder folder, PkiDirectory directory) throws IOException {
        String dataClusterId = folder.clusterId().orElse(null);
        String certificateClusterId = directory.hasNode()
                ? directory
                        .credentials(CertificateRole.NODE)
                        .flatMap(node -> LeafIdentity.of(node.certificate()))
                        .map(node -> LeafIdentity.hex(node.clusterId()))
                        .orElse(null)
                : null;
        if (dataClusterId != null && certificateClusterId != null && !dataClusterId.equals(certificateClusterId)) {
            LOG.warn(
                    "the data belongs to cluster {} but the certificates to cluster {}: moved the"
                            + " certificates to {} and creating new ones",
                    dataClusterId,
                    certificateClusterId,
                    directory.setAside(certificateClusterId));
        }
    }

    NodeSecurity certificates() {
        return certificates;
    }

    SSLContext clientContext() {
        return context(certificates.tls());
    }

    private static SSLContext context(TlsIdentity identity) {
        return TlsContexts.create(identity.keyManager(), identity.trustManager());
    }

    RenewalSettings renewal() {
        return new RenewalSettings(
                settings.certificateHosts(), settings.certificateLifetime(), RenewalSettings.RENEW_AT);
    }

    /**
     * Reissues the node's certificate in the background if its extra DNS names and IP addresses differ from
     * {@code names}.
     */
    void extraNames(List<String> names) {
        certificates.setHosts(settings.certificateHosts(names));
    }

    /**
     * Checks that the cluster named in this node's certificate has not been replaced.
     *
     * @throws AgentException if it was replaced by {@code recover force-single}
     */
    void requireCurrentCluster() throws IOException {
        Optional<LeafIdentity> self = certificates.certificate().flatMap(LeafIdentity::of);
        if (self.isPresent()) {
            try {
                ReplacedClusterGuard.requireCurrent(folder, self.get(), splitBrainCheck());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted during startup", e);
            }
        }
    }

    /**
     * Creates the check for whether the cluster was replaced by {@code recover force-single}. It uses the TLS identity
     * for peer connections, which tolerates expired certificates, because a node that was down for a long time
     * especially needs this check.
     */
    private SplitBrainCheck splitBrainCheck() {
        return new SplitBrainCheck(context(certificates.peerSecurity().identity()));
    }

    ReplacedClusterGuard watchOldCluster(MemberStore store, PeerRecorder peers) {
        return ReplacedClusterGuard.watch(folder, store, splitBrainCheck(), peers);
    }

    /**
     * Creates the cluster's CA and this node's certificates if they do not exist yet. Then starts tracking the trusted
     * CAs and revocations in the cluster metadata.
     */
    void begin(MemberStore store) throws IOException {
        RestoredCa.commit(
                certificates.directory(), store.system(), store.status().clusterId());
        InheritedClients clients = new InheritedClients(store.system(), InstantSource.system());
        clients.inheritFromFormerCluster(certificates.directory());
        ClusterCa given = providedCa();
        if (!certificates.directory().hasNode() || given != null && !NodeSecurity.isSignedBy(given, store.system())) {
            DatastoreStatus status = store.status();
            LeafIdentity self =
                    LeafIdentity.node(status.clusterId(), status.replication().memberId(), settings.name());
            try {
                settings.setTargets(store);
                certificates.initialise(store.system(), given, self, renewal());
            } catch (CertificateException e) {
                throw new IOException("cannot create the cluster's certificates", e);
            }
        }
        ProvidedCa.delete(folder); // also deletes files left by an interrupted start
        certificates.attach(store.system(), renewal());
        store.membership().clearWithMember(new NodeCleanup(store.system(), InstantSource.system()));
        caRecords = new CaRecords(store.system());
        inherited = clients;
    }

    /** Returns the etcd port's certificate check. Call it after {@link #begin}. */
    CertificateCheck etcdCheck() {
        return certificates.rejectingDroppedCas(
                Objects.requireNonNull(inherited).etcd(certificates.etcdCheck()));
    }

    private CertificateCheck adminCheck() {
        return certificates.rejectingDroppedCas(
                Objects.requireNonNull(inherited).admin(certificates.adminCheck()));
    }

    /**
     * Exports the cluster's CA for an encrypted backup; see {@link ExportedCa#export}.
     *
     * @param security null if the node has no TLS, or gets its certificates from files
     * @throws AgentException if the cluster has no CA of its own, or this node cannot decrypt the CA's private key
     */
    static byte[] exportCa(@Nullable Security security, MemberStore store) throws IOException {
        if (security == null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_CLUSTER_CA",
                    "Cannot include the CA in a backup: this node runs without TLS or with certificates from files, so"
                            + " the cluster has no CA of its own.",
                    "Create the backup without the CA, and back up any certificate files separately.");
        }
        try {
            return ExportedCa.export(
                    store.system(),
                    security.certificates.directory(),
                    store.status().clusterId());
        } catch (CertificateException e) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "CA_UNAVAILABLE",
                    "Cannot include the CA in a backup: " + e.getMessage() + ".",
                    "If a CA rotation has just started, retry in a few seconds. Otherwise use another node.");
        }
    }

    private @Nullable ClusterCa providedCa() throws IOException {
        try {
            return ProvidedCa.read(folder);
        } catch (CertificateException e) {
            throw new IOException("cannot use the CA that was passed to init", e);
        }
    }

    private KeyEncryptionKeys keys(MemberStore store) {
        return new KeyEncryptionKeys(certificates.directory(), store.system());
    }

    /**
     * Creates the component that processes join requests. Call it after {@link #begin}, which creates the
     * key-encryption key that is needed to issue certificates.
     */
    Admissions admissions(MemberStore store) throws IOException {
        Admissions.Settings admission =
                new Admissions.Settings(store.status().clusterId(), Version.current(), settings.certificateLifetime());
        return new Admissions(
                store.system(),
                store.membership(),
                ClusterState.of(store),
                keys(store),
                store.version(),
                admission,
                InstantSource.system());
    }

    JoinReconciler joinReconciler(MemberStore store, Admissions admissions) {
        return new JoinReconciler(
                store.system(),
                store.membership(),
                ClusterState.of(store),
                admissions.tokens(),
                InstantSource.system());
    }

    /** Starts the task that advances a CA rotation while this node is the leader. */
    CaRotation rotation(MemberStore store) {
        CaRotation rotation = new CaRotation(
                store.system(),
                store.membership(),
                keys(store),
                () -> store.status().replication().isLeader(),
                InstantSource.system());
        rotation.begin();
        return rotation;
    }

    @Nullable Instant certificateExpiry() {
        return certificates
                .certificate()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .orElse(null);
    }

    /** Identifies the admin API caller that presented this certificate. */
    AdminCaller caller(X509Certificate certificate, String address) {
        String refusal = adminCheck().refusal(certificate, 0);
        LeafIdentity identity = LeafIdentity.of(certificate).orElse(null);
        if (refusal != null || identity == null) {
            String problem = refusal == null ? "the certificate does not belong to this cluster" : refusal;
            return new AdminCaller(CallerRole.ANONYMOUS, "", address, problem);
        }
        return new AdminCaller(
                identity.role().callerRole(), identity.name(), address, "", owningMember(certificate, identity));
    }

    private long owningMember(X509Certificate certificate, LeafIdentity identity) {
        CaRecords known = caRecords;
        return identity.role() == CertificateRole.NODE
                ? identity.memberId()
                : known == null ? 0 : known.owningMember(certificate).orElse(0);
    }

    @Override
    public void close() {
        certificates.close();
    }
}
