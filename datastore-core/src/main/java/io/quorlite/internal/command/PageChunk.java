package io.quorlite.internal.command;

import io.quorlite.mvcc.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some of the pages that a commit group of an SQL database changed. Most groups fit in one chunk. The leader proposes a
 * chunk only after the previous one is committed, and the group takes effect with its last chunk.
 *
 * @param group a random id that distinguishes this commit group from others with the same sequence number
 * @param number the chunk's position in its group, from 0; -1 in an {@link #abandonment}
 * @param pages the encoded page differences
 * @param commit the properties of the whole group; null unless this is its last chunk
 * @param receipts the receipts of the group's forwarded transactions; empty unless this is its last chunk
 */
public record PageChunk(
        long database,
        long sequence,
        long group,
        int number,
        Bytes pages,
        @Nullable Commit commit,
        List<CommitReceipt> receipts)
        implements SqlEntry {
    private static final int ABANDONMENT = -1;

    /** Creates a chunk without receipts. */
    public PageChunk(long database, long sequence, long group, int number, Bytes pages, @Nullable Commit commit) {
        this(database, sequence, group, number, pages, commit, List.of());
    }

    public PageChunk withReceipts(List<CommitReceipt> others) {
        return new PageChunk(database, sequence, group, number, pages, commit, List.copyOf(others));
    }

    /**
     * The database states before and after a commit group.
     *
     * @param converts whether the group holds all pages, because the members' files may differ. Only a database's first
     *     page-replicated group does
     * @param base the database checksum before the group. If the group converts the database: a hash of the leader's
     *     rows, or 0 if members need not compare theirs
     * @param checksum the database checksum after the group
     * @param pageCount the size of the database after the group
     */
    public record Commit(boolean converts, boolean changesSchema, long base, long checksum, int pageCount) {}

    /**
     * Returns the command that tells the members to discard this group's chunks, because its last chunk will never be
     * committed.
     */
    public PageChunk abandonment() {
        return new PageChunk(database, sequence, group, ABANDONMENT, Bytes.EMPTY, null);
    }

    public boolean isAbandonment() {
        return number == ABANDONMENT;
    }

    @Override
    public boolean isLast() {
        return commit != null;
    }
}
