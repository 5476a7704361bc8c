package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.backup.targets.BackupTarget;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * A range of time to which a continuous backup can be restored, according to the names of its objects.
 *
 * @param clusterId the cluster's ID, in hexadecimal
 */
public record RestorableSpan(
        String target,
        String clusterId,
        boolean encrypted,
        Instant earliest,
        long firstRevision,
        Instant latest,
        long lastRevision) {
    /** Lists the ranges of a target, oldest first. More than one range means a gap. Empty if the target has no restorable continuous backup. */
    public static List<RestorableSpan> in(BackupTarget target) throws IOException {
        TargetMarker marker = TargetMarker.read(target);
        if (marker == null) {
            return List.of();
        }
        return Chains.in(target).spans().stream()
                .map(span -> new RestorableSpan(
                        target.location(""),
                        marker.cluster(),
                        marker.encrypted(),
                        Instant.ofEpochMilli(span.first().millis()),
                        span.first().revision(),
                        Instant.ofEpochMilli(span.last().millis()),
                        span.last().revision()))
                .toList();
    }
}
