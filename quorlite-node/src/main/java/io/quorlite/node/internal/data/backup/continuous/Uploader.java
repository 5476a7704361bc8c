package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.changes.ChangeFeed.Written;
import io.quorlite.internal.backup.changes.ClockBreak;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.continuous.TimelineClaim.ForkException;
import io.quorlite.node.internal.data.backup.continuous.TimelineClaim.Own;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.server.internal.grpc.AuditLog;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Adds objects to the cluster's timeline. Each operation blocks, and returns its effect on the {@link UploadState}. Two
 * members may upload at the same time without harm, because both write the same committed entries. Operations of
 * different kinds may run concurrently.
 */
final class Uploader {
    private static final Logger log = Loggers.getLogger(Uploader.class);

    private final BackupContext context;
    private final ChangeFeed feed;
    private final TimelineComparison comparison;
    private final Callable<byte[]> clusterCa;

    private volatile byte @Nullable [] storedCa;
    private volatile boolean headMissing;
    private volatile boolean checkRequested;
    private volatile long checkedIndex;
    private volatile long checkedMillis;
    private volatile long checkedSteadyMillis;

    // the following fields are used only by the job that uploads segments
    private @Nullable TargetMarker verified;
    private long continuesAfter =
            -1; // the last log index that this member's latest upload reached; -1 if the upload failed
    private boolean hasStored; // whether this process has uploaded a segment
    private long storedSteadyMillis; // the time of this member's latest segment
    private final Set<ChainLink> known = new HashSet<>(); // the segments after checkedIndex that this member wrote

    /** @param clusterCa exports the cluster's CA */
    Uploader(BackupContext context, Callable<byte[]> clusterCa) {
        this.context = context;
        this.feed = context.feed();
        this.comparison = new TimelineComparison(context);
        this.clusterCa = clusterCa;
    }

    boolean isHeadMissing() {
        return headMissing;
    }

    /** Returns the log index up to which the timeline had no segment from another history. */
    long checkedIndex() {
        return checkedIndex;
    }

    /** Makes a comparison of the timeline with the log due at once. */
    void requestCheck() {
        checkRequested = true;
    }

    /**
     * Returns whether it is time to compare the timeline with the log again. Checks the wall clock as well as the
     * steady clock, because only the wall clock reveals a virtual machine that was rolled back with its memory.
     */
    boolean isCheckDue() {
        long pause = context.timing().headInterval().toMillis();
        return checkRequested
                || context.clock().steadyMillis() - checkedSteadyMillis >= pause
                || Math.abs(context.clock().millis() - checkedMillis) >= pause;
    }

    /**
     * Checks that the log continues the cluster's timeline, and uploads the entries that the timeline lacks.
     *
     * @param wanted whether to upload a segment; if false, only the target is checked
     * @param last whether the node is stopping
     */
    UnaryOperator<UploadState> uploadSegment(UploadState state, boolean wanted, boolean last) throws IOException {
        try {
            return continueTimeline(context.claim().require(state), state, wanted, last);
        } catch (ForkException e) {
            long coveredIndex = e.lacksChanges
                    ? 0
                    : comparison.ofEnd(e.left, state, List.of()).coveredIndex();
            log.warn(
                    "the continuous backup starts a new timeline, and keeps the old one. The cluster does not continue the old timeline: {}",
                    e.getMessage());
            return changed -> changed.forked(coveredIndex);
        }
    }

