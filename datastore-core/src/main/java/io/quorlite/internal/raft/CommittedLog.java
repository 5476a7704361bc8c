package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Read access to a running member's Raft log, for a consumer that follows the applied entries at its own pace.
 * Thread-safe.
 */
public final class CommittedLog {
    private volatile @Nullable ObservedLogStorage log;
    private volatile long consumedIndex = Long.MAX_VALUE;

    void opened(ObservedLogStorage opened) {
        log = opened;
    }

    /**
     * Postpones the compaction of the entries after {@code index}, within the limits of
     * {@link io.quorlite.internal.raft.snapshot.LogRetention}.
     *
     * @param index the last index that the consumer has read, or {@code Long.MAX_VALUE} to retain no entries
     */
    public void retainAfter(long index) {
        consumedIndex = index;
    }

    /**
     * Returns whether the consumer needs entries at or before {@code index}. A consumer that has already lost entries
     * needs none.
     */
    boolean isNeeded(long index) {
        long consumed = consumedIndex;
        return consumed < index && !isCompacted(consumed + 1);
    }

    /** Returns whether the entry at {@code index} was dropped by a log compaction or a snapshot. */
    public boolean isCompacted(long index) {
        ObservedLogStorage current = log;
        return current != null && index < current.getFirstLogIndex();
    }

    /**
     * Returns whether the log has stored the applied entry with this index and term. Only then are the stored entries
     * up to {@code index} known to be committed: a member can apply an entry before the entry has replaced a deposed
     * leader's entry on disk.
     */
    @SuppressWarnings("deprecation") // SOFAJRaft deprecates getTerm, but ours is cheap
    public boolean hasStored(long index, long term) {
        ObservedLogStorage current = log;
        return current != null && current.getTerm(index) == term;
    }

    /**
     * Reads an entry, as the state machine receives it: the Raft layer's own entries are empty. Returns null if the log
     * does not have the entry.
     *
     * @param index at most an index for which {@link #hasStored} has returned true
     */
    public @Nullable CommittedEntry read(long index) {
        ObservedLogStorage current = log;
        LogEntry entry = current == null ? null : current.getEntry(index);
        return entry == null ? null : new CommittedEntry(index, entry.getId().getTerm(), commands(entry));
    }

    /**
     * Returns the encoded commands of an entry, which are empty for the Raft layer's own entries. The array must not be
     * modified.
     */
    static byte[] commands(LogEntry entry) {
        ByteBuffer data = entry.getData();
        if (entry.getType() != EntryType.ENTRY_TYPE_DATA || data == null) {
            return new byte[0];
        }
        byte[] bytes = ReplicaStateMachine.bytes(data);
        return MemberRegistry.isEntry(bytes) ? new byte[0] : bytes;
    }
}
