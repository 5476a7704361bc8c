package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.host.config.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The warnings about certificates that expire. Stateless. */
final class CertificateWarnings {
    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(14);

    private static final Duration CA_WARNING = Duration.ofDays(60);

    private CertificateWarnings() {}

    /** @param renews whether the nodes renew their own certificates, which those without an admin port do not */
    static List<Warning> of(List<MemberStatus> members, boolean renews, Instant caExpiry, Instant now) {
        List<Warning> warnings = new ArrayList<>();
        if (caExpiry.minus(CA_WARNING).isBefore(now)) {
            warnings.add(new Warning(
                    "W-AUTHORITY",
                    Advice.of(
                            "the cluster's CA certificate " + (caExpiry.isBefore(now) ? "expired" : "expires") + " at "
                                    + caExpiry
                                    + "; no certificate that it issued is valid after that. Unless this node's clock is wrong, rotate the CA: ",
                            Step.of("certs rotate-ca"))));
        }
        for (MemberStatus member : members) {
            Duration left = left(member.certNotAfter(), now);
            if (!renews && left != null && left.compareTo(CERTIFICATE_WARNING) < 0) {
                warnings.add(new Warning(
                        "W-CERTIFICATE",
                        "a certificate of " + member.name()
                                + (left.isNegative() ? " has expired" : " expires in " + DurationText.format(left))
                                + ". Replace the files that its launcher supplies, for example with 'kubeadm certs"
                                + " renew'; no restart is needed."));
            } else if (left != null && left.isNegative()) {
                warnings.add(new Warning(
                        "W-CERTIFICATE",
                        "the certificate of " + member.name()
                                + " has expired: clients and nodes of older versions reject it. It is renewed automatically"
                                + " when that node reaches a leader."));
            } else if (left != null && left.compareTo(CERTIFICATE_WARNING) < 0 && left.toHours() > 1) {
                warnings.add(new Warning(
                        "W-CERTIFICATE",
                        "the certificate of " + member.name() + " expires in " + DurationText.format(left)
                                + " and has not been renewed"));
            }
        }
        return warnings;
    }

    static @Nullable Duration left(@Nullable String end, Instant now) {
        try {
            return end == null ? null : Duration.between(now, Instant.parse(end));
        } catch (DateTimeParseException e) {
            return null; // a node of another version may use a different time format
        }
    }
}
