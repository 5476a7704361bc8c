package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.format.NotEncryptedException;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds an ordinary backup file of any moment from a continuous backup. Never writes to the target. Not thread-safe.
 */
public final class Recovery {
    /** Receives the progress of a recovery. */
    public interface Listener {
        /** Reports the step in progress; {@code total} is 0 if unknown. */
        void step(String text, long done, long total);

        /** Reports a problem that the recovery has worked around. */
        void warning(String text);

        /** Reports the last log entry that a failing replay can reach. */
        default void reachable(int timeline, long index) {}
    }

    /**
     * The options of a point-in-time recovery.
     *
     * @param timeline the number of the timeline to use; 0 to select the timeline from the requested recovery point
     * @param pastMismatch whether to continue if the replayed data does not match a state hash that is stored in the
     *     backup
     * @param keepsOthers whether the choice of {@code timeline} leaves the other timelines' changes undecided
     */
    public record Options(
            int timeline, boolean pastMismatch, Throttle throttle, InstantSource clock, boolean keepsOthers) {
        public Options(int timeline, boolean pastMismatch, Throttle throttle, InstantSource clock) {
            this(timeline, pastMismatch, throttle, clock, false);
        }

        public static Options of(int timeline, boolean pastMismatch) {
            return new Options(timeline, pastMismatch, Throttle.none(), InstantSource.system());
        }

        Options keepingOthers() {
            return new Options(timeline, pastMismatch, throttle, clock, true);
        }
    }

    /**
     * The effect on the target if a cluster continues it with a rebuilt backup.
     *
     * @param losses sentences that name the dropped changes, which the operator must see before the restore
     * @param clusters the cluster IDs of the timelines in the target, by number
     * @param named whether the operator has named the timeline
     */
    public record Replacement(
            Predecessors continues, List<String> losses, Map<Integer, String> clusters, boolean named) {}

    /**
     * A rebuilt backup.
     *
     * @param millis the time of the last change in the backup
     * @param segments the number of segments that were replayed
     * @param isEnd whether the timeline has no later change
     * @param uncertainty how long before the wanted time an omitted change may have been committed; null if the
     *     recovery point is not given as a time, or if the first omitted change has only the time at which an uploader
     *     applied it
     * @param history the ID of the timeline's Raft log
     * @param settings the cluster's settings of the continuous backup at that point
     * @param nodes the number of nodes that had those settings; 0 in a backup of release 0.3
     */
    public record Result(
            Backup backup,
            long millis,
            int segments,
            boolean isEnd,
            @Nullable Duration uncertainty,
            int timeline,
            String history,
            SharedSettings settings,
            int nodes) {}

    private static final int KEY_CHECKS_MAX = 3;

    private final BackupTarget target;
    private final Envelope envelope;
    private final Listener listener;
    private final Options options;
    private final List<Branch> all;
    private final List<Branch> timelines = new ArrayList<>(); // oldest first
    private final long lastRevision;
    private Branch chosen;

    public Recovery(BackupTarget target, @Nullable Passphrase passphrase, Listener listener) throws IOException {
        this(target, passphrase, listener, Options.of(0, false));
    }

    /**
     * Lists a continuous backup.
     *
     * @throws PassphraseRequiredException if the backup is encrypted and {@code passphrase} is null
     * @throws WrongPassphraseException if the passphrase is wrong
     * @throws NotEncryptedException if a passphrase is given, but the backup is not encrypted
     */
    public Recovery(BackupTarget target, @Nullable Passphrase passphrase, Listener listener, Options options)
            throws IOException {
        this.target = target;
        this.envelope = Envelope.of(passphrase);
        this.listener = listener;
        this.options = options;
        long revision = 0;
        all = Branch.allIn(target);
        for (Branch branch : all) {
            ChainLink last = branch.last();
            revision = Math.max(revision, last == null ? 0 : last.revision());
            if (options.timeline == 0 || options.timeline == branch.number()) {
                timelines.add(branch);
            }
        }
        if (timelines.isEmpty()) {
            throw TimelineReplay.outside(
                    "The continuous backup in " + target.location("") + " has no "
                            + (options.timeline == 0 ? "base backup." : "timeline " + options.timeline + "."),
                    Advice.of("To see its timelines: ", Step.of("backup list", Step.quoted(target.location("")))));
        }
        lastRevision = revision;
        chosen = timelines.get(timelines.size() - 1);
        requireKey(
                restorable().isEmpty() ? chosen : restorable().get(restorable().size() - 1));
    }

