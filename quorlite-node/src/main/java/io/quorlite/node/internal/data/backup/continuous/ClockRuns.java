package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.internal.backup.changes.ClockBreak;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the part of a backup to which a time refers. A <em>run</em> is a range of log entries whose times come from one
 * clock, and never decrease. The entries from a wrong clock form a separate run, so that clock affects only restores to
 * the times that it reported and to the real times at which it was in use. Does no I/O.
 */
final class ClockRuns {
    /** A time before 2020 comes from a clock that was never set. */
    private static final long PLAUSIBLE_MILLIS =
            Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();

    private ClockRuns() {}

    /**
     * A range of log entries whose timestamps come from one clock and never decrease.
     *
     * @param continues whether this run follows the previous run with only a pause in time between them
     */
    record Run(int timeline, long firstIndex, long lastIndex, long fromMillis, long toMillis, boolean continues) {
        String describe() {
            return RecoveryTime.format(fromMillis) + " to " + RecoveryTime.format(toMillis);
        }
    }

    /** Returns the runs of a timeline that begins with {@code base} and ends with {@code last}. */
    static List<Run> of(int timeline, ChainLink base, List<ClockBreak> breaks, ChainLink last) {
        List<Run> runs = new ArrayList<>();
        long index = 0;
        long from = base.millis();
        boolean continues = false;
        for (ClockBreak one : breaks) {
            if (one.index() > base.lastIndex() && one.index() <= last.lastIndex()) {
                runs.add(
                        new Run(timeline, index, one.index() - 1, from, Math.max(from, one.beforeMillis()), continues));
                index = one.index();
                from = one.afterMillis();
                continues = !one.stepped() && one.beforeMillis() >= PLAUSIBLE_MILLIS;
            }
        }
        runs.add(new Run(timeline, index, Long.MAX_VALUE, from, Math.max(from, last.millis()), continues));
        return runs;
    }

    /**
     * Returns the run (a range of log entries timed by one clock) that contains the cluster's state at the time
     * {@code millis}. If that time falls between two consecutive runs, the result covers both.
     *
     * @param runs at least one run, in the order of their timelines and entries
     * @param nowMillis this host's clock; a run that begins later has a wrong clock
     * @throws AgentException if the backup cannot tell the state at that time
     */
    static Run at(List<Run> runs, long millis, long nowMillis) {
        List<Run> covering = runs.stream()
                .filter(run -> run.fromMillis <= millis && millis <= run.toMillis)
                .toList();
        if (covering.size() == 1) {
            Run found = covering.get(0);
            for (int i = 1; i < runs.size(); i++) {
                // the time is ambiguous if it also falls into a pause between two runs of another timeline
                Run next = runs.get(i);
                if (next.continues
                        && next.timeline != found.timeline
                        && runs.get(i - 1).toMillis < millis
                        && millis < next.fromMillis
                        && next.fromMillis <= nowMillis) {
                    throw ambiguous(next, found, millis);
                }
            }
            return found;
        }
        if (covering.size() > 1) {
            throw ambiguous(covering.get(0), covering.get(covering.size() - 1), millis);
        }
        Run before = runs.stream()
                .filter(run -> run.toMillis < millis)
                .reduce((a, b) -> b.toMillis >= a.toMillis ? b : a)
                .orElse(null);
        Run after = runs.stream()
                .filter(run -> run.fromMillis > millis)
                .min(Comparator.comparingLong(Run::fromMillis))
                .orElse(null);
        if (before == null) {
            return runs.get(0); // the time is before the first base backup, which the caller reports
        }
        int place = runs.indexOf(before);
        if (place == runs.size() - 1 && (after == null || after.fromMillis > nowMillis)) {
            return before;
        }
        Run next = place == runs.size() - 1 ? null : runs.get(place + 1);
        if (next != null && next.equals(after) && next.continues && next.fromMillis <= nowMillis) {
            return new Run(
                    before.timeline,
                    before.firstIndex,
                    next.lastIndex,
                    before.fromMillis,
                    next.toMillis,
                    before.continues);
        }
        throw unknown(before, next, after, millis, nowMillis);
    }

    /**
     * Returns a message that says that the clock was set back just before or after the log entries of {@code run}, or
     * null if it was not.
     */
    static @Nullable String stepBackAround(List<Run> runs, Run run) {
        for (int i = 1; i < runs.size(); i++) {
            Run earlier = runs.get(i - 1);
            Run later = runs.get(i);
            boolean adjacent = earlier.lastIndex == run.lastIndex || later.firstIndex == run.firstIndex;
            if (adjacent
                    && earlier.timeline == run.timeline
                    && later.timeline == run.timeline
                    && later.fromMillis < earlier.toMillis) {
                return "The cluster's clock went back from " + RecoveryTime.format(earlier.toMillis) + " to "
                        + RecoveryTime.format(later.fromMillis) + ". This restore trusts the clock from "
                        + (later.firstIndex == run.firstIndex ? "after" : "before") + " that step.";
            }
        }
        return null;
    }

    private static AgentException ambiguous(Run one, Run other, long millis) {
        String start = "The backup has two states for " + RecoveryTime.format(millis) + ": ";
        return one.timeline != other.timeline
                ? uncertain(
                        start + "timelines " + one.timeline + " and " + other.timeline + " both cover that time.",
                        "Choose one with --timeline N.")
                : uncertain(
                        start + "the cluster's clock ran from " + one.describe() + ", and later from "
                                + other.describe() + ".",
                        "Choose a time that only one of the two ranges has, or use --to-revision.");
    }

    private static AgentException unknown(
            Run before, @Nullable Run next, @Nullable Run after, long millis, long nowMillis) {
        String end = RecoveryTime.format(before.toMillis);
        String reason = next != null && next.timeline != before.timeline
                ? "timeline " + before.timeline + " ends at " + end + ", and timeline " + next.timeline + " starts at "
                        + RecoveryTime.format(next.fromMillis)
                : "the cluster's clock jumped "
                        + (next == null
                                ? "back before " + end
                                : "from " + end + " to " + RecoveryTime.format(next.fromMillis));
        return uncertain(
                "The backup cannot tell the state at " + RecoveryTime.format(millis) + ": " + reason + ".",
                "Use --to-time \"" + end + "\""
                        + (after == null || after.fromMillis > nowMillis
                                ? ""
                                : " or --to-time \"" + RecoveryTime.format(after.fromMillis) + "\"")
                        + ", or --to-revision.");
    }

    static AgentException uncertain(String message, CharSequence hint) {
        return new AgentException(ErrorKind.USAGE, "AMBIGUOUS_POINT", message, hint);
    }
}
