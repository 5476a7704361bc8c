package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.tls.CertificateCheck;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an open connection may outlive the CA of its certificate. A connection outlives a rotation with a
 * grace period. A rotation without one follows a compromise, so it closes the connections of the CA that it drops, and
 * of all earlier CAs.
 *
 * <p>Nothing is stored: connections end with the process, and every member sees every rotation, because a rotation
 * waits for all members. Thread-safe.
 */
final class DroppedCas {
    private final ReloadingIdentity identity;

    /** The CAs that a rotation with a grace period, or an undo, has dropped or will drop. */
    private final Set<X509Certificate> retired = ConcurrentHashMap.newKeySet();

    /** A cache of verified issuers, by the certificate of an open connection. */
    private final Map<X509Certificate, X509Certificate> issuers = Collections.synchronizedMap(new WeakHashMap<>());

    DroppedCas(ReloadingIdentity identity) {
        this.identity = identity;
    }

    /** Starts tracking the rotations in the system records. */
    void follow(SystemRecords records) {
        records.listen(() -> read(records));
        read(records);
    }

    private synchronized void read(SystemRecords records) {
        records.get(CaRotation.RECORD)
                .map(found -> RecordJson.read(found, CaRotation.Rotation.class))
                .ifPresent(rotation -> {
                    // A rotation that a second undo has resumed matches neither case, and keeps its first treatment.
                    if (!rotation.trusted() && rotation.dropAfter() == rotation.startedAt()) {
                        retired.clear();
                    } else if (rotation.undone() || rotation.dropAfter() != 0) {
                        new CaRecords(records)
                                .trusted().stream()
                                        .filter(ca -> SpkiPin.of(ca).toString().equals(rotation.from()))
                                        .forEach(retired::add);
                    }
                });
    }

    /** Returns a check that rejects the certificates of a compromised CA, and passes the others to {@code next}. */
    CertificateCheck before(CertificateCheck next) {
        String reason = "the CA of its certificate is no longer trusted";
        return new CertificateCheck() {
            @Override
            public @Nullable String refusal(X509Certificate certificate, long memberId) {
                return hasAcceptedIssuer(certificate) ? next.refusal(certificate, memberId) : reason;
            }

            @Override
            public @Nullable String refusalOfStanding(X509Certificate certificate, long memberId) {
                return hasAcceptedIssuer(certificate) ? next.refusalOfStanding(certificate, memberId) : reason;
            }
        };
    }

    private boolean hasAcceptedIssuer(X509Certificate certificate) {
        List<X509Certificate> accepted = new ArrayList<>(identity.trustedCas());
        accepted.addAll(retired);
        if (accepted.containsAll(identity.everTrustedCas()) || accepted.contains(issuers.get(certificate))) {
            return true;
        }
        // The holder of a CA's key can write any issuer into a certificate, so only the signature counts.
        for (X509Certificate ca : accepted) {
            if (isSignedBy(ca, certificate)) {
                issuers.put(certificate, ca);
                return true;
            }
        }
        return false;
    }

    private static boolean isSignedBy(X509Certificate ca, X509Certificate certificate) {
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
