package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeReplay;
import io.quorlite.internal.backup.changes.ChangeReplay.Omitted;
import io.quorlite.internal.backup.changes.HashMismatchException;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.continuous.Recovery.Result;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.format.NotEncryptedException;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Replays one timeline of a continuous backup up to a recovery point, and works around missing, corrupt or archived
 * objects if possible. Used once, by one thread.
 */
final class TimelineReplay {
    /**
     * The precision of the commit times that the leader records, and so the smallest uncertainty that a restore
     * reports.
     */
    private static final Duration PRECISION = Duration.ofMillis(100);

    /**
     * A restore to a time fails if an omitted change may have been committed more than this long before that time. The
     * limit covers an election under load.
     */
    static final Duration UNCERTAINTY_MAX = Duration.ofSeconds(5);

    private final BackupTimeline timeline;
    private final List<ChainLink> bases;
    private final Envelope envelope;
    private final Recovery.Listener listener;
    private final Recovery.Options options;
    private final RecoveryPoint point;

    private long listedToIndex = Long.MAX_VALUE; // the log index of a base backup after the recovery point
    private Chains chains = new Chains(List.of());
    private final List<ChainLink> used = new ArrayList<>();
    private @Nullable String problem; // why the last segment that was tried could not be replayed
    private boolean archived; // whether that problem is an archive storage class
    private boolean stoppedAtPoint; // whether the last segment tried reached the recovery point
    private @Nullable Omitted omitted;

    TimelineReplay(
            BackupTimeline timeline,
            List<ChainLink> bases,
            Envelope envelope,
            Recovery.Listener listener,
            Recovery.Options options,
            RecoveryPoint point) {
        this.timeline = timeline;
        this.bases = bases;
        this.envelope = envelope;
        this.listener = listener;
        this.options = options;
        this.point = point;
    }

    /** See {@link Recovery#rebuild}. */
    Result rebuild(Path file) throws IOException {
        Path work = file.resolveSibling(file.getFileName() + ".replay");
        AgentException firstProblem = null;
        AgentException archivedBase = null; // takes precedence, because the operator can make that object readable
        boolean replayed = false;
        for (ChainLink base : usableBases()) {
            // after one replay has failed, an older base backup would hit the same gap, so try only base backups at
            // exactly the wanted revision
            if (replayed && base.revision() != point.revision()) {
                continue;
            }
            try {
                Result result;
                boolean verified;
                try (ChangeReplay replay = load(base, work)) {
                    replayed = true;
                    boolean isEnd = replay(replay, base, work);
                    verified = replay.isVerified(point);
                    result = finish(replay, isEnd, file);
                }
                if (!verified) {
                    verifyLastSegment(base, work);
                }
                return result;
            } catch (DamagedBackupException | NoSuchFileException e) {
                String described = describe("base backup", base, e);
                listener.warning(described + " Trying an older base backup.");
                firstProblem = firstProblem != null
                        ? firstProblem
                        : corrupt(described + " No older base backup can be used.", "");
                Files.deleteIfExists(file);
            } catch (ArchivedObjectException e) {
                if (archivedBase == null) {
                    archivedBase = archived(
                            "The restore needs " + e.location() + ", which is in an archive storage class.", "");
                    listener.warning("Cannot read the base backup " + e.location() + ": "
                            + ArchivedObjectException.PROBLEM + ". Trying an older base backup.");
                }
                Files.deleteIfExists(file);
            } catch (AgentException e) {
                firstProblem = e;
                Files.deleteIfExists(file);
            } finally {
                FileTrees.delete(work);
            }
        }
        throw archivedBase != null ? archivedBase : firstProblem != null ? firstProblem : beforeStart();
    }

    /** Replays the newest base backup and its segments, and returns the resulting access. Writes no backup file. */
    AccessState access(long clusterId, Path work) throws IOException {
        ChainLink base = bases.get(bases.size() - 1);
        try (ChangeReplay replay = load(base, work)) {
            var unused = replay(replay, base, work);
            return new AccessState(clusterId, replay.revision(), replay.appliedIndex(), replay.records(""));
        } finally {
            FileTrees.delete(work);
        }
    }

