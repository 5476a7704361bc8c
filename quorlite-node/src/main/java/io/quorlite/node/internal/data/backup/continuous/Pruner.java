package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeStreams;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.format.NotEncryptedException;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * Deletes the expired objects of the cluster's timeline, and merges its older segments. Deletes the older timelines
 * after they have expired. One call at a time.
 */
final class Pruner {
    private static final Logger log = Loggers.getLogger(Pruner.class);

    /** The age after which an unfinished upload counts as abandoned. */
    private static final Duration UPLOAD_AGE_MAX = Duration.ofDays(1);

    /** A segment is merged only if it is smaller than this, because merging transfers it twice more. */
    private static final long SMALL_BYTES = 256 << 10;

    private static final long MERGED_BYTES_MAX = 16 << 20;
    private static final int MERGED_SEGMENTS_MAX = 1_000;

    /** The minimum number of segments in one merge. Merging fewer is not worth the requests to the target. */
    private static final int MERGED_SEGMENTS_MIN = 4;

    /**
     * The limit for the segments that one call lists for merging. It covers more than a day, and keeps a backlog from
     * delaying base backups.
     */
    private static final int EXAMINED_MAX = 20_000;

    private static final int DELETE_BATCH = 1_000;

    private final BackupContext context;

    Pruner(BackupContext context) {
        this.context = context;
    }

    /**
     * Deletes the expired objects, and returns a state update with the range of times that the remaining objects can
     * restore.
     *
     * @param checkedIndex {@link Uploader#checkedIndex}. Later segments stay, because a clone may have written them
     */
    UnaryOperator<UploadState> prune(UploadState state, Progress progress, long checkedIndex) throws IOException {
        TimelineClaim.Own own = context.claim().require(state);
        BackupTimeline timeline = own.timeline();
        if (!progress.targetId().equals(own.marker().id())) {
            return UnaryOperator.identity();
        }
        List<ChainLink> all = timeline.bases();
        if (all.isEmpty()) {
            return context.effect(own, changed -> changed.asListed(null, null, 0));
        }
        ChainLink newest = all.get(all.size() - 1);
        List<ChainLink> chain = timeline.chainsFrom(all, newest, Long.MAX_VALUE).segmentsAfter(newest.lastIndex());
        ChainLink last = chain.isEmpty() ? newest : chain.get(chain.size() - 1);
        long expiredIndex = progress.knownUpkeep()
                .expiredIndex(context.runningMillis(), context.settings().retention());
        ChainLink first = all.stream()
                .filter(base -> base.lastIndex() <= Math.min(expiredIndex, checkedIndex))
                .reduce(all.get(0), (older, newer) -> newer);
        recordInferredCovers(timeline);
        deleteBefore(timeline, all, first.lastIndex());
        if (timeline.number() > 1
                && progress.knownUpkeep()
                        .supersedesOlderTimelines(
                                context.runningMillis(), context.settings().retention())) {
            deleteOlderTimelines(timeline);
        }
        Instant abandoned = Instant.now().minus(UPLOAD_AGE_MAX);
        timeline.target().discardUnfinished(timeline.key(ChainLink.BASES), abandoned);
        timeline.target().discardUnfinished(timeline.key(ChainLink.SEGMENTS), abandoned);
        deleteIfAllowed(timeline, upTo(timeline.names(BackupTimeline.HEADS, 0), newest.lastIndex()));
        long mergedIndex = merge(timeline, progress.knownUpkeep().mergedIndex(), newest.lastIndex());
        return context.effect(
                own,
                changed -> changed.asListed(first, last, progress.uploadedIndex())
                        .withUpkeep(changed.knownUpkeep().mergedTo(mergedIndex)));
    }

    /** Stores the coverage of a timeline from release 0.5, before the base backup that it is inferred from expires. */
    private static void recordInferredCovers(BackupTimeline own) throws IOException {
        if (own.number() > 1 && own.covers() == null) {
            for (Branch branch : Branch.allIn(own.target())) {
                if (branch.number() == own.number()) {
                    own.putCovers(branch.covers());
                }
            }
        }
    }

    /** Deletes the timelines before {@code own}, which covers the whole retention, unless one may be the real one. */
    private static void deleteOlderTimelines(BackupTimeline own) throws IOException {
        List<Branch> all = Branch.allIn(own.target());
        Branch newest = all.isEmpty() ? null : all.get(all.size() - 1);
        if (newest == null || newest.number() != own.number() || newest.last() == null || newest.rivalry(all) != null) {
            return;
        }
        for (Branch older : all.subList(0, all.size() - 1)) {
            deleteBefore(older.timeline(), older.bases(), Long.MAX_VALUE);
            older.timeline().deleteRest();
            log.info("deleted timeline {} of the continuous backup, because it has expired", older.number());
        }
    }

