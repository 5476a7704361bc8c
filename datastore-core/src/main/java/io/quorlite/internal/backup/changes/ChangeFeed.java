package io.quorlite.internal.backup.changes;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.backup.changes.ChangeFormat.TimedEntry;
import io.quorlite.internal.backup.changes.EntryTimes.Time;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.raft.CommittedLog;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a member's committed changes for a continuous backup. The Raft log is the only buffer, and the apply thread
 * only notes the time, so a slow consumer cannot delay clients. A member has at most one open feed. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {
    /**
     * The size limit of a continuous backup's segment, in bytes. A segment ends with the log entry that reaches the
     * limit.
     */
    static final long SEGMENT_BYTES_MAX = 64L << 20;

    /**
     * Limits a segment to the free disk space divided by this number, because the caller stores the segment in a file
     * before the upload.
     */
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
     * The description of a segment or base backup that was written.
     *
     * @param lastIndex the last log entry in the stream
     * @param millis the time of the last change
     * @param revision the revision after the entry {@code lastIndex}; for a segment that reached its size limit,
     *     possibly a slightly later one
     * @param bytes the size of the snapshot and the entries
     * @param stateHash the state hash after the entry {@code lastIndex}; null if unknown
     * @param breaks the discontinuities of the leader's clock, which are needed to interpret the entries' times
     * @param untimed the indexes of the breaks whose first entry is a change that the previous leader did not time
     */
    public record Written(
            long lastIndex,
            long millis,
            long revision,
            long bytes,
            @Nullable Long stateHash,
            List<ClockBreak> breaks,
            List<Long> untimed) {}

    /** The result of comparing a stored segment with this member's log. */
    public enum Comparison {
        SAME,
        /** The segment is from another log, but the two logs differ only after the segment's last change. */
        SAME_CHANGES,
        DIFFERENT,
        /** The log no longer has the segment's last entry. */
        UNKNOWN
    }

    private final CommittedLog log;
    private final StoreState state;
    private final Snapshotter snapshots;
    private final DataDirectory directory;
    private final Consumer<@Nullable Runnable> appliedListener;
    private final ChangeClock clock;
    private final AppliedMarks marks;
    private final ChangeCursor unconsumed;
    private volatile boolean closed;

    private long consumedIndex; // guarded by this, as is the following field
    private long baseIndex = Long.MAX_VALUE; // a base backup in progress needs the entries after this index

    /**
     * Starts to note the times of applied entries.
     *
     * @param appliedListener sets the task that the apply thread runs after each batch, or removes it if given null
     * @param millis the wall clock
     * @param steadyMillis a clock that cannot be set
     */
    public ChangeFeed(
            CommittedLog log,
            StoreState state,
            Snapshotter snapshots,
            DataDirectory directory,
            Consumer<@Nullable Runnable> appliedListener,
            LongSupplier millis,
            LongSupplier steadyMillis) {
        this.log = log;
        this.state = state;
        this.snapshots = snapshots;
        this.directory = directory;
        this.appliedListener = appliedListener;
        this.clock = new ChangeClock(log, state, millis, steadyMillis);
        this.marks = clock.marks;
        this.unconsumed = new ChangeCursor(log, marks);
        appliedListener.accept(clock::applied);
    }

    public ChangeClock clock() {
        return clock;
    }

    /** Returns the index of the newest applied entry. */
    public long appliedIndex() {
        return clock.newest().index();
    }

    /**
     * Returns the member's current applied index and revisions, after waiting until that revision is visible to
     * readers.
     */
    public StorePosition position() {
        StorePosition position = state.position();
        state.awaitVisible();
        return position;
    }

    /**
     * Notes that the entries up to {@code index} are backed up, and retains the later ones in the log, within limits.
     */
    public synchronized void consumed(long index) {
        consumedIndex = index;
        retain();
        clock.forgetUpTo(Math.min(consumedIndex, baseIndex));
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
     * Returns the first entry after {@code index} that can change the content of a backup, or empty if there is none.
     * An entry that the log no longer has counts as a change.
     */
    public OptionalLong firstChangeAfter(long index) {
        return index < appliedIndex() ? unconsumed.firstAfter(index) : OptionalLong.empty();
    }

    /**
     * Returns the wall-clock time at which this member applied the log entry {@code index}. The entry must not have
     * been reported as backed up through {@code consumed}.
     */
    public long appliedMillis(long index) {
        return marks.covering(index).millis();
    }

    /**
     * Writes a segment that starts after the entry {@code index}. Returns null if there is no later entry. Does not
     * close {@code out}.
     *
     * @param history an ID of the cluster's Raft log; a replay accepts only segments with the ID of its base backup
     * @param stateHash the state hash after the entry {@code index}, as the previous segment recorded it; null if
     *     unknown
     * @param markWait how long to wait for the leader's time mark, before this member's own times are used
     */
    public @Nullable Written writeSegment(
            String history, long index, @Nullable Long stateHash, Duration markWait, OutputStream out)
            throws IOException {
        if (index >= appliedIndex()) {
            return null;
        }
        TimeMark recorded = clock.recorded();
        AppliedMark last = awaitStored(marks.newest());
        long share = directory.staging().toFile().getUsableSpace() / SEGMENT_FREE_SHARE;
        Range range = new Range(index, last, recorded);
        range.scan(index, Math.max(1, Math.min(SEGMENT_BYTES_MAX, share)), markWait);
        return range.write(stateHash, begin(out, ChangeFormat.SEGMENT, history));
    }

    /**
     * Writes a base backup, throttled while clients are writing. Only one call may be in progress. Does not close
     * {@code out}.
     *
     * @param markWait see {@link #writeSegment}
     */
    public Written writeBase(String history, Duration markWait, OutputStream out) throws IOException {
        Path copy = directory.staging().resolve("base-backup-" + System.nanoTime());
        TimeMark recorded = awaitMarkOf(history, markWait);
        long markedIndex = recorded == null ? Long.MAX_VALUE : recorded.last().index();
        retainForBase(log.isCompacted(markedIndex) ? appliedIndex() : Math.min(markedIndex, appliedIndex()));
        try {
            Files.deleteIfExists(copy);
            long index = snapshots.copyTo(copy);
            // The SQL databases were copied after the keys, so they may be at later log indexes. Include the entries
            // applied up to now: replaying them brings the keys and all databases to the same index.
            AppliedMark last = awaitNewest();
            Range range = new Range(index, index < last.index() ? awaitStored(last) : last, recorded);
            if (markedIndex > index || log.isCompacted(markedIndex + 1)) {
                range.lastChange = index; // the snapshot may include changes whose time the leader has not recorded yet
                range.scan(index, Long.MAX_VALUE, markWait);
            } else {
                range.scan(markedIndex, Long.MAX_VALUE, markWait);
            }
            DataOutputStream data = begin(out, ChangeFormat.BASE, history);
            long bytes = Files.size(copy);
            data.writeLong(bytes);
            transfer(copy, data);
            Written entries = range.write(null, data);
            return new Written(
                    last.index(),
                    entries.millis(),
                    last.revision(),
                    bytes + entries.bytes(),
                    last.stateHash(),
                    entries.breaks(),
                    entries.untimed());
        } finally {
            retainForBase(Long.MAX_VALUE);
            Files.deleteIfExists(copy);
        }
    }

    /**
     * Waits until the leader's newest record of its apply times (a time mark) has the Raft log ID {@code history}, and
     * returns that mark. Returns null on timeout.
     */
    private @Nullable TimeMark awaitMarkOf(String history, Duration wait) throws IOException {
        long endNanos = System.nanoTime() + wait.toNanos();
        do {
            TimeMark recorded = clock.recorded();
            if (recorded != null && recorded.history().equals(history)) {
                return recorded;
            }
            requireOpen();
            LockSupport.parkNanos(POLL_NANOS);
        } while (System.nanoTime() - endNanos < 0);
        return null;
    }

    /**
     * The range of log entries in one segment or base backup. The log is read twice, because the leader records an
     * entry's time in a later entry.
     */
    private final class Range {
        private final long after;
        private final AppliedMark last;
        private final @Nullable TimeMark
                recorded; // the leader's newest TimeMark, read before this range's end was chosen
        private final EntryTimes times = new EntryTimes();
        private long lastIndex;
        private long lastChange; // index of the last entry that changes client data; 0 if none

        Range(long after, AppliedMark last, @Nullable TimeMark recorded) {
            this.after = after;
            this.last = last;
            this.recorded = recorded;
            this.lastIndex = last.index();
        }

        /**
         * Reads the log entries after {@code from} up to the end of this range, which is cut short at {@code bytesMax}
         * bytes. Then reads on, for at most {@code markWait}, until it finds the time that the leader recorded for the
         * range's last data change.
         */
        void scan(long from, long bytesMax, Duration markWait) throws IOException {
            long bytes = 0;
            long index = from;
            if (index < lastIndex) {
                var unused = awaitStored(last);
            }
            while (index < lastIndex) {
                CommittedEntry entry = read(++index);
                List<Proposal> proposals = ClientChanges.proposalsOf(entry);
                TimeMark.in(proposals).forEach(times::add);
                lastChange = ClientChanges.needBackup(proposals) ? index : lastChange;
                bytes += entry.data().length;
                lastIndex = bytes >= bytesMax ? index : lastIndex;
            }
            long endNanos = System.nanoTime() + markWait.toNanos();
            long storedIndex = index;
            while (times.coveredIndex() < lastChange && !log.isCompacted(index + 1)) {
                if (index < storedIndex) {
                    TimeMark.in(ClientChanges.proposalsOf(read(++index))).forEach(times::add);
                    continue;
                }
                AppliedMark stored = marks.newestAfter(index, mark -> log.hasStored(mark.index(), mark.term()));
                if (System.nanoTime() - endNanos > 0) {
                    return;
                } else if (stored == null) {
                    requireOpen();
                    LockSupport.parkNanos(POLL_NANOS);
                } else {
                    storedIndex = stored.index();
                }
            }
        }

        Written write(@Nullable Long predecessorHash, DataOutputStream out) throws IOException {
            ChangeFormat.Writer writer = new ChangeFormat.Writer(out);
            long millis = endMillis();
            List<Long> untimed = new ArrayList<>();
            long bytes = 0;
            for (long index = after + 1; index <= lastIndex; index++) {
                CommittedEntry entry = read(index);
                // the entries after the last change do not alter the data, so they need no later time
                Time time = index > lastChange ? new Time(millis, ChangeFormat.EXACT) : timeOf(index, entry.term());
                if (time.earliestMillis() == 0
                        && times.breaks().stream().anyMatch(one -> one.index() == entry.index())
                        && ClientChanges.areIn(entry)) {
                    untimed.add(index);
                }
                writer.write(new TimedEntry(
                        entry,
                        time.millis(),
                        time.earliestMillis(),
                        hashAfter(index),
                        index == after + 1 ? predecessorHash : null));
                bytes += entry.data().length;
            }
            writer.end();
            return new Written(
                    lastIndex,
                    millis,
                    ownMark(lastIndex).revision(),
                    bytes,
                    hashAfter(lastIndex),
                    times.breaks(),
                    untimed);
        }

        /**
         * Returns the time of the last change to the data at or before the end of this range. If the leader's clock had
         * a discontinuity between that change and the range's end, returns the first time from the new clock instead.
         */
        private long endMillis() {
            long millis = lastChange == 0 && recorded != null
                    ? recorded.last().millis()
                    : timeOf(lastChange == 0 ? lastIndex : lastChange, 0).millis();
            for (ClockBreak one : times.breaks()) {
                millis = one.index() > lastChange && one.index() <= lastIndex ? one.afterMillis() : millis;
            }
            return millis;
        }

        private Time timeOf(long index, long term) {
            Time marked = times.of(index, term);
            return marked != null ? marked : clock.own(index, ownMark(index));
        }

        private @Nullable Long hashAfter(long index) {
            AppliedMark mark = ownMark(index);
            return mark.index() == index ? mark.stateHash() : null;
        }

        private AppliedMark ownMark(long index) {
            AppliedMark mark = marks.covering(index);
            return mark.index() > last.index() ? last : mark; // a later batch may have merged "last" into a newer mark
        }
    }

    /**
     * Compares a stored segment with the entries that this member has applied. Every process gives its commands random
     * IDs, so two logs that have the same commands at an index have the same entries before it.
     */
    public Comparison compare(InputStream segment) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(segment, BUFFER_BYTES));
        var unused = ChangeFormat.readHeader(in, ChangeFormat.SEGMENT);
        AppliedMark last = awaitNewest();
        long lastIndex =
                log.isCompacted(last.index()) ? last.index() : awaitStored(last).index();
        Comparison result = Comparison.UNKNOWN;
        boolean unconfirmed = false; // whether the segment has a change after the last entry that matched
        boolean diverged = false;
        ChangeFormat.Reader reader = new ChangeFormat.Reader(in);
        for (TimedEntry next = reader.next(); next != null; next = reader.next()) {
            CommittedEntry stored = next.entry();
            diverged |= stored.index() > lastIndex;
            CommittedEntry own = diverged || log.isCompacted(stored.index()) ? null : log.read(stored.index());
            diverged |= own != null && (own.term() != stored.term() || !Arrays.equals(own.data(), stored.data()));
            result = diverged ? Comparison.SAME_CHANGES : own == null ? Comparison.UNKNOWN : Comparison.SAME;
            unconfirmed = result != Comparison.SAME
                    && (unconfirmed || ClientChanges.needBackup(ClientChanges.proposalsOf(stored)));
            if (diverged && unconfirmed) {
                return Comparison.DIFFERENT;
            }
        }
        return result;
    }

    /** Returns a mark that includes all entries applied so far. Waits while an online restore is being loaded. */
    private AppliedMark awaitNewest() throws IOException {
        long applied = position().appliedIndex();
        while (appliedIndex() < Math.min(applied, state.position().appliedIndex())) {
            requireOpen();
            LockSupport.parkNanos(POLL_NANOS);
        }
        return clock.newest();
    }

    private CommittedEntry read(long index) throws IOException {
        requireOpen();
        CommittedEntry entry = log.read(index);
        if (entry == null) {
            throw missing(index);
        }
        return entry;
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

    private static IOException missing(long index) {
        return new IOException("this member's Raft log does not have entry " + index);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new InterruptedIOException("the continuous backup was stopped");
        }
    }

    /**
     * Closes the feed: lets the Raft log discard the entries that it retained for the backup, and makes calls in
     * progress fail.
     */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            appliedListener.accept(null);
            log.retainAfter(Long.MAX_VALUE);
        }
    }
}