    /**
     * Returns the base backups from which the recovery point may be reachable, the best one first. Also sets
     * {@code listedToIndex}, the log index up to which segments are listed.
     */
    private List<ChainLink> usableBases() {
        List<ChainLink> usable = new ArrayList<>();
        ChainLink firstLater = null;
        for (ChainLink base : bases) {
            if (!point.excludes(base.lastIndex(), base.millis()) && base.revision() < point.revision()) {
                if (firstLater != null && point.isTime()) {
                    throw clockWentBack(base);
                }
                usable.add(base);
            } else if (firstLater == null
                    && (!point.isTime()
                            || base.lastIndex() > point.lastIndex()
                            || base.millis() <= options.clock().millis())) {
                firstLater = base; // the condition skips a base backup dated in the future, whose time is unreliable
                listedToIndex = base.lastIndex();
            }
        }
        Collections.reverse(usable);
        // A base backup at exactly the wanted revision comes last: it has the right keys, but its SQL databases may be
        // from a later moment of that revision.
        bases.stream().filter(base -> base.revision() == point.revision()).forEach(usable::add);
        return usable;
    }

    private ChangeReplay load(ChainLink base, Path work) throws IOException {
        listener.step("loading the base backup of " + RecoveryTime.format(base.millis()), 0, 0);
        FileTrees.delete(work);
        Files.createDirectory(work);
        ChangeReplay replay;
        try (InputStream in = open(base)) {
            replay = ChangeReplay.from(in, base.millis(), work, options.pastMismatch(), options.throttle());
        }
        if (replay.appliedIndex() != base.lastIndex() || replay.revision() != base.revision()) {
            replay.close();
            throw new DamagedBackupException("its content does not match its name");
        }
        return replay;
    }

    private InputStream open(ChainLink link) throws IOException {
        try {
            return timeline.open(link, envelope);
        } catch (WrongPassphraseException | PassphraseRequiredException | NotEncryptedException e) {
            throw new DamagedBackupException("it is not encrypted like the rest of the backup");
        }
    }

    /** Replays the segments up to the recovery point, and returns whether the timeline ends before that point. */
    private boolean replay(ChangeReplay replay, ChainLink base, Path work) throws IOException {
        used.clear();
        boolean reached = replay.revision() >= point.revision();
        long lastIndex = 0;
        // if the replay ends early, list the segments once more, because the uploader may have merged some of them
        // since the first listing
        for (int listing = 0;
                listing < 2 && !reached && (listing == 0 || replay.appliedIndex() < lastIndex);
                listing++) {
            lastIndex = timeline.headAfter(
                    base.lastIndex()); // read the last uploaded index first, so that the listing covers it
            chains = timeline.chainsFrom(bases, base, listedToIndex);
            lastIndex = Math.max(lastIndex, chains.lastIndex());
            reached = follow(replay, work) || (!point.isRevision() && replay.appliedIndex() >= listedToIndex);
        }
        if (!reached) {
            requireEndIsEnough(replay, lastIndex);
        } else if (replay.revision() > point.revision()) {
            throw outside(
                    "The cluster never had revision " + point.revision()
                            + ": a restore skipped from a lower revision to " + replay.revision() + ".",
                    "");
        } else if (point.isTime()) {
            requireCertainTime(replay);
        }
        return !reached && replay.appliedIndex() >= lastIndex;
    }

    /**
     * Applies the listed segments until the recovery point, a gap or their end, and returns whether the recovery point
     * was reached. If two uploaders wrote the same entries, the earlier time of each entry counts.
     */
    private boolean follow(ChangeReplay replay, Path work) throws IOException {
        List<ChainLink> unusable = new ArrayList<>();
        List<ChainLink> stopped = new ArrayList<>(); // segments whose next change is after the recovery point
        while (true) {
            long index = replay.appliedIndex();
            List<ChainLink> segments = chains.without(unusable).without(stopped).segmentsAfter(index);
            if (segments.isEmpty()) {
                return !stopped.isEmpty();
            }
            ChainLink last = apply(replay, segments, work);
            if (replay.appliedIndex() > index) {
                stopped.clear();
                omitted = null;
            }
            if (!stoppedAtPoint) {
                unusable.add(
                        last); // this segment is corrupt or fully applied; another segment may have the same entries
            } else {
                Omitted next = replay.omitted();
                if (next == null) {
                    return true;
                }
                omitted = omitted == null || next.earliestMillis() > omitted.earliestMillis() ? next : omitted;
                stopped.add(last);
            }
        }
    }

