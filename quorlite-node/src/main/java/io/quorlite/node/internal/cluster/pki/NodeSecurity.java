package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.pki.CaRecords.Issue;
import io.quorlite.node.internal.cluster.pki.CaRecords.State;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Condition;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A node's TLS state: the certificate that its ports present, the certificate checks for peers and clients, and
 * certificate renewal.
 *
 * <p>Call {@link #open}, then open the datastore with {@link #peerSecurity}, then call {@link #attach}. On the first
 * node of a new cluster, call {@link #initialise} before {@code attach}. The datastore must already be open, because
 * {@code initialise} needs its cluster and member IDs; until {@code initialise} has run, the peer port rejects all
 * connections. A joining node calls {@link #accept} before it opens its datastore.
 *
 * <p>Thread-safe except for {@link #initialise} and {@link #accept}.
 */
public final class NodeSecurity implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(NodeSecurity.class);

    /**
     * The common name (CN) of the etcd client certificate in every member's {@code pki/} directory. {@link #ADMIN} is
     * the CN of the admin certificate in that directory.
     */
    static final String CLIENT = "etcd-client";

    static final String ADMIN = "admin";

    private final PkiDirectory directory;
    private final InstantSource clock;
    private final ReloadingIdentity identity;
    private final DroppedCas droppedCas;
    private final DenyList denyList = new DenyList();
    private final MemberCertificates members = new MemberCertificates();
    private volatile long clusterId;
    private volatile @Nullable Renewal renewal;

    private NodeSecurity(PkiDirectory directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
        this.identity = new ReloadingIdentity(clock);
        this.droppedCas = new DroppedCas(identity);
    }

    /** Loads the node's certificate and trusted CAs from the directory, which may still be empty. */
    public static NodeSecurity open(PkiDirectory directory, InstantSource clock) throws IOException {
        NodeSecurity security = new NodeSecurity(directory, clock);
        if (directory.hasNode()) {
            security.identity.setTrustedCas(directory.trustedCas());
            security.present(directory
                    .credentials(CertificateRole.NODE)
                    .orElseThrow(() ->
                            new IOException("the node's certificate file was deleted while it was being loaded")));
        }
        return security;
    }

    private void present(Credentials credentials) throws IOException {
        LeafIdentity self = LeafIdentity.of(credentials.certificate())
                .filter(found -> found.role() == CertificateRole.NODE)
                .orElseThrow(() -> new IOException(
                        directory.certificatePath(CertificateRole.NODE) + " is not a node certificate"));
        clusterId = self.clusterId();
        identity.setCredentials(credentials);
    }

    /**
     * Returns the TLS identity for the etcd and admin ports. It can be obtained before the node has a certificate. The
     * peer port uses {@link #peerSecurity}.
     */
    public TlsIdentity tls() {
        return identity.tls();
    }

    public DatastoreConfig.PeerSecurity peerSecurity() {
        return new DatastoreConfig.PeerSecurity(
                identity.peerTls(),
                rejectingDroppedCas(new PeerIdentityCheck(() -> clusterId, denyList, members, clock)));
    }

    /** Extends a port's check, so that a CA rotation without a grace period also closes open connections. */
    public CertificateCheck rejectingDroppedCas(CertificateCheck check) {
        return droppedCas.before(check);
    }

    public CertificateCheck etcdCheck() {
        return ClientCheck.etcd(() -> clusterId, denyList, clock);
    }

    public CertificateCheck adminCheck() {
        return ClientCheck.admin(() -> clusterId, denyList, clock);
    }

    public PkiDirectory directory() {
        return directory;
    }

    /** Returns this node's certificate, or empty if it has none yet. */
    public Optional<X509Certificate> certificate() {
        return identity.credentials().map(Credentials::certificate);
    }

    /** Returns the currently trusted CAs, including the issuer of this node's certificate. */
    public List<X509Certificate> trustedCas() {
        return identity.trustedCas();
    }

    /**
     * Creates a cluster's PKI on its first node: stores the CA with its encrypted private key in the cluster metadata,
     * and issues a node, a client and an admin certificate. Blocks until all that is committed.
     *
     * <p>Safe to call again after a crash, and then reuses the CA that the earlier call stored. That CA is replaced
     * instead if the user has since supplied another one, or if its private key can no longer be decrypted because the
     * key-encryption key is lost.
     *
     * @param ca a CA supplied by the user; null to generate one
     */
    public void initialise(SystemRecords records, @Nullable ClusterCa ca, LeafIdentity self, RenewalSettings settings)
            throws IOException, CertificateException {
        CaRecords authorities = new CaRecords(records);
        if (directory.hasKeyEncryptionKey()) {
            // if a CA rotation had just switched the signing CA, pki/kek may still hold the previous CA's key: update
            // it
            var unused = new KeyEncryptionKeys(directory, records).storeKeys();
        }
        KeyEncryptionKey kek = directory.keyEncryptionKey().orElse(null);
        if (kek == null) {
            kek = KeyEncryptionKey.generate();
            directory.store(kek);
        }
        boolean caIsCurrent = ca == null ? authorities.isDecryptableBy(kek) : isSignedBy(ca, authorities);
        if (authorities.signingPin().isEmpty() || !caIsCurrent && isAlone(self, records)) {
            recordCa(records, ca == null ? ClusterCa.create(self.clusterId(), clock.instant()) : ca, kek);
        }
        liftRevocation(self, records);
        directory.storeTrustedCas(authorities.trusted());
        identity.setTrustedCas(authorities.trusted());
        issue(records, kek, LeafIdentity.client(self.clusterId(), CLIENT), self, settings);
        issue(records, kek, LeafIdentity.admin(self.clusterId(), ADMIN), self, settings);
        present(issue(
                records, kek, self, self, settings)); // issued last, because it marks the pki directory as complete
        LOG.info(
                "cluster {} uses the CA {}",
                LeafIdentity.hex(self.clusterId()),
                authorities.signingPin().orElseThrow());
    }

    /**
     * Deletes this member's entry from the revocation list when it becomes the first member of a new cluster. A member
     * that was revoked in its old cluster may be that cluster's only survivor, and the nodes that join the new cluster
     * must trust it.
     */
    private static void liftRevocation(LeafIdentity self, SystemRecords records) throws IOException {
        String denied = DenyList.RECORDS + DenyList.MEMBER + LeafIdentity.hex(self.memberId());
        if (records.get(denied).isPresent()) {
            SystemTxn txn = new SystemTxn(List.of(), List.of(new SystemTxn.Change(denied, null)));
            DatastoreWaits.awaitOrThrowIo(
                    records.commit(txn),
                    "removing this node, the new cluster's first member, from the certificate revocation list");
        }
    }

    /**
     * Returns whether no other member has published a certificate in the cluster metadata. Only then may the CA be
     * replaced, because that would invalidate the other members' certificates.
     */
    private static boolean isAlone(LeafIdentity self, SystemRecords records) {
        return NodeCertificate.all(records).stream()
                .allMatch(published -> published.memberId().equals(LeafIdentity.hex(self.memberId())));
    }

    private static boolean isSignedBy(ClusterCa ca, CaRecords authorities) {
        return authorities.signingPin().equals(Optional.of(ca.pin()));
    }

    /** Returns whether {@code ca} is the cluster's signing CA. */
    public static boolean isSignedBy(ClusterCa ca, SystemRecords records) {
        return isSignedBy(ca, new CaRecords(records));
    }

    /** Stores {@code ca} in the cluster metadata as the CA that signs certificates, and deletes all other CAs there. */
    private static void recordCa(SystemRecords records, ClusterCa ca, KeyEncryptionKey kek) throws IOException {
        String name = CaRecords.recordName(ca.pin());
        List<Condition> unchanged = new ArrayList<>();
        List<SystemTxn.Change> changes = new ArrayList<>();
        for (SystemRecord before : records.list(CaRecords.CA_RECORDS)) {
            unchanged.add(new Condition(before.name(), before.version()));
            if (!before.name().equals(name)) {
                changes.add(new SystemTxn.Change(before.name(), null));
            }
        }
        if (records.get(name).isEmpty()) {
            unchanged.add(new Condition(name, 0));
        }
        changes.add(new SystemTxn.Change(name, RecordJson.write(CaRecords.encrypted(ca, kek, State.SIGNS))));
        DatastoreWaits.awaitOrThrowIo(records.commit(new SystemTxn(unchanged, changes)), "storing the cluster's CA");
    }

    private Credentials issue(
            SystemRecords records,
            KeyEncryptionKey kek,
            LeafIdentity holder,
            LeafIdentity self,
            RenewalSettings settings)
            throws IOException, CertificateException {
        KeyPair keys = LeafCertificates.newKeys();
        Issue issue =
                new CaRecords(records).issue(kek, keys.getPublic(), holder, self.memberId(), settings, clock.instant());
        DatastoreWaits.awaitOrThrowIo(
                records.commit(new SystemTxn(List.of(), List.of(issue.remembered()))),
                "recording the certificate of " + holder.name());
        Credentials credentials = new Credentials(keys.getPrivate(), issue.chain());
        directory.store(holder.role(), credentials);
        return credentials;
    }

    /**
     * Stores the key pair, certificate, trusted CAs and key-encryption key of a joining node whose join request was
     * accepted, and starts using them for TLS.
     */
    public void accept(
            KeyPair keys, List<X509Certificate> chain, List<X509Certificate> authorities, KeyEncryptionKey kek)
            throws IOException {
        directory.store(kek);
        directory.storeTrustedCas(authorities);
        Credentials credentials = new Credentials(keys.getPrivate(), chain);
        directory.store(CertificateRole.NODE, credentials);
        directory.deleteJoinKeys();
        identity.setTrustedCas(authorities);
        present(credentials);
    }

    /**
     * Starts tracking the revocations and trusted CAs in the system records, and starts automatic certificate renewal.
     */
    public void attach(SystemRecords records, RenewalSettings settings) {
        denyList.follow(records);
        members.follow(records);
        droppedCas.follow(records);
        Renewal started = new Renewal(directory, identity, records, denyList, settings, clock);
        renewal = started;
        started.start();
    }

    /** Changes the DNS names and addresses of the node's certificate, which is then reissued in the background. */
    public void setHosts(List<String> hosts) {
        running().setHosts(hosts);
    }

    /** Renews this node's certificates immediately, regardless of their age. Blocks. */
    public void renewNow() throws IOException, CertificateException {
        running().renewAll();
    }

    private Renewal running() {
        Renewal running = renewal;
        if (running == null) {
            throw new IllegalStateException("certificate renewal has not been started; call attach first");
        }
        return running;
    }

    @Override
    public void close() {
        Renewal running = renewal;
        if (running != null) {
            running.close();
        }
    }
}
