package io.quorlite.internal.raft.log;

import java.util.Arrays;

/**
 * The run-length encoded terms of all log entries. Terms never decrease, so there are few runs. Not thread-safe;
 * guarded by the log's lock.
 */
final class TermRuns {
    private long[] starts = new long[16];
    private long[] terms = new long[16];
    private int count;

    void add(long index, long term) {
        if (count > 0 && terms[count - 1] == term) {
            return;
        }
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, count * 2);
            terms = Arrays.copyOf(terms, count * 2);
        }
        starts[count] = index;
        terms[count] = term;
        count++;
    }

    /** Returns the term of the entry at {@code index}, which must be in the log. */
    long at(long index) {
        int found = Arrays.binarySearch(starts, 0, count, index);
        return terms[found >= 0 ? found : -found - 2];
    }

    /** Returns the newest term, or 0 for an empty log. */
    long last() {
        return count == 0 ? 0 : terms[count - 1];
    }

    void truncateAfter(long lastIndexKept) {
        while (count > 0 && starts[count - 1] > lastIndexKept) {
            count--;
        }
    }

    void dropBefore(long firstIndexKept) {
        int drop = 0;
        while (drop + 1 < count && starts[drop + 1] <= firstIndexKept) {
            drop++;
        }
        System.arraycopy(starts, drop, starts, 0, count - drop);
        System.arraycopy(terms, drop, terms, 0, count - drop);
        count -= drop;
    }
}