    private UnaryOperator<UploadState> continueTimeline(Own own, UploadState state, boolean wanted, boolean last)
            throws IOException {
        Progress progress = state.progress();
        Progress same = own.progressIn(state);
        boolean newTarget = !own.marker().equals(verified);
        boolean resumed = newTarget || same == null || same.uploadedIndex() != continuesAfter;
        // during a pause in the uploads, a clone of this cluster may have continued the timeline
        boolean paused = context.clock().steadyMillis() - storedSteadyMillis
                >= context.timing().uploadPause().toMillis();
        boolean checks = resumed || paused || isCheckDue();
        continuesAfter = -1;
        List<ChainLink> found = checks ? requireSameHistory(own, state, resumed) : List.of();
        if (newTarget) {
            storedCa = null;
            verified = own.marker();
        }
        if (same == null || !feed.canContinueAfter(same.uploadedIndex())) {
            if (same != null) {
                log.warn(
                        "the continuous backup has a gap, because the Raft log no longer has the changes that could not be uploaded;"
                                + " it continues with a new base backup");
            } else {
                context.claim()
                        .putCovers(
                                own.timeline(),
                                state,
                                UploadState.of(context.store().system().get(Salvage.LOSSY_RECORD)));
                own.timeline().putBootstrap(context.settings().bootstrap());
            }
            Progress restarted =
                    Progress.startingAfter(own.marker().id(), own.timeline().number(), feed.appliedIndex(), progress);
            return changed -> changed.withChain(context.target().location(""), restarted);
        }
        // another uploader may have stopped before it could publish its last segments
        List<ChainLink> adopted = new Chains(found).segmentsAfter(same.uploadedIndex());
        long index = adopted.isEmpty()
                ? same.uploadedIndex()
                : adopted.get(adopted.size() - 1).lastIndex();
        Long hash = adopted.isEmpty() ? same.uploadedHash() : null;
        Stored segment = wanted
                        && (adopted.isEmpty() || feed.firstChangeAfter(index).isPresent())
                ? store(
                        own,
                        index + 1,
                        out -> feed.writeSegment(
                                state.history(), index, hash, context.timing().markWait(), out))
                : null;
        long reached = segment == null ? index : segment.link.lastIndex();
        headMissing |= reached > same.uploadedIndex();
        if (segment != null) {
            known.add(segment.link);
            storedSteadyMillis = context.clock().steadyMillis();
            if (!hasStored) {
                // if this node is a clone, its idle original finds this name without a listing; see ForkWatch
                own.timeline().putHead(index + 1);
                hasStored = true;
            }
        }
        if (headMissing && (checks || last)) {
            own.timeline().putHead(reached);
            headMissing = false;
        }
        continuesAfter = reached;
        if (reached == same.uploadedIndex()) {
            return UnaryOperator.identity(); // the check of an idle cluster adds nothing to the log
        }
        boolean hasChanges = feed.firstChangeAfter(index).isPresent();
        return context.effect(own, before -> {
            Progress after = before;
            for (ChainLink link : adopted) {
                after = after.withSegment(link, true, 0, null);
            }
            return segment == null
                    ? after
                    : after.withSegment(segment.link, hasChanges, segment.written.bytes(), segment.written.stateHash());
        });
    }

    /** Checks that the log continues the timeline, and returns the newest segments. */
    private List<ChainLink> requireSameHistory(Own own, UploadState state, boolean resumed) throws IOException {
        List<ChainLink> found = List.of();
        List<ChainLink> unknown = resumed
                ? List.of()
                : own.timeline().segments(checkedIndex + 1, Long.MAX_VALUE).stream()
                        .filter(segment -> !known.contains(segment))
                        .toList();
        if (resumed || !unknown.isEmpty()) {
            TimelineComparison.Outcome outcome = comparison.ofEnd(own, state, unknown);
            if (outcome.difference() != null) {
                throw new ForkException(
                        own, outcome.proven(), outcome.difference() + ", as after a rollback or a copy of its disks");
            }
            found = outcome.segments();
        }
        Progress same = own.progressIn(state);
        known.clear();
        checkRequested = false;
        checkedIndex = same == null ? 0 : same.uploadedIndex();
        checkedMillis = context.clock().millis();
        checkedSteadyMillis = context.clock().steadyMillis();
        return found;
    }

