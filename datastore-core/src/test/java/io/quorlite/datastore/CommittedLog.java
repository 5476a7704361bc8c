package io.quorlite.datastore;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.kvstore.table.StorePosition;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Records the entries delivered to the members in a simulation and the state that each reached, and reports any
 * disagreement.
 */
public final class CommittedLog {
    private record Reached(String member, long stateHash, long revision) {}

    private final Consumer<String> breach;
    private final TreeMap<Long, CommittedEntry> entries = new TreeMap<>();
    private final TreeMap<Long, Long> appendedNanos = new TreeMap<>();
    private final TreeMap<Long, Reached> reached = new TreeMap<>();

    public CommittedLog(Consumer<String> breach) {
        this.breach = breach;
    }

    public void appended(long index, long nowNanos) {
        appendedNanos.put(index, nowNanos);
    }

    public void seen(CommittedEntry entry) {
        CommittedEntry before = entries.putIfAbsent(entry.index(), entry);
        if (before != null && (before.term() != entry.term() || !Arrays.equals(before.data(), entry.data()))) {
            breach.accept("log: two entries at " + entry.index());
        }
    }

    /**
     * Records a member's state after applying {@code index}, and checks it against the other members' state at that
     * index.
     */
    public void reached(String member, long index, StorePosition position) {
        if (position.appliedIndex() != index) {
            breach.accept("applied: " + member + " says " + index + ", its store " + position.appliedIndex());
        }
        Reached now = new Reached(member, position.stateHash(), position.revision());
        Reached before = reached.putIfAbsent(index, now);
        if (before != null && (before.stateHash != now.stateHash || before.revision != now.revision)) {
            breach.accept("state: at " + index + " " + before + " and " + now + " differ");
        }
    }

    public TreeMap<Long, CommittedEntry> entries() {
        return entries;
    }

    /**
     * Returns the time in nanoseconds at which the entry was appended, or {@code Long.MAX_VALUE} for a new leader's
     * no-op entry.
     */
    public long appendedNanos(long index) {
        return appendedNanos.getOrDefault(index, Long.MAX_VALUE);
    }
}
