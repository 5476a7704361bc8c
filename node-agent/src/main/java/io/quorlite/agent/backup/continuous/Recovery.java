package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.backup.format.Envelope;
import io.quorlite.agent.backup.format.NotEncryptedException;
import io.quorlite.agent.backup.format.PassphraseRequiredException;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeReplay;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rebuilds an ordinary backup file of any moment from a continuous backup. Never writes to the target. Not thread-safe. */
public final class Recovery {
    /** Receives the progress of a recovery. */
    public interface Listener {
        /** Reports the step in progress; {@code total} is 0 if unknown. */
        void step(String text, long done, long total);

        /** Reports a problem that the recovery has worked around. */
        void warning(String text);
    }

    /**
     * A rebuilt backup.
     *
     * @param millis the time of the last change in the backup
     * @param segments the number of segments that were replayed
     * @param isEnd whether the continuous backup has no later change
     */
    public record Result(Backup backup, long millis, int segments, boolean isEnd) {}

    private static final int KEY_CHECKS_MAX = 3;

    private final BackupTarget target;
    private final Envelope envelope;
    private final Listener listener;
    private final long lastIndex; // the last log entry that was ever uploaded
    private final Chains chains;

    /**
     * Lists a continuous backup.
     *
     * @throws PassphraseRequiredException if the backup is encrypted and {@code passphrase} is null
     * @throws WrongPassphraseException if the passphrase is wrong
     * @throws NotEncryptedException if a passphrase is given, but the backup is not encrypted
     */
    public Recovery(BackupTarget target, @Nullable Passphrase passphrase, Listener listener) throws IOException {
        this.target = target;
        this.envelope = Envelope.of(passphrase);
        this.listener = listener;
        ChainLink head = TargetMarker.readHead(target); // before the listing, which then includes that segment
        this.chains = Chains.in(target);
        this.lastIndex = Math.max(chains.lastIndex(), head == null ? 0 : head.lastIndex());
        requireKey();
    }

    /** Checks the passphrase against the newest base backups, so that a wrong one is not reported as corruption. */
    private void requireKey() throws IOException {
        List<ChainLink> bases = chains.bases();
        IOException mismatch = null;
        for (ChainLink base : bases.subList(Math.max(0, bases.size() - KEY_CHECKS_MAX), bases.size())) {
            try {
                envelope.unwrap(target.open(base.name()), ChainLink.context(0)).close();
                return;
            } catch (WrongPassphraseException | PassphraseRequiredException | NotEncryptedException e) {
                mismatch = e;
            } catch (DamagedBackupException | NoSuchFileException e) {
                continue; // the replay reports this base backup if it needs it
            }
        }
        if (mismatch != null) {
            throw mismatch;
        }
    }

    /** Returns whether a target holds a continuous backup, even if its marker is missing or corrupt. */
    public static boolean isIn(BackupTarget target) throws IOException {
        return target.find(TargetMarker.NAME).isPresent()
                || target.list(ChainLink.BASES).stream().anyMatch(object -> ChainLink.parse(object.name()) != null);
    }

    /** Returns the highest revision that the cluster is known to have had, which its clients may have seen. */
    public long lastRevision() {
        return chains.lastRevision();
    }

    /** Returns the cluster's CA, or null if the backup does not carry it. */
    public byte @Nullable [] clusterCa() throws IOException {
        if (!envelope.encrypts()) {
            return null;
        }
        try (InputStream in = envelope.unwrap(target.open(TargetMarker.CA), TargetMarker.CA)) {
            return in.readAllBytes();
        } catch (NoSuchFileException e) {
            return null;
        } catch (DamagedBackupException | WrongPassphraseException | NotEncryptedException e) {
            listener.warning(
                    target.location(TargetMarker.CA) + " is corrupt, so the backup does not carry the cluster's CA.");
            return null;
        }
    }

    /**
     * Writes the state at {@code point} as a backup file.
     *
     * @param file a new file in a private directory, which also takes the temporary files
     * @throws AgentException if the point is outside the backup, or a missing or corrupt object makes it unreachable
     */
    public Result rebuild(RecoveryPoint point, Path file) throws IOException {
        List<ChainLink> bases = basesFor(point);
        Path work = file.resolveSibling(file.getFileName() + ".replay");
        AgentException firstProblem = null;
        boolean replayed = false;
        for (ChainLink base : bases) {
            // an older base backup leads to the same gap; only one that has the wanted revision can still help
            if (replayed && base.revision() != point.revision()) {
                continue;
            }
            Files.createDirectory(work);
            try (ChangeReplay replay = load(base, work)) {
                replayed = true;
                return replay(replay, point, file, work);
            } catch (DamagedBackupException | NoSuchFileException e) {
                String problem = describe("base backup", base, e);
                listener.warning(problem + " Trying an older base backup.");
                firstProblem = firstProblem != null
                        ? firstProblem
                        : corrupt(problem + " No older base backup can be used.", "");
            } catch (AgentException e) {
                firstProblem = e;
            } finally {
                FileTrees.delete(work);
            }
        }
        throw firstProblem != null ? firstProblem : beforeStart(point);
    }

    /** Returns the base backups from which {@code point} may be reachable, the best one first. */
    private List<ChainLink> basesFor(RecoveryPoint point) {
        List<ChainLink> bases = new ArrayList<>(chains.bases().stream()
                .filter(base -> base.millis() <= point.millis() && base.revision() < point.revision())
                .toList());
        Collections.reverse(bases);
        // such a base backup has the right keys, but its SQL databases may be from a later moment of that revision
        chains.bases().stream()
                .filter(base -> base.revision() == point.revision())
                .forEach(bases::add);
        return bases;
    }

