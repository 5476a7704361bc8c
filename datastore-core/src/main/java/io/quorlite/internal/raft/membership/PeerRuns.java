package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.transport.OlderPeers;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.sofajraft.entity.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The run that acts for each peer, so that a copy of a directory never acts for a running original. A second run of a
 * member is rejected while the first is connected. If the first runs at the member's address and still responds, the
 * second is a <em>duplicate</em>: it stops, and a marker file keeps it from starting again. Thread-safe.
 *
 * <p>The facts travel in the handshake's list of {@link Incarnations}, under keys that are no member IDs. Release 0.6
 * ignores those keys, and its members are admitted without these checks.
 */
public final class PeerRuns {
    private static final Logger LOG = Loggers.getLogger(PeerRuns.class);
    private static final String MARKER = "duplicate";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private static final long RUN = 0x514C_5255_4E00_0001L;
    private static final long COMMITTED_INDEX = RUN + 1;
    private static final long COMMITTED_TERM = RUN + 2;
    /** The hash of the address that the sender advertises. */
    private static final long ADDRESS = RUN + 3;

    /** The sender's last log entry; present only if the sender has its address from the log. */
    private static final long LAST_INDEX = RUN + 4;

    private static final long LAST_TERM = RUN + 5;
    /** XORed with a member ID: the run of that member that the sender has found to be a duplicate. */
    private static final long DUPLICATE = 0x514C_4455_5000_0000L;
    /** XORed with a member ID: the run of that member whose address the sender does not know. */
    private static final long UNCONFIRMED = 0x514C_4144_5200_0000L;

    /** An admitted run, and the last entry that it knew to be committed during the handshake. */
    private record Run(long id, LogId committed) {}

    private final Path directory;
    private final Member self;
    private final @Nullable PeerAddress advertised;
    private final long runId;
    private final MemberRegistry registry;
    private final FatalFailures failures;
    private final BooleanSupplier rejectsOlderPeers;
    // these maps have member IDs as keys, and are limited to the members in the registry
    private final Map<Long, Run> admitted = new ConcurrentHashMap<>();
    private final Map<Long, Long> duplicates = new ConcurrentHashMap<>();
    private final Map<Long, Long> unconfirmed = new ConcurrentHashMap<>();
    private final Set<Long> rejectedBy = ConcurrentHashMap.newKeySet();
    private volatile Supplier<LogId> committed = LogId::new;
    private volatile Supplier<LogId> logged = LogId::new;
    private volatile OptionalLong firstAdmissionNanos = OptionalLong.empty();

    /**
     * Creates the table of runs.
     *
     * @param directory the member's Raft directory
     * @param advertised the address in this run's settings, or null if they name none
     */
    public PeerRuns(
            Path directory,
            Member self,
            @Nullable PeerAddress advertised,
            long runId,
            MemberRegistry registry,
            FatalFailures failures,
            BooleanSupplier rejectsOlderPeers) {
        this.rejectsOlderPeers = rejectsOlderPeers;
        this.directory = directory;
        this.self = self;
        this.advertised = advertised;
        this.runId = runId;
        this.registry = registry;
        this.failures = failures;
    }

    /** Throws if the member with this Raft directory has been found to be a duplicate. */
    public static void requireNoDuplicate(Path directory, String name) throws HistoryConflictException {
        if (Files.exists(directory.resolve(MARKER))) {
            throw duplicate(name, "as recorded in " + directory.resolve(MARKER));
        }
    }

    /** Lets the directory start again, as the only member of a new cluster. */
    public static void clearDuplicate(Path directory) throws IOException {
        DurableFile.delete(directory.resolve(MARKER));
    }

    private static HistoryConflictException duplicate(String name, String source) {
        return new HistoryConflictException("this data directory is a second copy of member " + name
                + ": another process ran as " + name + " at the member's address, " + source
                + ". This directory no longer starts, and its data is kept. If the other process is the copy, stop it,"
                + " remove " + name + " from the cluster and join this node again");
    }

    /** Sets the sources of the log positions that this member tells its peers about. They must not block. */
    public void publish(Supplier<LogId> lastCommitted, Supplier<LogId> lastLogged) {
        committed = lastCommitted;
        logged = lastLogged;
    }

    /** Returns whether the facts come from the peer's admitted run, and not from an earlier process or a probe. */
    boolean isAdmitted(long memberId, Map<Long, Long> facts) {
        Run run = admitted.get(memberId);
        return run != null && Objects.equals(facts.get(RUN), run.id);
    }

    /** Returns the last committed entry that the peer named in its latest handshake, or null if it named none. */
    public @Nullable LogId committedAt(long memberId) {
        Run run = admitted.get(memberId);
        return run == null || run.committed.getIndex() == 0 ? null : run.committed;
    }

    /** Returns the {@link System#nanoTime} at which the first peer's run was admitted. */
    public OptionalLong firstAdmissionNanos() {
        return firstAdmissionNanos;
    }

    /** Returns this member's facts for the handshake. */
    Map<Long, Long> facts() {
        LogId last = committed.get();
        Map<Long, Long> facts =
                new TreeMap<>(Map.of(RUN, runId, COMMITTED_INDEX, last.getIndex(), COMMITTED_TERM, last.getTerm()));
        if (advertised != null) {
            facts.put(ADDRESS, hash(advertised));
            if (registry.isLogged(self.id(), advertised)) {
                LogId newest = Collections.max(List.of(last, logged.get()));
                facts.putAll(Map.of(LAST_INDEX, newest.getIndex(), LAST_TERM, newest.getTerm()));
            }
        }
        duplicates.forEach((memberId, run) -> facts.put(DUPLICATE ^ memberId, run));
        unconfirmed.forEach((memberId, run) -> facts.put(UNCONFIRMED ^ memberId, run));
        return facts;
    }

