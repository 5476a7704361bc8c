package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.pki.CaRotation;
import io.quorlite.node.internal.cluster.pki.ExternalCertificates;
import io.quorlite.node.internal.cluster.pki.IssuedCertificate;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admin operations that show, renew, revoke and rotate the certificates of a cluster with TLS. The methods block.
 */
public final class CertificateOperations {
    /**
     * The default time for which the old CA stays trusted during a CA rotation. Client certificates are not renewed
     * automatically, so operators need time to distribute new ones.
     */
    private static final Duration KEEP_OLD = Duration.ofHours(1);

    private static final Duration LOST_RESPONSE_WAIT = Duration.ofSeconds(5);

    /** The length to which {@code certs status} shortens a serial number. */
    public static final int SERIAL_DIGITS_MIN = 12;

    private static final String REVOKED = "pki/revoked/";
    private static final String BY_OPERATOR = "revoked by an operator";

    private final LocalNode node;
    private final NodeSecurity security;
    private final CaRotation rotation;
    private final Revocations revocations;
    private final VoterGuard guard;
    private final LeaderRoute leader;

    CertificateOperations(
            LocalNode node, NodeSecurity security, CaRotation rotation, VoterGuard guard, LeaderRoute leader) {
        this.node = node;
        this.revocations = new Revocations(node.records(), InstantSource.system());
        this.guard = guard;
        this.leader = leader;
        this.security = security;
        this.rotation = rotation;
    }

    /**
     * The trusted CAs and the issued certificates.
     *
     * @param rotation the CA rotation in progress, or null if there is none
     */
    public record CertificatesStatus(
            List<AuthorityStatus> authorities,
            List<CertificateStatus> certificates,
            @Nullable RotationStatus rotation) {}

    /**
     * The status of a CA rotation in progress.
     *
     * @param phase {@code believe} (members add the new CA to their trust stores) or {@code reissue} (members get new
     *     certificates)
     * @param waitingFor the members that have not completed this phase
     * @param keepOldUntil the earliest time at which old client certificates stop working, in RFC 3339; null if it is
     *     unknown
     * @param clientFilesReady whether the nodes already issue client certificates from the new CA
     */
    public record RotationStatus(
            String phase,
            String from,
            String to,
            boolean undone,
            List<String> waitingFor,
            @Nullable String keepOldUntil,
            boolean clientFilesReady) {}

    /**
     * A request to rotate the CA.
     *
     * @param keepOldSeconds the minimum time for which the old CA stays trusted; null for one hour
     */
    public record RotationRequest(@Nullable Long keepOldSeconds) {}

    record Renewal(String renewed) {}

    /**
     * The response to a revocation.
     *
     * @param member true if the certificates belong to a current member, otherwise null
     * @param serial the serial number if only one certificate was revoked, otherwise null
     */
    public record Revocation(
            String revoked,
            @Nullable Boolean member,
            @Nullable String serial) {}

    /**
     * A trusted CA.
     *
     * @param pin the hash of the CA's public key
     * @param notAfter the expiry time in RFC 3339
     */
    public record AuthorityStatus(String pin, String subject, String notAfter) {}

    /**
     * A certificate that the cluster's CA issued.
     *
     * @param keptOn the node that owns the certificate or, for a client or admin certificate, the node whose data
     *     directory stores it; null if unknown
     * @param state {@code valid} or {@code revoked}; for a certificate from {@code certs issue} also {@code expiring},
     *     {@code rotating}, {@code untrusted}, {@code expired} or {@code replaced}
     * @param location the host and directory that {@code certs issue} wrote the certificate to; null for the others
     */
    public record CertificateStatus(
            String name,
            String role,
            @Nullable String keptOn,
            String serial,
            String notAfter,
            String state,
            @Nullable String location) {}

