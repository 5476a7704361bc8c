package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.pages.PageCapture;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A commit group that admits no more transactions, and the log entries that replicate it. Used by the holder of the
 * write lock.
 */
final class SealedGroup {
    /** Commits a group in SQLite, hidden from readers, and returns its changes. */
    interface Capturer {
        PageCapture capture(SealedGroup group) throws IOException, SQLException;
    }

    private final OpenCommitGroup group;
    private final Capturer capturer;
    private final GroupSpace space;
    private @Nullable PageCapture capture;
    private volatile @Nullable SqlEntry latest;
    private int chunks;
    private long stagedBytes;

    /**
     * The error, such as a violated deferred constraint, with which SQLite rejected the commit; null if there is none.
     * Clients receive the error only after the group's log entry is committed, which proves that this member was still
     * the leader.
     */
    @Nullable SqliteError commitError;

    /** The value of {@link PageChunk.Commit#converts}. */
    boolean allPages;

    /** The value of {@link PageChunk.Commit#base}. */
    long base;

    /** The bytes that applying the group adds to the leader's WAL, beyond the frames of the hidden commit. */
    long walGrowth;

    /** The bytes that the group adds to the database file. */
    long fileGrowth;

    /** The bytes of the pages that a follower writes to its WAL. */
    long followerWalBytes;

    /** The expected size of all chunks. Changes of existing pages are not included, because most are small. */
    long expectedBytes;

    SealedGroup(OpenCommitGroup group, Capturer capturer, GroupSpace space) {
        this.space = space;
        this.group = group;
        this.capturer = capturer;
    }

    OpenCommitGroup group() {
        return group;
    }

    /**
     * Returns the next log entry. Call it again only after that entry is committed, and only if it was not the last.
     */
    SqlEntry nextEntry() throws IOException, SQLException {
        SqlEntry entry = nextChunk();
        latest = entry;
        return entry;
    }

    private PageChunk nextChunk() throws IOException, SQLException {
        if (chunks > 0) {
            space.requireStillFree(); // stop while the group can still fail
        }
        PageCapture pages = capture == null ? capturer.capture(this) : capture;
        capture = pages;
        Bytes encoded = Bytes.wrap(pages.nextChunk());
        // Each remaining byte goes to the Raft log, and to the staged chunks. The checkpoint can use the space of the
        // staged chunks, which are deleted by then.
        long remainingBytes = Math.max(encoded.length(), expectedBytes - stagedBytes);
        space.reserve(
                walGrowth + 2 * remainingBytes, followerWalBytes + 2 * (stagedBytes + remainingBytes), fileGrowth > 0);
        stagedBytes += encoded.length();
        PageChunk.Commit commit = pages.isDone()
                ? new PageChunk.Commit(allPages, pages.changesSchema(), base, pages.checksum(), pages.pageCount())
                : null;
        return new PageChunk(
                group.database(),
                group.base().sequence() + 1,
                group.id(),
                chunks++,
                encoded,
                commit,
                commit == null || commitError != null ? List.of() : group.receipts());
    }

    /**
     * Returns the command that makes the members discard this group's chunks. Returns null if the group cannot leave
     * partial chunks in the log, because it has built no chunk or fits in a single entry. May be called from any
     * thread.
     */
    @Nullable PageChunk abandonment() {
        return latest instanceof PageChunk chunk && (!chunk.isLast() || chunk.number() > 0)
                ? chunk.abandonment()
                : null;
    }

    /**
     * Returns whether SQLite may have committed the group. If so, the write connection has seen changes that are not in
     * the database until the group is applied.
     */
    boolean isCommittedInSqlite() {
        return capture != null;
    }

    /**
     * Returns whether a committed entry is the one that {@link #nextEntry} returned last. May be called from any
     * thread.
     */
    boolean awaits(SqlEntry entry) {
        return latest instanceof PageChunk chunk
                && entry instanceof PageChunk other
                && chunk.sequence() == other.sequence()
                && chunk.group() == other.group()
                && chunk.number() == other.number();
    }
}