    private static long hash(PeerAddress address) {
        return address.toString().hashCode();
    }

    /**
     * Returns why the peer's run must not connect, or null after admitting it.
     *
     * @param dialed whether this member opened the connection, so that the run is at the member's address
     */
    synchronized @Nullable String admit(PeerTransport transport, long memberId, Map<Long, Long> facts, boolean dialed) {
        Member member = registry.find(memberId);
        Long run = facts.get(RUN);
        String tooOld = problemOfRelease(memberId, facts);
        if (tooOld != null) {
            return tooOld;
        }
        if (member == null || run == null) {
            admitted.remove(memberId);
            unconfirmed.remove(memberId);
            rejectedBy.remove(memberId);
            return null;
        }
        String problem = dialed ? verdictOnSelf(member, facts) : problemOfCaller(transport, member, run, facts);
        if (problem != null) {
            return problem;
        }
        LogId last = new LogId(facts.getOrDefault(COMMITTED_INDEX, 0L), facts.getOrDefault(COMMITTED_TERM, 0L));
        Run former = admitted.put(memberId, new Run(run, last));
        unconfirmed.remove(memberId);
        rejectedBy.remove(memberId);
        if (former != null && former.id != run && transport.hasConnection(memberId)) {
            transport.disconnect(memberId, "another process now runs as " + member.name());
        }
        if (firstAdmissionNanos.isEmpty()) {
            firstAdmissionNanos = OptionalLong.of(System.nanoTime());
        }
        return null;
    }

    /** Returns why the release of the peer that has sent these facts must not connect, or null. */
    @Nullable String problemOfRelease(long memberId, Map<Long, Long> facts) {
        return !facts.isEmpty() && !facts.containsKey(RUN) && rejectsOlderPeers.getAsBoolean()
                ? OlderPeers.problem(registry.member(memberId, false).name())
                : null;
    }

    /** Returns why the dialed peer rejects this run, or null. Stops this member if it is a duplicate. */
    private @Nullable String verdictOnSelf(Member peer, Map<Long, Long> facts) {
        if (Objects.equals(facts.get(DUPLICATE ^ self.id()), runId)) {
            HistoryConflictException conflict = duplicate(self.name(), "according to " + peer.name());
            try {
                DurableFile.replace(directory.resolve(MARKER), conflict.getMessage() + "\n");
            } catch (IOException e) {
                conflict.addSuppressed(e);
            }
            failures.fatal(conflict);
            return conflict.getMessage();
        }
        if (Objects.equals(facts.get(UNCONFIRMED ^ self.id()), runId)) {
            rejectedBy.add(peer.id());
            return unconfirmedAddress(self);
        }
        return null;
    }

    private static String unconfirmedAddress(Member member) {
        return "a process has connected as " + member.name()
                + " from an address that the cluster has not confirmed. If it is a copy,"
                + " stop it. If " + member.name() + " has moved, run on another node: etcdctl member update "
                + Long.toHexString(member.id()) + " --peer-urls=URL. Without a quorum, use 'recover set-addresses'";
    }

    /** Returns why a run that has dialed this member must not connect, or null. */
    private @Nullable String problemOfCaller(PeerTransport transport, Member member, long run, Map<Long, Long> facts) {
        Run current = admitted.get(member.id());
        if (current != null && current.id == run) {
            return null;
        }
        if (Objects.equals(duplicates.get(member.id()), run)) {
            return "it is a copy of the running member " + member.name();
        }
        if (current != null && transport.isReachable(member.id())) {
            probe(transport, member, current.id, run);
            return "an earlier process of " + member.name() + " is still connected";
        }
        if (!hasConfirmedAddress(member, facts)) {
            unconfirmed.put(member.id(), run);
            return unconfirmedAddress(member);
        }
        return null;
    }

    /**
     * Returns whether a caller advertises the address that the cluster has for it. A caller whose log is more up to
     * date, in Raft's order, than the entries that this member has applied may know that address better, and this
     * member may need that caller to catch up.
     */
    private boolean hasConfirmedAddress(Member member, Map<Long, Long> facts) {
        Long address = facts.get(ADDRESS);
        LogId newest = new LogId(facts.getOrDefault(LAST_INDEX, 0L), facts.getOrDefault(LAST_TERM, 0L));
        return address == null || address == hash(member.peerAddress()) || newest.compareTo(committed.get()) > 0;
    }

    /** Returns why an address keeps this member and the peer from connecting, or null if it does not. */
    @Nullable String addressConflictWith(long memberId) {
        Member peer = registry.find(memberId);
        if (peer != null && unconfirmed.containsKey(memberId)) {
            return unconfirmedAddress(peer);
        }
        return rejectedBy.contains(memberId) ? unconfirmedAddress(self) : null;
    }

    /**
     * Records {@code second} as a duplicate if the run {@code first} responds after it has appeared. An open connection
     * is no proof, because it outlives a host that has lost power.
     */
    private void probe(PeerTransport transport, Member member, long first, long second) {
        if (!transport.isConnected(member.id())) {
            return; // neither run is known to be at the member's address
        }
        var unused = transport
                .call(member.id(), PeerKinds.INCARNATIONS, new byte[0], PROBE_TIMEOUT)
                .thenAccept(reply -> {
                    Long responder =
                            IncarnationFile.decode(ByteBuffer.wrap(reply)).get(RUN);
                    if (Objects.equals(responder, first)
                            && !Objects.equals(duplicates.put(member.id(), second), second)) {
                        LOG.warn(
                                "a copy of member {} runs beside the original at {}; the copy is rejected and stops",
                                member.name(),
                                member.peerAddress());
                    }
                });
    }
}