    CertificatesStatus status() {
        CaRecords records = new CaRecords(node.records());
        List<AuthorityStatus> authorities = records.trusted().stream()
                .map(ca -> new AuthorityStatus(
                        SpkiPin.of(ca).toString(),
                        ca.getSubjectX500Principal().getName(),
                        ca.getNotAfter().toInstant().toString()))
                .toList();
        Instant now = Instant.now();
        return new CertificatesStatus(
                authorities,
                Stream.concat(
                                records.valid(now).stream()
                                        .filter(issued -> issued.external() == null)
                                        .map(this::toStatus),
                                new ExternalCertificates(node.records())
                                        .all(now).stream().map(CertificateOperations::toStatus))
                        .toList(),
                rotationStatus());
    }

    private @Nullable RotationStatus rotationStatus() {
        return rotation.progress()
                .map(progress -> new RotationStatus(
                        progress.phase().name().toLowerCase(Locale.ROOT),
                        progress.from(),
                        progress.to(),
                        progress.undone(),
                        progress.waitingFor(),
                        Instant.ofEpochSecond(Math.max(progress.startedAt(), progress.dropAfter()))
                                .toString(),
                        progress.clientFilesReady()))
                .orElse(null);
    }

    /** Starts a CA rotation, which the leader then drives to completion. */
    Object rotate(AdminRequest request) throws Exception {
        Long seconds = request.body().isBlank()
                ? null
                : request.body(RotationRequest.class).keepOldSeconds();
        try {
            rotation.start(
                    null, node.store().status().clusterId(), seconds == null ? KEEP_OLD : Duration.ofSeconds(seconds));
        } catch (IllegalStateException e) {
            throw new AgentException(
                    ErrorKind.CONFLICT, "ROTATION", e.getMessage() + ".", Advice.of("See: ", Step.of("certs status")));
        }
        return status();
    }

    Object undoRotation() throws IOException {
        try {
            rotation.undo();
        } catch (IllegalStateException e) {
            throw new AgentException(
                    ErrorKind.CONFLICT, "ROTATION", e.getMessage() + ".", Advice.of("See: ", Step.of("certs status")));
        }
        return status();
    }

    private CertificateStatus toStatus(IssuedCertificate issued) {
        boolean revoked = node.records().get(REVOKED + issued.serial()).isPresent();
        return new CertificateStatus(
                issued.name(),
                issued.role(),
                nodeName(issued.memberId() != null ? issued.memberId() : issued.keptBy()),
                issued.serial(),
                Instant.ofEpochSecond(issued.notAfterSeconds()).toString(),
                revoked ? "revoked" : "valid",
                null);
    }

    private static CertificateStatus toStatus(ExternalCertificates.Standing one) {
        IssuedCertificate issued = one.certificate();
        return new CertificateStatus(
                issued.name(),
                issued.role(),
                null,
                issued.serial(),
                one.notAfter().toString(),
                one.state().label(),
                one.external().location());
    }

    private @Nullable String nodeName(@Nullable String id) {
        return Stream.concat(node.members().all().stream(), node.members().former().stream())
                .filter(member -> NodeRecord.hex(member.id()).equals(id))
                .map(Member::name)
                .findFirst()
                .orElse(id);
    }

    Object renew() throws Exception {
        security.renewNow();
        return new Renewal(node.name());
    }

