package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Pem;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.cluster.pki.CertificateRequests;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.ExternalIssuer;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Issues a client, metrics-only or admin certificate for a key that stays with the caller. Blocks. */
public final class IssueRoute {
    public static final String PATH = "/v1/certs/issue";

    private static final Logger LOG = Loggers.getLogger(IssueRoute.class);
    private static final Duration LIFETIME_MIN = Duration.ofSeconds(10);
    private static final Duration LIFETIME_MAX = Duration.ofDays(3_650);
    public static final int LOCATION_LENGTH_MAX = 200;

    private final LocalNode node;
    private final ExternalIssuer issuer;

    IssueRoute(LocalNode node, PkiDirectory directory) {
        this.node = node;
        this.issuer = new ExternalIssuer(directory, node.records(), InstantSource.system());
    }

    /**
     * A request for a certificate.
     *
     * @param role {@code client}, {@code metrics} or {@code admin}
     * @param certificateRequest a PKCS#10 request, as Base64-encoded DER, of which only the key is used
     * @param lifetimeSeconds null for the default: the lifetime of the replaced certificate, or one year if none is
     *     replaced
     * @param location where the key is stored, for display
     * @param replaces the serial number of the certificate that this one renews, or null
     */
    public record IssueRequest(
            @Nullable String role,
            @Nullable String name,
            @Nullable String certificateRequest,
            @Nullable Long lifetimeSeconds,
            @Nullable String location,
            @Nullable String replaces) {}

    /**
     * A new certificate.
     *
     * @param certificate the certificate and its CA's, in PEM
     * @param authorities the CAs to trust, in PEM
     * @param warnings the reasons why the certificate may not work as expected
     */
    public record IssueReply(String certificate, String authorities, List<String> warnings) {}

    IssueReply handle(AdminRequest request) throws IOException, CertificateException, InterruptedException {
        IssueRequest body = request.body(IssueRequest.class);
        LeafIdentity holder = holder(body);
        String location = location(body);
        ExternalIssuer.Result issued = issuer.issue(key(body), holder, lifetime(body), location, replaces(body));
        X509Certificate certificate = issued.chain().get(0);
        LOG.info(
                "issued the {} certificate {} for {} in {}, valid until {}, at the request of {}",
                holder.role().label(),
                certificate.getSerialNumber().toString(16),
                holder.name(),
                location,
                certificate.getNotAfter().toInstant(),
                request.caller().name().isEmpty()
                        ? "a local user"
                        : request.caller().name());
        return new IssueReply(Pem.of(issued.chain()), Pem.of(issued.trustedCas()), warnings(issued));
    }

    private LeafIdentity holder(IssueRequest body) {
        CertificateRole role = CertificateRole.ofExternal("role", Objects.requireNonNullElse(body.role(), ""));
        String name = Objects.requireNonNullElse(body.name(), "");
        LeafIdentity.requireName("name", name);
        boolean taken = Stream.concat(node.members().all().stream(), node.members().former().stream())
                .anyMatch(member -> member.name().equals(name)
                        || NodeRecord.hex(member.id()).equals(name));
        if (taken && body.replaces() == null) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "NAME",
                    "'" + name + "' is the name of a node, so revoking the certificate by name would revoke that node.",
                    "Choose another name.");
        }
        return new LeafIdentity(node.store().status().clusterId(), role, 0, name);
    }

    private static PublicKey key(IssueRequest body) {
        try {
            return CertificateRequests.verifiedKey(
                    Base64.getDecoder().decode(Objects.requireNonNullElse(body.certificateRequest(), "")));
        } catch (CertificateException | IllegalArgumentException e) {
            throw malformed("certificateRequest: " + e.getMessage());
        }
    }

    private static @Nullable Duration lifetime(IssueRequest body) {
        Long seconds = body.lifetimeSeconds();
        if (seconds != null && (seconds < LIFETIME_MIN.toSeconds() || seconds > LIFETIME_MAX.toSeconds())) {
            throw malformed("the lifetime must be " + LIFETIME_MIN.toSeconds() + " s to " + LIFETIME_MAX.toDays()
                    + " d, not " + seconds + " s");
        }
        return seconds == null ? null : Duration.ofSeconds(seconds);
    }

    private static String location(IssueRequest body) {
        String location = Objects.requireNonNullElse(body.location(), "an unknown location");
        if (location.length() > LOCATION_LENGTH_MAX || location.chars().anyMatch(Character::isISOControl)) {
            throw malformed("location is longer than " + LOCATION_LENGTH_MAX + " characters or has control characters");
        }
        return location;
    }

    private static @Nullable String replaces(IssueRequest body) {
        String serial = body.replaces();
        if (serial != null && !serial.matches("[0-9a-f]{1,40}")) {
            throw malformed("replaces must be a serial number in lower-case hexadecimal");
        }
        return serial;
    }

    private static AgentException malformed(String problem) {
        return new AgentException(ErrorKind.USAGE, "BAD_REQUEST", "Cannot issue the certificate: " + problem + ".", "");
    }

    private static List<String> warnings(ExternalIssuer.Result issued) {
        List<String> warnings = new ArrayList<>();
        if (issued.capped()) {
            warnings.add("the certificate expires earlier than requested, together with the cluster's CA");
        }
        if (issued.fromLeavingCa()) {
            warnings.add("the certificate is from the old CA, because not all nodes trust the new one yet; renew it"
                    + " before the CA rotation ends");
        }
        return warnings;
    }
}
