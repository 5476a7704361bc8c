package io.quorlite.internal.backup.changes;

import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.raft.CommittedLog;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.replication.CommittedEntry;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a member's committed changes for a continuous backup. The Raft log is the only buffer, and the apply thread only notes the time, so a
 * slow consumer cannot delay clients. A member has at most one open feed. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {
    /** A segment ends with the entry that reaches this size. */
    static final long SEGMENT_BYTES_MAX = 64L << 20;

    /** A segment also ends at this fraction of the free disk space, because the caller stores it in a file before the upload. */
    private static final int SEGMENT_FREE_SHARE = 16;

    private static final int BUFFER_BYTES = 1 << 16;

    /** How long a writer waits until the log has stored the entries that the member has already applied. */
    private static final long STORE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Takes a verified snapshot, from which the log can be replayed. */
    public interface Snapshotter {
        /** Writes the snapshot to a new file, and returns its applied index. */
        long copyTo(Path file) throws IOException;
    }

    /**
     * A stream that was written.
     *
     * @param lastIndex the last log entry in the stream
     * @param millis the time of that entry
     * @param revision the revision after that entry; for a segment that reached its size limit, possibly a slightly later one
     * @param bytes the size of the snapshot and the entries
     */
    public record Written(long lastIndex, long millis, long revision, long bytes) {}

    private final CommittedLog log;
    private final StoreState state;
    private final Snapshotter snapshots;
    private final DataDirectory directory;
    private final Consumer<@Nullable Runnable> appliedListener;
    private final LongSupplier millis;
    private final AppliedMarks marks;
    private volatile boolean closed;

    private long consumedIndex; // guarded by this, as are the following fields
    private long baseIndex = Long.MAX_VALUE; // a base backup in progress needs the entries after this index
    private long unchangedFrom; // the entries after unchangedFrom and up to unchangedTo hold no client's change
    private long unchangedTo;

    /**
     * Starts to note the times of applied entries.
     *
     * @param appliedListener sets the task that the apply thread runs after each batch, or removes it if given null
     * @param millis the wall clock
     */
    public ChangeFeed(
            CommittedLog log,
            StoreState state,
            Snapshotter snapshots,
            DataDirectory directory,
            Consumer<@Nullable Runnable> appliedListener,
            LongSupplier millis) {
        this.log = log;
        this.state = state;
        this.snapshots = snapshots;
        this.directory = directory;
        this.appliedListener = appliedListener;
        this.millis = millis;
        this.marks = new AppliedMarks(mark());
        appliedListener.accept(() -> marks.add(mark()));
    }

    private AppliedMark mark() {
        StorePosition position = state.position();
        return new AppliedMark(
                position.appliedIndex(),
                position.appliedTerm(),
                position.revision(),
                position.stateHash(),
                millis.getAsLong());
    }

    /** Returns the index of the newest applied entry. */
    public long appliedIndex() {
        if (state.position().appliedIndex() > marks.newest().index()) {
            marks.add(mark()); // the listener does not run for a snapshot
        }
        return marks.newest().index();
    }

    /** Notes that the entries up to {@code index} are backed up, and retains the later ones in the log, within limits. */
    public synchronized void consumed(long index) {
        consumedIndex = index;
        retain();
        marks.forgetUpTo(Math.min(consumedIndex, baseIndex));
    }

    private synchronized void retain() {
        if (!closed) {
            log.retainAfter(log.isCompacted(consumedIndex + 1) ? baseIndex : Math.min(consumedIndex, baseIndex));
        }
    }

    private synchronized void retainForBase(long index) {
        baseIndex = index;
        retain();
    }

    /** Returns whether this member's log still has the entries after {@code index}. */
    public boolean canContinueAfter(long index) {
        return !log.isCompacted(index + 1);
    }

    /**
     * Returns the time of the first entry after {@code index} that can change the content of a backup, or empty if there is none. An entry
     * that the log no longer has counts as a change.
     */
    public synchronized OptionalLong firstChangeAfter(long index) {
        if (index < appliedIndex() && !canContinueAfter(index)) {
            return OptionalLong.of(marks.covering(index + 1).millis());
        }
        if (index < unchangedFrom || index > unchangedTo) {
            unchangedFrom = index;
            unchangedTo = index;
        }
        AppliedMark last = storedAfter(unchangedTo);
        while (last != null && unchangedTo < last.index()) {
            CommittedEntry entry = log.read(unchangedTo + 1);
            if (entry == null || ClientChanges.areIn(entry)) {
                return OptionalLong.of(marks.covering(unchangedTo + 1).millis());
            }
            unchangedTo++;
        }
        return OptionalLong.empty();
    }

    private @Nullable AppliedMark storedAfter(long index) {
        return marks.newestAfter(index, mark -> log.hasStored(mark.index(), mark.term()));
    }

    /**
     * Writes a segment that starts after the entry {@code index}. Returns null if there is no later entry. Does not close {@code out}.
     *
     * @param history an ID of the cluster's Raft log; a replay accepts only segments with the ID of its base backup
     */
    public @Nullable Written writeSegment(String history, long index, OutputStream out) throws IOException {
        if (index >= appliedIndex()) {
            return null;
        }
        AppliedMark last = awaitStored(marks.newest());
        DataOutputStream data = begin(out, ChangeFormat.SEGMENT, history);
        long share = directory.staging().toFile().getUsableSpace() / SEGMENT_FREE_SHARE;
        return writeEntries(index, last, Math.max(1, Math.min(SEGMENT_BYTES_MAX, share)), data);
    }

    /** Writes a base backup, throttled while clients are writing. Only one call may be in progress. Does not close {@code out}. */
    public Written writeBase(String history, OutputStream out) throws IOException {
        Path copy = directory.staging().resolve("base-backup-" + System.nanoTime());
        retainForBase(appliedIndex());
        try {
            Files.deleteIfExists(copy);
            long index = snapshots.copyTo(copy);
            // The SQL databases were copied after the keys. The entries up to now bring all of them to the same index.
            state.awaitVisible();
            marks.add(mark());
            AppliedMark last = marks.newest();
            DataOutputStream data = begin(out, ChangeFormat.BASE, history);
            long bytes = Files.size(copy);
            data.writeLong(bytes);
            transfer(copy, data);
            Written entries =
                    writeEntries(index, index < last.index() ? awaitStored(last) : last, Long.MAX_VALUE, data);
            return new Written(last.index(), last.millis(), last.revision(), bytes + entries.bytes());
        } finally {
            retainForBase(Long.MAX_VALUE);
            Files.deleteIfExists(copy);
        }
    }

    private void transfer(Path file, OutputStream out) throws IOException {
        Throttle throttle = Throttle.whileWriting(this::appliedIndex);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                requireOpen();
                out.write(buffer, 0, read);
                throttle.step();
            }
        }
    }

    private AppliedMark awaitStored(AppliedMark mark) throws IOException {
        long endNanos = System.nanoTime() + STORE_WAIT_NANOS;
        while (!log.hasStored(mark.index(), mark.term())) {
            requireOpen();
            if (log.isCompacted(mark.index()) || System.nanoTime() - endNanos > 0) {
                throw missing(mark.index());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return mark;
    }

    private DataOutputStream begin(OutputStream out, String format, String history) throws IOException {
        MemberIdentity identity = directory.identity();
        String version = ChangeFeed.class.getPackage().getImplementationVersion();
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        ChangeFormat.writeHeader(
                data,
                format,
                new ChangeFormat.Origin(
                        identity.clusterId(),
                        history,
                        identity.clusterToken(),
                        identity.name(),
                        Objects.requireNonNullElse(version, "development")));
        return data;
    }

    private Written writeEntries(long after, AppliedMark last, long bytesMax, DataOutputStream out) throws IOException {
        long index = after;
        long bytes = 0;
        AppliedMark mark = last;
        while (index < last.index() && bytes < bytesMax) {
            requireOpen();
            CommittedEntry entry = log.read(++index);
            if (entry == null) {
                throw missing(index);
            }
            mark = marks.covering(index);
            if (mark.index() > last.index()) {
                mark = last; // a later batch has replaced the last mark
            }
            ChangeFormat.writeEntry(out, entry, mark);
            bytes += entry.data().length;
        }
        ChangeFormat.writeEnd(out);
        return new Written(index, mark.millis(), mark.revision(), bytes);
    }

    private static IOException missing(long index) {
        return new IOException("this member's Raft log does not have entry " + index);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new InterruptedIOException("the continuous backup was stopped");
        }
    }

    /** Stops retaining the log, and makes calls in progress fail. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            appliedListener.accept(null);
            log.retainAfter(Long.MAX_VALUE);
        }
    }
}