    /**
     * Revokes the certificates of the current or former member with the given name or ID, or of the client or admin
     * with that name, or the one certificate with that serial number.
     */
    Object revoke(AdminRequest request) throws Exception {
        String name = request.parameter("name");
        Optional<Member> member = MemberOperations.named(node.members().all(), name);
        if (member.isEmpty()) {
            return revokeHolder(name);
        }
        boolean itself =
                member.get().id() == node.store().status().replication().memberId();
        if (itself && request.forwardedFor().isEmpty()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "OWN_CERTIFICATE",
                    Advice.of(
                            "Refused: " + name
                                    + " cannot revoke its own certificate, because it would lose access to the cluster. Run the"
                                    + " command on another node, or remove this node: ",
                            Step.of("leave"),
                            "."),
                    "");
        }
        try {
            return leader.onLeader(this::revokeMember).handle(request);
        } catch (AgentException e) {
            // If the revoked member was the leader that received this request, the other members may have closed its
            // connections before it could respond.
            boolean done = e.code().equals(AdminClient.NO_ANSWER)
                    && DatastoreWaits.waitUntil(
                            () -> revocations.revokedSince(member.get().id()).isPresent(), LOST_RESPONSE_WAIT);
            if (!done) {
                throw e;
            }
            return new Revocation(name, true, null);
        }
    }

    /**
     * Revokes a member's certificates; runs on the leader. A revoked voter can no longer vote, so the request must pass
     * the {@link VoterGuard}, which checks that a quorum remains.
     */
    private Object revokeMember(AdminRequest request) throws Exception {
        String name = request.parameter("name");
        Member member = MemberOperations.named(node.members().all(), name)
                .orElseThrow(() -> new AgentException(
                        ErrorKind.CONFLICT,
                        "CHANGED",
                        name + " was removed from the cluster during this request.",
                        ""));
        guard.require(QuorumGuard.Action.SHUT_OUT, member, request.flag("force"));
        if (member.id() == node.store().status().replication().memberId()) {
            return leader.transferAndForward(request);
        }
        commitAll(() -> revocations.pendingRevocations(Set.of(member.id()), BY_OPERATOR));
        return new Revocation(name, true, null);
    }

    private Object revokeHolder(String name) throws Exception {
        Set<Long> former = node.members().former().stream()
                .filter(one ->
                        one.name().equals(name) || NodeRecord.hex(one.id()).equals(name))
                .map(Member::id)
                .collect(Collectors.toUnmodifiableSet());
        boolean holds = new CaRecords(node.records())
                .issued().stream()
                        .anyMatch(issued ->
                                issued.memberId() == null && issued.name().equals(name));
        if (former.isEmpty() && !holds) {
            return revokeSerial(name);
        }
        commitAll(() -> former.isEmpty() ? List.of() : revocations.pendingRevocations(former, BY_OPERATOR));
        commitAll(() -> revocations.ofHolder(name, BY_OPERATOR));
        return new Revocation(name, null, null);
    }

    /** Revokes the one certificate whose serial number starts with {@code prefix}. */
    private Object revokeSerial(String prefix) throws Exception {
        List<IssuedCertificate> matches = new CaRecords(node.records())
                .issued().stream()
                        .filter(issued -> prefix.length() >= SERIAL_DIGITS_MIN
                                && issued.serial().startsWith(prefix.toLowerCase(Locale.ROOT)))
                        .toList();
        if (matches.isEmpty()) {
            throw unknownHolder(prefix);
        }
        if (matches.size() > 1) {
            throw new AgentException(
                    ErrorKind.USAGE, "Several serial numbers start with " + prefix + "; give the whole number.");
        }
        IssuedCertificate certificate = matches.get(0);
        if (certificate.memberId() != null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "The certificate " + prefix + " belongs to the node " + certificate.name()
                            + ", which can only be revoked as a whole, by its name.");
        }
        commitAll(() -> revocations.ofCertificate(certificate, BY_OPERATOR));
        return new Revocation(certificate.name(), null, certificate.serial());
    }

    private AgentException unknownHolder(String name) {
        String holders = Stream.concat(
                        node.members().all().stream().map(Member::name),
                        new CaRecords(node.records()).issued().stream().map(IssuedCertificate::name))
                .distinct()
                .collect(Collectors.joining(", "));
        return new AgentException(
                ErrorKind.USAGE,
                "NOT_FOUND",
                "No node, client or admin named '" + name + "' has a certificate. Certificate holders: " + holders,
                "");
    }

    /**
     * Commits changes to the system records, in as many transactions as their number requires.
     *
     * @param pendingChanges returns the changes that have not been committed yet
     */
    private void commitAll(Supplier<List<SystemTxn.Change>> pendingChanges) throws Exception {
        for (List<SystemTxn.Change> now = pendingChanges.get(); !now.isEmpty(); now = pendingChanges.get()) {
            List<SystemTxn.Change> some = now.subList(0, Math.min(now.size(), SystemTxn.CHANGES_MAX));
            DatastoreWaits.awaitResult(node.records().commit(new SystemTxn(List.of(), some)), "revoking certificates");
        }
    }
}