    /**
     * Applies segments in order until one fails or reaches the recovery point, and returns the last segment that was
     * tried.
     */
    private ChainLink apply(ChangeReplay replay, List<ChainLink> segments, Path work) throws IOException {
        ChainLink segment = segments.get(0);
        long total = used.size()
                + 1
                + segments.stream()
                        .filter(each ->
                                !point.excludes(each.lastIndex(), each.millis()) && each.revision() < point.revision())
                        .count();
        stoppedAtPoint = false;
        problem = null;
        archived = false;
        try (SegmentDownloads downloads = new SegmentDownloads(this::open, segments, work)) {
            for (int i = 0; i < segments.size() && !stoppedAtPoint; i++) {
                segment = segments.get(i);
                listener.step(
                        "replaying the changes up to " + RecoveryTime.format(segment.millis()), used.size(), total);
                try (InputStream in = downloads.next()) {
                    stoppedAtPoint = replay.apply(in, point);
                }
                used.add(segment);
            }
        } catch (DamagedBackupException | NoSuchFileException e) {
            problem = describe("segment", segment, e);
        } catch (ArchivedObjectException e) {
            problem = "The segment " + e.location() + " is in an archive storage class.";
            archived = true;
        } catch (HashMismatchException e) {
            throw mismatch(segment, e);
        }
        return segment;
    }

    /**
     * Verifies the last used segment by replaying all used segments again, to their ends. This is needed if the
     * recovery point came before the first state hash in that segment.
     */
    private void verifyLastSegment(ChainLink base, Path work) throws IOException {
        try (ChangeReplay replay = load(base, work);
                SegmentDownloads downloads = new SegmentDownloads(this::open, used, work)) {
            for (ChainLink segment : used) {
                listener.step("verifying the changes up to " + RecoveryTime.format(segment.millis()), 0, 0);
                try (InputStream in = downloads.next()) {
                    var unused = replay.apply(in, RecoveryPoint.LATEST);
                } catch (HashMismatchException e) {
                    throw mismatch(segment, e);
                }
            }
            warnOfMismatch(replay);
        }
    }

    private Result finish(ChangeReplay replay, boolean isEnd, Path file) throws IOException {
        warnOfMismatch(replay);
        listener.step("writing the backup", 0, 0);
        long millis = replay.millis();
        SharedSettings settings = SharedSettings.of(replay.records(SharedSettings.RECORD).stream()
                .filter(one -> one.name().equals(SharedSettings.RECORD))
                .findFirst());
        int nodes = replay.records(SharedSettings.SEEN_RECORDS).size();
        return new Result(
                replay.finish(file),
                millis,
                used.size(),
                isEnd,
                uncertainty(),
                timeline.number(),
                replay.history(),
                settings,
                nodes);
    }

    private void warnOfMismatch(ChangeReplay replay) {
        if (replay.mismatch() != null) {
            listener.warning("The replay was verified only in part: " + replay.mismatch()
                    + ". The result may mix two histories; check the restored data.");
        }
    }

    private @Nullable Duration uncertainty() {
        if (!point.isTime() || (omitted != null && omitted.byUploader())) {
            return null;
        }
        return Duration.ofMillis(Math.max(
                PRECISION.toMillis(),
                omitted == null ? 0 : point.millis() - Math.min(point.millis(), omitted.earliestMillis())));
    }

    /** Checks that every omitted change was committed after the wanted time, as far as the backup can tell. */
    private void requireCertainTime(ChangeReplay replay) {
        Duration uncertainty = uncertainty();
        if (omitted != null && uncertainty != null && uncertainty.compareTo(UNCERTAINTY_MAX) > 0) {
            String from = RecoveryTime.format(omitted.earliestMillis());
            String to = RecoveryTime.format(omitted.millis());
            throw ClockRuns.uncertain(
                    "The backup cannot tell the state at " + RecoveryTime.format(point.millis())
                            + ": the change after revision " + replay.revision() + " was committed between " + from
                            + " and " + to + ", and the leader stopped before it recorded the time.",
                    "Use --to-time \"" + from + "\" to omit that change, or --to-time \"" + to + "\" to include it.");
        }
        // release 0.3 does not record that the clock was set back, but the times in its segment names reveal that
        for (ChainLink segment : chains.segments()) {
            if (omitted != null
                    && segment.lastIndex() > replay.appliedIndex()
                    && !point.excludes(segment.lastIndex(), segment.millis())) {
                throw clockWentBack(segment);
            }
        }
    }

