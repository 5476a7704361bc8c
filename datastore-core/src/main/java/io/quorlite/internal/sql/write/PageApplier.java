package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.LegacyFormat;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SpaceLedger;
import io.quorlite.internal.sql.pages.PageStore;
import io.quorlite.internal.sql.pages.PageUpdate;
import io.quorlite.internal.sql.statement.WriterFlags;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;

/**
 * The applier of committed page groups to a database file, on the leader and on followers. Used by the holder of the
 * write lock.
 */
final class PageApplier {
    private final PageStore pages;
    private final CommittedState committed;
    private final LegacyFormat legacy;
    private final ApplySpace space;
    private final SpaceLedger.Reservation reservation;
    private final WriterFlags flags;

    PageApplier(PageStore pages, CommittedState committed, LegacyFormat legacy, ApplySpace space, WriterFlags flags) {
        this.pages = pages;
        this.committed = committed;
        this.legacy = legacy;
        this.space = space;
        this.reservation = space.ledger().newReservation();
        this.flags = flags;
    }

    /**
     * Writes the pages of the next commit group to the WAL, and makes them visible to readers.
     *
     * @param isOwn whether this member built the group
     * @param index the log index of {@code last}
     * @throws CorruptDatabaseException if this database differs from the leader's; it is then unchanged
     * @throws ApplyPostponedException if the disk is full or the database is closing
     */
    void apply(PageChunk last, Chunks earlierChunks, boolean isOwn, long index) throws IOException, SQLException {
        try (reservation) {
            write(last, earlierChunks, isOwn, index);
        }
    }

    private void write(PageChunk last, Chunks earlierChunks, boolean isOwn, long index)
            throws IOException, SQLException {
        PageChunk.Commit commit = Objects.requireNonNull(last.commit());
        CommitGroupPosition position = committed.position();
        // For a file without a stamp, the update compares all pages with the group's base.
        boolean fits = committed.hasPageFormat() ? commit.base() == position.hash() : position.isRestored();
        if (!commit.converts() && !fits) {
            throw diverged(last);
        }
        if (!isOwn) { // the member that built the group has reserved its space
            // Each added page takes disk space twice: in the WAL and in the database file.
            long growth = Math.max(0, (long) commit.pageCount() * pages.pageBytes() - committed.bytes());
            if (!reservation.resize(SpaceLedger.Use.EMERGENCY, 2 * growth)) {
                throw new ApplyPostponedException(true);
            }
            if (commit.converts()) {
                legacy.keepIfDiverged(position, commit.base());
            }
        }
        CommitGroupPosition reached = position.next(commit.checksum(), index, 0);
        PageUpdate update =
                pages.update(commit.converts() ? null : position.withHash(commit.base()), commit.pageCount());
        PageUpdate.Guard guard = new WalGuard();
        for (byte[] chunk = earlierChunks.next(); chunk != null; chunk = earlierChunks.next()) {
            update.add(chunk, guard);
        }
        update.add(last.pages().unsafeArray(), guard);
        update.commit(reached, () -> committed.pagesApplied(reached));
    }

    /**
     * The guard that postpones a group if the database closes, or if the WAL grows on a full disk. Overwriting the
     * leader's hidden commit takes no space.
     */
    private final class WalGuard implements PageUpdate.Guard {
        private long walBytes = Long.MAX_VALUE;

        @Override
        public void check() throws IOException {
            long before = walBytes;
            walBytes = pages.walBytes();
            if (flags.isEnding() || (walBytes > before && space.isExhausted())) {
                throw new ApplyPostponedException(!flags.isEnding());
            }
        }
    }

    /** Returns the error for a commit group that does not fit this member's database. */
    static CorruptDatabaseException diverged(SqlEntry group) {
        return new CorruptDatabaseException(
                "the leader built commit group " + group.sequence() + " on a different database state");
    }
}
