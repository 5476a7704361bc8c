package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeStreams;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.format.NotEncryptedException;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster's timeline in the target, and begins one if the target is empty or the cluster descends from one of
 * its timelines. Begins none if the target has lost the cluster's backup, because an unmounted share also looks empty.
 * Thread-safe.
 */
final class TimelineClaim {

    /**
     * The timeline that belongs to this cluster, with the marker object that records this ownership in the backup
     * target.
     */
    record Own(BackupTimeline timeline, TargetMarker marker) {
        /** Returns the progress in {@code state}, or null unless that progress describes this timeline. */
        @Nullable Progress progressIn(UploadState state) {
            Progress progress = state.progress();
            return progress != null && progress.targetId().equals(marker.id()) ? progress : null;
        }
    }

    /**
     * Thrown if the cluster's Raft log is not a continuation of the entries in its backup timeline. The cluster then
     * needs a new history ID.
     */
    static final class ForkException extends IOException {
        private static final long serialVersionUID = 1;

        /** The timeline that the cluster leaves. */
        final transient Own left;

        /** Whether that timeline is already known to have a change that the cluster lacks. */
        final boolean lacksChanges;

        ForkException(Own left, boolean lacksChanges, String reason) {
            super(reason);
            this.left = left;
            this.lacksChanges = lacksChanges;
        }
    }

    private final BackupTarget target;
    private final BackupKey key;
    private final String clusterId;
    private final Predecessors continues;
    private volatile @Nullable Own own;

    /** @param continues see {@link ContinuousSettings#continues} */
    TimelineClaim(BackupTarget target, BackupKey key, String clusterId, String continues) {
        this.target = target;
        this.key = key;
        this.clusterId = clusterId;
        this.continues = Predecessors.parse(continues);
    }

    /**
     * Returns the cluster's timeline. First writes the {@code TargetMarker} object that reserves the timeline for this
     * cluster, if necessary.
     */
    Own require(UploadState state) throws IOException {
        return Objects.requireNonNull(find(state, true));
    }

    /**
     * Returns the cluster's timeline without writing to the target, or null if the uploader has not yet reserved a
     * timeline with a {@code TargetMarker} object.
     */
    @Nullable Own check(UploadState state) throws IOException {
        try {
            return find(state, false);
        } catch (ForkException e) {
            return null;
        }
    }

    private @Nullable Own find(UploadState state, boolean write) throws IOException {
        Own known = own;
        if (known != null && known.marker.history().equals(state.history()) && isStored(known)) {
            return known;
        }
        var unusedEnvelope = key.envelope(); // a missing passphrase file is reported even if the target is empty
        List<BackupTimeline> timelines = new ArrayList<>(BackupTimeline.allIn(target));
        Collections.reverse(timelines);
        TargetMarker newest = null;
        int next = 1;
        boolean replaces = false; // whether the operator has named the newest timeline
        List<Integer> outlivedBy = List.of();
        ArchivedObjectException unidentified = null; // prevents a new timeline, but not the use of the cluster's own
        for (BackupTimeline timeline : timelines) {
            TargetMarker stored = null;
            TargetMarker marker;
            boolean archived = false;
            try {
                stored = readMarker(timeline);
                marker = stored != null ? stored : recover(timeline, state.progress());
            } catch (ArchivedObjectException e) {
                archived = true;
                marker = known != null && hasRecordedBase(known, timeline, state)
                        ? known.marker
                        : recoverIfReadable(timeline, state.progress());
                // a history that has uploaded nothing needs no timeline before its parent
                if (marker == null && (state.progress() != null || newest == null || !isParent(newest, state))) {
                    unidentified = unidentified == null ? e : unidentified;
                }
            }
            if (marker == null) {
                continue;
            }
            replaces |=
                    newest == null && unidentified == null && marker.history().equals(continues.history());
            if (marker.history().equals(state.history())) {
                if (replaces) {
                    throw new ForkException(
                            new Own(timeline, marker), false, "backup.continuous.continues names the newest timeline");
                }
                if (!marker.cluster().equals(clusterId)) {
                    throw new ForkException(
                            new Own(timeline, marker), false, "it was replaced by 'recover force-single'");
                }
                if (stored == null && !archived && new Own(timeline, marker).progressIn(state) == null) {
                    requireNotLost(state); // these objects are strays, such as an upload during an unmount
                }
                return stored != null ? accept(timeline, stored) : write ? begin(timeline, marker) : null;
            }
            if (!replaces && marker.history().equals(state.parent())) {
                outlivedBy = timeline.outlivedBy();
            }
            next = Math.max(next, timeline.number() + 1);
            newest = newest == null || isParent(marker, state) ? marker : newest;
        }
        if (unidentified != null) {
            throw unidentified;
        }
        if (newest != null) {
            requireParent(newest, state);
        }
        Progress progress = state.progress();
        if (next <= (progress == null ? 1 : progress.knownUpkeep().timeline())) {
            requireNotLost(state);
        }
        if (!write) {
            return null;
        }
        BackupTimeline begun = new BackupTimeline(target, next);
        for (int older : outlivedBy) {
            begun.putOutlivedBy(older); // a trial does not become the real cluster by forking again
        }
        return begin(
                begun,
                TargetMarker.create(
                        clusterId, state.history(), UUID.randomUUID().toString(), key.envelope()));
    }

