package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.pages.FileImage;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.pages.PageScrub;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.statement.WriterDeadline;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The file of an SQL database, which is opened on first use and closed when it is idle. The applied position, the page
 * checksums and the leader's term carry over from one opening to the next. Thread-safe.
 */
final class OnDemandDatabase {
    private static final long HUNG_READER_WAL_BYTES_MAX = 16 << 20;

    /** The size up to which a database is verified before its first use after a start. */
    private static final long VERIFIED_AT_OPEN_BYTES = 32 << 20;

    private final Path path;
    private final long id;
    private final Environment environment;
    private final SqlQuota quota;
    private final DatabaseHealth health;
    private final BooleanSupplier unused;
    private final Runnable beforeOpen;
    private final Runnable onWalTooLarge;
    private final PageChecksums checksums = new PageChecksums();
    private final RestoredReplica restored;
    private volatile long committedBytes;

    // guarded by this
    private volatile @Nullable OpenDatabase open; // volatile for the methods that must not wait for the lock
    private CommitGroupPosition position =
            CommitGroupPosition.START; // only a lower bound of the applied position while the file is closed
    private final LeadingTerm leadingTerm = new LeadingTerm();
    private int uses;
    private int persisting; // the number of persist() calls included in the uses counter
    private @Nullable CommitGroupPosition durable; // the last synced position; null if unknown
    private volatile long usedNanos;
    private boolean verified;
    private boolean detachedOpen;
    private volatile boolean closed; // written under the lock

    /**
     * Creates the object without opening the file.
     *
     * @param unused whether the database has no sessions; called under this object's lock
     * @param beforeOpen called without that lock before a use opens the file
     * @param onWalTooLarge called after a checkpoint if readers keep the WAL large
     */
    OnDemandDatabase(
            Path path,
            long id,
            Environment environment,
            SqlQuota quota,
            DatabaseHealth health,
            BooleanSupplier unused,
            Runnable beforeOpen,
            Runnable onWalTooLarge) {
        this.path = path;
        this.id = id;
        this.environment = environment;
        this.quota = quota;
        this.health = health;
        this.unused = unused;
        this.beforeOpen = beforeOpen;
        this.onWalTooLarge = onWalTooLarge;
        this.restored = new RestoredReplica(this, environment);
    }

    RestoredReplica restored() {
        return restored;
    }

    /**
     * Waits until the members have verified a small replica that has no checksum. As with the scrub, reads of a large
     * one do not wait.
     */
    void awaitVerified() throws SqlFailure {
        if (committedBytes <= VERIFIED_AT_OPEN_BYTES) {
            restored.awaitVote();
        }
    }

    Path path() {
        return path;
    }

    /** Reads from the file which log entry it last applied. Returns false if there is no file. */
    synchronized boolean loadPosition() throws IOException {
        if (!DatabaseFiles.exists(path)) {
            return false;
        }
        if (Files.exists(DatabaseFiles.sibling(path, "-wal"))) {
            opened(); // open and close the file to sync the WAL that a killed process may have left
            closeIfIdle(0);
        } else {
            readPosition();
        }
        return true;
    }

    private void readPosition() {
        CommitGroupPosition found;
        try {
            found = SqlFile.position(path);
            if (found != null) {
                restored.setLacksChecksum(found.isRestored() && DatabaseHeader.positionOf(path) == null);
            }
        } catch (IOException | StorageException e) {
            found = null; // fall back to a normal open, which reports the cause and may recover the file
        }
        committedBytes = path.toFile().length(); // 0 if a snapshot is still waiting to replace the file
        position = found == null ? opened().position() : found;
        closeIfIdle(0);
    }

    /**
     * Returns the last commit group and log entry that the file has applied. Exact while the file is open and after
     * {@link #loadPosition}; otherwise the database may have applied more.
     */
    synchronized CommitGroupPosition position() {
        return open == null ? position : open.position();
    }

    /** Opens the file if necessary, and keeps it open until {@link #release} is called. */
    OpenDatabase acquire() {
        if (open == null) {
            beforeOpen.run();
        }
        synchronized (this) {
            OpenDatabase taken = opened();
            if (!verified && committedBytes <= VERIFIED_AT_OPEN_BYTES) {
                var unusedComplete = scrub(new PageScrub(), Long.MAX_VALUE);
            }
            verified = true;
            uses++;
            return taken;
        }
    }

    synchronized void release() {
        uses--;
        usedNanos = System.nanoTime();
    }

