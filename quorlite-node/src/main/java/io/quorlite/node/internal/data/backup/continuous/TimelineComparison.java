package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.backup.changes.ChangeFeed.Comparison;
import io.quorlite.node.internal.data.backup.continuous.TimelineClaim.Own;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cluster's timeline with this member's Raft log. Indexes alone cannot tell the original cluster from an
 * old image or a clone that has written again. Blocks. Thread-safe.
 */
record TimelineComparison(BackupContext context) {
    private static final String BASE_RECORD = "backup/base";
    private static final int ANNOUNCE_ATTEMPTS_MAX = 10;

    /** The newest base backup that an uploader of this cluster has begun to store in the timeline {@code targetId}. */
    record AnnouncedBase(String targetId, long index) {}

    /**
     * The result of a comparison.
     *
     * @param difference the evidence that the log does not continue the timeline; null if it does
     * @param proven whether the timeline certainly has a change from another log
     * @param coveredIndex the timeline's last log index if the cluster has all its changes; otherwise 0
     * @param segments the listed segments
     */
    record Outcome(@Nullable String difference, boolean proven, long coveredIndex, List<ChainLink> segments) {}

    /** Records a base backup before its upload, so that the cluster recognizes the object after a crash. */
    void announceBase(Own own, long index) throws IOException {
        SystemRecords records = context.store().system();
        // during a takeover, two uploaders announce base backups, and the older one must not win
        for (int attempt = 0; attempt < ANNOUNCE_ATTEMPTS_MAX; attempt++) {
            long version = records.get(BASE_RECORD).map(SystemRecord::version).orElse(0L);
            var announced = new AnnouncedBase(own.marker().id(), Math.max(index, announcedIndex(own)));
            SystemTxn txn = new SystemTxn(
                    List.of(new SystemTxn.Condition(BASE_RECORD, version)),
                    List.of(new SystemTxn.Change(BASE_RECORD, RecordJson.write(announced))));
            if (DatastoreWaits.awaitOrThrowIo(records.commit(txn), "recording a base backup")) {
                return;
            }
        }
        throw new IOException("cannot record a base backup, because other uploaders keep recording theirs");
    }

    long announcedIndex(Own own) {
        return RecordJson.readIfPossible(context.store().system().get(BASE_RECORD), AnnouncedBase.class)
                .filter(base -> own.marker().id().equals(base.targetId))
                .map(AnnouncedBase::index)
                .orElse(0L);
    }

    /** Compares the objects that {@code state} does not mention, overlapping segments, and {@code unknown} ones. */
    Outcome ofEnd(Own own, UploadState state, List<ChainLink> unknown) throws IOException {
        BackupTimeline timeline = own.timeline();
        Progress progress = own.progressIn(state);
        long uploaded = progress == null ? 0 : progress.uploadedIndex();
        List<ChainLink> bases = timeline.bases();
        Chains tail =
                bases.isEmpty() ? new Chains(timeline.segments(uploaded + 1, Long.MAX_VALUE)) : timeline.tail(bases);
        Set<ChainLink> suspects = new HashSet<>(unknown);
        tail.overlapsAfter(tail.newestBaseIndex()).forEach(pair -> suspects.addAll(List.of(pair.one(), pair.other())));

        long reached = Math.max(
                uploaded,
                progress == null || progress.base() == null
                        ? 0
                        : progress.base().index());
        String difference = null;
        ChainLink last = new Chains(tail.segments()).last();
        for (ChainLink segment : new Chains(Stream.concat(unknown.stream(), tail.segments().stream())
                        .distinct()
                        .toList())
                .segments()) {
            // a cluster that returns to a former target has no progress, and then the last segment stands for all
            if (suspects.contains(segment)
                    || (progress == null ? segment.equals(last) : segment.lastIndex() > uploaded)) {
                Comparison comparison = of(timeline, segment);
                if (comparison == Comparison.DIFFERENT || comparison == Comparison.SAME_CHANGES) {
                    difference = "its log does not have the entries of " + timeline.location(segment.name());
                }
                if (comparison == Comparison.DIFFERENT) {
                    if (segment.lastIndex() <= tail.newestBaseIndex()
                            && tail.newestBaseIndex() <= announcedIndex(own)) {
                        timeline.putMixed(); // a restore starts from this cluster's base backup, and skips the segment
                    }
                    return new Outcome(difference, true, 0, tail.segments());
                }
                if (comparison == Comparison.SAME
                        || (comparison == Comparison.SAME_CHANGES && segment.firstIndex() <= reached + 1)) {
                    reached = Math.max(reached, segment.lastIndex());
                }
            }
        }
        if (Math.max(reached, announcedIndex(own)) < tail.lastIndex()) {
            catchUp();
            if (announcedIndex(own) < tail.lastIndex()) {
                return new Outcome(
                        "it has no record of the newest object in timeline " + timeline.number(),
                        false,
                        0,
                        tail.segments());
            }
        }
        return new Outcome(difference, false, tail.lastIndex(), tail.segments());
    }

    private Comparison of(BackupTimeline timeline, ChainLink segment) throws IOException {
        if (segment.lastIndex() > context.feed().appliedIndex()) {
            catchUp();
        }
        try (InputStream in = timeline.open(segment, context.key().envelope())) {
            return context.feed().compare(in);
        } catch (DamagedBackupException | NoSuchFileException | ArchivedObjectException e) {
            return Comparison.UNKNOWN;
        }
    }

    private void catchUp() throws IOException {
        var unused = DatastoreWaits.awaitOrThrowIo(context.store().checkLinearizable(), "catching up with the leader");
    }
}
