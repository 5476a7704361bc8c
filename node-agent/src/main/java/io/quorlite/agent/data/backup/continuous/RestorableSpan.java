package io.quorlite.agent.data.backup.continuous;

import io.quorlite.agent.data.backup.format.Envelope;
import io.quorlite.agent.data.backup.format.PassphraseRequiredException;
import io.quorlite.agent.data.backup.targets.BackupTarget;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.changes.ChangeStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A range of time to which a continuous backup can be restored, according to the names of its objects.
 *
 * @param clusterId the cluster's ID, in hexadecimal; empty if the ID cannot be read, because the timeline's
 *     {@code TargetMarker} object is missing and the other objects are encrypted
 */
public record RestorableSpan(
        String target,
        int timeline,
        String clusterId,
        boolean encrypted,
        Instant earliest,
        long firstRevision,
        Instant latest,
        long lastRevision) {
    /** Lists the ranges of a target, oldest first. More than one range in a timeline means a gap. Empty if the target has no restorable continuous backup. */
    public static List<RestorableSpan> in(BackupTarget target) throws IOException {
        List<RestorableSpan> all = new ArrayList<>();
        for (BackupTimeline timeline : BackupTimeline.allIn(target)) {
            List<Chains.Span> spans = timeline.outline().spans();
            if (spans.isEmpty()) {
                continue;
            }
            Label label = Label.of(timeline, spans.get(spans.size() - 1).first());
            for (Chains.Span span : spans) {
                all.add(new RestorableSpan(
                        target.location(""),
                        timeline.number(),
                        label.cluster,
                        label.encrypted,
                        Instant.ofEpochMilli(span.first().millis()),
                        span.first().revision(),
                        Instant.ofEpochMilli(span.last().millis()),
                        span.last().revision()));
            }
        }
        return all;
    }

    private record Label(String cluster, boolean encrypted) {
        /**
         * Reads the cluster ID and whether the backup is encrypted from the timeline's {@code TargetMarker} object. If
         * that object is missing or corrupt, reads them from the header of a base backup.
         */
        static Label of(BackupTimeline timeline, ChainLink base) throws IOException {
            try {
                TargetMarker marker = TargetMarker.read(timeline);
                return marker == null ? ofBase(timeline, base) : new Label(marker.cluster(), marker.encrypted());
            } catch (DamagedBackupException e) {
                return ofBase(timeline, base);
            }
        }

        private static Label ofBase(BackupTimeline timeline, ChainLink base) throws IOException {
            try (InputStream in = timeline.open(base, Envelope.of(null))) {
                return new Label(UploadLoop.hex(ChangeStreams.ownerOf(in, true).clusterId()), false);
            } catch (PassphraseRequiredException e) {
                return new Label("", true);
            } catch (DamagedBackupException | NoSuchFileException e) {
                return new Label("", false); // list the range anyway: a listing does not verify the backup
            }
        }
    }
}
