package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The invariants of one revision's events, independent of the request that caused them. */
final class EventRules {
    private EventRules() {}

    static void check(long revision, List<RecordedEvent> events, KeyTree before, Findings findings) {
        SortedSet<String> keys = new TreeSet<>();
        for (RecordedEvent event : events) {
            RecordedKeyValue old = before.get(event.key());
            if (!keys.add(event.key())) {
                findings.add("revision " + revision + " changes a key twice: " + event);
            }
            if (event.isDelete() && old == null) {
                findings.add("revision " + revision + " deletes a key that does not exist: " + event);
            } else if (!event.isDelete() && !follows(event.kv(), old)) {
                findings.add(
                        "revision " + revision + " has a wrong version or create revision: " + event + " after " + old);
            }
        }
    }

    private static boolean follows(RecordedKeyValue kv, @Nullable RecordedKeyValue old) {
        return old == null
                ? kv.createRevision() == kv.modRevision() && kv.version() == 1
                : kv.createRevision() == old.createRevision() && kv.version() == old.version() + 1;
    }
}
