package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.cluster.pki.IssuedCertificate.External;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Issues {@linkplain ExternalCertificates external certificates}. Thread-safe. */
public final class ExternalIssuer {
    /**
     * The maximum number of unexpired certificates from {@code certs issue}, including revoked and replaced ones. Every
     * member holds the list in memory.
     */
    static final int UNEXPIRED_MAX = 1_000;

    private final PkiDirectory directory;
    private final SystemRecords records;
    private final InstantSource clock;

    public ExternalIssuer(PkiDirectory directory, SystemRecords records, InstantSource clock) {
        this.directory = directory;
        this.records = records;
        this.clock = clock;
    }

    /**
     * A new certificate.
     *
     * @param chain the certificate, then its CA's
     * @param trustedCas the CAs that the holder has to trust
     * @param capped whether the CA's expiry has shortened the lifetime
     * @param fromLeavingCa whether the CA rotation in progress will drop the issuer
     */
    public record Result(
            List<X509Certificate> chain, List<X509Certificate> trustedCas, boolean capped, boolean fromLeavingCa) {}

    /**
     * Issues a certificate, and blocks until its record is committed, so that the certificate can always be revoked.
     *
     * @param lifetime null for the default: the lifetime of the replaced certificate, or one year if none is replaced
     * @param location where the holder stores the key, for display
     * @param replaces the serial number of the certificate that this one renews, or null
     * @throws AgentException if the replaced certificate is revoked, the CA has expired or the limit is reached
     */
    public synchronized Result issue(
            PublicKey key, LeafIdentity holder, @Nullable Duration lifetime, String location, @Nullable String replaces)
            throws IOException, CertificateException, InterruptedException {
        DatastoreWaits.awaitResult(records.sync(), "reading the cluster metadata");
        Instant now = clock.instant();
        requireCapacity(now);
        Optional<IssuedCertificate> before = replaces == null ? Optional.empty() : predecessor(replaces);
        Duration wanted = lifetime != null
                ? lifetime
                : before.map(IssuedCertificate::external)
                        .map(external -> Duration.ofSeconds(external.lifetimeSeconds()))
                        .orElse(LeafCertificates.LIFETIME);
        ClusterCa ca = issuer(now);
        X509Certificate certificate = LeafCertificates.issue(ca, key, holder, List.of(), wanted, now);
        IssuedCertificate issued = IssuedCertificate.of(certificate, holder, ca.pin(), 0)
                .with(new External(location, wanted.toSeconds(), null));
        List<SystemTxn.Change> changes = new ArrayList<>(List.of(issued.recordChange()));
        before.ifPresent(old -> changes.add(old.replacedBy(issued.serial()).recordChange()));
        DatastoreWaits.awaitResult(records.commit(new SystemTxn(List.of(), changes)), "recording the certificate");
        return new Result(
                List.of(certificate, ca.certificate()),
                new CaRecords(records).trusted(),
                now.plus(wanted).isAfter(ca.certificate().getNotAfter().toInstant()),
                CaRotation.leavingCa(records).equals(Optional.of(issued.issuer())));
    }

    /**
     * Returns the record of the certificate that is being renewed. Returns empty if there is no record, as for a
     * certificate that expired long ago.
     */
    private Optional<IssuedCertificate> predecessor(String serial) {
        ExternalCertificates external = new ExternalCertificates(records);
        if (external.isRevoked(serial)) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "REVOKED",
                    "Refused: the certificate " + serial
                            + " was revoked, and a renewal would restore its holder's access.",
                    "To issue a new certificate anyway, use --force instead of --renew.");
        }
        return external.find(serial);
    }

    private void requireCapacity(Instant now) {
        long unexpired = new CaRecords(records)
                .issued().stream()
                        .filter(one -> one.external() != null && !one.isExpired(now))
                        .count();
        if (unexpired >= UNEXPIRED_MAX) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "TOO_MANY_CERTIFICATES",
                    "Cannot issue another certificate: " + unexpired + " have not expired yet, including revoked and"
                            + " replaced ones, and the limit is " + UNEXPIRED_MAX + ".",
                    "Wait until some expire, and add --if-due to scheduled renewals.");
        }
    }

    /**
     * Returns the CA that issues external certificates: normally the signing CA, but during a CA rotation the new CA as
     * soon as all members trust it.
     */
    private ClusterCa issuer(Instant now) throws IOException, CertificateException {
        CaRecords authorities = new CaRecords(records);
        Optional<SpkiPin> pin = CaRotation.issuerDuringGrace(records).or(authorities::signingPin);
        Optional<ClusterCa> found =
                pin.isEmpty() ? Optional.empty() : authorities.decryptCa(pin.get(), directory.keyEncryptionKeys());
        ClusterCa ca = found.orElseThrow(() -> new AgentException(
                ErrorKind.CONFLICT,
                "NO_CA_KEY",
                "Cannot issue a certificate: this node cannot decrypt the CA private key with the keys in pki/.",
                "Retry in a moment, or use another node."));
        Instant end = ca.certificate().getNotAfter().toInstant();
        if (!end.isAfter(now)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "CA_EXPIRED",
                    "Cannot issue a certificate: the cluster's CA expired at " + end + ".",
                    Advice.of("Replace the CA first: ", Step.of("certs rotate-ca")));
        }
        return ca;
    }
}
