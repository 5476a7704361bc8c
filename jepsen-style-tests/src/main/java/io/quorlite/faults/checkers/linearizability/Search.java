package io.quorlite.faults.checkers.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The backtracking search of Wing and Gong, with Lowe's memoization ("Testing for linearizability", 2017), over the
 * calls on one object. Single use; not thread-safe.
 *
 * <p>A call may be linearized next if it began before every remaining call returned. Calls of unknown outcome never
 * return, and need not take effect. They are tried last, and only if they change the state and the next call needs that
 * change. Of equal unknown calls, the earliest is tried first.
 */
final class Search<S, I, O> {
    /** The result of a search. */
    enum Result {
        LINEARIZABLE,
        IMPOSSIBLE,
        OUT_OF_TIME
    }

    /** The number of search steps between timeout checks. */
    private static final int STEPS_PER_TIMEOUT_CHECK = 1024;

    private final Model<S, I, O> model;
    private final List<Call<I, O>> completed;
    private final List<Call<I, O>> unknown;
    private final Entry head = new Entry(-1, false);
    private final BitSet completedDone = new BitSet();
    private final BitSet unknownDone = new BitSet();
    private final Configurations<S> configurations = new Configurations<>();
    private final Deque<Taken<S>> taken = new ArrayDeque<>();
    /** For each call of unknown outcome, the index of the previous such call with the same input, or -1. */
    private final int[] earlierEqual;

    private S state;
    private int doneCount;
    /** The largest set of completed calls that has been linearized so far. */
    private BitSet longest = new BitSet();

    private int longestCount;
    private S longestState;
    private long steps;

    Search(Model<S, I, O> model, List<Call<I, O>> calls) {
        Comparator<Call<I, O>> byBegin = Comparator.comparingInt(Call::begin);
        this.model = model;
        this.completed =
                calls.stream().filter(call -> !call.isUnknown()).sorted(byBegin).toList();
        this.unknown = calls.stream().filter(Call::isUnknown).sorted(byBegin).toList();
        this.earlierEqual = earlierEqual(unknown);
        this.state = model.initial();
        this.longestState = state;
        link();
    }

    /** Searches until there is a result or {@code outOfTime} returns true. */
    Result run(BooleanSupplier outOfTime) {
        @Nullable Entry candidate = head.next;
        int nextUnknown = 0;
        while (doneCount < completed.size()) {
            if (++steps % STEPS_PER_TIMEOUT_CHECK == 0 && outOfTime.getAsBoolean()) {
                return Result.OUT_OF_TIME;
            }
            if (candidate != null && !candidate.isEnd) {
                candidate = takeCompleted(candidate) ? head.next : candidate.next;
                nextUnknown = 0;
            } else {
                // Every completed call that may come next has been tried without success.
                int tried = nextUnknownToTry(nextUnknown, candidate);
                if (tried >= 0) {
                    boolean advanced = takeUnknown(tried);
                    candidate = advanced ? head.next : candidate;
                    nextUnknown = advanced ? 0 : tried + 1;
                } else if (taken.isEmpty()) {
                    return Result.IMPOSSIBLE;
                } else {
                    Taken<S> last = backtrack();
                    candidate = last.isUnknown ? firstEnd() : last.entry().next;
                    nextUnknown = last.isUnknown ? last.call + 1 : 0;
                }
            }
        }
        return Result.LINEARIZABLE;
    }

    /** Describes the longest linearization found, and the calls that could not extend it. */
    String explanation() {
        List<String> stuck = new ArrayList<>();
        int firstEnd = Integer.MAX_VALUE;
        for (int call = longest.nextClearBit(0); call < completed.size(); call = longest.nextClearBit(call + 1)) {
            firstEnd = Math.min(firstEnd, completed.get(call).end());
        }
        for (int call = longest.nextClearBit(0); call < completed.size(); call = longest.nextClearBit(call + 1)) {
            if (completed.get(call).begin() < firstEnd) {
                stuck.add(completed.get(call) + " (line " + (completed.get(call).begin() + 1) + ")");
            }
        }
        return "only " + longestCount + " of " + completed.size() + " calls can be linearized (" + unknown.size()
                + " more have an unknown outcome); in the resulting state " + longestState
                + ", none of these calls can come next: " + stuck;
    }

    private boolean takeCompleted(Entry entry) {
        Call<I, O> call = completed.get(entry.call);
        S next = model.step(state, call.input(), call.output());
        if (next == null || lastUnknownWasNotNeeded(call, next)) {
            return false;
        }
        completedDone.set(entry.call);
        if (!configurations.add(completedDone, unknownDone, next)) {
            completedDone.clear(entry.call);
            return false;
        }
        taken.push(new Taken<>(entry.call, false, state, entry));
        entry.unlink();
        entry.matching().unlink();
        state = next;
        if (++doneCount > longestCount) {
            longestCount = doneCount;
            longest = (BitSet) completedDone.clone();
            longestState = next;
        }
        return true;
    }