    private ChangeReplay load(ChainLink base, Path work) throws IOException {
        listener.step("loading the base backup of " + RecoveryTime.format(base.millis()), 0, 0);
        ChangeReplay replay;
        try (InputStream in = open(base)) {
            replay = ChangeReplay.from(in, base.millis(), work);
        }
        if (replay.appliedIndex() != base.lastIndex() || replay.revision() != base.revision()) {
            replay.close();
            throw new DamagedBackupException("its content does not match its name");
        }
        return replay;
    }

    private InputStream open(ChainLink link) throws IOException {
        try {
            return envelope.unwrap(target.open(link.name()), ChainLink.context(link.firstIndex()));
        } catch (WrongPassphraseException | PassphraseRequiredException | NotEncryptedException e) {
            throw new DamagedBackupException("it is not encrypted like the rest of the backup");
        }
    }

    private Result replay(ChangeReplay replay, RecoveryPoint point, Path file, Path work) throws IOException {
        List<ChainLink> unusable = new ArrayList<>();
        String problem = null;
        int applied = 0;
        boolean reached = replay.revision() >= point.revision();
        List<ChainLink> segments = chains.segmentsAfter(replay.appliedIndex());
        while (!reached && !segments.isEmpty()) {
            ChainLink segment = segments.get(0);
            try (SegmentDownloads downloads = new SegmentDownloads(this::open, segments, work)) {
                long total = applied
                        + segments.stream()
                                .filter(each -> isNeeded(each, point))
                                .count()
                        + 1;
                for (int i = 0; i < segments.size() && !reached; i++) {
                    segment = segments.get(i);
                    listener.step(
                            "replaying the changes up to " + RecoveryTime.format(segment.millis()), applied, total);
                    try (InputStream in = downloads.next()) {
                        reached = replay.apply(in, point);
                    }
                    applied++;
                    problem = null;
                }
            } catch (DamagedBackupException | NoSuchFileException e) {
                problem = describe("segment", segment, e);
            }
            unusable.add(segment); // another segment may have the same entries
            segments = chains.without(unusable).segmentsAfter(replay.appliedIndex());
        }
        if (!reached) {
            requireEndIsEnough(replay, point, problem);
        } else if (replay.revision() > point.revision()) {
            throw outside(
                    "The cluster never had revision " + point.revision()
                            + ": a restore skipped from a lower revision to " + replay.revision() + ".",
                    "");
        }
        String divergence = replay.divergence();
        if (divergence != null) {
            listener.warning("The replay was verified only in part: " + divergence
                    + ". That node may have diverged; check the restored data.");
        }
        listener.step("writing the backup", 0, 0);
        long millis = replay.millis();
        boolean isEnd = !reached && replay.appliedIndex() >= lastIndex;
        return new Result(replay.finish(file), millis, applied, isEnd);
    }

    private static boolean isNeeded(ChainLink segment, RecoveryPoint point) {
        return segment.millis() <= point.millis() && segment.revision() < point.revision();
    }

    /** Checks that the wanted point is no later than the end of a chain, or that the backup has nothing after that end. */
    private void requireEndIsEnough(ChangeReplay replay, RecoveryPoint point, @Nullable String problem) {
        String last = RecoveryTime.format(replay.millis());
        if (replay.appliedIndex() < lastIndex && point.millis() > replay.millis()) {
            Optional<ChainLink> resumes = chains.bases().stream()
                    .filter(base -> base.lastIndex() > replay.appliedIndex()
                            && (base.millis() > point.millis() || base.revision() > point.revision()))
                    .findFirst();
            throw corrupt(
                    (problem != null
                                    ? problem
                                    : "The segment "
                                            + target.location(ChainLink.segmentPrefix(replay.appliedIndex() + 1) + "*")
                                            + " is missing.")
                            + " The last point that can be reached is revision " + replay.revision() + " at " + last
                            + ".",
                    "To restore that point, use --to-time \"" + last + "\"."
                            + resumes.map(base ->
                                            " The backup resumes at \"" + RecoveryTime.format(base.millis()) + "\".")
                                    .orElse(""));
        }
        if (point.isRevision()) {
            throw outside(
                    "The continuous backup ends at revision " + replay.revision() + ", at " + last
                            + ", before revision " + point.revision() + ".",
                    "To restore its latest state, omit --to-revision.");
        }
    }

    private AgentException beforeStart(RecoveryPoint point) {
        if (chains.bases().isEmpty()) {
            return outside(
                    "The continuous backup in " + target.location("")
                            + " has no base backup, so it cannot be restored.",
                    "If the cluster is running, see why the first upload has not finished: node-agent status");
        }
        ChainLink first = chains.bases().get(0);
        return outside(
                "The continuous backup starts with revision " + first.revision() + " at "
                        + RecoveryTime.format(first.millis()) + ", after "
                        + (point.isRevision() ? "revision " + point.revision() : RecoveryTime.format(point.millis()))
                        + ".",
                "For an earlier state, use a scheduled backup. To keep more history, raise backup.continuous.retention.");
    }

    private String describe(String kind, ChainLink link, IOException e) {
        return "The " + kind + " " + target.location(link.name())
                + (e instanceof NoSuchFileException ? " is missing." : " is corrupt: " + e.getMessage() + ".");
    }

    private static AgentException corrupt(String message, String hint) {
        return new AgentException(ExitCode.CORRUPTION, "DAMAGED_BACKUP", message, hint);
    }

    private static AgentException outside(String message, String hint) {
        return new AgentException(ExitCode.USAGE, "NOT_IN_BACKUP", message, hint);
    }
}
