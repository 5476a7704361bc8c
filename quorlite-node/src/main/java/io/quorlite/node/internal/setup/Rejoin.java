package io.quorlite.node.internal.setup;

import io.quorlite.common.internal.TlsContexts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.StorePresence;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.admin.routes.JoinOperations;
import io.quorlite.node.internal.cluster.join.JoinExchange;
import io.quorlite.node.internal.cluster.join.JoinGrant;
import io.quorlite.node.internal.cluster.join.PendingJoins;
import io.quorlite.node.internal.cluster.pki.CertificateRequests;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.PkiRepair;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.MalformedTokenException;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces a member whose files are corrupt or lost with a new member on the same node. The old member may have
 * forgotten votes, so its ID is never used again.
 *
 * <p>The removal revokes the node's certificate, so the node stores a join token first. The data is moved aside only
 * after the cluster has admitted the new member. The leader rolls back the join of a node that stays down, so the node
 * keeps the token until the join is complete. Each step can be repeated after a crash.
 */
record Rejoin(DataFolder folder, NodeSettings node) {
    private static final Logger LOG = Loggers.getLogger(Rejoin.class);
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final Duration JOIN = Duration.ofMinutes(5);
    private static final Duration QUORUM_WAIT = Duration.ofSeconds(30);
    private static final Duration PROBE = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 200;
    private static final long PAUSE_SECONDS = 3;

    /** Returns whether the stored token is for another cluster than the directory's data. */
    static boolean isObsolete(DataFolder folder) throws IOException {
        JoinToken token = storedToken(folder);
        MemberIdentity own = token == null ? null : IdentityFile.find(folder.root());
        return token != null && own != null && own.clusterId() != token.clusterId();
    }

    private static @Nullable JoinToken storedToken(DataFolder folder) throws IOException {
        return tokenIn(DataFile.REJOIN_TOKEN.in(folder.root()));
    }

    private static @Nullable JoinToken tokenIn(Path file) throws IOException {
        try {
            return Files.exists(file) ? JoinToken.parse(Files.readString(file, StandardCharsets.ISO_8859_1)) : null;
        } catch (MalformedTokenException corrupt) {
            return null;
        }
    }

    private DataFolder staging() {
        return new DataFolder(DataFile.REJOIN_STAGING.in(folder.root()));
    }

