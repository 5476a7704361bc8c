package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.cluster.pki.IssuedCertificate.External;
import io.quorlite.node.internal.support.records.RecordJson;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the state of the external certificates from the cluster metadata. An external certificate is one that
 * {@code certs issue} created. No node stores its key, so no node renews it, and the operator has to be warned instead.
 * Reads are local to this member and may be stale. Thread-safe.
 */
public final class ExternalCertificates {
    private static final Duration EXPIRY_WARNING_MAX = Duration.ofDays(30);

    /** How long a certificate that expired without a renewal is still reported. */
    private static final Duration EXPIRED_REPORTED = Duration.ofDays(7);

    private final SystemRecords records;

    public ExternalCertificates(SystemRecords records) {
        this.records = records;
    }

    /**
     * The state of an external certificate. If several states apply, the certificate has the one that is declared
     * first.
     */
    public enum State {
        REVOKED,
        /**
         * The certificate has been renewed, so a newer one exists. The old certificate still works until it expires.
         */
        REPLACED,
        EXPIRED,
        /** The CA that issued the certificate is no longer trusted, because a CA rotation has removed it. */
        UNTRUSTED,
        /** The CA that issued the certificate will no longer be trusted after the CA rotation in progress. */
        ROTATING,
        /** Less than a third of the lifetime and less than 30 days are left. */
        EXPIRING,
        VALID;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns whether a client may still depend on the certificate. */
        public boolean isInUse() {
            return this != REVOKED && this != REPLACED;
        }
    }

    /** An external certificate with its state. */
    public record Standing(IssuedCertificate certificate, External external, State state) {
        public Instant notAfter() {
            return Instant.ofEpochSecond(certificate.notAfterSeconds());
        }

        /** Returns a warning for the operator, or empty if there is nothing to do. */
        public Optional<String> warning() {
            String problem = switch (state) {
                case EXPIRED -> "expired at " + notAfter();
                case UNTRUSTED -> "is rejected, because a CA rotation dropped its CA";
                case ROTATING -> "stops working when the CA rotation ends";
                case EXPIRING -> "expires at " + notAfter();
                case REVOKED, REPLACED, VALID -> null;
            };
            return Optional.ofNullable(problem)
                    .map(text -> "the " + certificate.role() + " certificate of " + certificate.name() + " in "
                            + external.location() + " " + text);
        }
    }

    /**
     * Returns the unexpired external certificates, and the recently expired ones that a client may still depend on. The
     * earliest expiry comes first.
     */
    public List<Standing> all(Instant now) {
        CaRecords authorities = new CaRecords(records);
        List<IssuedCertificate> issued = authorities.issued().stream()
                .filter(one -> one.external() != null && !one.isExpired(now.minus(EXPIRED_REPORTED)))
                .toList();
        if (issued.isEmpty()) {
            return List.of();
        }
        Set<String> trusted = authorities.trusted().stream()
                .map(ca -> SpkiPin.of(ca).toString())
                .collect(Collectors.toSet());
        String leaving = CaRotation.leavingCa(records).orElse("");
        return issued.stream()
                .map(one -> standing(one, trusted, leaving, now))
                .filter(one -> one.state().isInUse() || !one.certificate().isExpired(now))
                .sorted(Comparator.comparing(Standing::notAfter))
                .toList();
    }

    private Standing standing(IssuedCertificate certificate, Set<String> trusted, String leaving, Instant now) {
        External external = Objects.requireNonNull(certificate.external());
        State state;
        if (isRevoked(certificate.serial())) {
            state = State.REVOKED;
        } else if (external.replacedBy() != null) {
            state = State.REPLACED;
        } else if (certificate.isExpired(now)) {
            state = State.EXPIRED;
        } else if (!trusted.contains(certificate.issuer())) {
            state = State.UNTRUSTED;
        } else if (leaving.equals(certificate.issuer())) {
            state = State.ROTATING;
        } else {
            state = now.isBefore(renewAfter(certificate)) ? State.VALID : State.EXPIRING;
        }
        return new Standing(certificate, external, state);
    }

    private static Instant renewAfter(IssuedCertificate certificate) {
        long lifetime = certificate.notAfterSeconds()
                - certificate.notBeforeSeconds()
                - LeafCertificates.BACK_DATED.toSeconds();
        return Instant.ofEpochSecond(
                certificate.notAfterSeconds() - Math.min(lifetime / 3, EXPIRY_WARNING_MAX.toSeconds()));
    }

    boolean isRevoked(String serial) {
        return records.get(DenyList.RECORDS + serial).isPresent();
    }

    Optional<IssuedCertificate> find(String serial) {
        return records.get(IssuedCertificate.RECORDS + serial)
                .map(found -> RecordJson.read(found, IssuedCertificate.class))
                .filter(certificate -> certificate.external() != null);
    }
}