    /** Throws if the target has had the cluster's backup, unless the operator has asked for a new backup there. */
    private void requireNotLost(UploadState state) throws IOException {
        if (target.location("").equals(state.knownLocation()) && !isRenewed(state)) {
            throw new IOException("the backup in " + target.location("")
                    + " is gone, so nothing is written there. Mount the share or put the objects back, and the uploads"
                    + " continue. To start a new backup there instead: "
                    + Step.of("config set", "backup.continuous.continues=" + renewal(state)));
        }
    }

    private boolean isRenewed(UploadState state) {
        return continues.history().equals(renewal(state));
    }

    /**
     * Returns the value of {@code backup.continuous.continues} that gives up a lost backup. The value changes with each
     * chain, so a forgotten value does not accept the next loss.
     */
    private static String renewal(UploadState state) {
        Progress progress = state.progress();
        String chain = state.history() + (progress == null ? "" : progress.targetId() + progress.startIndex());
        return String.format(Locale.ROOT, "new-%08x", chain.hashCode());
    }

    /**
     * Stores {@link BackupTimeline#covers} for a timeline that has no base backup yet.
     *
     * @param salvaged the state at the time of the latest salvage that lost data; null if there was none
     */
    void putCovers(BackupTimeline begun, UploadState state, @Nullable UploadState salvaged) throws IOException {
        if (begun.number() == 1 || !begun.bases().isEmpty()) {
            return;
        }
        List<Branch> earlier = Branch.allIn(target).stream()
                .filter(one -> one.number() < begun.number())
                .toList();
        // the log of a salvaged cluster continues its parent's, but its data does not
        boolean lostData = salvaged != null
                && (salvaged.history().equals(state.parent())
                        || salvaged.history().equals(state.history()));
        Map<Integer, Long> covers = new TreeMap<>();
        for (Branch older : earlier) {
            TargetMarker marker = older.marker(key.envelope());
            marker = marker != null ? marker : recoverIfReadable(older.timeline(), null);
            String history = marker == null ? null : marker.history();
            if (history != null && history.equals(state.parent())) {
                covers.merge(older.number(), lostData ? 0 : state.parentIndex(), Math::max);
            }
            if (continues.history().equals(history)) {
                boolean newest =
                        older.number() == earlier.get(earlier.size() - 1).number();
                Objects.requireNonNullElse(continues.covers(), Branch.ends(newest ? earlier : List.of()))
                        .forEach((number, index) -> covers.merge(number, index, Math::max));
            }
        }
        begun.putCovers(covers);
    }

    private boolean isParent(TargetMarker marker, UploadState state) {
        return marker.history().equals(state.parent()) || marker.history().equals(continues.history());
    }

    private void requireParent(TargetMarker marker, UploadState state) throws IOException {
        if (!isParent(marker, state) && !isRenewed(state)) {
            throw new IOException(target.location("") + " holds the continuous backup of "
                    + (marker.cluster().equals(clusterId)
                            ? "this cluster from before it was recreated"
                            : "another cluster, " + marker.cluster())
                    + ". To bring that data back: "
                    + Step.of("restore", Step.quoted(target.location("")), "--other-cluster")
                    + ". Otherwise set backup.continuous.target to an empty directory or prefix, or make this cluster's"
                    + " data REPLACE that backup with backup.continuous.continues=" + marker.history());
        }
        requireSamePassphrase(marker);
    }

