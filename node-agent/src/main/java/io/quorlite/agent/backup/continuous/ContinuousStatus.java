package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.backup.continuous.UploadState.Holder;
import io.quorlite.agent.backup.continuous.UploadState.Progress;
import io.quorlite.agent.backup.continuous.UploadState.Task;
import io.quorlite.datastore.SystemRecords;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of the cluster's continuous backup, as reported to operators and in JSON.
 *
 * @param node the name of the node that uploads
 * @param earliest the earliest time that can be restored, RFC 3339; null before the first base backup
 * @param latest the time of the newest change that can be restored, RFC 3339; null before the first base backup
 * @param revision the revision at the time {@code latest}
 * @param pendingSeconds the age of the oldest change whose upload is overdue; 0 if there is none
 * @param failure why the latest upload failed; null if it succeeded
 */
public record ContinuousStatus(
        String target,
        String node,
        @Nullable String earliest,
        @Nullable String latest,
        long revision,
        long pendingSeconds,
        @Nullable String failure) {
    /** Reads the status from the replicated cluster metadata, on any member. Returns null if the continuous backup is off. */
    public static @Nullable ContinuousStatus of(SystemRecords records, Instant now) {
        UploadState state = UploadState.of(records.get(UploadState.RECORD));
        Holder holder = state == null ? null : state.uploader();
        if (state == null || holder == null) {
            return null;
        }
        Progress progress = state.progress();
        long pendingSince = state.pendingSinceMillis();
        return new ContinuousStatus(
                holder.target(),
                holder.node(),
                progress == null ? null : time(progress.earliestMillis()),
                progress == null ? null : time(progress.latestMillis()),
                progress == null ? 0 : progress.revision(),
                pendingSince == 0 ? 0 : Math.max(1, (now.toEpochMilli() - pendingSince) / 1_000),
                Stream.of(Task.values())
                        .map(state.failures()::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
    }

    private static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }
}
