package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemTxn;
import io.quorlite.tls.CertificateCheck;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Admits the clients of the cluster from which this cluster was recovered with its CA. Every certificate names its
 * cluster, and a recovered cluster has a new ID, so the regular {@link ClientCheck} rejects those clients.
 *
 * <p>A restore creates a <em>grant</em> for each holder that had an unrevoked certificate in the backup. A grant admits
 * all unrevoked certificates with the old cluster's ID and the holder's role and name, including certificates that were
 * renewed after the backup. It is stored as an {@link IssuedCertificate}, so {@code certs status} lists it and
 * {@code certs revoke NAME} revokes it. No grant covers node certificates or the admin certificates in the nodes' data
 * directories, so a surviving old member can neither reach the peer port nor use the admin API. Thread-safe.
 */
public final class InheritedClients {
    private static final String GRANT = "inherited-";

    /** An empty revocation list: this class looks up revocations in the system records. */
    private static final DenyList NONE_DENIED = new DenyList();

    private final SystemRecords records;
    private final InstantSource clock;

    public InheritedClients(SystemRecords records, InstantSource clock) {
        this.records = records;
        this.clock = clock;
    }

    /**
     * Returns a certificate check for the etcd port that also accepts the clients of the cluster from which this
     * cluster was restored.
     */
    public CertificateCheck etcd(CertificateCheck regular) {
        return (certificate, memberId) -> refusal(regular, ClientCheck::etcd, certificate);
    }

    /**
     * Returns a certificate check for the admin port that also accepts the admins and monitoring systems of the cluster
     * from which this cluster was restored.
     */
    public CertificateCheck admin(CertificateCheck regular) {
        return (certificate, memberId) -> refusal(regular, ClientCheck::admin, certificate);
    }

    private interface Port {
        ClientCheck check(LongSupplier clusterId, DenyList denyList, InstantSource clock);
    }

    private @Nullable String refusal(CertificateCheck regular, Port port, X509Certificate certificate) {
        String refusal = regular.refusal(certificate, 0);
        LeafIdentity holder =
                refusal == null ? null : LeafIdentity.of(certificate).orElse(null);
        if (holder == null) {
            return refusal;
        }
        String grant = serial(holder.clusterId(), holder.role().label(), holder.name());
        if (records.get(IssuedCertificate.RECORDS + grant).isEmpty()) {
            return refusal;
        }
        // An admin certificate from 'certs issue' may have the same name as the admin certificates in the old nodes'
        // data directories, so its grant would match those too. Reject the old nodes' certificates, which have no
        // record in this cluster.
        if (hasNameOfNodeAdmin(holder.role().label(), holder.name())
                && records.get(IssuedCertificate.RECORDS + DenyList.serial(certificate))
                        .isEmpty()) {
            return refusal;
        }
        if (isRevoked(grant) || isRevoked(DenyList.serial(certificate))) {
            return "its certificate was revoked";
        }
        return port.check(holder::clusterId, NONE_DENIED, clock).refusal(certificate, 0);
    }

    private boolean isRevoked(String serial) {
        return records.get(DenyList.RECORDS + serial).isPresent();
    }

    /**
     * Returns whether a cluster that is restored from a backup may accept this certificate. Returns false for node
     * certificates and for the admin certificates in the nodes' data directories.
     */
    static boolean isInheritable(IssuedCertificate issued) {
        boolean adminOfNode =
                hasNameOfNodeAdmin(issued.role(), issued.name()) && issued.external() == null && !isGrant(issued);
        return !issued.role().equals(CertificateRole.NODE.label()) && !adminOfNode;
    }

    private static boolean hasNameOfNodeAdmin(String role, String name) {
        return role.equals(CertificateRole.ADMIN.label()) && name.equals(NodeSecurity.ADMIN);
    }

    static boolean isGrant(IssuedCertificate issued) {
        return issued.serial().startsWith(GRANT);
    }

    /**
     * Returns the grants for the holders of the old cluster's unrevoked certificates.
     *
     * @param remaining the CA that is still trusted after any rotation in progress
     */
    static List<IssuedCertificate> grants(
            long clusterId,
            List<IssuedCertificate> unrevoked,
            List<X509Certificate> cas,
            SpkiPin remaining,
            Instant now) {
        Set<String> trusted = cas.stream().map(ca -> SpkiPin.of(ca).toString()).collect(Collectors.toSet());
        long notAfter = cas.stream()
                .mapToLong(ca -> ca.getNotAfter().toInstant().getEpochSecond())
                .max()
                .orElseThrow();
        return unrevoked.stream()
                .filter(issued -> trusted.contains(issued.issuer()) && !isGrant(issued))
                .map(issued -> new IssuedCertificate(
                        serial(clusterId, issued.role(), issued.name()),
                        issued.role(),
                        issued.name(),
                        null,
                        null,
                        remaining.toString(),
                        now.getEpochSecond(),
                        notAfter,
                        null))
                .distinct()
                .toList();
    }

    /**
     * Admits the clients of the cluster that this node has left with {@code recover force-single}, if it has just done
     * so. Call this before the node issues its new certificates, and before the lost members' certificates are revoked.
     * Safe to call again after a crash.
     */
    public void inheritFromFormerCluster(PkiDirectory directory) throws IOException {
        OptionalLong former = directory.formerCluster();
        if (former.isEmpty() || directory.hasNode()) {
            return;
        }
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the old cluster's certificates");
        CaRecords cas = new CaRecords(records);
        List<SystemTxn.Change> changes = new ArrayList<>();
        List<IssuedCertificate> unrevoked = new ArrayList<>();
        for (IssuedCertificate issued : cas.issued()) {
            if (!isInheritable(issued)) {
                changes.add(new SystemTxn.Change(IssuedCertificate.RECORDS + issued.serial(), null));
                changes.add(new SystemTxn.Change(DenyList.RECORDS + issued.serial(), null));
            } else if (!isRevoked(issued.serial()) && !isGrant(issued)) {
                changes.add(issued.withoutKeeper().recordChange());
                unrevoked.add(issued);
            }
        }
        records.get(CaRotation.RECORD)
                .map(stored -> SpkiPin.parse(
                        RecordJson.read(stored, CaRotation.Rotation.class).to()))
                .or(cas::signingPin)
                .ifPresent(remaining -> grants(former.getAsLong(), unrevoked, cas.trusted(), remaining, clock.instant())
                        .forEach(grant -> changes.add(grant.recordChange())));
        DatastoreWaits.commitAll(records, changes, "admitting the old cluster's clients");
        directory.forgetFormerCluster();
    }

    /** Returns the serial number under which {@code certs status} lists the holder's grant. */
    public static String grantSerial(LeafIdentity holder) {
        return serial(holder.clusterId(), holder.role().label(), holder.name());
    }

    private static String serial(long clusterId, String role, String name) {
        return GRANT + LeafIdentity.hex(clusterId) + "-" + role + "-" + name;
    }
}
