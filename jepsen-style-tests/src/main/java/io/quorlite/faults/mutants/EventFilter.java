package io.quorlite.faults.mutants;

import io.quorlite.mvcc.KeyEvent;
import java.util.List;

/** An event filter for a watch mutant. Public because advice that is inlined into server classes calls it. */
public final class EventFilter {
    private EventFilter() {}

    public static List<KeyEvent> withoutDeletions(List<KeyEvent> events) {
        return events.stream().filter(event -> !event.isDelete()).toList();
    }
}