    /**
     * Obtains and stores a join token, after which every start continues the rejoin.
     *
     * @return false if this node knows no other member, or has no intact certificate
     * @throws StartRefusedException if no quorum responds in time, or the cluster rejects the certificate
     */
    boolean request(String problem) throws IOException, InterruptedException {
        if (peers().isEmpty()) {
            return false;
        }
        LOG.error("{}. This node asks to join its cluster again, as a new member; check the disk", problem);
        try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
            if (!fetchToken()) {
                throw StartRefusal.REJOIN_FAILED.in(
                        folder,
                        problem + ", and the cluster rejects its certificate; the log has each member's reason.",
                        null);
            }
            return true;
        }
    }

    private boolean fetchToken() throws IOException, InterruptedException {
        Optional<TokenReply> reply = ask("?tokenOnly=true", TokenReply.class);
        if (reply.isPresent()) {
            FileTrees.delete(staging().root());
            DurableFile.replace(
                    DataFile.REJOIN_TOKEN.in(folder.root()), reply.get().token() + "\n", DurableFile.OWNER_ONLY);
        }
        return reply.isPresent();
    }

    /** Returns clients for the other members by name, or none if this node has no intact certificate. */
    private Map<String, AdminClient> peers() throws IOException {
        PkiDirectory pki = new PkiDirectory(folder.pki());
        Optional<Credentials> own = PkiRepair.intact(pki, CertificateRole.NODE);
        own = own.isPresent() ? own : PkiRepair.intact(pki, CertificateRole.ADMIN);
        if (own.isEmpty()) {
            return Map.of();
        }
        SSLContext tls;
        try {
            tls = TlsContexts.create(
                    TlsContexts.presenting(own.get().key(), own.get().chain()), TlsContexts.trusting(pki.trustedCas()));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the certificates in " + pki.path(), e);
        }
        Map<String, AdminClient> clients = new LinkedHashMap<>();
        Peers.read(folder)
                .adminAddresses()
                .forEach((name, admin) -> clients.put(name, new AdminClient(new Endpoint.Remote(admin), tls)));
        return clients;
    }

    /**
     * Sends a request to each member until one succeeds. Returns empty if this node can no longer authenticate as a
     * member.
     */
    private <T> Optional<T> ask(String query, Class<T> type) throws IOException, InterruptedException {
        Map<String, AdminClient> peers = peers();
        Map<String, String> obstacles = new LinkedHashMap<>();
        for (long end = System.nanoTime() + QUORUM_WAIT.toNanos();
                System.nanoTime() - end < 0;
                TimeUnit.SECONDS.sleep(PAUSE_SECONDS)) {
            boolean removed = false;
            int rejections = 0;
            for (Map.Entry<String, AdminClient> peer : peers.entrySet()) {
                try {
                    return Optional.of(peer.getValue().post("/v1/rejoin" + query, null, type, CALL));
                } catch (AgentException e) {
                    // One TLS error may be that peer's own fault, so only a response counts as the cluster's verdict.
                    rejections += e.kind() == ErrorKind.IDENTITY ? 1 : 0;
                    removed |= e.code().equals("FORBIDDEN") || e.code().equals(JoinOperations.NOT_A_MEMBER);
                    obstacles.put(peer.getKey(), String.valueOf(e.getMessage()));
                }
            }
            if (removed || rejections == peers.size()) {
                LOG.warn("the cluster no longer accepts the old member: {}", obstacles);
                return Optional.empty();
            }
        }
        Path token = DataFile.REJOIN_TOKEN.in(folder.root());
        throw StartRefusal.NO_QUORUM.in(
                folder,
                obstacles
                        + (Files.exists(token)
                                ? ". If this member's files are intact again, delete " + token + " to keep it."
                                : "."),
                null);
    }

    /** Runs all remaining steps. The node must not start before this has returned. */
    void complete() throws IOException, InterruptedException {
        Path root = folder.root();
        if (!DataFile.REJOIN_TOKEN.existsIn(root) && !request("the node in " + root + " has lost its data")) {
            throw (folder.hasData() ? StartRefusal.IDENTITY_LOST : StartRefusal.DATA_LOST).in(folder);
        }
        try (DirectoryLock lock = DirectoryLock.take(root)) {
            if (StorePresence.in(root) == StorePresence.NONE) {
                admit(folder);
            } else {
                replaceOldMember();
            }
            DurableFile.replace(usedToken(), requireToken().text() + "\n", DurableFile.OWNER_ONLY);
            DurableFile.delete(DataFile.REJOIN_TOKEN.in(root));
        } catch (AgentException | CertificateException e) {
            throw StartRefusal.REJOIN_FAILED.in(folder, String.valueOf(e.getMessage()), e);
        }
    }

    private void replaceOldMember() throws IOException, InterruptedException, CertificateException {
        JoinToken token = storedToken(folder);
        boolean usable = token != null && token.expires().isAfter(Instant.now().plus(JOIN));
        if (usable || fetchToken()) {
            var unused = ask("?removeOnly=true", Object.class);
        }
        admit(staging()); // fails while the old member has the name
        new PkiDirectory(folder.pki()).clear();
        LOG.warn(
                "the cluster has removed the old member; its data was moved to {}",
                InPlaceMove.replaceNode(folder.root(), staging().root()));
    }

    /**
     * Sends the join request even after an earlier admission, because only the leader knows whether that is still
     * valid.
     */
    private void admit(DataFolder into) throws IOException, CertificateException {
        JoinToken token = requireToken();
        if (DataFile.JOIN_TICKET.existsIn(into.root())) {
            new PkiDirectory(into.pki()).reopenJoin();
        }
        var unused = JoinAdmission.obtain(into, null, node, token, JOIN, new LoggedProgress());
    }

    private JoinToken requireToken() throws IOException {
        JoinToken token = storedToken(folder);
        if (token == null) {
            throw StartRefusal.REJOIN_FAILED.in(folder, "its stored join token is corrupt.", null);
        }
        return token;
    }

    private Path usedToken() {
        return new PkiDirectory(folder.pki()).usedTokenPath();
    }

    /** Requests an admitted rejoin again if its member has never started, or if the leader has rolled it back. */
    void resume() throws IOException {
        JoinToken token = tokenIn(usedToken());
        if (token == null) {
            return;
        }
        Path root = folder.root();
        try (DirectoryLock lock = DirectoryLock.take(root)) {
            if (StorePresence.in(root) != StorePresence.NONE) {
                MemberIdentity own = IdentityFile.find(root);
                if (own == null || own.clusterId() != token.clusterId() || !isRolledBack(own, token)) {
                    return;
                }
                // Without a ticket, a crash after the move would look like lost data.
                new JoinTicket(LeafIdentity.hex(own.clusterId()), LeafIdentity.hex(own.memberId())).write(folder);
                LOG.warn(
                        "the cluster has rolled back this node's rejoin, so it joins again; its data was moved to {}",
                        InPlaceMove.moveNodeAside(root));
            }
            DurableFile.replace(DataFile.REJOIN_TOKEN.in(root), token.text() + "\n", DurableFile.OWNER_ONLY);
        }
    }

    /**
     * Repeats the join request, and returns whether the leader has assigned another ID. In doubt the member must start,
     * because a quorum may need it.
     */
    private boolean isRolledBack(MemberIdentity own, JoinToken token) throws IOException {
        Optional<KeyPair> keys = new PkiDirectory(folder.pki()).nodeKeys();
        if (keys.isEmpty()) {
            return false;
        }
        try {
            String request = Base64.getEncoder().encodeToString(CertificateRequests.create(keys.get(), node.name()));
            JoinGrant grant = new JoinExchange(token, InstantSource.system(), endpoint -> {})
                    .send(millis -> JoinAdmission.request(token, request, node, millis, folder, JOIN), PROBE);
            return !grant.memberId().equals(LeafIdentity.hex(own.memberId()));
        } catch (AgentException | CertificateException e) {
            LOG.warn("cannot confirm this node's rejoin, so it starts with its data: {}", e.getMessage());
            return false;
        }
    }

    /** Deletes the used token in the background, after the leader has completed the join. */
    void forgetTokenOnceJoined(Node running) {
        if (Files.exists(usedToken())) {
            DaemonThreads.named("rejoin").newThread(() -> awaitJoined(running)).start();
        }
    }

    private void awaitJoined(Node running) {
        MemberStore store = running.store();
        PendingJoins pending = new PendingJoins(store.system());
        try {
            var terminated = store.terminated();
            while (!terminated.isDone()) {
                if (running.isReady(PROBE.toMillis())
                        && !pending.isJoining(store.recentReplication().memberId())) {
                    DurableFile.delete(usedToken());
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            LOG.debug("keeping {} until the next start", usedToken(), e);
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
