package io.quorlite.internal.raft.membership;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.transport.Admission;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerListener;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The incarnation IDs that this member knows. An <em>incarnation ID</em> is a random number that identifies one
 * member's Raft directory, so a member that loses its volume returns with a different ID. That member has forgotten its
 * votes and the entries that it acknowledged, and must not count toward any quorum.
 *
 * <p>Members exchange all IDs that they know in the handshake, and again whenever they learn one. Two members that
 * disagree about any member do not connect. This also separates two histories of one cluster, because their quorums
 * share a member that has a different ID in each. The same list carries the facts of {@link PeerRuns} and
 * {@link LeaderRuns}. Thread-safe.
 */
public final class Incarnations implements Admission {
    private static final Logger LOG = Loggers.getLogger(Incarnations.class);

    /** If more incarnation IDs are known, those of removed members are dropped, to keep the peer handshake small. */
    private static final int REMEMBERED_MAX = 1_000;

    private static final long SAVE_RETRY_SECONDS = 5;
    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The components that are available once the member has started. {@code worker} writes the file of incarnation IDs.
     */
    private record Started(PeerTransport transport, Membership membership, ScheduledExecutorService worker) {}

    private final Path file;
    private final long selfId;
    private final MemberRegistry registry;
    private final FatalFailures failures;
    private final PeerRuns runs;
    private final LeaderRuns leaders;
    private final Map<Long, Long> known; // guarded by itself
    private final Map<Long, String> conflicts = new ConcurrentHashMap<>();
    private volatile @Nullable Started started;
    private boolean unsaved; // guarded by known
    private boolean closed; // guarded by this, which is held while the file is written

    private Incarnations(
            Path file,
            long selfId,
            MemberRegistry registry,
            FatalFailures failures,
            PeerRuns runs,
            LeaderRuns leaders,
            Map<Long, Long> known) {
        this.file = file;
        this.selfId = selfId;
        this.registry = registry;
        this.failures = failures;
        this.runs = runs;
        this.leaders = leaders;
        this.known = known;
    }

    /**
     * Reads the known incarnation IDs (random numbers that identify each member's Raft directory) from {@code file}.
     * Generates and durably stores an ID for this member if it has none.
     */
    public static Incarnations open(
            Path file, long selfId, MemberRegistry registry, FatalFailures failures, PeerRuns runs, LeaderRuns leaders)
            throws IOException {
        Map<Long, Long> known = IncarnationFile.read(file);
        if (!known.containsKey(selfId)) {
            known.put(selfId, new SecureRandom().nextLong());
            IncarnationFile.write(file, known);
        }
        return new Incarnations(file, selfId, registry, failures, runs, leaders, known);
    }

    /** Starts passing newly learned IDs on to the other members, and storing them on {@code worker}. */
    public void start(PeerTransport transport, Membership membership, ScheduledExecutorService worker) {
        started = new Started(transport, membership, worker);
        transport.handle(PeerKinds.INCARNATIONS, (from, theirs, reply) -> {
            reply.send(incarnations());
            received(transport, from, theirs);
        });
        transport.addListener(new PeerListener() {
            @Override
            public void connected(long memberId) {
                exchange(memberId); // in case this member learned an ID during the handshake
            }
        });
        membership.onChange(this::exchangeWithAll); // to learn the incarnation IDs of newly added members
        leaders.onChange(this::exchangeWithAll);
        learned();
    }

    @Override
    public boolean removed(long memberId) {
        return registry.removed(memberId);
    }

    @Override
    public byte[] incarnations() {
        Map<Long, Long> all = runs.facts();
        all.putAll(leaders.facts());
        synchronized (known) {
            all.putAll(known);
        }
        return IncarnationFile.encode(all);
    }

    @Override
    public @Nullable String conflict(long memberId, byte[] incarnations, boolean dialed) {
        Map<Long, Long> theirs = IncarnationFile.decode(ByteBuffer.wrap(incarnations));
        String conflict = conflict(memberId, theirs, dialed);
        Started running = started;
        if (conflict == null && running != null) {
            conflict = runs.admit(running.transport(), memberId, theirs, dialed);
        }
        if (conflict == null) {
            leaders.received(memberId, theirs);
        }
        return conflict;
    }

