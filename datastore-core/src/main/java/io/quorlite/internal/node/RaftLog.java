package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.raft.RaftReplication;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.PeerPort;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a member's Raft replication from its configuration and from the cluster id, member id and initial members
 * stored in its data directory.
 */
public final class RaftLog {
    /** The bytes allowed in a Raft log entry in addition to a request's keys and values. */
    private static final int ENTRY_OVERHEAD_BYTES = 1 << 20;

    /**
     * Limits a Raft log segment file to the disk's size divided by this number. While no member lags, the log has at
     * most a dozen segments.
     */
    private static final int SEGMENTS_ON_DISK = 64;

    private static final long SEGMENT_BYTES_MIN = 1 << 20;

    private RaftLog() {}

    public static Replication create(DatastoreConfig config, MemberIdentity identity, DataDirectory directory)
            throws IOException {
        return create(config, identity, directory, null, 0);
    }

    /**
     * Creates a member's Raft replication, optionally on a peer port that the node agent supplies.
     *
     * @param port see {@link HostSettings#peerPort}
     * @param invitedClusterId the cluster whose initial members should join this cluster instead, or 0
     */
    public static Replication create(
            DatastoreConfig config,
            MemberIdentity identity,
            DataDirectory directory,
            @Nullable PeerPort port,
            long invitedClusterId)
            throws IOException {
        if (port == null && identity.networked() && config.peerSecurity() == null && !config.plaintextPeers()) {
            requireLoopback(listen(config.peerListen(), identity.self()));
        }
        return new RaftReplication(
                settings(config, identity, directory).port(port).build(), invitedClusterId);
    }

    private static void requireLoopback(PeerAddress address) throws IOException {
        if (!Arrays.stream(InetAddress.getAllByName(address.host())).allMatch(InetAddress::isLoopbackAddress)) {
            throw new IllegalArgumentException("cannot open the peer port " + address
                    + " without TLS, because any host on that network could read and change the data; set peerSecurity,"
                    + " or call plaintextPeers(true) if only the members can reach that address");
        }
    }

    /** Returns the Raft settings that follow from a member's configuration. */
    public static RaftConfig.Builder settings(DatastoreConfig config, MemberIdentity identity, DataDirectory directory)
            throws IOException {
        Member named = identity.self();
        Member self = new Member(named.id(), named.name(), named.peerAddress(), false, config.clientUrls());
        DatastoreConfig.PeerSecurity security = config.peerSecurity();
        return RaftConfig.builder(directory.raft(), identity.clusterId(), self)
                .staging(directory.staging())
                .initialMembers(initialMembers(identity.initialMembers(), self))
                .networked(identity.networked())
                .listen(listen(config.peerListen(), self))
                .security(security == null ? null : new RaftConfig.Security(security.identity(), security.check()))
                .electionTimeout(config.electionTimeout())
                .forwardTimeout(config.requestTimeout())
                .logSegmentBytes(
                        segmentBytes(config, Volume.local(directory.root()).totalBytes()))
                .logTailEntries(config.logTailEntries())
                .snapshotEntries(config.snapshotEntries())
                .entryBytesMax(ENTRY_OVERHEAD_BYTES
                        + Math.max(
                                Proposer.ENTRY_BYTES_MAX + config.requestBytesMax(),
                                SqlDatabases.COMMIT_GROUP_BYTES_MAX))
                // Accept the largest entry that this heap supports. Members with equal heaps can then replicate each
                // other's entries, whatever request limits they have.
                .peerEntryBytesMax(ENTRY_OVERHEAD_BYTES
                        + Proposer.ENTRY_BYTES_MAX
                        + HeapLimits.ofThisProcess().requestBytes());
    }

    /**
     * Returns the log segment size, reduced on a small disk. The log is compacted in whole segments, so large ones
     * could fill the disk.
     */
    static long segmentBytes(DatastoreConfig config, long diskBytes) {
        return Math.min(config.logSegmentBytes(), Math.max(SEGMENT_BYTES_MIN, diskBytes / SEGMENTS_ON_DISK));
    }

    /** Keeps the address that the other founders know, so that another advertised address is published as a move. */
    private static List<Member> initialMembers(List<Member> founders, Member self) {
        return founders.size() == 1
                ? List.of(self)
                : founders.stream()
                        .map(each -> each.id() == self.id()
                                ? new Member(
                                        self.id(), self.name(), each.peerAddress(), each.learner(), self.clientUrls())
                                : each)
                        .toList();
    }

    private static PeerAddress listen(PeerAddress configured, Member self) {
        return configured.port() == 0 ? self.peerAddress() : configured;
    }
}
