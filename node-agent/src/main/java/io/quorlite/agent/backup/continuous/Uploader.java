package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.backup.continuous.UploadState.Progress;
import io.quorlite.agent.backup.format.Envelope;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.Datastore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.changes.ChangeFeed.Written;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a continuous backup to its target. Each operation blocks, and returns its effect on the {@link UploadState}. Two members may upload at
 * the same time without harm, because both write the same committed entries. Thread-safe.
 */
final class Uploader {
    private static final Logger log = LoggerFactory.getLogger(Uploader.class);

    /** The age after which an unfinished upload counts as abandoned. */
    private static final Duration UPLOAD_AGE_MAX = Duration.ofDays(1);

    private static final String USE_ANOTHER =
            ". Set backup.continuous.target to an empty directory or prefix on each node";

    private final ContinuousSettings settings;
    private final BackupTarget target;
    private final ChangeFeed feed;
    private final Datastore store;
    private final String clusterId;
    private final Callable<byte[]> clusterCa;
    private final Path staging;
    private final InstantSource clock;
    private @Nullable Envelope envelope; // guarded by this
    private volatile @Nullable TargetMarker verified;
    private volatile boolean prepared;
    private volatile byte @Nullable [] storedCa;

    Uploader(
            ContinuousSettings settings,
            BackupTarget target,
            ChangeFeed feed,
            Datastore store,
            Callable<byte[]> clusterCa,
            Path staging,
            InstantSource clock) {
        this.settings = settings;
        this.target = target;
        this.feed = feed;
        this.store = store;
        this.clusterId = UploadLoop.hex(store.status().clusterId());
        this.clusterCa = clusterCa;
        this.staging = staging;
        this.clock = clock;
    }

    /**
     * Checks that the target belongs to this cluster, and uploads the entries that it lacks.
     *
     * @param wanted whether to upload a segment; if false, only the target is checked
     */
    UnaryOperator<UploadState> uploadSegment(UploadState state, boolean wanted) throws IOException {
        TargetMarker marker = requireOwnTarget(state.history());
        if (!marker.equals(verified)) {
            if (isAheadOfCluster()) {
                // a new history ID makes the refusal permanent, even after the log has grown past the target's entries
                return changed -> UploadState.fresh().withUploader(changed.uploader());
            }
            storedCa = null;
            verified = marker;
        }
        Progress progress = state.progress();
        boolean sameTarget = progress != null && progress.targetId().equals(marker.id());
        if (progress == null || !sameTarget || !feed.canContinueAfter(progress.uploadedIndex())) {
            if (sameTarget) {
                log.warn(
                        "the continuous backup has a gap, because the Raft log no longer has the changes that could not be uploaded;"
                                + " it continues with a new base backup");
            }
            Progress restarted = Progress.startingAfter(marker.id(), feed.appliedIndex(), progress);
            return changed -> changed.withProgress(restarted);
        }
        if (!wanted) {
            return UnaryOperator.identity();
        }
        long firstIndex = progress.uploadedIndex() + 1;
        Stored segment = store(firstIndex, out -> feed.writeSegment(state.history(), firstIndex - 1, out));
        if (segment == null) {
            return UnaryOperator.identity();
        }
        try (StagedFile file = stage()) {
            Files.writeString(file.path, segment.link.name() + "\n");
            target.put(TargetMarker.HEAD, file.path);
        }
        return onTarget(marker, changed -> changed.withSegment(segment.link, segment.bytes));
    }

    /**
     * Checks that this member could take over, without writing to the target. Doing so loads the target's client and derives the encryption
     * key, which on a busy machine would otherwise delay the first upload after a takeover by many seconds.
     */
    UnaryOperator<UploadState> prepare(String history) throws IOException {
        TargetMarker marker = readMarker();
        if (marker != null) {
            requireOwn(marker, history);
            envelope().wrap(OutputStream.nullOutputStream(), TargetMarker.NAME).close();
            prepared = true;
        }
        return UnaryOperator.identity();
    }

    /** Returns whether {@link #prepare} has found this cluster's backup in the target. */
    boolean isPrepared() {
        return prepared;
    }

    private @Nullable TargetMarker readMarker() throws IOException {
        try {
            return TargetMarker.read(target);
        } catch (DamagedBackupException e) {
            throw new IOException(e.getMessage() + USE_ANOTHER, e);
        }
    }

    private TargetMarker requireOwnTarget(String history) throws IOException {
        TargetMarker marker = readMarker();
        if (marker == null) {
            if (Chains.in(target).lastIndex() > 0) {
                throw new IOException(target.location("") + " has the objects of a continuous backup, but its "
                        + TargetMarker.NAME + " is missing" + USE_ANOTHER);
            }
            TargetMarker created = TargetMarker.create(clusterId, history, envelope());
            var unused = target.putIfAbsent(TargetMarker.NAME, created.encode());
            marker = TargetMarker.read(target);
        }
        if (marker == null) {
            throw new IOException(target.location(TargetMarker.NAME) + " was written, but cannot be read back");
        }
        requireOwn(marker, history);
        return marker;
    }

    private void requireOwn(TargetMarker marker, String history) throws IOException {
        if (!marker.cluster().equals(clusterId)) {
            throw new IOException(target.location("") + " holds the continuous backup of another cluster, "
                    + marker.cluster() + USE_ANOTHER);
        }
        if (!marker.history().equals(history)) {
            throw new IOException(target.location("")
                    + " holds the continuous backup of this cluster from before it was recreated or its disks were rolled back"
                    + USE_ANOTHER);
        }
        if (!marker.equals(verified)) {
            requireSamePassphrase(marker);
        }
    }