    private @Nullable String conflict(long memberId, Map<Long, Long> theirs, boolean dialed) {
        List<Long> disputed = mergeUnlessDisputed(theirs);
        if (disputed.isEmpty()) {
            conflicts.remove(memberId);
            return null;
        }
        String peer = name(memberId);
        String conflict = disputed.contains(memberId)
                ? "its data directory was replaced, so it has forgotten the writes that it acknowledged. Restore that"
                        + " directory, or remove " + peer + " from the cluster and join it again"
                : "it knows another data directory of " + name(disputed.get(0))
                        + ", so the two hold different histories of the cluster. Keep the nodes with the right data,"
                        + " and join the others again";
        if (registry.find(memberId) != null) {
            conflicts.put(memberId, conflict);
        }
        // A peer claims that this member had another incarnation ID (data directory). Stop this member only if it
        // dialed the peer at its known address, and both agree on the peer's own incarnation ID.
        if (dialed && disputed.contains(selfId) && !disputed.contains(memberId)) {
            failures.fatal(new HistoryConflictException("member " + name(selfId)
                    + " has already been bootstrapped with another data directory, according to " + peer
                    + ". With its current directory it could overwrite acknowledged writes. Restore the earlier"
                    + " directory, or remove " + name(selfId)
                    + " from the cluster and join it again. If no quorum has the"
                    + " earlier data, recover from a node that has: " + Step.of("recover")));
        }
        return conflict;
    }

    /** Returns why the last handshake with the peer was rejected, or null if one has succeeded since. */
    public @Nullable String conflictWith(long memberId) {
        String conflict = conflicts.get(memberId);
        return conflict != null ? conflict : runs.addressConflictWith(memberId);
    }

    /**
     * Returns the members whose incarnation ID in a peer's list, {@code theirs}, differs from the ID that this member
     * knows. If there are none, adopts the IDs that are new to this member.
     */
    private List<Long> mergeUnlessDisputed(Map<Long, Long> theirs) {
        // A node that was never added may start again with an empty directory, so only members are recorded.
        List<Long> members =
                theirs.keySet().stream().filter(id -> registry.find(id) != null).toList();
        List<Long> former = registry.former().stream().map(Member::id).toList();
        synchronized (known) {
            List<Long> disputed = theirs.keySet().stream()
                    .filter(id -> known.containsKey(id) && !Objects.equals(known.get(id), theirs.get(id)))
                    .toList();
            List<Long> added = members.stream()
                    .filter(id -> !known.containsKey(id) && !former.contains(id))
                    .toList();
            if (!disputed.isEmpty() || added.isEmpty()) {
                return disputed;
            }
            if (known.size() >= REMEMBERED_MAX) {
                known.keySet().removeIf(id -> id != selfId && former.contains(id));
            }
            added.forEach(id -> known.put(id, theirs.get(id)));
            unsaved = true;
        }
        learned();
        return List.of();
    }

    private void learned() {
        saveAfter(0);
        exchangeWithAll();
    }

    private void exchangeWithAll() {
        Started running = started;
        if (running != null) {
            running.membership().members().forEach(member -> exchange(member.id()));
        }
    }

    private void exchange(long memberId) {
        Started running = started;
        if (running != null && running.transport().isReachable(memberId)) {
            var unused = running.transport()
                    .call(memberId, PeerKinds.INCARNATIONS, incarnations(), EXCHANGE_TIMEOUT)
                    .thenAccept(theirs -> received(running.transport(), memberId, theirs));
        }
    }

    private void received(PeerTransport transport, long memberId, byte[] list) {
        Map<Long, Long> theirs = IncarnationFile.decode(ByteBuffer.wrap(list));
        String conflict = conflict(memberId, theirs, false);
        if (conflict == null) {
            conflict = runs.problemOfRelease(memberId, theirs);
        }
        if (conflict != null) {
            transport.disconnect(memberId, conflict);
        } else if (runs.isAdmitted(memberId, theirs)) {
            leaders.received(memberId, theirs);
        }
    }

    private void saveAfter(long seconds) {
        Started running = started;
        try {
            if (running != null) {
                var unused = running.worker().schedule(this::save, seconds, TimeUnit.SECONDS);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("this member is stopping", e);
        }
    }

    private synchronized void save() {
        Map<Long, Long> all;
        synchronized (known) {
            if (closed || !unsaved) {
                return;
            }
            unsaved = false;
            all = new TreeMap<>(known);
        }
        try {
            IncarnationFile.write(file, all);
        } catch (IOException e) {
            failures.log("cannot write " + file + ", and will retry", e);
            synchronized (known) {
                unsaved = true;
            }
            saveAfter(SAVE_RETRY_SECONDS);
        }
    }

    /** Stores any new IDs, and stops all later writes, because another process may own the directory from now on. */
    public synchronized void close() {
        if (!failures.failed()) {
            save();
        }
        closed = true;
    }

    private String name(long memberId) {
        return registry.member(memberId, false).name();
    }
}
