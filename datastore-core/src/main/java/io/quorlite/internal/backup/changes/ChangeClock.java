package io.quorlite.internal.backup.changes;

import io.quorlite.internal.backup.changes.EntryTimes.Time;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.raft.CommittedLog;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's knowledge of when the log's entries were committed: its own observations, and the leader's
 * {@link TimeMark}s. Thread-safe.
 */
public final class ChangeClock {
    final AppliedMarks marks;

    private final StoreState state;
    private final LongSupplier millis;
    private final LongSupplier steadyMillis;
    private final ChangeCursor unmarked;
    private final long process = ThreadLocalRandom.current().nextLong();

    private volatile long liveIndex = Long.MAX_VALUE; // apply times up to this log index may be late or unknown
    private volatile @Nullable Long leaderOffset; // the leader's wall clock minus this member's monotonic clock
    private long comparedIndex; // guarded by this

    ChangeClock(CommittedLog log, StoreState state, LongSupplier millis, LongSupplier steadyMillis) {
        this.state = state;
        this.millis = millis;
        this.steadyMillis = steadyMillis;
        this.marks = new AppliedMarks(mark(state.position(), false));
        this.unmarked = new ChangeCursor(log, marks);
    }

    /**
     * Records the current time as the time at which this member applied its newest entry. Runs on the apply thread
     * after each batch.
     */
    void applied() {
        marks.add(mark(state.position(), true));
    }

    /**
     * Returns the apply-time record of the newest applied log entry. If that entry has no record yet, for example
     * because it came with a snapshot, first creates one with the current time.
     */
    AppliedMark newest() {
        StorePosition position = state.finalPosition();
        if (position != null && position.appliedIndex() > marks.newest().index()) {
            marks.add(mark(position, true));
        }
        return marks.newest();
    }

    private AppliedMark mark(StorePosition position, boolean justApplied) {
        long now = millis.getAsLong();
        return new AppliedMark(
                position.appliedIndex(),
                position.appliedTerm(),
                position.revision(),
                position.stateHash(),
                now,
                justApplied ? now : 0,
                now - steadyMillis.getAsLong());
    }

    /** Notes that this member has caught up with the leader, and applies later entries as they commit. */
    public void caughtUp() {
        liveIndex = newest().index();
    }

    /**
     * Returns the leader's latest record of its apply times (a time mark) that this member has applied, or null if
     * there is none.
     */
    @Nullable TimeMark recorded() {
        SystemRecord stored = state.records().get(TimeMark.RECORD);
        return stored == null ? null : TimeMark.decode(stored.value());
    }

    /**
     * Returns the transaction with which this member, as the leader of {@code term}, writes the next time mark: a
     * record of when it applied the recent entries. Returns null if all client changes already have a time, and the
     * latest mark was written with this process's current clock.
     */
    public @Nullable SystemTxn nextMark(String history, long term) {
        SystemRecord stored = state.records().get(TimeMark.RECORD);
        TimeMark previous = stored == null ? null : TimeMark.decode(stored.value());
        AppliedMark newest = newest();
        OptionalLong change = previous == null
                ? OptionalLong.of(1)
                : unmarked.firstAfter(previous.last().index());
        if (previous != null
                && change.isEmpty()
                && previous.history().equals(history)
                && previous.process() == process
                && Math.abs(previous.clockOffset() - (millis.getAsLong() - steadyMillis.getAsLong()))
                        <= TimeMark.SKEW_MILLIS) {
            return null;
        }
        // if the cursor found no change, start where it stopped reading: it cannot see a change that is applied but not
        // yet stored in the log, and that change needs a time too
        long firstIndex = change.orElse(previous == null ? 1 : Math.min(unmarked.readIndex() + 1, newest.index()));
        TimeMark next = TimeMark.after(previous, history, process, term, firstIndex, marks.from(firstIndex));
        // the condition rejects a deposed leader's mark that arrives after its successor's
        return new SystemTxn(
                List.of(new SystemTxn.Condition(TimeMark.RECORD, stored == null ? 0 : stored.version())),
                List.of(new SystemTxn.Change(TimeMark.RECORD, next.encode())));
    }

    /**
     * Updates the estimate of the leader's clock offset, by comparing the times at which the leader and this member
     * applied the last entry of the newest time mark. Then discards this member's apply times up to {@code index}.
     */
    synchronized void forgetUpTo(long index) {
        TimeMark recorded = recorded();
        long markedIndex = recorded == null ? 0 : recorded.last().index();
        if (recorded != null && markedIndex > Math.max(comparedIndex, liveIndex) && markedIndex <= newest().index()) {
            AppliedMark own = marks.covering(markedIndex);
            leaderOffset = recorded.last().millis() - (own.millis() - own.clockOffset());
        }
        comparedIndex = Math.max(comparedIndex, Math.max(markedIndex, index));
        marks.forgetUpTo(index);
    }

    /**
     * Returns how far the leader's wall clock is estimated to be ahead of this member's, in milliseconds; 0 if unknown.
     * The estimate comes from the apply times that the leader last wrote to the log.
     */
    public long leaderAheadMillis() {
        Long offset = leaderOffset;
        return offset == null ? 0 : offset - (millis.getAsLong() - steadyMillis.getAsLong());
    }

    /**
     * Returns the time at which this member applied an entry, corrected to the leader's clock. Used for an entry whose
     * time the leader has not recorded in the log.
     */
    Time own(long index, AppliedMark mark) {
        Long offset = leaderOffset;
        long skew = offset == null || Math.abs(offset - mark.clockOffset()) <= TimeMark.SKEW_MILLIS
                ? 0
                : offset - mark.clockOffset();
        if (index <= liveIndex || mark.earliestMillis() == 0) {
            return new Time(mark.millis() + skew, 0);
        }
        boolean narrow = mark.millis() - mark.earliestMillis() <= AppliedMarks.SLOT_MILLIS;
        return new Time(mark.millis() + skew, narrow ? ChangeFormat.BY_UPLOADER : mark.earliestMillis() + skew);
    }
}