    /**
     * Returns the index of the first call that has an unknown outcome and may be linearized next, searching from index
     * {@code from}. Returns -1 if there is none.
     */
    private int nextUnknownToTry(int from, @Nullable Entry firstEnd) {
        int before = firstEnd == null
                ? Integer.MAX_VALUE
                : completed.get(firstEnd.call).end();
        for (int call = unknownDone.nextClearBit(from);
                call < unknown.size();
                call = unknownDone.nextClearBit(call + 1)) {
            boolean first = earlierEqual[call] < 0 || unknownDone.get(earlierEqual[call]);
            if (first && unknown.get(call).begin() < before) {
                return call;
            }
        }
        return -1;
    }

    private boolean takeUnknown(int call) {
        S next = model.step(state, unknown.get(call).input(), null);
        if (next == null || next.equals(state) || lastUnknownWasNotNeeded(unknown.get(call), next)) {
            return false;
        }
        unknownDone.set(call);
        if (!configurations.add(completedDone, unknownDone, next)) {
            unknownDone.clear(call);
            return false;
        }
        taken.push(new Taken<>(call, true, state, null));
        state = next;
        return true;
    }

    /**
     * Returns whether this branch of the search is redundant and can be pruned. Let U be the call that was linearized
     * last, if its outcome is unknown. The branch is redundant if omitting U, or moving U after {@code call}, also
     * leads to the state {@code next}, because the search tries those orders too.
     *
     * <p>Moving U is not considered if {@code call} also has an unknown outcome. Otherwise, if the two calls commute,
     * each of their two orders would be pruned in favour of the other.
     */
    private boolean lastUnknownWasNotNeeded(Call<I, O> call, S next) {
        Taken<S> last = taken.peek();
        if (last == null || !last.isUnknown) {
            return false;
        }
        S without = model.step(last.stateBefore, call.input(), call.output());
        return without != null
                && (without.equals(next)
                        || (!call.isUnknown()
                                && next.equals(model.step(
                                        without, unknown.get(last.call).input(), null))));
    }

    private Taken<S> backtrack() {
        Taken<S> last = taken.pop();
        state = last.stateBefore;
        if (last.isUnknown) {
            unknownDone.clear(last.call);
        } else {
            doneCount--;
            completedDone.clear(last.call);
            last.entry().matching().relink();
            last.entry().relink();
        }
        return last;
    }

    private @Nullable Entry firstEnd() {
        Entry entry = head.next;
        while (entry != null && !entry.isEnd) {
            entry = entry.next;
        }
        return entry;
    }

    private static <I, O> int[] earlierEqual(List<Call<I, O>> calls) {
        Map<I, Integer> last = new HashMap<>();
        int[] earlier = new int[calls.size()];
        for (int call = 0; call < earlier.length; call++) {
            Integer before = last.put(calls.get(call).input(), call);
            earlier[call] = before == null ? -1 : before;
        }
        return earlier;
    }

    /** Links the invocations and responses of the completed calls into one list, in history order. */
    private void link() {
        List<Entry> entries = new ArrayList<>();
        for (int call = 0; call < completed.size(); call++) {
            Entry begin = new Entry(call, false);
            Entry end = new Entry(call, true);
            begin.match = end;
            entries.add(begin);
            entries.add(end);
        }
        entries.sort(Comparator.comparingInt(entry -> entry.isEnd
                ? completed.get(entry.call).end()
                : completed.get(entry.call).begin()));
        Entry last = head;
        for (Entry entry : entries) {
            last.next = entry;
            entry.previous = last;
            last = entry;
        }
    }

    /** A linearized call and the state before it, for backtracking. */
    private record Taken<S>(
            int call,
            boolean isUnknown,
            S stateBefore,
            @Nullable Entry begin) {
        Entry entry() {
            if (begin == null) {
                throw new IllegalStateException(
                        "a call of unknown outcome has no entry in the list of completed calls");
            }
            return begin;
        }
    }

    /** An invocation or response in the linked list of calls that are not yet linearized. The head is a sentinel. */
    private static final class Entry {
        final int call;
        final boolean isEnd;

        @Nullable Entry match;

        @Nullable Entry next;

        @Nullable Entry previous;

        Entry(int call, boolean isEnd) {
            this.call = call;
            this.isEnd = isEnd;
        }

        Entry matching() {
            if (match == null) {
                throw new IllegalStateException("only an invocation entry has a matching response entry");
            }
            return match;
        }

        void unlink() {
            if (previous != null) {
                previous.next = next;
            }
            if (next != null) {
                next.previous = previous;
            }
        }

        /**
         * Puts this entry back into the linked list after {@link #unlink}. Entries must be relinked in the reverse
         * order of unlinking.
         */
        void relink() {
            if (previous != null) {
                previous.next = this;
            }
            if (next != null) {
                next.previous = this;
            }
        }
    }
}
