package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of the cluster's restore drills, as a system record.
 *
 * @param target the location that the drills have restored from
 * @param timeline the number of the timeline in that target; 0 from release 0.5
 * @param startedMillis the start of the latest drill
 * @param node the node of the latest drill
 * @param provenMillis the start of the latest successful drill; 0 if there was none
 * @param revision the revision that that drill restored
 * @param failure why the latest finished drill failed; null if it succeeded
 */
record DrillState(
        String target,
        int timeline,
        long startedMillis,
        String node,
        long provenMillis,
        long revision,
        @Nullable String failure) {
    static final String RECORD = "backup/drill";

    /**
     * Decodes the drill state from its system record. Returns an empty state if the record is missing, is unreadable or
     * describes another backup target or timeline.
     */
    static DrillState of(Optional<SystemRecord> stored, String target, int timeline) {
        return RecordJson.readIfPossible(stored, DrillState.class)
                .filter(state -> target.equals(state.target) && (state.timeline == 0 || state.timeline == timeline))
                .map(state -> new DrillState(
                        target,
                        timeline,
                        state.startedMillis,
                        state.node,
                        state.provenMillis,
                        state.revision,
                        state.failure))
                .orElse(new DrillState(target, timeline, 0, "", 0, 0, null));
    }

    DrillState started(long millis, String by) {
        return new DrillState(target, timeline, millis, by, provenMillis, revision, failure);
    }

    DrillState proven(long restoredRevision) {
        return new DrillState(target, timeline, startedMillis, node, startedMillis, restoredRevision, null);
    }

    DrillState failed(String why) {
        return new DrillState(target, timeline, startedMillis, node, provenMillis, revision, why);
    }
}
