package io.quorlite.node.internal.setup;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.cluster.join.JoinExchange;
import io.quorlite.node.internal.cluster.join.JoinGrant;
import io.quorlite.node.internal.cluster.join.JoinRequest;
import io.quorlite.node.internal.cluster.pki.CertificateRequests;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The first half of {@code join}: the cluster's admission of the new node.
 *
 * @param contact the member that the join reached first, or null if unknown
 * @param version the version of the leader that admitted the node
 */
public record JoinAdmission(@Nullable PeerAddress contact, String version) {
    /**
     * Asks a member to admit this node, and stores the member ID and certificates that it returns. Does nothing if an
     * earlier {@code join} already stored them. So that a crash can be recovered from, the order is: write the private
     * key, send the request, write the {@link JoinTicket} and the configuration file, and finally write the
     * certificates.
     *
     * @return empty if an earlier {@code join} was admitted
     */
    public static Optional<JoinAdmission> obtain(
            DataFolder folder, NodeSetup setup, JoinToken parsed, Duration limit, ProgressListener progress)
            throws IOException, CertificateException {
        return obtain(folder, setup, setup.node(), parsed, limit, progress);
    }

    /** Obtains the admission for a node with these settings, and logs the progress. */
    public static Optional<JoinAdmission> obtain(
            DataFolder folder, NodeSetup setup, NodeSettings node, JoinToken parsed, Duration limit)
            throws IOException, CertificateException {
        return obtain(folder, setup, node, parsed, limit, new Rejoin.LoggedProgress());
    }

    /** @param setup null for a node that has its configuration already */
    static Optional<JoinAdmission> obtain(
            DataFolder folder,
            @Nullable NodeSetup setup,
            NodeSettings node,
            JoinToken parsed,
            Duration limit,
            ProgressListener progress)
            throws IOException, CertificateException {
        PkiDirectory pki = new PkiDirectory(folder.pki());
        if (JoinTicket.read(folder).isPresent() && pki.hasNode()) {
            progress.done("earlier attempt found", "the cluster has already admitted this node; resuming the join");
            return Optional.empty();
        }
        DurableFile.createDataDirectory(folder.root());

        KeyPair keys = pki.joinKeys();
        AtomicReference<PeerAddress> reached = new AtomicReference<>();
        JoinExchange exchange = new JoinExchange(parsed, InstantSource.system(), endpoint -> {
            if (reached.getAndSet(endpoint) == null) {
                progress.done(endpoint + " reached, CA verified", "");
            }
        });
        String request = Base64.getEncoder().encodeToString(CertificateRequests.create(keys, node.name()));
        JoinGrant grant;
        try {
            grant = exchange.send(millis -> request(parsed, request, node, millis, folder, limit), limit);
        } catch (AgentException e) {
            if (e.kind() != ErrorKind.TIMEOUT
                    && setup != null
                    && JoinTicket.read(folder).isEmpty()) {
                // the cluster did not admit this node, so delete the key pair and empty directories
                cleanUp(folder, pki);
            }
            throw e;
        }
        progress.done("version " + Version.current() + " is compatible with cluster " + grant.version(), "");
        new JoinTicket(grant.clusterId(), grant.memberId()).write(folder);
        if (setup != null) {
            setup.write();
        }
        try (NodeSecurity security = NodeSecurity.open(pki, InstantSource.system())) {
            grant.store(security, keys);
            Duration validity = security.certificate()
                    .map(own ->
                            Duration.between(Instant.now(), own.getNotAfter().toInstant()))
                    .orElse(Duration.ZERO);
            progress.done(
                    "certificate issued for " + node.name() + " (expires in "
                            + DurationText.format(validity.plusSeconds(60)) + ", renews itself)",
                    "");
        }
        return Optional.of(new JoinAdmission(reached.get(), grant.version()));
    }

    static JoinRequest request(
            JoinToken parsed,
            String certificateRequest,
            NodeSettings node,
            long millis,
            DataFolder folder,
            Duration limit) {
        return new JoinRequest(
                parsed.id().toString(),
                parsed.secret().text(),
                certificateRequest,
                node.name(),
                new PeerAddress(node.peerAdvertise().host(), node.listenPeer().port()).toString(),
                node.certificateHosts(),
                node.clientUrls(),
                Version.current(),
                node.failureDomain(),
                0,
                millis,
                folder.root().toFile().getUsableSpace(),
                Math.toIntExact(Math.min(limit.toSeconds(), 3600)),
                node.arbiter());
    }

    private static void cleanUp(DataFolder folder, PkiDirectory pki) throws IOException {
        pki.deleteJoinKeys();
        try {
            Files.deleteIfExists(folder.pki());
            if (!InPlaceMove.isNeeded(folder.root())) {
                Files.deleteIfExists(folder.root());
            }
        } catch (DirectoryNotEmptyException e) {
            return; // the data directory existed before the join and has other files, so keep it
        }
    }
}