    /** Uploads a base backup. Call it after {@link #uploadSegment} has succeeded. */
    UnaryOperator<UploadState> uploadBase(UploadState state) throws IOException {
        Own own = context.claim().require(state);
        Stored base = Objects.requireNonNull(store(
                own, 0, out -> feed.writeBase(state.history(), context.timing().markWait(), out)));
        // If the share was unmounted meanwhile, the object is a stray, and must not be recorded as the chain's base.
        var unused = context.claim().require(state);
        log.info(
                "base backup uploaded file={} revision={}",
                own.timeline().location(base.link.name()),
                base.link.revision());
        AuditLog.ofNode("base-backup", own.timeline().location(base.link.name()));
        long running = context.runningMillis();
        return context.effect(
                own,
                progress -> progress.withBase(
                        base.link,
                        base.written.bytes(),
                        running,
                        context.settings().retention()));
    }

    /** Returns whether the backup should carry the CA, and the target may lack the current one. Does no I/O. */
    boolean isCaDue() {
        try {
            return context.settings().includeCa() && !Arrays.equals(storedCa, clusterCa.call());
        } catch (Exception e) {
            return true; // attempt the CA upload, which then reports this error
        }
    }

    /**
     * Clears the cached copy of the uploaded CA, so that the next check reads the backup target. An S3 lifecycle rule
     * may have deleted or archived the CA there.
     */
    void recheckCa() {
        storedCa = null;
    }

    /** Uploads the cluster's CA, unless the timeline has it. */
    UnaryOperator<UploadState> uploadCa(UploadState state) throws Exception {
        Own own = context.claim().require(state);
        if (!own.marker().encrypted()) {
            throw new IOException(
                    "backup.includeCa needs backup.passphraseFile, because the CA is only stored encrypted");
        }
        BackupTimeline timeline = own.timeline();
        byte[] ca = clusterCa.call();
        if (!hasCa(timeline, ca)) {
            boolean first =
                    timeline.target().find(timeline.key(BackupTimeline.CA)).isEmpty()
                            && timeline.names(BackupTimeline.LATER_CAS, 0).isEmpty();
            try (StagedFile file = StagedFile.in(context.staging())) {
                try (OutputStream out = file.write(context.key().envelope(), BackupTimeline.CA)) {
                    out.write(ca);
                }
                timeline.target()
                        .put(
                                timeline.key(
                                        first
                                                ? BackupTimeline.CA
                                                : BackupTimeline.indexed(
                                                        BackupTimeline.LATER_CAS, feed.appliedIndex())),
                                file.path());
            }
        }
        storedCa = ca;
        return UnaryOperator.identity();
    }

    private boolean hasCa(BackupTimeline timeline, byte[] ca) throws IOException {
        try {
            return Arrays.equals(ca, timeline.clusterCa(context.key().envelope()));
        } catch (DamagedBackupException | WrongPassphraseException | ArchivedObjectException e) {
            return false;
        }
    }

    private record Stored(ChainLink link, Written written) {}

    private interface Content {
        @Nullable Written write(OutputStream out) throws IOException;
    }

    private @Nullable Stored store(Own own, long firstIndex, Content content) throws IOException {
        BackupTimeline timeline = own.timeline();
        try (StagedFile file = StagedFile.in(context.staging())) {
            Written written;
            try (OutputStream out = file.write(context.key().envelope(), ChainLink.context(firstIndex))) {
                written = content.write(out);
            }
            if (written == null) {
                return null;
            }
            // store clock breaks before the object, because a restore would misread its times without them
            for (ClockBreak one : written.breaks()) {
                timeline.put(one);
            }
            for (long index : written.untimed()) {
                timeline.putUntimed(index);
            }
            ChainLink link = new ChainLink(firstIndex, written.lastIndex(), written.millis(), written.revision());
            String key = timeline.key(link.name());
            if (link.isBase()) {
                comparison.announceBase(own, link.lastIndex());
            }
            if (!link.isBase() || timeline.target().find(key).isEmpty()) {
                timeline.target().put(key, file.path());
            }
            return new Stored(link, written);
        }
    }
}
