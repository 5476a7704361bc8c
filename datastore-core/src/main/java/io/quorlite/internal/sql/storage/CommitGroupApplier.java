package io.quorlite.internal.sql.storage;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.StatementApplier;
import io.quorlite.internal.sql.changes.TableChanges;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.write.Chunks;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Applies a database's committed log entries to its file, each commit group once and in sequence. The entries wait in
 * {@link StagedChunks} and {@link UnappliedCommitGroups}, and are applied on the thread of the {@link ApplyQueue}.
 * Thread-safe; the calls of {@link #add} must come from one thread, in log order.
 */
final class CommitGroupApplier {
    /**
     * After applying a log entry has failed on a full disk, free space must grow by this many bytes before the entry is
     * retried.
     */
    private static final long RETRY_SPACE_BYTES = 16 << 20;

    /**
     * The time after a full disk before the file is reopened to empty its WAL, which may itself fail for lack of space.
     */
    private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The approximate heap size of a task in the apply queue. */
    private static final long TASK_BYTES = 128;

    private final OnDemandDatabase file;
    private final ApplyQueue queue;
    private final StagedChunks staged;
    private final UnappliedCommitGroups unapplied;
    private final DatabaseHealth health;
    private final ApplySpace space;
    private final TableChanges changes;
    private volatile long pausedNanos;
    private volatile long resumeAtFreeBytes; // the free space at which a paused database is retried

    CommitGroupApplier(
            OnDemandDatabase file,
            ApplyQueue queue,
            StagedChunks staged,
            DatabaseHealth health,
            ApplySpace space,
            TableChanges changes) {
        this.changes = changes;
        this.file = file;
        this.queue = queue;
        this.staged = staged;
        this.unapplied = new UnappliedCommitGroups(DatabaseFiles.sibling(file.path(), ".undone"), space::freeBytes);
        this.health = health;
        this.space = space;
    }

    /**
     * Buffers a committed log entry, and queues the task that applies it. Blocks only if the apply queue is full.
     *
     * @param bytes the approximate heap size of the entry
     */
    void add(SqlEntry entry, long bytes, long index, long term) {
        if (entry instanceof PageChunk chunk && !chunk.isLast()) {
            staged.add(chunk, index, term);
            PageChunk receipt =
                    new PageChunk(chunk.database(), chunk.sequence(), chunk.group(), chunk.number(), Bytes.EMPTY, null);
            queue.add(index, TASK_BYTES, () -> chunkCommitted(receipt));
        } else {
            staged.ended(entry);
            unapplied.add(new UnappliedCommitGroups.Entry(entry, bytes, index, term));
            queue.add(index, TASK_BYTES, this::applyOldest);
        }
    }

    private void chunkCommitted(PageChunk chunk) {
        OpenDatabase taken = file.acquire();
        try {
            taken.scheduler().chunkCommitted(chunk);
        } finally {
            file.release();
        }
    }

    private void applyOldest() {
        long freeBytes = space.freeBytes();
        try {
            UnappliedCommitGroups.Entry entry = unapplied.oldest();
            if (entry == null) {
                throw new ApplyPostponedException(true);
            }
            // A replay of the log must not open the files that have its entries already.
            if (entry.group().sequence() > file.position().sequence()) {
                OpenDatabase taken = file.acquire();
                try {
                    if (!health.needsSnapshot()) {
                        applyInOrder(taken, entry);
                    }
                } finally {
                    file.release();
                }
            }
            if (health.needsSnapshot()) {
                queue.stop();
            } else {
                unapplied.removeApplied();
                staged.applied(file.position().sequence());
            }
        } catch (ApplyPostponedException e) {
            if (e.isDiskFull()) {
                resumeAtFreeBytes = freeBytes + RETRY_SPACE_BYTES;
                pausedNanos = System.nanoTime();
                health.markOutOfSpace();
            }
            queue.stop();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the buffered writes of " + file.path(), e);
        }
    }

    private void applyInOrder(OpenDatabase taken, UnappliedCommitGroups.Entry entry) {
        SqlEntry last = entry.group();
        long applied = taken.position().sequence();
        if (last.sequence() <= applied) {
            return; // a duplicate, a replayed entry, or a deposed leader's group
        }
        if (staged.wasDiskFull(last)) {
            unapplied.discard(); // chunks were dropped, so the database must resume from a snapshot
            throw new ApplyPostponedException(true);
        }
        Chunks earlier = staged.before(last);
        if (last.sequence() > applied + 1 || earlier == null) {
            health.markIncomplete(
                    "is missing log entries between commit groups " + applied + " and " + last.sequence());
            return;
        }
        boolean ofSchema = last instanceof PageChunk chunk
                ? Objects.requireNonNull(chunk.commit()).changesSchema()
                : StatementApplier.mayChangeSchema((CommitGroup) last);
        taken.readers().changing(ofSchema);
        try {
            taken.scheduler().applyCommitted(last, earlier, entry.index(), entry.term());
        } finally {
            taken.readers().changed(ofSchema);
        }
        Set<String> tables = Set.of();
        if (changes.hasListeners() && !ofSchema && last instanceof PageChunk chunk && chunk.number() == 0) {
            if (chunk.pages().isEmpty()) {
                return;
            }
            tables = taken.replica().changedTables(chunk);
        }
        changes.publish(entry.index(), tables);
    }

    /**
     * Returns whether free space has grown enough to retry the entry that failed on a full disk, or would do so if
     * reopening the file emptied its WAL.
     */
    boolean hasSpaceToResume() {
        long missingBytes = resumeAtFreeBytes - space.freeBytes();
        return missingBytes <= 0 || (System.nanoTime() - pausedNanos > REOPEN_NANOS && file.walBytes() >= missingBytes);
    }

    UnappliedCommitGroups unapplied() {
        return unapplied;
    }

    /** Discards the buffered commit groups and chunks, and closes their files. */
    void discardAll() {
        unapplied.close();
        staged.clear();
    }
}
