package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.history.LogHistory;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.sofajraft.entity.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The runs that have led the latest terms, according to this member and to its peers. A rolled-back quorum can elect a
 * second leader for a term. Raft then takes different entries for equal, because their indexes and terms are.
 * Thread-safe; does no I/O.
 *
 * <p>The runs travel in the list of {@link Incarnations}, under keys that release 0.6 ignores.
 */
public final class LeaderRuns {
    private static final int TERMS_MAX = 64;

    /** Added to a term to form its key. No leader has term 0, so that key has the sender's own run. */
    private static final long KEY = 0x514C_5400_0000_0000L;

    private record Leader(String serverId, long term) {}

    private final long runId;
    private final MemberRegistry registry;
    private final NavigableMap<Long, Long> own = new TreeMap<>(); // guarded by this, as is peers
    private final Map<Long, Map<Long, Long>> peers = new HashMap<>();
    private volatile @Nullable Leader agreeing;
    private volatile Runnable changed = () -> {};

    public LeaderRuns(long runId, LogHistory history, MemberRegistry registry) {
        this.runId = runId;
        this.registry = registry;
        history.spans().forEach(span -> record(span.term(), span.runId()));
    }

    /** Records the run that has written this member's entries of a term. Ignores the unknown run 0. */
    public void record(long term, long run) {
        boolean added;
        synchronized (this) {
            added = run != 0 && !Objects.equals(own.put(term, run), run);
            if (own.size() > TERMS_MAX) {
                own.pollFirstEntry();
            }
        }
        if (added) {
            changed.run();
        }
    }

    /** Returns a term for which a leader's log and this member's log name different runs, or 0 if there is none. */
    long repeatedTerm(String serverId, long leaderTerm) {
        Leader known = agreeing;
        if (known != null && known.term == leaderTerm && known.serverId.equals(serverId)) {
            return 0;
        }
        synchronized (this) {
            Map<Long, Long> theirs = peers.getOrDefault(PeerIds.memberId(PeerId.parsePeer(serverId)), Map.of());
            for (Map.Entry<Long, Long> led : own.entrySet()) {
                // the leader's own term may have begun after the handshake
                Long run = theirs.get(led.getKey() == leaderTerm ? KEY : KEY + led.getKey());
                if (run != null && !run.equals(led.getValue())) {
                    return led.getKey();
                }
            }
            agreeing = new Leader(serverId, leaderTerm);
            return 0;
        }
    }

    /** Sets a task that passes the {@link #facts} on to the peers. It must not block. */
    void onChange(Runnable task) {
        changed = task;
    }

    /** Returns this member's runs, for the handshake and for each later exchange. */
    synchronized Map<Long, Long> facts() {
        Map<Long, Long> facts = new HashMap<>(Map.of(KEY, runId));
        own.forEach((term, run) -> facts.put(KEY + term, run));
        return facts;
    }

    synchronized void received(long memberId, Map<Long, Long> facts) {
        peers.keySet().removeIf(id -> registry.find(id) == null || registry.removed(id));
        peers.put(memberId, facts);
        agreeing = null;
    }
}
