package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state of the continuous backup. The uploader publishes it as a system record, so that every member can report it,
 * retains the log that is not yet uploaded, and can take over.
 *
 * @param history a random ID of this cluster's Raft log. A cluster ID alone does not suffice, because the etcd command
 *     derives it from its flags
 * @param parent the history ID that this history has forked from, which entitles it to a new timeline in that history's
 *     target; null if none
 * @param parentIndex the log index up to which this cluster has the changes in the parent's timeline; 0 if unknown
 * @param uploader null if no node uploads
 * @param progress null until an uploader has reached its target
 * @param failures the error texts of the tasks whose latest attempt failed
 * @param pendingSinceMillis the time of the oldest change whose upload is overdue; 0 if there is none
 * @param runningMillis the time for which uploaders have been running, by their steady clocks. Ages are measured in it,
 *     so that no wall clock can make an object expire
 * @param location the target that has this cluster's backup; null if no target has had it. Release 0.6 drops this
 *     component, so read {@link #knownLocation}
 * @param foundedMillis the time at which a node without data began this history, after it had found no backup to
 *     restore in its target; 0 if the history began otherwise, or has moved to another target
 */
public record UploadState(
        String history,
        @Nullable String parent,
        long parentIndex,
        @Nullable Holder uploader,
        @Nullable Progress progress,
        Map<Task, String> failures,
        long pendingSinceMillis,
        long runningMillis,
        @Nullable String location,
        long foundedMillis) {
    public static final String RECORD = "backup/continuous";

    /**
     * The member that uploads.
     *
     * @param member the member's ID, in hexadecimal
     */
    public record Holder(String member, String node, String target) {}

    /** The kinds of work of an uploader, which fail independently. */
    public enum Task {
        SEGMENT,
        BASE,
        CA,
        PRUNE
    }

    /**
     * A summary of the segments and base backups that have been uploaded to the cluster's timeline.
     *
     * @param targetId the random ID in the timeline's {@code TargetMarker} object
     * @param startIndex the log entry after which the segments have no gap
     * @param uploadedIndex the last log entry in a segment, or {@code startIndex}
     * @param uploadedHash the state hash after that entry; null if unknown
     * @param base the newest base backup of the current chain; null if the chain has none yet
     * @param earliestMillis the earliest time that can be restored; 0 if there is none
     * @param latestMillis the time of the newest change that can be restored; 0 if there is none
     * @param revision the revision at that time
     */
    public record Progress(
            String targetId,
            long startIndex,
            long uploadedIndex,
            @Nullable Long uploadedHash,
            @Nullable Base base,
            long earliestMillis,
            long latestMillis,
            long revision,
            @Nullable Upkeep upkeep) {

        /** Returns the progress of a new chain, whose segments start after the log entry {@code index}. */
        static Progress startingAfter(String targetId, int timeline, long index, @Nullable Progress former) {
            return former != null && former.targetId.equals(targetId)
                    ? new Progress(
                            targetId,
                            index,
                            index,
                            null,
                            null,
                            former.earliestMillis,
                            former.latestMillis,
                            former.revision,
                            former.upkeep)
                    : new Progress(
                            targetId, index, index, null, null, 0, 0, 0, new Upkeep(timeline, 0, List.of(), null));
        }

        Upkeep knownUpkeep() {
            return upkeep == null ? new Upkeep(1, 0, List.of(), null) : upkeep;
        }

        Progress withUpkeep(Upkeep changed) {
            return new Progress(
                    targetId,
                    startIndex,
                    uploadedIndex,
                    uploadedHash,
                    base,
                    earliestMillis,
                    latestMillis,
                    revision,
                    changed);
        }

        private Progress restorable(@Nullable Base newest, long earliest, long latest, long latestRevision) {
            return new Progress(
                    targetId,
                    startIndex,
                    uploadedIndex,
                    uploadedHash,
                    newest,
                    earliest,
                    latest,
                    latestRevision,
                    upkeep);
        }

        /** Returns the progress with a segment. One without changes makes no further base backup due. */
        Progress withSegment(ChainLink segment, boolean hasChanges, long bytes, @Nullable Long stateHash) {
            Progress moved = new Progress(
                    targetId,
                    startIndex,
                    segment.lastIndex(),
                    stateHash,
                    base,
                    earliestMillis,
                    latestMillis,
                    revision,
                    upkeep);
            if (base == null || segment.lastIndex() <= base.index) {
                return moved;
            }
            Base grown = new Base(
                    base.index,
                    base.millis,
                    base.runningMillis,
                    base.bytes,
                    base.laterSegments + (hasChanges ? 1 : 0),
                    base.laterBytes + bytes);
            return moved.restorable(grown, earliestMillis, segment.millis(), segment.revision());
        }

        /** Returns the progress with a new base backup. Ignores a base backup from before the current chain. */
        Progress withBase(ChainLink added, long bytes, long runningMillis, Duration retention) {
            if (added.lastIndex() < startIndex) {
                return this;
            }
            boolean newest = added.lastIndex() >= uploadedIndex || base == null;
            return restorable(
                            new Base(added.lastIndex(), added.millis(), runningMillis, bytes, 0, 0),
                            earliestMillis == 0 ? added.millis() : earliestMillis,
                            newest ? added.millis() : latestMillis,
                            Math.max(revision, added.revision()))
                    .withUpkeep(knownUpkeep().withBase(added.lastIndex(), runningMillis, retention));
        }

        /**
         * Returns the progress according to a listing of the timeline.
         *
         * @param first the oldest base backup; null if there is none
         * @param last the end of the chain from the newest base backup; null if there is none
         * @param listedIndex the value of {@code uploadedIndex} before the listing began
         */
        Progress asListed(@Nullable ChainLink first, @Nullable ChainLink last, long listedIndex) {
            if (first == null || last == null) {
                return restorable(null, 0, 0, 0);
            }
            // another program may have deleted objects, and then only a new base backup makes the newest changes
            // restorable
            boolean intact = last.lastIndex() >= listedIndex;
            return !intact || last.lastIndex() >= uploadedIndex
                    ? restorable(intact ? base : null, first.millis(), last.millis(), last.revision())
                    : restorable(base, first.millis(), latestMillis, Math.max(revision, last.revision()));
        }
    }

    /**
     * A base backup, and the segments that a restore of the latest state replays after it.
     *
     * @param runningMillis the value of {@link UploadState#runningMillis} after its upload
     * @param bytes the size before compression, as is {@code laterBytes}
     */
    public record Base(long index, long millis, long runningMillis, long bytes, long laterSegments, long laterBytes) {}

    /**
     * Returns the state of a cluster that has never had a continuous backup, with a new history ID.
     *
     * @param location the target that has the backup of the data that a restored file replaced; null if none
     */
    static UploadState fresh(long foundedMillis, @Nullable String location) {
        return new UploadState(
                UUID.randomUUID().toString(), null, 0, null, null, Map.of(), 0, 0, location, foundedMillis);
    }

    /**
     * Returns the state with a new history ID, for a cluster whose Raft log is not a continuation of the entries in its
     * backup timeline.
     */
    UploadState forked(long coveredIndex) {
        return new UploadState(
                UUID.randomUUID().toString(),
                history,
                coveredIndex,
                uploader,
                null,
                Map.of(),
                0,
                runningMillis,
                knownLocation(),
                0);
    }

    private UploadState with(
            @Nullable Holder holder, @Nullable Progress reached, Map<Task, String> failed, long pending, long running) {
        return new UploadState(
                history,
                parent,
                parentIndex,
                holder,
                reached,
                failed,
                pending,
                running,
                knownLocation(),
                foundedMillis);
    }

    /** Returns the state after the uploader has given up its role. */
    UploadState released() {
        return with(null, progress, Map.of(), 0, runningMillis);
    }

    UploadState withRunning(long millis) {
        return with(uploader, progress, failures, pendingSinceMillis, millis);
    }

    /** Returns the target that has this cluster's backup, or null if the cluster knows of none. */
    public @Nullable String knownLocation() {
        return location != null || progress == null || uploader == null ? location : uploader.target();
    }

    /** Returns the state with a new chain in the target {@code target}. */
    UploadState withChain(String target, Progress begun) {
        String known = knownLocation();
        boolean founding =
                (known == null || known.equals(target)) && begun.knownUpkeep().timeline() == 1;
        return new UploadState(
                history,
                parent,
                parentIndex,
                uploader,
                begun,
                failures,
                pendingSinceMillis,
                runningMillis,
                target,
                founding ? foundedMillis : 0);
    }

    /** Returns the history ID in a cluster's system records, or null if no target has had that cluster's backup. */
    public static @Nullable String historyIn(List<SystemRecord> records) {
        UploadState state =
                of(records.stream().filter(one -> one.name().equals(RECORD)).findFirst());
        return state == null || (state.progress == null && state.location == null) ? null : state.history;
    }

    /** Returns the number of the timeline to which a cluster with these system records has uploaded, or 0. */
    public static int timelineIn(List<SystemRecord> records) {
        UploadState state =
                of(records.stream().filter(one -> one.name().equals(RECORD)).findFirst());
        return state == null || state.progress == null
                ? 0
                : state.progress.knownUpkeep().timeline();
    }

    /** Decodes the state, or returns null if the record is missing or unreadable. */
    public static @Nullable UploadState of(Optional<SystemRecord> stored) {
        return RecordJson.readIfPossible(stored, UploadState.class).orElse(null);
    }

    boolean isUploadedBy(String member) {
        return uploader != null && uploader.member().equals(member);
    }

    UploadState withUploader(@Nullable Holder changed) {
        return with(changed, progress, failures, pendingSinceMillis, runningMillis);
    }

    UploadState withProgress(Progress changed) {
        return with(uploader, changed, failures, pendingSinceMillis, runningMillis);
    }

    /** Returns the state with the error text of a task's latest attempt, which is null after a success. */
    UploadState withFailure(Task task, @Nullable String failure) {
        Map<Task, String> changed = new HashMap<>(failures);
        changed.compute(task, (same, former) -> failure);
        return with(uploader, progress, changed, pendingSinceMillis, runningMillis);
    }

    UploadState withPendingSince(long millis) {
        return with(uploader, progress, failures, millis, runningMillis);
    }

    /** Returns the newest base backup of the current chain, or null if there is none. */
    @Nullable Base base() {
        return progress == null ? null : progress.base();
    }

    /** Replaces the record if it has this version. Completes with false if the record has another version. */
    CompletableFuture<Boolean> commit(SystemRecords records, long version) {
        return records.commit(new SystemTxn(
                List.of(new SystemTxn.Condition(RECORD, version)),
                List.of(new SystemTxn.Change(RECORD, RecordJson.write(this)))));
    }
}
