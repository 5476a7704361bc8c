package io.quorlite.internal.kv.apply;

import io.quorlite.internal.watch.PreviousVersions;
import io.quorlite.internal.watch.WatchHub;
import io.quorlite.mvcc.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the watch events of one batch of applied log entries. Used by the apply thread, for one batch only. */
final class EventBatch {
    private final List<KeyEvent> events = new ArrayList<>();
    private final PreviousVersions previous;

    /**
     * The store's revision after each compaction in this batch. The map's key is the number of events collected before
     * that compaction.
     */
    private final Map<Integer, Long> reached = new HashMap<>();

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
     * Records the store's revision after a compaction, so that watches learn of it. A {@code RaiseRevision} command
     * compacts and also raises the revision without any event.
     */
    void reach(long revision) {
        reached.put(events.size(), revision);
    }

    /**
     * Passes the collected events, one revision at a time, to the {@link WatchHub}, which dispatches them to watches.
     */
    void publish(WatchHub hub) {
        for (int from = 0, to; from < events.size(); from = to) {
            skip(hub, from);
            long main = events.get(from).kv().modRevision();
            to = from + 1;
            while (to < events.size() && events.get(to).kv().modRevision() == main) {
                to++;
            }
            hub.publish(main, List.copyOf(events.subList(from, to)), previous);
        }
        skip(hub, events.size());
    }

    private void skip(WatchHub hub, int eventsBefore) {
        Long revision = reached.isEmpty() ? null : reached.get(eventsBefore);
        if (revision != null) {
            hub.reset(revision); // does nothing if no revision was skipped
        }
    }
}
