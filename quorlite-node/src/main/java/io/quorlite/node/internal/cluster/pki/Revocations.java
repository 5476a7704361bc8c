package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Revokes certificates by adding them to the revocation list in the cluster metadata. Every member then closes the
 * holders' connections within seconds. Revoking a member also revokes its member ID, and so any certificate with that
 * ID. Revocation is not enough for a compromised member, because it could decrypt the CA's private key: only a CA
 * rotation locks it out permanently.
 */
public final class Revocations {
    private final SystemRecords records;
    private final InstantSource clock;

    public Revocations(SystemRecords records, InstantSource clock) {
        this.records = records;
        this.clock = clock;
    }

    /**
     * An entry of the revocation list, for either a certificate or a member ID.
     *
     * @param notAfter the certificate's expiry in seconds since the epoch; 0 for a member ID, whose revocation is
     *     permanent
     */
    public record Revoked(String name, String reason, long at, long notAfter) {}

    /**
     * Returns the changes to the cluster metadata that revoke a member's ID, its unexpired certificates, and the
     * certificates whose keys are stored in its data directory. The list is capped to fit in one transaction.
     */
    public List<Change> ofMember(long memberId, String reason) {
        String id = LeafIdentity.hex(memberId);
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(DenyList.RECORDS + DenyList.MEMBER + id, value(id, reason, 0)));
        changes.add(new Change(NodeCertificate.RECORDS + id, null));
        for (IssuedCertificate certificate : new CaRecords(records).issued()) {
            boolean unexpired = !certificate.isExpired(clock.instant());
            if (unexpired
                    && (id.equals(certificate.memberId()) || id.equals(certificate.keptBy()))
                    && changes.size() < SystemTxn.CHANGES_MAX / 2) {
                changes.add(of(certificate, reason));
            }
        }
        return changes;
    }

    /**
     * Returns the changes to the cluster metadata that are still needed to revoke these members and the certificates
     * whose keys are stored in their data directories. The list may be too long for one transaction. It starts with the
     * member IDs, because a revoked ID rejects all of that member's node certificates; the certificates follow, newest
     * first.
     */
    public List<Change> pendingRevocations(Set<Long> memberIds, String reason) {
        List<Change> changes = new ArrayList<>();
        Set<String> ids = memberIds.stream().map(LeafIdentity::hex).collect(Collectors.toUnmodifiableSet());
        for (String id : ids) {
            if (!isRevoked(DenyList.MEMBER + id)) {
                changes.add(new Change(DenyList.RECORDS + DenyList.MEMBER + id, value(id, reason, 0)));
            }
            if (records.get(NodeCertificate.RECORDS + id).isPresent()) {
                changes.add(new Change(NodeCertificate.RECORDS + id, null));
            }
        }
        validCertificates(certificate -> ids.contains(String.valueOf(certificate.memberId()))
                        || ids.contains(String.valueOf(certificate.keptBy())))
                .map(certificate -> of(certificate, reason))
                .forEach(changes::add);
        return changes;
    }

    /**
     * Returns the changes to the cluster metadata that revoke all client, metrics-only and admin certificates with the
     * given name.
     */
    public List<Change> ofHolder(String name, String reason) {
        return validCertificates(certificate ->
                        certificate.memberId() == null && certificate.name().equals(name))
                .map(certificate -> of(certificate, reason))
                .toList();
    }

    /**
     * Returns the change that revokes one certificate. An expired certificate can be revoked too, so that it is no
     * longer reported.
     */
    public List<Change> ofCertificate(IssuedCertificate certificate, String reason) {
        return isRevoked(certificate.serial()) ? List.of() : List.of(of(certificate, reason));
    }

    /**
     * Returns the unrevoked certificates that match {@code among}, newest first. Expired certificates are included only
     * if {@code certs issue} created them.
     */
    private Stream<IssuedCertificate> validCertificates(Predicate<IssuedCertificate> among) {
        Instant now = clock.instant();
        return new CaRecords(records)
                .issued().stream()
                        .filter(certificate -> !certificate.isExpired(now) || certificate.external() != null)
                        .filter(among)
                        .filter(certificate -> !isRevoked(certificate.serial()))
                        .sorted(Comparator.comparingLong(IssuedCertificate::notBeforeSeconds)
                                .reversed());
    }

    private boolean isRevoked(String what) {
        return records.get(DenyList.RECORDS + what).isPresent();
    }

    /** Returns the time of the member's revocation in seconds since the epoch, or empty if it is not revoked. */
    public OptionalLong revokedSince(long memberId) {
        return records.get(DenyList.RECORDS + DenyList.MEMBER + LeafIdentity.hex(memberId))
                .map(found ->
                        OptionalLong.of(RecordJson.read(found, Revoked.class).at()))
                .orElse(OptionalLong.empty());
    }

    /** Revokes a member's ID and certificates, and blocks until the revocation is committed. */
    public void revokeMember(long memberId, String reason) throws IOException {
        DatastoreWaits.awaitOrThrowIo(
                records.commit(new SystemTxn(List.of(), ofMember(memberId, reason))), "revoking certificates");
    }

    /**
     * Returns the changes that delete long-expired certificates, which are rejected anyway, from the lists of issued
     * and of revoked certificates. Revocations of member IDs are never deleted: peers accept a member's latest
     * certificate even after it has expired, so only the revocation keeps that member out.
     */
    List<Change> expiredDeletions() {
        Instant localCutoff =
                clock.instant().minus(PeerIdentityCheck.EXPIRY_GRACE).minus(PeerIdentityCheck.EXPIRY_GRACE);
        Instant clusterCutoff = secondLatestStart();
        Instant cutoff = localCutoff.isBefore(clusterCutoff) ? localCutoff : clusterCutoff;
        List<Change> changes = new ArrayList<>();
        for (IssuedCertificate certificate : new CaRecords(records).issued()) {
            if (certificate.isExpired(cutoff) && changes.size() + 2 <= SystemTxn.CHANGES_MAX) {
                changes.add(new Change(IssuedCertificate.RECORDS + certificate.serial(), null));
                changes.add(new Change(DenyList.RECORDS + certificate.serial(), null));
            }
        }
        return changes;
    }

    /**
     * Returns the second latest {@code notBefore} time among the members' certificates, or the only such time in a
     * single-node cluster. Members issue their own certificates, so at least two members' clocks have reached this
     * time. It is therefore a safe cutoff for deleting the revocations of expired certificates. Otherwise, a single
     * member whose clock is years ahead could delete the revocations of unexpired certificates.
     */
    private Instant secondLatestStart() {
        List<Instant> starts = NodeCertificate.all(records).stream()
                .map(NodeCertificate::notBefore)
                .sorted(Comparator.reverseOrder())
                .toList();
        return starts.isEmpty() ? Instant.MIN : starts.get(Math.min(1, starts.size() - 1));
    }

    private Change of(IssuedCertificate certificate, String reason) {
        return new Change(
                DenyList.RECORDS + certificate.serial(),
                value(certificate.name(), reason, certificate.notAfterSeconds()));
    }

    private Bytes value(@Nullable String name, String reason, long notAfter) {
        return RecordJson.write(
                new Revoked(name == null ? "" : name, reason, clock.instant().getEpochSecond(), notAfter));
    }
}