    /**
     * Deletes the objects that the base backup at {@code index} supersedes: base backups first, so that an interruption
     * leaves no chain with a gap.
     */
    private static void deleteBefore(BackupTimeline timeline, List<ChainLink> bases, long index) throws IOException {
        List<String> expiredBases = bases.stream()
                .filter(base -> base.lastIndex() < index)
                .map(ChainLink::name)
                .toList();
        timeline.delete(expiredBases);
        List<String> batch = new ArrayList<>();
        timeline.scan(ChainLink.SEGMENTS, 0, object -> {
            ChainLink segment = ChainLink.parse(object.name());
            if (segment != null
                    && segment.lastIndex() <= index
                    && batch.add(object.name())
                    && batch.size() == DELETE_BATCH) {
                deleteSegments(timeline, batch, !expiredBases.isEmpty());
            }
            return segment == null || segment.firstIndex() <= index;
        });
        batch.addAll(upTo(timeline.names(BackupTimeline.CLOCKS, 0), index));
        deleteSegments(timeline, batch, !expiredBases.isEmpty());
    }

    /**
     * Deletes the segments in {@code names}, and clears that list. A failed deletion is ignored unless {@code expired}
     * is set: segments from before the first base backup are useless at any age, but an S3 object lock may still
     * protect them.
     */
    private static void deleteSegments(BackupTimeline timeline, List<String> names, boolean expired)
            throws IOException {
        if (expired) {
            timeline.delete(names);
        } else {
            deleteIfAllowed(timeline, names);
        }
        names.clear();
    }

    /**
     * Deletes redundant objects that have not expired. If the target rejects the deletion, the objects stay until they
     * expire.
     */
    private static void deleteIfAllowed(BackupTimeline timeline, List<String> names) throws InterruptedIOException {
        try {
            timeline.delete(names);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            log.debug("cannot delete redundant objects of the continuous backup", e);
        }
    }

    private static List<String> upTo(List<String> names, long index) {
        return names.stream()
                .filter(name -> BackupTimeline.indexOf(name) <= index)
                .toList();
    }

    /**
     * Merges each sequence of small, consecutive segments between two log indexes into one segment. Returns the log
     * index up to which the segments were examined.
     */
    private long merge(BackupTimeline timeline, long fromIndex, long toIndex) throws IOException {
        if (fromIndex >= toIndex) {
            return fromIndex;
        }
        List<ChainLink> links = new ArrayList<>();
        List<Long> sizes = new ArrayList<>();
        timeline.scan(ChainLink.SEGMENTS, fromIndex + 1, object -> {
            ChainLink link = ChainLink.parse(object.name());
            return link == null
                    || (link.lastIndex() <= toIndex
                            && links.add(link)
                            && sizes.add(object.bytes())
                            && links.size() < EXAMINED_MAX);
        });
        long reached = fromIndex;
        for (int start = 0, end; start < links.size(); start = end) {
            long bytes = sizes.get(start);
            end = start + 1;
            while (end < links.size()
                    && Math.max(sizes.get(start), sizes.get(end)) < SMALL_BYTES
                    && links.get(end).firstIndex() == links.get(end - 1).lastIndex() + 1
                    && bytes < MERGED_BYTES_MAX
                    && end - start < MERGED_SEGMENTS_MAX) {
                bytes += sizes.get(end++);
            }
            if (end - start >= MERGED_SEGMENTS_MIN) {
                merge(timeline, links.subList(start, end));
            }
            reached = Math.max(reached, links.get(end - 1).lastIndex());
        }
        return reached;
    }

    private void merge(BackupTimeline timeline, List<ChainLink> segments) throws IOException {
        ChainLink last = segments.get(segments.size() - 1);
        ChainLink merged =
                new ChainLink(segments.get(0).firstIndex(), last.lastIndex(), last.millis(), last.revision());
        Envelope envelope = context.key().envelope();
        try (StagedFile file = StagedFile.in(context.staging())) {
            try (OutputStream out = file.write(envelope, ChainLink.context(merged.firstIndex()))) {
                ChangeStreams.merge(
                        segments.stream()
                                .<ChangeStreams.Segment>map(segment -> () -> timeline.open(segment, envelope))
                                .toList(),
                        merged.firstIndex(),
                        merged.lastIndex(),
                        out);
            }
            if (timeline.target().find(timeline.key(merged.name())).isEmpty()) {
                timeline.target().put(timeline.key(merged.name()), file.path());
            }
        } catch (DamagedBackupException
                | NoSuchFileException
                | ArchivedObjectException
                | WrongPassphraseException
                | NotEncryptedException
                | PassphraseRequiredException e) {
            log.warn(
                    "cannot merge the segments of {}, because one is missing, corrupt or archived: {}",
                    timeline.location(merged.name()),
                    e.getMessage());
            return;
        }
        deleteIfAllowed(timeline, segments.stream().map(ChainLink::name).toList());
    }
}
