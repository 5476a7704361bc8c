package io.quorlite.agent.admin.operations;

import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.CertificateOperations.AuthorityStatus;
import io.quorlite.node.internal.admin.routes.CertificateOperations.CertificatesStatus;
import io.quorlite.node.internal.admin.routes.IssueRoute;
import io.quorlite.node.internal.admin.routes.IssueRoute.IssueReply;
import io.quorlite.node.internal.admin.routes.IssueRoute.IssueRequest;
import io.quorlite.node.internal.cluster.pki.CertificateRequests;
import io.quorlite.node.internal.cluster.pki.ExternalDirectory;
import io.quorlite.node.internal.cluster.pki.InheritedClients;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Generates a private key locally, requests a certificate for it from a node, and stores the key and the certificate in
 * a directory. The private key is never sent.
 */
public final class CertificateIssuance {
    private final AdminClient node;
    private final ExternalDirectory directory;
    private final Duration timeout;

    /** @throws AgentException if the directory has other files than this certificate's */
    public CertificateIssuance(AdminClient node, ExternalDirectory directory, Duration timeout) throws IOException {
        directory.requireDedicated();
        this.node = node;
        this.directory = directory;
        this.timeout = timeout;
    }

    /**
     * The certificate that the directory contains afterwards.
     *
     * @param changed false if the certificate was not due and was kept
     * @param notAfter the expiry time in RFC 3339
     */
    public record Outcome(
            String name,
            String role,
            String serial,
            String notAfter,
            boolean changed,
            String caFile,
            String certificateFile,
            String keyFile,
            List<String> warnings) {}

    /**
     * Issues a certificate, which replaces any other in the directory.
     *
     * @param lifetime null for the default
     */
    public Outcome issue(String name, @Nullable Duration lifetime) throws IOException, CertificateException {
        return request(name, lifetime, null);
    }

    /**
     * Replaces the directory's certificate by one with the same name and a new key.
     *
     * @param lifetime null for the previous lifetime
     * @param onlyIfDue whether to keep a certificate that neither expires soon nor is affected by a CA rotation
     */
    public Outcome renew(@Nullable Duration lifetime, boolean onlyIfDue) throws IOException, CertificateException {
        X509Certificate old = directory.certificate().orElse(null);
        LeafIdentity holder = old == null ? null : LeafIdentity.of(old).orElse(null);
        if (old == null || holder == null || holder.role() != directory.role()) {
            throw notRenewable(
                    "is missing, corrupt or not a " + directory.role().label() + " certificate of Quorlite");
        }
        String cluster = node.nodeStatus(timeout).clusterId();
        if (!cluster.equals(LeafIdentity.hex(holder.clusterId())) && !isInherited(holder)) {
            throw notRenewable("belongs to cluster " + LeafIdentity.hex(holder.clusterId())
                    + ", but the node belongs to cluster " + cluster);
        }
        return onlyIfDue && !isDue(old)
                ? outcome(holder.name(), old, false, List.of())
                : request(holder.name(), lifetime, serial(old));
    }

    /**
     * Returns whether the node's cluster admits {@code holder}, the identity in another cluster's certificate, after
     * being restored with that other cluster's CA.
     */
    private boolean isInherited(LeafIdentity holder) {
        String grant = InheritedClients.grantSerial(holder);
        return node.get("/v1/certs", CertificatesStatus.class, timeout).certificates().stream()
                .anyMatch(one -> one.serial().equals(grant) && one.state().equals("valid"));
    }

    private AgentException notRenewable(String problem) {
        return new AgentException(
                ErrorKind.CONFLICT,
                "NOT_RENEWABLE",
                "Cannot renew " + directory.certificateFile() + ": it " + problem + ".",
                "To issue a new certificate in its place, use --force instead of --renew.");
    }

    private boolean isDue(X509Certificate certificate) throws IOException {
        CertificatesStatus status = node.get("/v1/certs", CertificatesStatus.class, timeout);
        Set<String> clusterCas =
                status.authorities().stream().map(AuthorityStatus::pin).collect(Collectors.toSet());
        Set<String> ownCas = directory.trustedCas().stream()
                .map(ca -> SpkiPin.of(ca).toString())
                .collect(Collectors.toSet());
        boolean waitsForNewCa = status.rotation() != null && !status.rotation().clientFilesReady();
        boolean current = status.certificates().stream()
                .filter(one -> one.serial().equals(serial(certificate)))
                .anyMatch(one -> one.state().equals("valid")
                        || (waitsForNewCa && one.state().equals("rotating")));
        return !current || !ownCas.equals(clusterCas) || !directory.isComplete();
    }

    private Outcome request(String name, @Nullable Duration lifetime, @Nullable String replaces)
            throws IOException, CertificateException {
        KeyPair keys = LeafCertificates.newKeys();
        IssueRequest request = new IssueRequest(
                directory.role().label(),
                name,
                Base64.getEncoder().encodeToString(CertificateRequests.create(keys, name)),
                lifetime == null ? null : (Long) lifetime.toSeconds(),
                location(),
                replaces);
        IssueReply reply;
        try {
            directory.stage(keys.getPrivate());
            reply = node.post(IssueRoute.PATH, request, IssueReply.class, timeout);
        } catch (IOException | RuntimeException e) {
            try {
                directory.abandon();
            } catch (IOException cleanup) {
                e.addSuppressed(cleanup);
            }
            throw e;
        }
        List<X509Certificate> chain = Pem.certificates(reply.certificate());
        directory.commit(chain, Pem.certificates(reply.authorities()));
        return outcome(name, chain.get(0), true, reply.warnings());
    }

    /** Returns {@code HOST:DIRECTORY}, so that a warning can say where to renew the certificate. */
    private String location() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName() + ":";
        } catch (UnknownHostException e) {
            host = "";
        }
        String location = (host + directory.path()).replaceAll("\\p{Cc}", "?");
        return location.substring(0, Math.min(location.length(), IssueRoute.LOCATION_LENGTH_MAX));
    }

    private Outcome outcome(String name, X509Certificate certificate, boolean changed, List<String> warnings) {
        return new Outcome(
                name,
                directory.role().label(),
                serial(certificate),
                certificate.getNotAfter().toInstant().toString(),
                changed,
                directory.caFile().toString(),
                directory.certificateFile().toString(),
                directory.keyFile().toString(),
                warnings);
    }

    private static String serial(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(16);
    }
}
