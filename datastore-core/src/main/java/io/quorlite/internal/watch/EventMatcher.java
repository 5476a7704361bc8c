package io.quorlite.internal.watch;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Matches key events to the {@link WatcherGroup}s whose key range and filters accept them. Stateless. */
final class EventMatcher {
    private EventMatcher() {}

    /**
     * Returns the matching events of each group that has any, in the given order. All groups share one
     * {@link WatchEvent} per event. The previous version is loaded at most once, and only if a matching watcher
     * requested it.
     */
    static Map<WatcherGroup, List<WatchEvent>> match(
            WatcherIndex index, List<KeyEvent> events, PreviousVersions previous) {
        Map<WatcherGroup, List<WatchEvent>> matches = new LinkedHashMap<>();
        match(index, events, previous, matches);
        return matches;
    }

    /** Appends each event to the lists in {@code matches} of the groups that want it. */
    static void match(
            WatcherIndex index,
            List<KeyEvent> events,
            PreviousVersions previous,
            Map<WatcherGroup, List<WatchEvent>> matches) {
        List<WatcherGroup> groups = new ArrayList<>();
        for (KeyEvent event : events) {
            groups.clear();
            index.collect(event, groups);
            if (!groups.isEmpty()) {
                WatchEvent shared = share(event, groups, previous);
                for (WatcherGroup group : groups) {
                    matches.computeIfAbsent(group, first -> new ArrayList<>()).add(shared);
                }
            }
        }
    }

    /** Returns the keys whose previous versions {@link #match} will look up. */
    static List<Bytes> keysToLookUp(WatcherIndex index, List<KeyEvent> events) {
        List<Bytes> keys = new ArrayList<>();
        List<WatcherGroup> groups = new ArrayList<>();
        for (KeyEvent event : events) {
            groups.clear();
            index.collect(event, groups);
            if (needsLookup(event, groups)) {
                keys.add(event.kv().key());
            }
        }
        return keys;
    }

    private static boolean needsLookup(KeyEvent event, List<WatcherGroup> groups) {
        return event.prevKv() == null && !isCreate(event) && groups.stream().anyMatch(WatcherGroup::wantsPrevKv);
    }

    private static WatchEvent share(KeyEvent event, List<WatcherGroup> groups, PreviousVersions previous) {
        if (!needsLookup(event, groups)) {
            return new WatchEvent(event);
        }
        KeyValue kv = event.kv();
        return new WatchEvent(new KeyEvent(kv, event.sub(), previous.before(kv.key(), kv.modRevision())));
    }

    static boolean isCreate(KeyEvent event) {
        return !event.isDelete() && event.kv().createRevision() == event.kv().modRevision();
    }
}
