package io.quorlite.faults.mutants;

import io.quorlite.mvcc.KeyEvent;
import java.util.List;

/**
 * Removes delete events, for the injected bug that hides deletions from watches. Public because Byte Buddy advice that
 * is inlined into server classes calls it.
 */
public final class EventFilter {
    private EventFilter() {}

    public static List<KeyEvent> withoutDeletions(List<KeyEvent> events) {
        return events.stream().filter(event -> !event.isDelete()).toList();
    }
}