    /**
     * Rebuilds the timeline's deleted {@code TargetMarker} object from the header of a base backup or segment. Returns
     * null if the timeline is empty.
     */
    private @Nullable TargetMarker recover(BackupTimeline timeline, @Nullable Progress progress) throws IOException {
        ChainLink link = timeline.anyLink();
        if (link == null) {
            return null;
        }
        ChangeStreams.Owner owner;
        try (InputStream in = timeline.open(link, key.envelope())) {
            owner = ChangeStreams.ownerOf(in, link.isBase());
        } catch (WrongPassphraseException | PassphraseRequiredException | NotEncryptedException e) {
            throw otherPassphrase("is not encrypted with this node's passphrase");
        }
        // if the new marker gets the timeline's former ID, the chain continues; a new ID starts a new chain with a base
        // backup
        boolean sameChain = progress != null
                && progress.base() != null
                && link.isBase()
                && progress.base().index() == link.lastIndex();
        return TargetMarker.create(
                UploadLoop.hex(owner.clusterId()),
                owner.history(),
                progress != null && sameChain
                        ? progress.targetId()
                        : UUID.randomUUID().toString(),
                key.envelope());
    }

    /** Returns the result of {@link #recover}, or null if the object that it needs is archived. */
    private @Nullable TargetMarker recoverIfReadable(BackupTimeline timeline, @Nullable Progress progress)
            throws IOException {
        try {
            return recover(timeline, progress);
        } catch (ArchivedObjectException e) {
            return null;
        }
    }

    /** Returns whether {@code timeline} is still the known one: it lists the base backup that the cluster recorded. */
    private static boolean hasRecordedBase(Own known, BackupTimeline timeline, UploadState state) throws IOException {
        UploadState.Base base = known.progressIn(state) == null ? null : state.base();
        return base != null
                && timeline.number() == known.timeline.number()
                && timeline.bases().stream()
                        .anyMatch(link -> link.lastIndex() == base.index() && link.millis() == base.millis());
    }

    private boolean isStored(Own known) throws IOException {
        try {
            return known.marker.equals(readMarker(known.timeline));
        } catch (ArchivedObjectException e) {
            return false;
        }
    }

    /** Writes the marker of a new timeline, or replaces the archived marker of one whose objects are this cluster's. */
    private Own begin(BackupTimeline timeline, TargetMarker marker) throws IOException {
        try {
            var unusedMarker = readMarker(timeline);
        } catch (ArchivedObjectException e) {
            timeline.delete(List.of(TargetMarker.NAME));
        }
        var unused = target.putIfAbsent(timeline.key(TargetMarker.NAME), marker.encode());
        TargetMarker stored = readMarker(timeline);
        if (stored == null) {
            throw new IOException(timeline.location(TargetMarker.NAME) + " was written, but cannot be read back");
        }
        if (!stored.history().equals(marker.history()) || !stored.cluster().equals(clusterId)) {
            throw new IOException("another cluster has just written " + timeline.location(TargetMarker.NAME));
        }
        return accept(timeline, stored);
    }

    private Own accept(BackupTimeline timeline, TargetMarker marker) throws IOException {
        key.matches(requireSamePassphrase(marker));
        Own found = new Own(timeline, marker);
        own = found;
        return found;
    }

    private @Nullable TargetMarker readMarker(BackupTimeline timeline) throws IOException {
        try {
            return TargetMarker.read(timeline);
        } catch (DamagedBackupException e) {
            throw new IOException(e.getMessage() + ". Delete it if it is corrupt; the uploader writes it again", e);
        }
    }

    /**
     * Throws if this node's passphrase differs from the target's, because no single passphrase could restore a chain
     * that was written with both.
     */
    private Envelope requireSamePassphrase(TargetMarker marker) throws IOException {
        Envelope envelope = key.envelope();
        if (marker.encrypted() != envelope.encrypts()) {
            throw otherPassphrase((marker.encrypted() ? "is" : "is not") + " encrypted, but this node has "
                    + (marker.encrypted() ? "no" : "a") + " passphrase");
        }
        try {
            marker.requireKey(envelope);
            return envelope;
        } catch (WrongPassphraseException e) {
            throw otherPassphrase("is encrypted with another passphrase than this node's" + key.peculiarity());
        }
    }

    private IOException otherPassphrase(String problem) {
        return new IOException(target.location("") + " " + problem
                + ". Correct backup.passphraseFile, or set backup.continuous.target to an empty directory or prefix");
    }
}