    private List<Branch> restorable() {
        return timelines.stream().filter(listed -> listed.last() != null).toList();
    }

    /** Checks the passphrase against the newest base backups, so that a wrong one is not reported as corruption. */
    private void requireKey(Branch listed) throws IOException {
        List<ChainLink> bases = listed.bases();
        IOException mismatch = null;
        for (ChainLink base : bases.subList(Math.max(0, bases.size() - KEY_CHECKS_MAX), bases.size())) {
            try {
                listed.timeline().open(base, envelope).close();
                return;
            } catch (WrongPassphraseException | PassphraseRequiredException | NotEncryptedException e) {
                mismatch = e;
            } catch (DamagedBackupException | NoSuchFileException | ArchivedObjectException e) {
                continue; // the replay reports the error later if it needs this base backup
            }
        }
        if (mismatch != null) {
            throw mismatch;
        }
    }

    /**
     * Returns whether a target holds a continuous backup, even if the {@code TargetMarker} objects that identify its
     * timelines are missing or corrupt.
     */
    public static boolean isIn(BackupTarget target) throws IOException {
        for (BackupTimeline timeline : BackupTimeline.allIn(target)) {
            if (timeline.exists()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the highest revision that any timeline is known to have had, which clients may have seen. */
    public long lastRevision() {
        return lastRevision;
    }

    /**
     * Returns the CA of the timeline that was rebuilt, or else of the newest timeline. Returns null if the timeline
     * does not carry a CA.
     */
    public byte @Nullable [] clusterCa() throws IOException {
        try {
            return envelope.encrypts() ? chosen.timeline().clusterCa(envelope) : null;
        } catch (DamagedBackupException | WrongPassphraseException | NotEncryptedException e) {
            listener.warning(chosen.timeline().location(BackupTimeline.CA)
                    + " is corrupt, so the backup does not carry the cluster's CA.");
            return null;
        } catch (ArchivedObjectException e) {
            listener.warning("The restore cannot use the cluster's CA in " + e.location() + ": "
                    + ArchivedObjectException.PROBLEM + ".");
            return null;
        }
    }

    /**
     * Writes the state at {@code point} as a backup file.
     *
     * @param file a new file in a private directory, which also takes the temporary files
     * @throws AgentException if the point is outside the backup or ambiguous, or a missing, corrupt or archived object
     *     makes it unreachable
     */
    public Result rebuild(RecoveryPoint point, Path file) throws IOException {
        RecoveryPoint placed = point;
        if (restorable().isEmpty()) {
            throw TimelineReplay.outside(
                    "The continuous backup in " + target.location("")
                            + " has no base backup, so it cannot be restored.",
                    Advice.of(
                            "If the cluster is running, see why the first upload has not finished: ",
                            Step.of("status")));
        } else if (point.isTime()) {
            placed = chooseByTime(point);
        } else {
            chosen = point.isRevision() ? chooseByRevision(point.revision()) : chooseLatest();
        }
        String conflict = chosen.conflict(envelope);
        if (conflict != null
                && (options.timeline == 0 || options.keepsOthers)
                && !point.isTime()
                && !point.isRevision()) {
            requireNoRivalry(conflict, "latest states", List.of(chosen));
        } else if (conflict != null) {
            listener.warning("Check the restored data, because " + conflict + ".");
        }
        return new TimelineReplay(chosen.timeline(), chosen.bases(), envelope, listener, options, placed).rebuild(file);
    }

    /**
     * Returns the effect of continuing the target with the result of {@link #rebuild}. A restore of an earlier point
     * drops all later changes. Only a named timeline also drops the changes that an older timeline still has to offer.
     */
    public Replacement replacement(Result result) throws IOException {
        boolean named = options.timeline != 0;
        List<Branch> covered = new ArrayList<>(List.of(chosen));
        List<String> losses = new ArrayList<>();
        if (!result.isEnd()) {
            losses.add("The restore drops the later changes of " + chosen.describe() + ".");
        }
        for (Branch other : all) {
            if (chosen.lacks(other) && !options.keepsOthers && (named || other.number() > chosen.number())) {
                covered.add(other);
                losses.add("The restore drops the changes that are only in " + other.describe() + ".");
            }
        }
        Map<Integer, String> clusters = new TreeMap<>();
        TargetMarker newest = null;
        for (Branch branch : all) {
            newest = branch.marker(envelope);
            clusters.put(branch.number(), newest == null ? "" : newest.cluster());
        }
        return new Replacement(
                new Predecessors(newest == null ? result.history() : newest.history(), Branch.ends(covered)),
                losses,
                clusters,
                named);
    }

    /**
     * Replays the newest timeline, and returns the access at its end.
     *
     * @param work a path in a private directory, for temporary files
     */
    public AccessState newestAccess(Path work) throws IOException {
        if (restorable().isEmpty()) {
            throw new IOException("it has no base backup");
        }
        Branch newest = restorable().get(restorable().size() - 1);
        TargetMarker marker = newest.marker(envelope);
        return new TimelineReplay(newest.timeline(), newest.bases(), envelope, listener, options, RecoveryPoint.LATEST)
                .access(marker == null ? 0 : Long.parseUnsignedLong(marker.cluster(), 16), work);
    }

    private RecoveryPoint chooseByTime(RecoveryPoint point) throws IOException {
        List<ClockRuns.Run> runs = new ArrayList<>();
        for (Branch listed : restorable()) {
            runs.addAll(ClockRuns.of(
                    listed.number(),
                    listed.bases().get(0),
                    listed.timeline().clockBreaks(),
                    Objects.requireNonNull(listed.last())));
        }
        ClockRuns.Run run = ClockRuns.at(runs, point.millis(), options.clock.millis());
        if (point.millis() > run.toMillis()) {
            requireNewestHasBase();
        }
        String stepBack = ClockRuns.stepBackAround(runs, run);
        if (stepBack != null) {
            listener.warning(stepBack);
        }
        chosen = restorable().stream()
                .filter(listed -> listed.number() == run.timeline())
                .findFirst()
                .orElseThrow();
        for (Branch other : restorable()) {
            Branch newer = other.number() > chosen.number() ? other : chosen;
            Branch older = other.number() > chosen.number() ? chosen : other;
            if (point.millis() >= newer.bases().get(0).millis()) {
                requireNoRivalry(
                        newer.concurrency(older),
                        "states for " + RecoveryTime.format(point.millis()),
                        List.of(older, newer));
            }
        }
        return point.within(run.firstIndex(), run.lastIndex());
    }

    private Branch chooseByRevision(long revision) {
        List<Branch> begun = restorable().stream()
                .filter(listed -> listed.bases().get(0).revision() <= revision)
                .toList();
        List<Branch> having = begun.stream()
                .filter(listed -> Objects.requireNonNull(listed.last()).revision() >= revision)
                .toList();
        if (having.size() > 1) {
            throw ClockRuns.uncertain(
                    "Timelines " + having.get(0).number() + " and "
                            + having.get(1).number() + " both have a revision " + revision + ".",
                    "Choose one with --timeline N.");
        }
        return !having.isEmpty()
                ? having.get(0)
                : begun.isEmpty() ? restorable().get(0) : begun.get(begun.size() - 1);
    }

    /** Returns the newest timeline. Throws unless it has replaced all older ones. */
    private Branch chooseLatest() {
        requireNewestHasBase();
        Branch newest = timelines.get(timelines.size() - 1);
        requireNoRivalry(newest.rivalry(timelines), "latest states", Branch.candidates(all));
        return newest;
    }

    private void requireNoRivalry(@Nullable String rivalry, String states, List<Branch> choices) {
        if (rivalry != null) {
            throw ClockRuns.uncertain(
                    "The backup has two " + states + ": " + rivalry + ".",
                    Advice.of(
                            "Choose "
                                    + choices.stream()
                                            .map(one -> "--timeline " + one.number())
                                            .collect(Collectors.joining(" or "))
                                    + ". To see the timelines: ",
                            Step.of("backup list", Step.quoted(target.location("")))));
        }
    }

    private void requireNewestHasBase() {
        Branch newest = timelines.get(timelines.size() - 1);
        if (newest.last() == null) {
            throw ClockRuns.uncertain(
                    "The newest timeline, " + newest.number()
                            + ", has no base backup, so its changes cannot be restored.",
                    "To restore the timeline before it, add --timeline "
                            + restorable().get(restorable().size() - 1).number() + ".");
        }
    }
}
