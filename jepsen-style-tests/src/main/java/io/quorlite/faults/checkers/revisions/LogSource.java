package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine.WatchHeard.Kind;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.Watch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The events of each revision, as reported by one unfiltered watch on all keys. The checkers merge these sources to
 * reconstruct the store's sequence of revisions. A dump of a node's log can be a source too, if it is recorded in the
 * history as a watch. Immutable.
 *
 * @param from the watch's first revision
 * @param to the last revision that the watch has reported completely
 */
record LogSource(Watch watch, long from, long to, NavigableMap<Long, ReportedRevision> revisions) {
    /**
     * A revision's events, without previous values.
     *
     * @param index the history line that reported the first event
     */
    record ReportedRevision(int index, List<RecordedEvent> events) {
        ReportedRevision plus(List<RecordedEvent> more) {
            List<RecordedEvent> all = new ArrayList<>(events);
            all.addAll(more);
            return new ReportedRevision(index, all);
        }
    }

    static List<LogSource> in(History history) {
        return history.watches().stream()
                .filter(watch -> watch.spec().isEverything())
                .map(LogSource::of)
                .toList();
    }

    private static LogSource of(Watch watch) {
        NavigableMap<Long, ReportedRevision> revisions = new TreeMap<>();
        long from = watch.spec().startRevision();
        long to = from - 1;
        boolean unfinished = false;
        for (Watch.Message message : watch.messages()) {
            if (message.is(Kind.CREATED) && from == 0) {
                from = message.heard().revision() + 1;
                to = from - 1;
            } else if (message.is(Kind.PROGRESS)) {
                to = Math.max(to, message.heard().revision());
            }
            for (RecordedEvent event : message.events()) {
                List<RecordedEvent> reported = List.of(event.withoutPrevKv());
                revisions.merge(
                        event.revision(),
                        new ReportedRevision(message.index(), reported),
                        (known, one) -> known.plus(one.events()));
                to = Math.max(to, event.revision());
            }
            unfinished = message.is(Kind.EVENTS) ? message.heard().fragment() : unfinished;
        }
        if (unfinished) { // the watch ended between fragments, so its last revision is incomplete
            to = revisions.lastKey() - 1;
            revisions.remove(revisions.lastKey());
        }
        return new LogSource(watch, from, to, Collections.unmodifiableNavigableMap(revisions));
    }
}
