package io.quorlite.internal.raft.state;

import io.quorlite.internal.raft.RaftReplication;
import io.quorlite.internal.raft.transport.PeerPort;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link RaftReplication}.
 *
 * @param directory holds the Raft log, the vote and the snapshot metadata; exclusive to this member
 * @param staging holds snapshots in transit; exclusive to this member, and on the database's file system, because a
 *     snapshot is installed by renaming it
 * @param clusterId peers with another cluster ID are rejected
 * @param self this member
 * @param initialMembers the members of a new cluster, including this one; empty for a member that waits to be added to
 *     a running cluster
 * @param networked whether this member listens for peers and connects to them; if not, it is a single-node cluster that
 *     cannot grow
 * @param listen the address on which this member accepts peer connections
 * @param security the mutual TLS settings for peers; null for plain text
 * @param port replaces {@code listen} and {@code security}; null to use those
 * @param electionTimeout the time allowed for an election; an unresponsive leader with open connections is replaced
 *     after four to eight timeouts
 * @param forwardTimeout the timeout for a proposal or request forwarded to the leader
 * @param logSegmentBytes the size of a log segment; applying four segments' worth of data also triggers a Raft
 *     snapshot, unless another member still needs the old entries
 * @param logTailEntries the number of entries retained for followers that lag slightly
 * @param snapshotEntries the number of applied entries between two Raft snapshots, at which the log can be compacted
 * @param entryBytesMax the maximum size of an entry that this member accepts as a proposal
 * @param peerEntryBytesMax the maximum size of an entry that another leader may have accepted, if that is larger
 * @param inFlightEntriesMax the maximum number of in-flight proposals on this member
 * @param inFlightBytesMax the maximum total size of in-flight proposals on this member
 * @param ringSlots the size of each of SOFAJRaft's rings; a power of two, and at least 16
 */
public record RaftConfig(
        Path directory,
        Path staging,
        long clusterId,
        Member self,
        List<Member> initialMembers,
        boolean networked,
        PeerAddress listen,
        @Nullable Security security,
        @Nullable PeerPort port,
        Duration electionTimeout,
        Duration forwardTimeout,
        long logSegmentBytes,
        long logTailEntries,
        long snapshotEntries,
        int entryBytesMax,
        int peerEntryBytesMax,
        int inFlightEntriesMax,
        long inFlightBytesMax,
        int ringSlots) {

    /** The mutual TLS identity for peer connections, and the certificate check that runs after the TLS handshake. */
    public record Security(TlsIdentity identity, CertificateCheck check) {}

    public RaftConfig {
        initialMembers = List.copyOf(initialMembers);
        if (self.id() == 0) {
            throw new IllegalArgumentException("the member ID must not be 0");
        }
        long selfCount =
                initialMembers.stream().filter(m -> m.id() == self.id()).count();
        if (!initialMembers.isEmpty() && selfCount != 1) {
            throw new IllegalArgumentException(
                    "member " + self.name() + " must appear exactly once among the initial members");
        }
        if (initialMembers.stream().mapToLong(Member::id).distinct().count() != initialMembers.size()) {
            throw new IllegalArgumentException("two initial members have the same id");
        }
        if (!networked && initialMembers.size() != 1) {
            throw new IllegalArgumentException(
                    "without peer networking, " + self.name() + " must be the only initial member");
        }
        if (electionTimeout.toMillis() < 50) {
            throw new IllegalArgumentException("the election timeout must be at least 50 ms: " + electionTimeout);
        }
        if (logTailEntries < 0 || snapshotEntries < 1 || entryBytesMax < 1 || inFlightEntriesMax < 1) {
            throw new IllegalArgumentException(
                    "snapshotEntries, entryBytesMax and inFlightEntriesMax must be positive, and"
                            + " logTailEntries must not be negative");
        }
    }

    /** Returns a builder with defaults that suit members on one LAN. */
    public static Builder builder(Path directory, long clusterId, Member self) {
        return new Builder(directory, clusterId, self);
    }

    /** A builder for {@link RaftConfig}. Not thread-safe. */
    public static final class Builder {
        private final Path directory;
        private final long clusterId;
        private final Member self;
        private Path staging;
        private List<Member> initialMembers;
        private boolean networked;
        private PeerAddress listen;
        private @Nullable Security security;
        private @Nullable PeerPort port;
        private Duration electionTimeout = Duration.ofMillis(500);
        private Duration forwardTimeout = Duration.ofSeconds(5);
        private long logSegmentBytes = 64L << 20;
        private long logTailEntries = 5_000;
        private long snapshotEntries = 10_000;
        private int entryBytesMax = 8 << 20;
        private int peerEntryBytesMax;
        private int inFlightEntriesMax = 4_096;
        private long inFlightBytesMax = 64L << 20;
        private int ringSlots = 1_024;

        private Builder(Path directory, long clusterId, Member self) {
            this.directory = directory;
            this.staging = directory.resolve("staging");
            this.clusterId = clusterId;
            this.self = self;
            this.initialMembers = List.of(self);
            this.listen = self.peerAddress();
        }

        public Builder staging(Path folder) {
            staging = folder;
            return this;
        }

        public Builder initialMembers(List<Member> members) {
            initialMembers = members;
            return this;
        }

        /**
         * Sets whether a single-node cluster opens its peer port, so that it can grow. Larger clusters always open it.
         */
        public Builder networked(boolean opensPort) {
            networked = opensPort;
            return this;
        }

        public Builder listen(PeerAddress address) {
            listen = address;
            return this;
        }

        public Builder security(@Nullable Security mutualTls) {
            security = mutualTls;
            return this;
        }

        public Builder electionTimeout(Duration timeout) {
            electionTimeout = timeout;
            return this;
        }

        public Builder forwardTimeout(Duration timeout) {
            forwardTimeout = timeout;
            return this;
        }

        public Builder logSegmentBytes(long bytes) {
            logSegmentBytes = bytes;
            return this;
        }

        public Builder logTailEntries(long entries) {
            logTailEntries = entries;
            return this;
        }

        public Builder snapshotEntries(long entries) {
            snapshotEntries = entries;
            return this;
        }

        public Builder peerEntryBytesMax(int bytes) {
            peerEntryBytesMax = bytes;
            return this;
        }

        public Builder entryBytesMax(int bytes) {
            entryBytesMax = bytes;
            return this;
        }

        public Builder inFlightMax(int entries, long bytes) {
            inFlightEntriesMax = entries;
            inFlightBytesMax = bytes;
            return this;
        }

        public Builder ringSlots(int slots) {
            ringSlots = slots;
            return this;
        }

        public Builder port(@Nullable PeerPort hostPort) {
            port = hostPort;
            return this;
        }

        public RaftConfig build() {
            return new RaftConfig(
                    directory,
                    staging,
                    clusterId,
                    self,
                    initialMembers,
                    networked || initialMembers.size() != 1,
                    listen,
                    security,
                    port,
                    electionTimeout,
                    forwardTimeout,
                    logSegmentBytes,
                    logTailEntries,
                    snapshotEntries,
                    entryBytesMax,
                    peerEntryBytesMax,
                    inFlightEntriesMax,
                    inFlightBytesMax,
                    ringSlots);
        }
    }
}