    /** Rejects another passphrase than the target's, because no single passphrase could then restore a chain. */
    private void requireSamePassphrase(TargetMarker marker) throws IOException {
        String remedy =
                ". Correct backup.passphraseFile, or set backup.continuous.target to an empty directory or prefix";
        if (marker.encrypted() != envelope().encrypts()) {
            throw new IOException(target.location("") + (marker.encrypted() ? " is" : " is not")
                    + " encrypted, but this node has " + (marker.encrypted() ? "no" : "a") + " passphrase" + remedy);
        }
        try {
            marker.requireKey(envelope());
        } catch (WrongPassphraseException e) {
            forgetPassphrase();
            throw new IOException(
                    target.location("") + " is encrypted with another passphrase than this node's" + remedy, e);
        }
    }

    /** Returns whether the target has entries that the cluster has not committed, as after a rollback of all its disks. */
    private boolean isAheadOfCluster() throws IOException {
        ChainLink head = TargetMarker.readHead(target);
        if (head == null || head.lastIndex() <= feed.appliedIndex()) {
            return false;
        }
        var unused = store.checkLinearizable().join();
        return head.lastIndex() > feed.appliedIndex();
    }

    /** Uploads a base backup. Call it after {@link #uploadSegment} has succeeded. */
    UnaryOperator<UploadState> uploadBase(String history) throws IOException {
        TargetMarker marker = requireOwnTarget(history);
        Stored base = Objects.requireNonNull(store(0, out -> feed.writeBase(history, out)));
        log.info("base backup uploaded file={} revision={}", target.location(base.link.name()), base.link.revision());
        return onTarget(marker, progress -> progress.withBase(base.link, base.bytes));
    }

    /** Deletes the expired objects, and notes which times the remaining ones can restore. */
    UnaryOperator<UploadState> prune(String history, long uploadedIndex) throws IOException {
        TargetMarker marker = requireOwnTarget(history);
        Chains chains = Chains.in(target);
        Instant now = clock.instant();
        List<ChainLink> expired =
                chains.expiredAt(now.minus(settings.retention()).toEpochMilli());
        target.delete(expired.stream().map(ChainLink::name).toList());
        target.discardUnfinished(ChainLink.BASES, now.minus(UPLOAD_AGE_MAX));
        target.discardUnfinished(ChainLink.SEGMENTS, now.minus(UPLOAD_AGE_MAX));
        Chains kept = chains.without(expired);
        return onTarget(marker, progress -> progress.asListed(kept, uploadedIndex));
    }

    private static UnaryOperator<UploadState> onTarget(TargetMarker marker, UnaryOperator<Progress> change) {
        return state -> {
            Progress progress = state.progress();
            return progress != null && progress.targetId().equals(marker.id())
                    ? state.withProgress(change.apply(progress))
                    : state;
        };
    }

    /** Returns whether the backup should carry the CA, and the target may lack the current one. Does no I/O. */
    boolean isCaDue() {
        try {
            return settings.includeCa() && !Arrays.equals(storedCa, clusterCa.call());
        } catch (Exception e) {
            return true; // the upload reports the error
        }
    }

    /** Uploads the cluster's CA, unless the target has it. */
    UnaryOperator<UploadState> uploadCa(String history) throws Exception {
        if (!requireOwnTarget(history).encrypted()) {
            throw new IOException(
                    "backup.includeCa needs backup.passphraseFile, because the CA is only stored encrypted");
        }
        byte[] ca = clusterCa.call();
        if (!hasCa(ca)) {
            try (StagedFile file = stage()) {
                try (OutputStream out = envelope().wrap(Files.newOutputStream(file.path), TargetMarker.CA)) {
                    out.write(ca);
                }
                target.put(TargetMarker.CA, file.path);
            }
        }
        storedCa = ca;
        return UnaryOperator.identity();
    }

    private boolean hasCa(byte[] ca) throws IOException {
        try (InputStream in = envelope().unwrap(target.open(TargetMarker.CA), TargetMarker.CA)) {
            return Arrays.equals(ca, in.readAllBytes());
        } catch (NoSuchFileException | DamagedBackupException | WrongPassphraseException e) {
            return false;
        }
    }

    /** An uploaded object, and its size before compression. */
    private record Stored(ChainLink link, long bytes) {}

    private interface Content {
        @Nullable Written write(OutputStream out) throws IOException;
    }

    /** Writes an object to a local file first, so that a slow target holds neither a snapshot nor log entries. */
    private @Nullable Stored store(long firstIndex, Content content) throws IOException {
        try (StagedFile file = stage()) {
            Written written;
            try (OutputStream out = envelope().wrap(Files.newOutputStream(file.path), ChainLink.context(firstIndex))) {
                written = content.write(out);
            }
            if (written == null) {
                return null;
            }
            ChainLink link = new ChainLink(firstIndex, written.lastIndex(), written.millis(), written.revision());
            target.put(link.name(), file.path);
            return new Stored(link, written.bytes());
        }
    }

    /** A private temporary file, which is deleted on close. */
    private record StagedFile(Path path) implements Closeable {
        @Override
        public void close() throws IOException {
            Files.deleteIfExists(path);
        }
    }

    private StagedFile stage() throws IOException {
        Path path = staging.resolve("continuous-" + UUID.randomUUID());
        BackupFiles.createPrivate(path);
        return new StagedFile(path);
    }

    private synchronized Envelope envelope() throws IOException {
        if (envelope == null) {
            Path file = settings.passphraseFile();
            envelope = Envelope.of(file == null ? null : Passphrase.in(file));
        }
        return envelope;
    }

    /** Makes the next operation read the passphrase file again, which the operator may have corrected. */
    private synchronized void forgetPassphrase() {
        envelope = null;
    }
}
