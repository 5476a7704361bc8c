package io.quorlite.systemtests.kubernetes.judging;

import io.quorlite.systemtests.kubernetes.judging.WriteLog.ObjectState;
import io.quorlite.systemtests.kubernetes.judging.WriteLog.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a consistent list reflects every write that was acknowledged before the list was requested. */
public final class ListChecker {
    private ListChecker() {}

    /**
     * Checks one list.
     *
     * @param before the objects' states when the list was requested
     * @param after the states when it arrived; equal to {@code before} without concurrent writes
     * @return a description of each violation
     */
    public static List<String> violations(
            Map<String, ObjectState> before, List<ObjectVersion> listed, Map<String, ObjectState> after) {
        List<String> faults = new ArrayList<>();
        Map<String, ObjectVersion> found = new HashMap<>();
        for (ObjectVersion version : listed) {
            if (found.put(version.name(), version) != null) {
                faults.add("listed twice: " + version);
            }
            if (!after.containsKey(version.name())) {
                faults.add("nobody wrote " + version);
            }
        }
        before.forEach((name, fate) -> {
            ObjectVersion version = found.get(name);
            Stage stageAfter = after.getOrDefault(name, fate).stage();
            if (version == null) {
                // An object that was deleted concurrently may be absent.
                if (fate.stage() == Stage.WRITTEN && stageAfter == Stage.WRITTEN) {
                    faults.add("missing: " + fate.last());
                }
            } else if (fate.stage() == Stage.DELETED) {
                faults.add("deleted, and there: " + version);
            } else if (version.revision() < fate.last().revision()) {
                faults.add("stale: " + version + ", though acknowledged: " + fate.last());
            } else if (version.revision() == fate.last().revision() && !version.equals(fate.last())) {
                faults.add("changed: " + version + ", though acknowledged: " + fate.last());
            }
        });
        return faults;
    }
}