    private OpenDatabase opened() {
        OpenDatabase known = open;
        if (known != null) {
            return known;
        }
        if (closed) {
            throw new StorageException("the database was closed on this member");
        }
        OpenDatabase opened;
        try {
            opened = LargeStack.call(
                    () -> OpenDatabase.open(path, id, environment, quota, checksums, restored::permit, health));
        } catch (IOException e) {
            throw new StorageException("cannot open " + path, e);
        }
        opened.replica()
                .setListeners(
                        bytes -> {
                            committedBytes = bytes;
                            restored.setLacksChecksum(opened.replica().isRestoredWithoutChecksum());
                        },
                        onWalTooLarge);
        if (opened.position().sequence() < position.sequence()) {
            health.markIncomplete("has applied only " + opened.position().sequence() + " of " + position.sequence()
                    + " commit groups (batches of transactions)");
        }
        if (leadingTerm.get() != 0) {
            opened.scheduler().open(leadingTerm.get());
        }
        open = opened;
        usedNanos = System.nanoTime();
        return opened;
    }

    /** Closes the file in the background if it has been idle for at least {@code nanos}. */
    void closeIfIdleLater(long nanos) {
        if (isIdle(nanos)) {
            environment.threads().execute(() -> closeIfIdle(nanos));
        }
    }

    boolean isOpen() {
        return open != null;
    }

    /** Returns the {@link System#nanoTime} of the last use. */
    long usedNanos() {
        return usedNanos;
    }

    /**
     * Verifies the next pages without opening the database, and reports a corrupt page to the database's health. Must
     * not overlap the application of a log entry. Returns whether the pass has ended.
     */
    boolean scrub(PageScrub pass, long bytesMax) {
        try {
            OpenDatabase now;
            synchronized (this) {
                now = open;
                if (now == null) {
                    return scrubClosed(pass, bytesMax);
                }
                uses++;
            }
            try {
                return now.replica().scrub(pass, bytesMax);
            } finally {
                synchronized (this) {
                    uses--; // release() would reset the idle timer
                }
            }
        } catch (IOException | CorruptDatabaseException e) {
            health.accept(e);
            return true;
        }
    }

    private boolean scrubClosed(PageScrub pass, long bytesMax) throws IOException {
        if (closed || position.sequence() == 0 || walBytes() > 0) {
            return true;
        }
        if (!Files.exists(path)) {
            throw new CorruptDatabaseException(path + " is missing");
        }
        try (FileImage image = FileImage.open(path, Files.size(path))) {
            return pass.slice(image, image.pageBytes(), checksums, bytesMax);
        }
    }

    private synchronized boolean isIdle(long nanos) {
        return open != null && uses == 0 && unused.getAsBoolean() && System.nanoTime() - usedNanos >= nanos;
    }

    /** Syncs and closes the file if it has been idle for at least {@code nanos}. */
    synchronized void closeIfIdle(long nanos) {
        OpenDatabase idle = open;
        if (idle == null || !isIdle(nanos)) {
            return;
        }
        try {
            idle.replica().persist();
            position = idle.position();
            open = null;
            idle.scheduler().retire();
            idle.readers().close();
            idle.replica().close();
        } catch (IOException | RuntimeException e) {
            health.accept(e);
        }
    }

    /** Starts accepting writes in {@code term}. The database must have applied all earlier entries. */
    synchronized void lead(long term) {
        if (open != null) {
            open.scheduler().open(term);
        }
        leadingTerm.set(term);
    }

    /**
     * Stops accepting writes. Waits for the running statement without this object's lock, which the member's timer
     * needs.
     */
    void follow() {
        OpenDatabase led;
        synchronized (this) {
            leadingTerm.set(0);
            led = open;
            if (led == null) {
                return;
            }
            uses++;
        }
        try {
            led.scheduler().deadline().setDeposed(true);
            led.scheduler().close();
        } finally {
            led.scheduler().deadline().setDeposed(false);
            release();
        }
    }

    /**
     * Enforces the statement timeout. A hung statement leaves a leader its reads, but suspends the database of a
     * follower, which cannot apply the log. Does not block.
     */
    void checkWriter(boolean leads) {
        OpenDatabase now = open;
        if (now == null) {
            return;
        }
        boolean wasHung = hasHungWriter();
        try {
            now.scheduler().deadline().check();
        } catch (SQLException e) {
            health.accept(e);
        }
        if (hasHungWriter()) {
            now.scheduler().markHung();
            health.reportHungStatement(!wasHung, leads);
        } else if (isPinnedByHungReader()) {
            health.reportHungStatement(false, leads);
        }
    }

