package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.records.RecordJson;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state of the continuous backup. The uploader publishes it as a system record (replicated cluster metadata), so that every member can
 * report it, retains the log that is not yet uploaded, and can take over.
 *
 * @param history a random ID of this cluster's Raft log. A cluster ID alone does not suffice, because the etcd command derives it from its flags
 * @param uploader null if no node uploads
 * @param progress null until an uploader has reached its target
 * @param failures the error texts of the tasks whose latest attempt failed
 * @param pendingSinceMillis the time of the oldest change whose upload is overdue; 0 if there is none
 */
public record UploadState(
        String history,
        @Nullable Holder uploader,
        @Nullable Progress progress,
        Map<Task, String> failures,
        long pendingSinceMillis) {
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
     * The content of a target.
     *
     * @param targetId the ID in the target's marker
     * @param startIndex the log entry after which the segments have no gap
     * @param uploadedIndex the last log entry in a segment, or {@code startIndex}
     * @param base the newest base backup of the current chain; null if the chain has none yet
     * @param earliestMillis the earliest time that can be restored; 0 if there is none
     * @param latestMillis the time of the newest change that can be restored; 0 if there is none
     * @param revision the revision at that time
     */
    public record Progress(
            String targetId,
            long startIndex,
            long uploadedIndex,
            @Nullable Base base,
            long earliestMillis,
            long latestMillis,
            long revision) {
        /** Returns the progress of a new chain, whose segments start after the log entry {@code index}. */
        static Progress startingAfter(String targetId, long index, @Nullable Progress former) {
            return former != null && former.targetId.equals(targetId)
                    ? new Progress(
                            targetId, index, index, null, former.earliestMillis, former.latestMillis, former.revision)
                    : new Progress(targetId, index, index, null, 0, 0, 0);
        }

        Progress withSegment(ChainLink segment, long bytes) {
            if (base == null) {
                return new Progress(
                        targetId, startIndex, segment.lastIndex(), null, earliestMillis, latestMillis, revision);
            }
            Base grown = new Base(base.index, base.millis, base.bytes, base.laterSegments + 1, base.laterBytes + bytes);
            return segment.lastIndex() > base.index
                    ? new Progress(
                            targetId,
                            startIndex,
                            segment.lastIndex(),
                            grown,
                            earliestMillis,
                            segment.millis(),
                            segment.revision())
                    : new Progress(
                            targetId, startIndex, segment.lastIndex(), base, earliestMillis, latestMillis, revision);
        }

        /** Returns the progress with a new base backup. Ignores a base backup from before the current chain. */
        Progress withBase(ChainLink added, long bytes) {
            return added.lastIndex() < startIndex
                    ? this
                    : new Progress(
                            targetId,
                            startIndex,
                            uploadedIndex,
                            new Base(added.lastIndex(), added.millis(), bytes, 0, 0),
                            earliestMillis == 0 ? added.millis() : earliestMillis,
                            Math.max(latestMillis, added.millis()),
                            Math.max(revision, added.revision()));
        }

        /**
         * Returns the progress according to a listing of the target.
         *
         * @param listedIndex the value of {@code uploadedIndex} before the listing began
         */
        Progress asListed(Chains chains, long listedIndex) {
            var spans = chains.spans();
            if (spans.isEmpty()) {
                return new Progress(targetId, startIndex, uploadedIndex, null, 0, 0, 0);
            }
            ChainLink last = spans.get(spans.size() - 1).last();
            // another program may have deleted objects, and then only a new base backup makes the newest changes
            // restorable
            boolean intact = last.lastIndex() >= listedIndex;
            boolean newer = !intact || last.millis() > latestMillis;
            return new Progress(
                    targetId,
                    startIndex,
                    uploadedIndex,
                    intact ? base : null,
                    spans.get(0).first().millis(),
                    newer ? last.millis() : latestMillis,
                    newer ? last.revision() : revision);
        }
    }

    /**
     * A base backup, and the segments that a restore of the latest state replays after it.
     *
     * @param bytes the size before compression, as is {@code laterBytes}
     */
    public record Base(long index, long millis, long bytes, long laterSegments, long laterBytes) {}

    /** Returns the state of a cluster that has never had a continuous backup, with a new history ID. */
    static UploadState fresh() {
        return new UploadState(UUID.randomUUID().toString(), null, null, Map.of(), 0);
    }

    /** Decodes the state, or returns null if the record is missing or unreadable. */
    static @Nullable UploadState of(Optional<SystemRecord> stored) {
        return RecordJson.readIfPossible(stored, UploadState.class).orElse(null);
    }

    boolean isUploadedBy(String member) {
        return uploader != null && uploader.member().equals(member);
    }

    UploadState withUploader(@Nullable Holder changed) {
        return new UploadState(history, changed, progress, failures, pendingSinceMillis);
    }

    UploadState withProgress(Progress changed) {
        return new UploadState(history, uploader, changed, failures, pendingSinceMillis);
    }

    /** Returns the state with the error text of a task's latest attempt, which is null after a success. */
    UploadState withFailure(Task task, @Nullable String failure) {
        Map<Task, String> changed = new HashMap<>(failures);
        changed.compute(task, (same, former) -> failure);
        return new UploadState(history, uploader, progress, changed, pendingSinceMillis);
    }

    UploadState withPendingSince(long millis) {
        return new UploadState(history, uploader, progress, failures, millis);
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
