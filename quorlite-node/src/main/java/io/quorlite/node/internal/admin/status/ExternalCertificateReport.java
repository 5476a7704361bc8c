package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.cluster.pki.ExternalCertificates;
import io.quorlite.node.internal.cluster.pki.ExternalCertificates.Standing;
import io.quorlite.node.internal.cluster.pki.ExternalCertificates.State;
import io.quorlite.server.internal.metrics.MetricsText;
import java.time.Instant;
import java.util.List;

/** Reports the certificates that {@code certs issue} created, in the cluster's status and as metrics. */
final class ExternalCertificateReport {
    private static final int NAMED_MAX = 3;

    private ExternalCertificateReport() {}

    /** Returns one warning for all certificates that need a renewal, or none. */
    static List<Warning> warnings(SystemRecords records, Instant now) {
        List<String> problems = new ExternalCertificates(records)
                .all(now).stream().flatMap(one -> one.warning().stream()).toList();
        if (problems.isEmpty()) {
            return List.of();
        }
        int more = problems.size() - NAMED_MAX;
        return List.of(new Warning(
                "W-ISSUED-CERTIFICATE",
                Advice.of(
                        String.join("; ", problems.subList(0, Math.min(NAMED_MAX, problems.size())))
                                + (more > 0 ? "; and " + more + " more" : "")
                                + ". Renew with 'certs issue --renew --dir DIR', or revoke what is no longer used."
                                + " See: ",
                        Step.of("certs status"))));
    }

    static void metrics(MetricsText text, SystemRecords records, Instant now) {
        List<Standing> inUse = new ExternalCertificates(records)
                .all(now).stream().filter(one -> one.state().isInUse()).toList();
        text.gauge(
                        "quorlite_issued_certificates_due",
                        "Number of certificates from 'certs issue' that need a renewal, because of their expiry or a CA rotation.")
                .add(inUse.stream().filter(one -> one.state() != State.VALID).count());
        if (!inUse.isEmpty()) {
            text.gauge(
                            "quorlite_issued_certificate_not_after_timestamp_seconds",
                            "Earliest expiry time of the certificates from 'certs issue' that are in use, in Unix seconds.")
                    .add(inUse.get(0).certificate().notAfterSeconds());
        }
    }
}
