package io.quorlite.internal.command;

import io.quorlite.mvcc.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Some of the pages that a commit group of an SQL database changed. Most groups fit in one chunk. The leader proposes a chunk only after the previous one is committed, and
 * the group takes effect with its last chunk.
 *
 * @param group a random id that distinguishes this commit group from others with the same sequence number
 * @param number the chunk's position in its group, from 0; -1 in an {@link #abandonment}
 * @param pages the encoded page differences
 * @param commit the properties of the whole group; null unless this is its last chunk
 */
public record PageChunk(
        long database,
        long sequence,
        long group,
        int number,
        Bytes pages,
        @Nullable Commit commit) implements SqlEntry {
    private static final int ABANDONMENT = -1;

    /**
     * The database states before and after a commit group.
     *
     * @param converts whether the group holds all pages, because the members' files may differ. Only a database's first page-replicated group does
     * @param base the database checksum before the group. If the group converts the database: a hash of the leader's rows, or 0 if members need not compare theirs
     * @param checksum the database checksum after the group
     * @param pageCount the size of the database after the group
     */
    public record Commit(boolean converts, boolean changesSchema, long base, long checksum, int pageCount) {}

    /** Returns the command that tells the members to discard this group's chunks, because its last chunk will never be committed. */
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
