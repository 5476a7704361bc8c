package io.quorlite.internal.backup.changes;

import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The times at which the leader applied the log entries since the previous time mark. The leader writes the mark to the
 * log as a system record, so that every uploader gives an entry the same time, however late the upload is.
 *
 * @param history the ID of the log, as in {@link ChangeFormat.Origin}
 * @param process a random ID of the leader's {@link ChangeFeed}
 * @param term the leader's term. The leader saw only the entries of this term commit, and may have applied earlier ones
 *     long after their commit
 * @param clockOffset see {@link AppliedMark#clockOffset}
 * @param previousIndex the last entry that the previous mark covers; 0 for the first mark
 * @param slots in log order; never empty
 */
record TimeMark(
        String history,
        long process,
        long term,
        long clockOffset,
        long previousIndex,
        List<Slot> slots,
        List<ClockBreak> breaks) {
    static final String RECORD = "backup/time";

    /** The clock difference, in milliseconds, up to which two clocks count as the same clock. */
    static final long SKEW_MILLIS = 2_000;

    /**
     * The maximum number of slots (ranges of log entries with one time) in a time mark. If there are more, the oldest
     * are merged into one.
     */
    private static final int SLOTS_MAX = 64;

    private static final int VERSION = 1;

    /**
     * The entries after the previous slot and up to {@code index}.
     *
     * @param millis the time at which the leader had applied all of them
     * @param earliestMillis the time at which the leader applied the first of them; 0 if unknown
     */
    record Slot(long index, long millis, long earliestMillis) {}

    Slot last() {
        return slots.get(slots.size() - 1);
    }

    /**
     * Builds the mark that follows {@code previous}.
     *
     * @param firstIndex the first entry that needs a time
     * @param applied the leader's in-memory records of its apply times, starting with the record that covers
     *     {@code firstIndex}
     */
    static TimeMark after(
            @Nullable TimeMark previous,
            String history,
            long process,
            long term,
            long firstIndex,
            List<AppliedMark> applied) {
        List<Slot> slots = new ArrayList<>();
        List<ClockBreak> breaks = new ArrayList<>();
        int skipped = Math.max(0, applied.size() - SLOTS_MAX);
        boolean sameProcess = previous != null && previous.process == process;
        long offset = previous == null ? 0 : previous.clockOffset;
        long millis = previous == null ? Long.MIN_VALUE : previous.last().millis;
        long index = firstIndex;
        for (AppliedMark own : applied.subList(skipped, applied.size())) {
            AppliedMark mark = slots.isEmpty() ? own.absorbing(applied.get(0)) : own;
            long step = mark.clockOffset() - offset;
            if (sameProcess && Math.abs(step) > SKEW_MILLIS) {
                breaks.add(new ClockBreak(index, Math.max(millis, mark.millis() - step), mark.millis(), true));
                millis = mark.millis();
            } else if (!sameProcess && previous != null && Math.abs(mark.millis() - millis) > SKEW_MILLIS) {
                breaks.add(new ClockBreak(index, millis, mark.millis(), false));
                millis = mark.millis();
            }
            millis = Math.max(millis, mark.millis()); // times never decrease, except at a ClockBreak
            slots.add(new Slot(mark.index(), millis, mark.earliestMillis()));
            sameProcess = true;
            offset = mark.clockOffset();
            index = mark.index() + 1;
        }
        return new TimeMark(
                history, process, term, offset, previous == null ? 0 : previous.last().index, slots, breaks);
    }

    Bytes encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeUTF(history);
            out.writeLong(process);
            out.writeLong(term);
            out.writeLong(clockOffset);
            out.writeLong(previousIndex);
            out.writeByte(slots.size());
            for (Slot slot : slots) {
                out.writeLong(slot.index);
                out.writeLong(slot.millis);
                out.writeLong(slot.earliestMillis);
            }
            out.writeByte(breaks.size());
            for (ClockBreak one : breaks) {
                out.writeLong(one.index());
                out.writeLong(one.beforeMillis());
                out.writeLong(one.afterMillis());
                out.writeBoolean(one.stepped());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.copyOf(bytes.toByteArray());
    }

    /** Decodes a record's value, or returns null if the value is malformed or has a later format. */
    static @Nullable TimeMark decode(Bytes value) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(value.unsafeArray()))) {
            if (in.readUnsignedByte() != VERSION) {
                return null;
            }
            TimeMark mark = new TimeMark(
                    in.readUTF(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    new ArrayList<>(),
                    new ArrayList<>());
            for (int left = in.readUnsignedByte(); left > 0; left--) {
                mark.slots.add(new Slot(in.readLong(), in.readLong(), in.readLong()));
            }
            for (int left = in.readUnsignedByte(); left > 0; left--) {
                mark.breaks.add(new ClockBreak(in.readLong(), in.readLong(), in.readLong(), in.readBoolean()));
            }
            return mark.slots.isEmpty() ? null : mark;
        } catch (IOException e) {
            return null;
        }
    }

    /** Returns the time marks that the proposals of one log entry write to the system records. */
    static List<TimeMark> in(List<Proposal> proposals) {
        List<TimeMark> found = new ArrayList<>();
        for (Proposal proposal : proposals) {
            if (proposal.command() instanceof Command.SystemWrite write) {
                SystemTxn.Change change = write.txn().changes().get(0);
                TimeMark mark = change.name().equals(RECORD) && change.value() != null ? decode(change.value()) : null;
                if (mark != null) {
                    found.add(mark);
                }
            }
        }
        return found;
    }
}
