package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeStreams;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.format.NotEncryptedException;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A listed timeline, which knows whether it has replaced the others. Restores, founders, drills, warnings, listings and
 * pruning all take that decision from here. A timeline replaces another only if it <em>covers</em> all changes of the
 * other: it has them, or an operator who was told about them has dropped them.
 *
 * @param last the base backup or segment with the newest log entry; null if the timeline has no base backup
 * @param overlaps the overlapping segments after the newest base backup
 * @param outlivedBy see {@link BackupTimeline#outlivedBy}
 * @param covers {@link BackupTimeline#covers}, together with everything that the timelines named there cover
 */
record Branch(
        BackupTimeline timeline,
        List<ChainLink> bases,
        @Nullable ChainLink last,
        List<Chains.Overlap> overlaps,
        List<Integer> outlivedBy,
        Map<Integer, Long> covers) {
    /** Lists the timelines that exist, oldest first. */
    static List<Branch> allIn(BackupTarget target) throws IOException {
        List<Branch> all = new ArrayList<>();
        for (BackupTimeline timeline : BackupTimeline.allIn(target)) {
            List<ChainLink> bases = timeline.bases();
            if (!bases.isEmpty() || timeline.exists()) {
                Chains tail = timeline.tail(bases);
                Branch branch = new Branch(
                        timeline,
                        bases,
                        tail.last(),
                        tail.overlapsAfter(tail.newestBaseIndex()),
                        all.isEmpty() ? List.of() : timeline.outlivedBy(),
                        new TreeMap<>());
                branch.readCovers(all);
                all.add(branch);
            }
        }
        return all;
    }

    private void readCovers(List<Branch> earlier) throws IOException {
        Map<Integer, Long> recorded = earlier.isEmpty() ? null : timeline.covers();
        for (Branch older : earlier) {
            if (recorded != null && recorded.containsKey(older.number())) {
                covers.put(older.number(), recorded.getOrDefault(older.number(), 0L));
                older.covers.forEach((number, index) -> covers.merge(number, index, Math::max));
            } else if (recorded == null && last != null && concurrency(older) == null && !isRollbackOf(older)) {
                covers.put(older.number(), older.lastIndex());
            }
        }
    }

    /** Returns whether this timeline continues its predecessor's cluster from a lower revision, or may do so. */
    private boolean isRollbackOf(Branch older) throws IOException {
        if (older.number() + 1 != number() || older.last == null || bases.get(0).revision() >= older.last.revision()) {
            return false;
        }
        try {
            TargetMarker own = storedMarker();
            TargetMarker other = older.storedMarker();
            return own != null && other != null && own.cluster().equals(other.cluster());
        } catch (ArchivedObjectException e) {
            return true; // without proof, the older timeline must not count as replaced, or pruning would delete it
        }
    }

    /**
     * Returns the timeline's marker, or null if the marker is missing or corrupt. For an archived marker, returns one
     * with the cluster and the history of the newest readable base backup, or null if no base backup is readable.
     */
    @Nullable TargetMarker marker(Envelope envelope) throws IOException {
        try {
            return storedMarker();
        } catch (ArchivedObjectException archived) {
            for (int i = bases.size() - 1; i >= 0; i--) {
                try (InputStream in = timeline.open(bases.get(i), envelope)) {
                    ChangeStreams.Owner owner = ChangeStreams.ownerOf(in, true);
                    return TargetMarker.create(UploadLoop.hex(owner.clusterId()), owner.history(), "", envelope);
                } catch (ArchivedObjectException
                        | DamagedBackupException
                        | NoSuchFileException
                        | WrongPassphraseException
                        | NotEncryptedException
                        | PassphraseRequiredException e) {
                    continue;
                }
            }
            return null;
        }
    }

    private @Nullable TargetMarker storedMarker() throws IOException {
        try {
            return TargetMarker.read(timeline);
        } catch (DamagedBackupException e) {
            return null;
        }
    }

    int number() {
        return timeline.number();
    }

    /** Returns the index of the newest log entry, or 0 if the timeline has no base backup. */
    long lastIndex() {
        return last == null ? 0 : last.lastIndex();
    }

    /** Returns the last log index of each timeline that has a base backup, by the timeline's number. */
    static Map<Integer, Long> ends(List<Branch> branches) {
        Map<Integer, Long> ends = new TreeMap<>();
        branches.stream().filter(one -> one.last != null).forEach(one -> ends.put(one.number(), one.lastIndex()));
        return ends;
    }

    /** Returns whether {@code other} has changes that this timeline does not cover. */
    boolean lacks(Branch other) {
        return other.number() != number() && covers.getOrDefault(other.number(), 0L) < other.lastIndex();
    }

    /**
     * Returns the timelines among {@code branches} that have a base backup, and that none of the others has replaced.
     */
    static List<Branch> candidates(List<Branch> branches) {
        List<Branch> restorable =
                branches.stream().filter(one -> one.last != null).toList();
        return restorable.stream()
                .filter(one -> restorable.stream()
                        .noneMatch(newer -> newer.number() > one.number() && newer.rivalry(one) == null))
                .toList();
    }

    /** Names the timeline and its last change, for an operator. */
    String describe() {
        return "timeline " + number()
                + (last == null
                        ? ""
                        : " (up to " + RecoveryTime.format(last.millis()) + ", revision " + last.revision() + ")");
    }

    /** Returns the evidence that {@code older} continued beside this timeline, or null if there is none. */
    @Nullable String concurrency(Branch older) {
        if (older.number() >= number() || older.last == null || last == null) {
            return null;
        }
        String after = " after timeline " + number() + " began";
        if (older.last.millis() > bases.get(0).millis()) {
            return "timeline " + older.number() + " has a change at " + RecoveryTime.format(older.last.millis()) + ","
                    + after;
        }
        return outlivedBy.contains(older.number())
                ? "the cluster of timeline " + older.number() + " was still running" + after
                : null;
    }

    /** Returns why this timeline has not replaced {@code older}, or null if it has. */
    @Nullable String rivalry(Branch older) {
        if (outlivedBy.contains(older.number()) && concurrency(older) != null) {
            return concurrency(older);
        }
        return older.number() < number() && lacks(older)
                ? older.describe() + " has changes that timeline " + number() + " may lack"
                : null;
    }

    /** Returns why this timeline has not replaced all older ones among {@code all}, or null if it has. */
    @Nullable String rivalry(List<Branch> all) {
        String reasons =
                all.stream().map(this::rivalry).filter(Objects::nonNull).collect(Collectors.joining("; "));
        return reasons.isEmpty() ? null : reasons;
    }

    /** Returns the evidence that two clusters have written the end of this timeline, or null if there is none. */
    @Nullable String conflict(Envelope envelope) throws IOException {
        for (Chains.Overlap pair : overlaps) {
            try {
                if (ChangeStreams.conflict(
                        () -> timeline.open(pair.one(), envelope), () -> timeline.open(pair.other(), envelope))) {
                    return "two clusters have written to timeline " + number()
                            + ", as after a disk was cloned; the segments "
                            + pair.one().name() + " and " + pair.other().name() + " differ";
                }
            } catch (DamagedBackupException
                    | NoSuchFileException
                    | WrongPassphraseException
                    | NotEncryptedException
                    | PassphraseRequiredException e) {
                continue; // the replay reports the error if it needs that segment
            }
        }
        return timeline.isMixed()
                ? "two clusters have written to timeline " + number()
                        + ", as after a disk was cloned; its newest base backup lacks the changes of the other cluster"
                : null;
    }
}