    /** Detects a query that ignores its cancellation. The database keeps serving while its WAL can grow. */
    void checkReaders() {
        OpenDatabase now = open;
        long checks = now == null ? 0 : now.readers().checkCancelled();
        health.setHungReader(checks > WriterDeadline.graceChecks(environment.statementNanosMax()));
        if (now != null) {
            now.replica().setHungReader(checks > WriterDeadline.graceChecks(0)); // before it stalls more checkpoints
        }
    }

    /** Returns whether a hung query retains so much WAL that the member should give this replica up. */
    boolean isPinnedByHungReader() {
        OpenDatabase now = open;
        return now != null && health.hasHungReader() && now.replica().retainedWalBytes() > HUNG_READER_WAL_BYTES_MAX;
    }

    boolean hasHungWriter() {
        OpenDatabase now = open;
        return now != null && now.scheduler().deadline().isHung();
    }

    /** Waits until the database accepts writes on this member; see {@link LeadingTerm#await}. */
    void awaitLeading(BooleanSupplier stillExpected, long nanosMax) throws SqlFailure {
        leadingTerm.await(stillExpected, nanosMax);
    }

    /**
     * Makes all applied changes durable, without blocking writes.
     *
     * @return false if the changes may not be durable, because the file was detached while it was open
     */
    boolean persist() throws IOException {
        OpenDatabase persisted;
        synchronized (this) {
            if (detachedOpen) {
                return false;
            }
            persisted = open; // null if the file is closed, and thus already durable
            persisting += persisted == null ? 0 : 1;
            uses += persisted == null ? 0 : 1;
        }
        if (persisted != null) {
            CommitGroupPosition reached = persisted.position();
            try {
                if (!reached.equals(durable())) {
                    persisted.replica().persist();
                    durable(reached);
                }
            } catch (CorruptDatabaseException e) {
                health.accept(e); // not rethrown: the caller would take it for corruption of the key-value database
            } finally {
                synchronized (this) {
                    uses--; // decrement directly: release() would reset the idle timer
                    persisting--;
                    notifyAll();
                }
            }
        }
        return true;
    }

    private synchronized @Nullable CommitGroupPosition durable() {
        return durable;
    }

    private synchronized void durable(CommitGroupPosition reached) {
        durable = reached;
    }

    /** Returns the total size of the file and its WAL, or 0 if there is no file. */
    long bytes() {
        return path.toFile().length() + walBytes();
    }

    long walBytes() {
        return DatabaseFiles.sibling(path, "-wal").toFile().length();
    }

    /** Returns the size of the WAL if the last checkpoint could not empty it, or else 0. Does no I/O. */
    long retainedWalBytes() {
        OpenDatabase now = open;
        return now == null ? 0 : now.replica().retainedWalBytes();
    }

    /** Returns whether the WAL needs a checkpoint that no commit has triggered. Does not wait for the lock. */
    boolean isCheckpointOverdue() {
        OpenDatabase now = open;
        return now != null && now.replica().isCheckpointOverdue();
    }

    /** Checkpoints the WAL unless a commit group is open. Must be called by the thread that applies the log. */
    void checkpoint() {
        OpenDatabase taken = acquire();
        taken.readers().changing(false); // ends the read transactions of idle connections
        try {
            taken.scheduler().checkpointIfIdle();
        } finally {
            taken.readers().changed(false);
            release();
        }
    }

    /** Returns the size that the file has once all committed pages are checkpointed. Does no I/O. */
    long committedBytes() {
        return committedBytes;
    }

    /** Aborts the log entry that is being applied, if there is one, because the database is closing. */
    synchronized void abortApplying(long clientGraceNanos) {
        if (open != null) {
            open.replica().flags().end(clientGraceNanos);
        }
    }

    /**
     * Prevents the file from being opened again.
     *
     * @return the open file's components, which the caller must close after {@link #awaitPersisted}; null if the file
     *     is not open
     */
    synchronized @Nullable OpenDatabase detach() {
        OpenDatabase detached = open;
        detachedOpen |= detached != null;
        closed = true;
        open = null;
        return detached;
    }

    /** Returns whether {@link #detach} was called. */
    boolean isClosed() {
        return closed;
    }

    /** Waits until no call of {@link #persist} uses the file. */
    synchronized void awaitPersisted() {
        boolean interrupted = false;
        while (persisting > 0) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
