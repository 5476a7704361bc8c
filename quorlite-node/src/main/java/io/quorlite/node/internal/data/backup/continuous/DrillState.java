package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of the cluster's restore drills, as a system record.
 *
 * @param target the location that the drills have restored from
 * @param startedMillis the start of the latest drill
 * @param node the node of the latest drill
 * @param provenMillis the start of the latest successful drill; 0 if there was none
 * @param revision the revision that that drill restored
 * @param failure why the latest finished drill failed; null if it succeeded
 */
record DrillState(
        String target,
        long startedMillis,
        String node,
        long provenMillis,
        long revision,
        @Nullable String failure) {
    static final String RECORD = "backup/drill";

    /**
     * Decodes the drill state from its system record. Returns an empty state if the record is missing, is unreadable or
     * describes another backup target.
     */
    static DrillState of(Optional<SystemRecord> stored, String target) {
        return RecordJson.readIfPossible(stored, DrillState.class)
                .filter(state -> target.equals(state.target))
                .orElse(new DrillState(target, 0, "", 0, 0, null));
    }

    DrillState started(long millis, String by) {
        return new DrillState(target, millis, by, provenMillis, revision, failure);
    }

    DrillState proven(long restoredRevision) {
        return new DrillState(target, startedMillis, node, startedMillis, restoredRevision, null);
    }

    DrillState failed(String why) {
        return new DrillState(target, startedMillis, node, provenMillis, revision, why);
    }
}
