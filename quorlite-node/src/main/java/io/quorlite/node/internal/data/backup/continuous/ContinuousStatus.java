package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Holder;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Task;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.records.RecordJson;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
 * @param timeline the number of the cluster's timeline in the target
 * @param settings the cluster's settings that differ from their defaults; null from release 0.3, as is
 *     {@code nodeProblems}
 * @param nodeProblems the nodes that could not upload, or whose passphrase file or clock is wrong
 * @param drill null if drills are off and none was run by hand
 * @param fork why a restore cannot choose between this cluster's timeline and another one; null if it can
 */
public record ContinuousStatus(
        String target,
        String node,
        @Nullable String earliest,
        @Nullable String latest,
        long revision,
        long pendingSeconds,
        @Nullable String failure,
        int timeline,
        @Nullable Map<String, String> settings,
        @Nullable List<NodeProblem> nodeProblems,
        @Nullable Drill drill,
        @Nullable String fork) {

    /** A node's name, and the problem that the node has found. */
    public record NodeProblem(String node, String problem) {}

    /**
     * The restore drills.
     *
     * @param everySeconds the interval; 0 if no drills are scheduled
     * @param proven the start of the latest successful drill, RFC 3339; null if there was none
     * @param revision the revision that that drill restored
     * @param node the node of the latest drill; empty if there was none
     * @param failure why the latest drill failed; null if it succeeded
     */
    public record Drill(
            long everySeconds,
            @Nullable String proven,
            long revision,
            String node,
            @Nullable String failure) {}

    /** Reads the status from the cluster metadata, on any member. Returns null if the continuous backup is off. */
    public static @Nullable ContinuousStatus of(SystemRecords records, Instant now) {
        UploadState state = UploadState.of(records.get(UploadState.RECORD));
        Holder holder = state == null ? null : state.uploader();
        if (state == null || holder == null) {
            return null;
        }
        Progress progress = state.progress();
        int timeline = progress == null ? 0 : progress.knownUpkeep().timeline();
        long pendingSince = state.pendingSinceMillis();
        SharedSettings settings = SharedSettings.of(records.get(SharedSettings.RECORD));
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
                        .orElse(null),
                timeline,
                settings.values(),
                records.list(NodeCheck.RECORDS).stream()
                        .flatMap(stored -> RecordJson.readIfPossible(Optional.of(stored), NodeProblem.class).stream())
                        .sorted(Comparator.comparing(NodeProblem::node))
                        .toList(),
                drill(
                        DrillState.of(records.get(DrillState.RECORD), holder.target(), timeline),
                        settings.text(SettingKey.BACKUP_CONTINUOUS_DRILL)),
                ForkWatch.problem(records, progress));
    }

    private static @Nullable Drill drill(DrillState state, String interval) {
        long everySeconds = ContinuousSettings.isOff(interval)
                ? 0
                : DurationText.parse("", interval, "ms").toSeconds();
        return everySeconds == 0 && state.startedMillis() == 0
                ? null
                : new Drill(everySeconds, time(state.provenMillis()), state.revision(), state.node(), state.failure());
    }

    private static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }
}
