package io.quorlite.internal.kv.apply;

import io.quorlite.internal.watch.PreviousVersions;
import io.quorlite.internal.watch.WatchHub;
import io.quorlite.mvcc.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/** Collects the watch events of one batch of applied log entries. Used by the apply thread, for one batch only. */
final class EventBatch {
    private final List<KeyEvent> events = new ArrayList<>();
    private final PreviousVersions previous;

    /**
     * Creates an empty batch of watch events.
     *
     * @param previous looks up a key's previous value for watches that request it, even if a compaction in the same
     *     batch of log entries has discarded that version
     */
    EventBatch(PreviousVersions previous) {
        this.previous = previous;
    }

    void add(List<KeyEvent> added) {
        events.addAll(added);
    }

    /**
     * Passes the collected events, one revision at a time, to the {@link WatchHub}, which dispatches them to watches.
     */
    void publish(WatchHub hub) {
        for (int from = 0, to; from < events.size(); from = to) {
            long main = events.get(from).kv().modRevision();
            to = from + 1;
            while (to < events.size() && events.get(to).kv().modRevision() == main) {
                to++;
            }
            hub.publish(main, List.copyOf(events.subList(from, to)), previous);
        }
    }
}
