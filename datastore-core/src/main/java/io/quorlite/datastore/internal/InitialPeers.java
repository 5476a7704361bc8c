package io.quorlite.datastore.internal;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.internal.node.HostSettings;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.raft.transport.PeerProbe;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ExpectedMember;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens a member whose configuration lists several peers. If one of them has the data of a single-node cluster, as
 * after a restore, the others join that cluster instead of founding an empty one.
 *
 * <p>A new member probes its peers again after it has opened its own port. Of two members that start different clusters
 * at the same time, at least one therefore finds the other, and stops.
 */
public final class InitialPeers {
    private static final Logger LOG = Loggers.getLogger(InitialPeers.class);
    private static final long POLL_MILLIS = 250;

    private final DatastoreConfig config;

    /** The identity that this member has if the peers found a cluster. */
    private final MemberIdentity founder;

    public InitialPeers(DatastoreConfig config) {
        this.config = config;
        this.founder = MemberIdentity.of(MemberNode.settings(config));
    }

    /** Returns the configuration with this member's address in place of the peers. */
    public DatastoreConfig alone(DatastoreConfig.@Nullable Invitation invitation) {
        return new DatastoreConfig(
                config.directory(),
                config.name(),
                config.clusterToken(),
                List.of(),
                config.peerListen(),
                config.clientUrls(),
                config.electionTimeout(),
                config.requestTimeout(),
                config.quotaBytes(),
                config.requestBytesMax(),
                config.operationsMax(),
                config.applyLagMax(),
                config.readThreads(),
                config.logSegmentBytes(),
                config.logTailEntries(),
                config.snapshotEntries(),
                config.watchProgressInterval(),
                founder.self().peerAddress(),
                invitation,
                config.peerSecurity(),
                config.roleTargets(),
                config.sqlQuotaBytes(),
                config.sqlOptions(),
                config.historyRetention(),
                config.existingCluster(),
                config.plaintextPeers());
    }

    public MemberStore open() throws IOException {
        MemberIdentity stored = IdentityFile.find(config.directory());
        if (stored == null) {
            long clusterId = awaitInvitation();
            if (clusterId != 0) {
                return openGrown(new DatastoreConfig.Invitation(clusterId, joiningId(founder.memberId(), clusterId)));
            }
        } else if (stored.initialMembers().size() == 1 && stored.clusterToken().equals(config.clusterToken())) {
            return grow(stored);
        } else if (stored.memberId() == joiningId(founder.memberId(), stored.clusterId())) {
            return openGrown(null);
        }
        boolean founding = stored == null || DataDirectory.isFounding(config.directory());
        MemberStore store = MemberStore.open(config, HostSettings.DEFAULT);
        return founding ? unlessSplit(store) : store;
    }

    private MemberStore openGrown(DatastoreConfig.@Nullable Invitation invitation) throws IOException {
        return MemberStore.open(alone(invitation), HostSettings.DEFAULT, founder.clusterId());
    }

    /**
     * Returns the ID under which a peer joins. The ID depends on the cluster, because a removed member's ID is never
     * accepted again.
     */
    private static long joiningId(long foundingId, long clusterId) {
        return Math.max(1, (foundingId ^ clusterId) >>> 1);
    }

    private List<Member> others() {
        return founder.initialMembers().stream()
                .filter(peer -> peer.id() != founder.memberId())
                .toList();
    }

    private @Nullable PeerProbe probe(Member peer) {
        DatastoreConfig.PeerSecurity security = config.peerSecurity();
        return PeerProbe.send(peer.peerAddress(), founder.clusterId(), security == null ? null : security.identity());
    }

    /** Returns the cluster that expects this member, or 0 if this member is one of the founders. */
    private long awaitInvitation() throws IOException {
        for (long start = System.nanoTime(); ; pause()) {
            boolean founded = false;
            for (Member peer : others()) {
                PeerProbe response = probe(peer);
                if (response != null && response.invited()) {
                    return response.clusterId();
                }
                requireCluster(peer, response, founder.clusterId());
                founded |= response != null;
            }
            if (founded || !config.existingCluster()) {
                return 0;
            }
            if (System.nanoTime() - start > config.requestTimeout().toNanos()) {
                throw new IOException(
                        config.name()
                                + " has no data and must join an existing cluster, but no peer responds; start the member that has the data");
            }
        }
    }

    private void requireCluster(Member peer, @Nullable PeerProbe response, long clusterId) throws IOException {
        if (response != null && response.clusterId() != clusterId) {
            throw new IOException(
                    config.name() + " cannot run, because its peer " + peer.name() + " at " + peer.peerAddress()
                            + " belongs to another cluster. Stop all members, and give them the same peers. Start those that have the right data, and then the others with empty directories");
        }
    }

    private void requireOneCluster(MemberStore store) throws IOException {
        for (Member peer : others()) {
            requireCluster(peer, probe(peer), store.status().clusterId());
        }
    }

    private MemberStore unlessSplit(MemberStore store) throws IOException {
        try {
            requireOneCluster(store);
            return store;
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private MemberStore grow(MemberIdentity stored) throws IOException {
        if (!stored.networked() && !stored.name().equals(config.name())) {
            try (StoppedDirectory directory = StoppedDirectory.open(config.directory())) {
                directory.rename(config.name());
            }
        }
        MemberStore opened = openGrown(null);
        MemberStore store = opened.members().size() > 1 ? opened : unlessSplit(opened);
        DaemonThreads.start("quorlite-grow", () -> addPeers(store));
        return store;
    }

    /** Adds the peers, and stops this member if they found another cluster while it is still alone. */
    private void addPeers(MemberStore store) {
        CompletableFuture<Void> terminated = store.terminated();
        for (boolean added = false;
                !terminated.isDone() && !(added && store.members().size() > 1); ) {
            try {
                pause();
                if (store.members().size() == 1) {
                    requireOneCluster(store);
                }
                added = added || addMissing(store);
            } catch (CompletionException | DatastoreException e) {
                LOG.debug("cannot add the peers yet", e);
            } catch (IOException split) {
                store.node().failure().stop(split);
                return;
            }
        }
    }

    /** Adds each peer that has never been a member. Returns false if that must be retried. */
    private boolean addMissing(MemberStore store) {
        var unused = store.system().sync().join();
        for (Member peer : others()) {
            long id = joiningId(peer.id(), store.status().clusterId());
            boolean known = store.members().stream()
                            .anyMatch(member -> member.name().equals(peer.name()))
                    || store.node().replication().formerMembers().stream().anyMatch(member -> member.id() == id);
            if (!known
                    && store.memberOrders()
                                    .add(new ExpectedMember(id, peer.peerAddress(), peer.learner()))
                                    .join()
                            == MemberOutcome.TOO_MANY) {
                return false;
            }
        }
        return true;
    }

    private static void pause() throws InterruptedIOException {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the peers");
        }
    }
}
