package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.Response;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The highest revision that any client had observed, in a response header or a watch message, at each position of a
 * history. Immutable.
 */
final class RevisionTimeline {
    /**
     * The highest revision that any client had observed, by history line. Has entries only for lines that increase it.
     */
    private final NavigableMap<Integer, Long> seenBy = new TreeMap<>();

    RevisionTimeline(History history) {
        int index = 0;
        for (HistoryLine line : history.lines()) {
            see(index++, revisionIn(line));
        }
    }

    /** Returns the highest revision that any client had observed before history position {@code line}. */
    long seenBefore(int line) {
        Map.Entry<Integer, Long> entry = seenBy.lowerEntry(line);
        return entry == null ? 0 : entry.getValue();
    }

    /**
     * Returns the highest revision observed before {@code operation} began. A linearizable operation must reflect it.
     */
    long floor(Operation operation) {
        return seenBefore(operation.callIndex());
    }

    private void see(int index, long revision) {
        if (seenBy.isEmpty() || revision > seenBy.lastEntry().getValue()) {
            seenBy.put(index, revision);
        }
    }

    private static long revisionIn(HistoryLine line) {
        if (line instanceof HistoryLine.Completed completed && completed.outcome() == CallOutcome.OK) {
            Response response = completed.response();
            return response == null ? 0 : response.revision();
        } else if (line instanceof HistoryLine.WatchHeard heard) {
            long last = heard.events().isEmpty()
                    ? 0
                    : heard.events().get(heard.events().size() - 1).revision();
            return Math.max(heard.kind() == HistoryLine.WatchHeard.Kind.COMPACTED ? 0 : heard.revision(), last);
        }
        return 0;
    }
}
