package io.quorlite.node.internal.setup;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.Suggestion;
import io.quorlite.jdbc.session.internal.TlsContexts;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.PkiRepair;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.MalformedTokenException;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.runtime.CorruptionAdvice;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import io.quorlite.node.internal.support.progress.ProgressListener;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;

/** Replaces a member whose Raft files or certificate are corrupt with a new member on the same node. The old member may have forgotten votes, so its ID is never used again. The data is moved aside only after a quorum of the other members has removed that ID. */
record Rejoin(DataFolder folder, NodeSettings node) {
    private static final Logger LOG = Loggers.getLogger(Rejoin.class);
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final Duration JOIN = Duration.ofMinutes(5);
    private static final Duration QUORUM_WAIT = Duration.ofSeconds(30);
    private static final long PAUSE_SECONDS = 3;

    private Path tokenFile() {
        return folder.root().resolve("rejoin");
    }

    boolean isRequested() {
        return Files.exists(tokenFile());
    }

    /** Asks the other members to remove this one, and stores the join token that they return.
     *
     * @return false if this node knows no other member, or has no intact certificate
     * @throws AgentException if no quorum responds in time; a supervisor then starts the node again */
    boolean request(String problem) throws IOException, InterruptedException {
        PkiDirectory pki = new PkiDirectory(folder.pki());
        List<PeerAddress> peers = Peers.read(folder).others().stream()
                .map(Peers.Peer::admin)
                .filter(Objects::nonNull)
                .map(PeerAddress::parse)
                .toList();
        Optional<Credentials> own = PkiRepair.intact(pki, CertificateRole.NODE);
        own = own.isPresent() ? own : PkiRepair.intact(pki, CertificateRole.ADMIN);
        if (peers.isEmpty() || own.isEmpty()) {
            return false;
        }
        SSLContext tls;
        try {
            tls = TlsContexts.create(
                    TlsContexts.presenting(own.get().key(), own.get().chain()), TlsContexts.trusting(pki.trustedCas()));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the certificates in " + pki.path(), e);
        }
        LOG.error("{}. This node asks to join its cluster again, as a new member; check the disk", problem);
        Map<PeerAddress, String> obstacles = new LinkedHashMap<>();
        try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
            for (long end = System.nanoTime() + QUORUM_WAIT.toNanos();
                    System.nanoTime() - end < 0;
                    TimeUnit.SECONDS.sleep(PAUSE_SECONDS)) {
                for (PeerAddress peer : peers) {
                    try {
                        TokenReply reply = new AdminClient(new Endpoint.Remote(peer), tls)
                                .post("/v1/rejoin", null, TokenReply.class, CALL);
                        DurableFile.replace(tokenFile(), reply.token() + "\n", DurableFile.OWNER_ONLY);
                        return true;
                    } catch (AgentException e) {
                        obstacles.put(peer, String.valueOf(e.getMessage()));
                    }
                }
            }
        }
        throw new AgentException(
                ExitCode.NO_LEADER,
                "NO_QUORUM",
                problem + ". No quorum of the other members could replace this one: " + obstacles
                        + ". Start them, and then this node.",
                CorruptionAdvice.of(folder));
    }

    /** Joins with the stored token. Can be repeated after a crash. The node must not start before this has returned. */
    void complete() throws IOException {

        try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
            if (folder.hasData()) {
                JoinTicket.delete(folder);
                new PkiDirectory(folder.pki()).clear();
                LOG.warn(
                        "the cluster has removed the old member; its data was moved to {}",
                        InPlaceMove.moveNodeAside(folder.root()));
            }
            var unused = JoinAdmission.obtain(
                    folder,
                    null,
                    node,
                    JoinToken.parse(TextFile.read(tokenFile()).strip()),
                    JOIN,
                    new LoggedProgress());
            DurableFile.delete(tokenFile());
        } catch (AgentException | CertificateException | MalformedTokenException e) {
            // A cause such as a wrong clock can pass, so the exit code lets a supervisor retry.
            throw new AgentException(
                    ExitCode.INTERNAL_ERROR,
                    "JOIN_FAILED",
                    "This node cannot join its cluster again: " + e.getMessage(),
                    "If that persists: " + Suggestion.on("a member", "add-node")
                            + "; then here: node-agent join --reset <token>");
        }
    }

    static final class LoggedProgress implements ProgressListener {
        @Override
        public void done(String phase, String label, String text) {
            LOG.info("{} {}", label, text);
        }

        @Override
        public void inProgress(String phase, String text, long done, long total) {}
    }
}