    /**
     * Checks that a replay that has run out of segments still satisfies the request. Throws if the recovery point may
     * be in a missing or corrupt segment, or is a revision after the end of the backup.
     */
    private void requireEndIsEnough(ChangeReplay replay, long lastIndex) {
        String last = RecoveryTime.format(replay.millis());
        if (replay.appliedIndex() < lastIndex && !replay.covers(point)) {
            listener.reachable(timeline.number(), replay.appliedIndex());
            Optional<ChainLink> resumes = bases.stream()
                    .filter(base -> base.lastIndex() > replay.appliedIndex()
                            && (base.millis() > point.millis() || base.revision() > point.revision()))
                    .findFirst();
            String message = (problem != null
                            ? problem
                            : "The segment "
                                    + timeline.location(ChainLink.segmentPrefix(replay.appliedIndex() + 1) + "*")
                                    + " is missing.")
                    + " The last point that can be reached is revision " + replay.revision() + " at " + last
                    + ".";
            String hint = "To restore that point, use --to-time \"" + last + "\"."
                    + resumes.map(base -> " The backup resumes at \"" + RecoveryTime.format(base.millis()) + "\".")
                            .orElse("");
            throw archived ? archived(message, hint + "\n") : corrupt(message, hint);
        }
        if (point.isRevision()) {
            throw outside(
                    "The continuous backup ends at revision " + replay.revision() + ", at " + last
                            + ", before revision " + point.revision() + ".",
                    "To restore its latest state, omit --to-revision.");
        }
    }

    private AgentException beforeStart() {
        ChainLink first = bases.get(0);
        return outside(
                "The continuous backup starts with revision " + first.revision() + " at "
                        + RecoveryTime.format(first.millis()) + ", after "
                        + (point.isRevision() ? "revision " + point.revision() : RecoveryTime.format(point.millis()))
                        + ".",
                "For an earlier state, use a scheduled backup. To keep more history, raise backup.continuous.retention.");
    }

    private AgentException clockWentBack(ChainLink later) {
        return ClockRuns.uncertain(
                "The backup cannot tell the state at " + RecoveryTime.format(point.millis())
                        + ": an uploader's clock was wrong, and revision " + later.revision() + " has the time "
                        + RecoveryTime.format(later.millis()) + " although an earlier change has a later time.",
                "Use --to-revision, for example --to-revision " + later.revision() + ".");
    }

    private AgentException mismatch(ChainLink segment, HashMismatchException e) {
        listener.reachable(timeline.number(), e.goodIndex());
        String good = RecoveryTime.format(e.goodMillis());
        return new AgentException(
                ErrorKind.CORRUPTION,
                "HASH_MISMATCH",
                "The segment " + timeline.location(segment.name()) + " does not continue the history before it: "
                        + e.getMessage()
                        + ". The cluster's disks may have been rolled back. The last good point is revision "
                        + e.goodRevision() + " at " + good + ".",
                "To restore that point, use --to-time \"" + good
                        + "\". To restore a mixture of both histories, add --ignore-hash-mismatch.");
    }

    private String describe(String kind, ChainLink link, IOException e) {
        return "The " + kind + " " + timeline.location(link.name())
                + (e instanceof NoSuchFileException ? " is missing." : " is corrupt: " + e.getMessage() + ".");
    }

    private AgentException archived(String message, String alternative) {
        return new AgentException(
                ErrorKind.CONFLICT,
                "ARCHIVED_OBJECT",
                message,
                alternative + "To use the archived object, make it and the later archived objects in "
                        + timeline.location(ChainLink.SEGMENTS)
                        + " readable with S3's RestoreObject. Retry after S3 has finished, which can take hours.");
    }

    private static AgentException corrupt(String message, String hint) {
        return new AgentException(ErrorKind.CORRUPTION, "DAMAGED_BACKUP", message, hint);
    }

    static AgentException outside(String message, CharSequence hint) {
        return new AgentException(ErrorKind.USAGE, "NOT_IN_BACKUP", message, hint);
    }
}
