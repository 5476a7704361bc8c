package io.quorlite.systemtests.kubernetes.judging;

import io.quorlite.systemtests.kubernetes.judging.ObjectEvent.Kind;
import io.quorlite.systemtests.kubernetes.judging.WriteLog.ObjectState;
import io.quorlite.systemtests.kubernetes.judging.WriteLog.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a watch delivered each acknowledged version exactly once and in order, and nothing else, however often it
 * resumed. The watch must have started before the first write and reached the last revision, and writes must have
 * stopped.
 */
public final class ObjectWatchChecker {
    private ObjectWatchChecker() {}

    /** Returns a description of each violation. */
    public static List<String> violations(List<ObjectEvent> events, WriteLog writings) {
        List<String> faults = new ArrayList<>();
        Map<String, List<ObjectEvent>> told = new HashMap<>();
        long revision = 0;
        for (ObjectEvent event : events) {
            if (event.version().revision() <= revision) {
                faults.add("told after revision " + revision + ": " + event);
            }
            revision = event.version().revision();
            told.computeIfAbsent(event.version().name(), name -> new ArrayList<>())
                    .add(event);
        }
        Map<String, ObjectState> fates = writings.now();
        fates.forEach((name, fate) -> {
            List<ObjectEvent> ofIt = told.getOrDefault(name, List.of());
            boolean endTold = !ofIt.isEmpty() && ofIt.get(ofIt.size() - 1).kind() == Kind.DELETED;
            boolean ended = fate.stage() == Stage.DELETED;
            List<ObjectEvent> changes = endTold ? ofIt.subList(0, ofIt.size() - 1) : ofIt;
            List<ObjectEvent> expected = changes(writings.versionsOf(name));
            if (endTold != ended || !changes.equals(expected)) {
                faults.add("acknowledged: " + expected + (ended ? " and its deletion" : "") + ", told: " + ofIt);
            }
        });
        told.keySet().removeAll(fates.keySet());
        told.values().forEach(ofIt -> faults.add("nobody wrote " + ofIt));
        return faults;
    }

    private static List<ObjectEvent> changes(List<ObjectVersion> versions) {
        List<ObjectEvent> changes = new ArrayList<>();
        for (ObjectVersion version : versions) {
            changes.add(new ObjectEvent(changes.isEmpty() ? Kind.ADDED : Kind.MODIFIED, version));
        }
        return changes;
    }
}
