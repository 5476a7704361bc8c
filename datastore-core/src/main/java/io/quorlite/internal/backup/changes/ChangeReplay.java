package io.quorlite.internal.backup.changes;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.changes.ChangeFormat.Origin;
import io.quorlite.internal.backup.changes.ChangeFormat.TimedEntry;
import io.quorlite.internal.command.MalformedCommandException;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.bundle.CorruptBundleException;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.system.SystemRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a cluster's data from a base backup and the segments after it, with the state machines that the members ran.
 * Needs the heap for the key index. Not thread-safe.
 */
public final class ChangeReplay implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path database;
    private final OfflineReplica replica;
    private final Throttle throttle;
    private final boolean pastMismatch;
    private Origin origin;
    private long millis;
    private @Nullable String mismatch;
    private @Nullable Omitted omitted;

    private boolean segmentVerified = true; // whether a state hash in the latest segment matched the replay
    private boolean changedSinceGood;
    private long goodIndex;
    private long goodRevision;
    private long goodMillis;

    /**
     * The first change that a point-in-time replay has omitted.
     *
     * @param earliestMillis the earliest time at which the change may have been committed, with {@code millis} as the
     *     latest; {@code Long.MAX_VALUE} if {@code millis} is precise
     * @param byUploader whether the times are those at which the uploader applied the change, which may be late
     */
    public record Omitted(long earliestMillis, long millis, boolean byUploader) {}

    private ChangeReplay(Path database, Origin origin, boolean pastMismatch, Throttle throttle) throws IOException {
        this.database = database;
        this.origin = origin;
        this.pastMismatch = pastMismatch;
        this.throttle = throttle;
        this.replica = new OfflineReplica(database, origin.clusterId());
    }

    /**
     * Loads a base backup, and reads {@code base} to its end.
     *
     * @param directory an empty, private directory, which the caller deletes after {@link #close}
     * @param millis the time of the base backup
     * @param pastMismatch whether to continue after a state hash has differed
     * @throws DamagedBackupException if the base backup is corrupt
     */
    public static ChangeReplay from(
            InputStream base, long millis, Path directory, boolean pastMismatch, Throttle throttle) throws IOException {
        DataInputStream in = buffered(base);
        return guarded(() -> {
            Origin origin = ChangeFormat.readHeader(in, ChangeFormat.BASE);
            Path snapshot = directory.resolve("snapshot");
            receive(in, snapshot, directory, throttle);
            ChangeReplay replay = new ChangeReplay(directory.resolve("replay.db"), origin, pastMismatch, throttle);
            boolean loaded = false;
            try {
                replay.replica.install(snapshot, throttle);
                var unused = replay.applyEntries(in, RecoveryPoint.LATEST);
                replay.millis = millis;
                replay.noteGood();
                if (in.read() >= 0) {
                    throw new DamagedBackupException("it continues after its end");
                }
                loaded = true;
                return replay;
            } catch (HashMismatchException e) {
                throw new DamagedBackupException(String.valueOf(e.getMessage()));
            } finally {
                if (!loaded) {
                    replay.close();
                }
            }
        });
    }

    private static void receive(DataInputStream in, Path snapshot, Path directory, Throttle throttle)
            throws IOException {
        long bytes = in.readLong();
        // twice the snapshot's size: for the databases, and for the backup that is made from them
        DatabaseCopies.requireSpace(2 * bytes, directory);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            for (long left = bytes; left > 0; left -= buffer.length) {
                int length = (int) Math.min(left, buffer.length);
                in.readFully(buffer, 0, length);
                out.write(buffer, 0, length);
                throttle.step();
            }
        }
    }

    /**
     * Applies the new entries of a segment, up to {@code point}. Returns whether {@code point} was reached. After that,
     * the caller may only apply a segment that holds the same log entries with different timestamps.
     *
     * @param segment a stream whose integrity the caller has already verified, because this method may stop before its
     *     end
     * @throws DamagedBackupException if the segment does not continue the entries applied so far
     * @throws HashMismatchException if the state differs from one that the segment has recorded
     */
    public boolean apply(InputStream segment, RecoveryPoint point) throws IOException {
        DataInputStream in = buffered(segment);
        return guarded(() -> {
            Origin writer = ChangeFormat.readHeader(in, ChangeFormat.SEGMENT);
            if (!writer.isSameLog(origin)) {
                throw new DamagedBackupException("it belongs to another cluster than the base backup");
            }
            origin = writer;
            segmentVerified = false;
            return applyEntries(in, point);
        });
    }

    private boolean applyEntries(DataInputStream in, RecoveryPoint point) throws IOException {
        omitted = null;
        ChangeFormat.Reader reader = new ChangeFormat.Reader(in);
        for (TimedEntry next = reader.next(); next != null; next = reader.next()) {
            long index = next.entry().index();
            if (index > appliedIndex() + 1) {
                throw new DamagedBackupException(
                        "it has log entry " + index + " directly after entry " + appliedIndex());
            }
            // skip applied entries: segments overlap with the base backup, and with each other after another member has
            // taken over the uploads
            if (index > appliedIndex()) {
                if (!verify(next.predecessorHash(), point) || !applyNew(next, point)) {
                    return true;
                }
            }
            if (index == appliedIndex() && !verify(next.stateHash(), point)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an entry changes data, or changes policy or settings at a precisely known time. */
    private static boolean isTimedChange(TimedEntry next) {
        return next.earliestMillis() == ChangeFormat.EXACT
                ? ClientChanges.needBackup(ClientChanges.proposalsOf(next.entry()))
                : ClientChanges.areIn(next.entry());
    }

    /** Applies the next entry unless it is after {@code point}. Returns whether the replay continues. */
    private boolean applyNew(TimedEntry next, RecoveryPoint point) throws IOException {
        if (point.excludes(next.entry().index(), next.millis()) && isTimedChange(next)) {
            long earliest = next.earliestMillis();
            omitted = earliest >= 0
                    ? new Omitted(Math.max(earliest, millis), next.millis(), false)
                    : new Omitted(Long.MAX_VALUE, next.millis(), earliest == ChangeFormat.BY_UPLOADER);
            return false;
        }
        if (replica.apply(next.entry(), point.revision())) {
            millis = next.millis();
            changedSinceGood = true;
        }
        throttle.step();
        if (revision() < point.revision()) {
            return true;
        }
        // a mismatch is no error here: the replay skips the entry's commands after the target revision, which changes
        // the hash
        segmentVerified |= Objects.equals(next.stateHash(), replica.position().stateHash());
        return false;
    }

    /**
     * Compares the replayed state with a recorded hash, and returns whether the replay continues. Returns false instead
     * of throwing if the hash differs but the last verified state already reaches {@code point}.
     */
    private boolean verify(@Nullable Long expected, RecoveryPoint point) throws HashMismatchException {
        if (expected == null || mismatch != null) {
            return true;
        }
        if (expected == replica.position().stateHash()) {
            noteGood();
            return true;
        }
        if (!changedSinceGood && covers(point)) {
            return false;
        }
        String problem = "after log entry " + appliedIndex() + ", the replayed data differs from the data that "
                + origin.member() + " had";
        if (!pastMismatch) {
            throw new HashMismatchException(problem, goodIndex, goodRevision, goodMillis);
        }
        mismatch = problem;
        return true;
    }

    private void noteGood() {
        segmentVerified = true;
        changedSinceGood = false;
        goodIndex = appliedIndex();
        goodRevision = revision();
        goodMillis = millis;
    }

    /**
     * Returns whether the replay has reached {@code point}: either it has applied the point's last log index, or it has
     * applied the point's first log index and its last change is at or after the point's time.
     */
    public boolean covers(RecoveryPoint point) {
        return appliedIndex() >= point.lastIndex()
                || (appliedIndex() >= point.firstIndex() && point.millis() <= millis);
    }

    /**
     * Returns whether the replayed entries up to {@code point} are known to come from the same Raft log. If not, the
     * replay stopped inside a segment before it reached any of that segment's state hashes, and only a second replay to
     * the segment's end can verify them.
     */
    public boolean isVerified(RecoveryPoint point) {
        return segmentVerified || mismatch != null || (!changedSinceGood && covers(point));
    }

    /**
     * Returns the first change that the replay of the latest segment omitted for being after the recovery point.
     * Returns null if that replay stopped for another reason.
     */
    public @Nullable Omitted omitted() {
        return omitted;
    }

    /** Returns the ID of the Raft log from which the replayed base backup and segments come. */
    public String history() {
        return origin.history();
    }

    /** Returns the system records of the replayed state whose names start with {@code prefix}. */
    public List<SystemRecord> records(String prefix) {
        return replica.records(prefix);
    }

    public long appliedIndex() {
        return replica.position().appliedIndex();
    }

    public long revision() {
        return replica.position().revision();
    }

    /** Returns the time of the last applied change. */
    public long millis() {
        return millis;
    }

    /**
     * Describes the first difference between the replayed state and a state hash in the streams, or returns null if
     * there was none.
     */
    public @Nullable String mismatch() {
        return mismatch;
    }

    /**
     * Ends the replay, and writes its state as a backup file whose creation time is that of the last applied change.
     */
    public Backup finish(Path file) throws IOException {
        StorePosition position = replica.position();
        return guarded(() -> {
            replica.requireComplete();
            replica.close();
            Backup backup = new Backup(
                    origin.clusterId(),
                    origin.clusterName(),
                    origin.member(),
                    position.revision(),
                    position.compactRevision(),
                    StoreFile.hash(database, throttle).hash(),
                    origin.version(),
                    Instant.ofEpochMilli(millis));
            return BackupFiles.write(database, DatabaseFiles.sqlDirectory(database), file, backup, throttle);
        });
    }

    private static DataInputStream buffered(InputStream in) {
        return new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
    }

    /**
     * Runs a step on a stack that is large enough for SQLite, and reports every kind of corrupt input as a
     * {@code DamagedBackupException}.
     */
    private static <T> T guarded(LargeStack.Task<T, IOException> step) throws IOException {
        try {
            return LargeStack.call(step);
        } catch (EOFException e) {
            throw ChangeFormat.truncated();
        } catch (CorruptDatabaseException | CorruptBundleException | MalformedCommandException e) {
            throw new DamagedBackupException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        replica.close();
    }
}
