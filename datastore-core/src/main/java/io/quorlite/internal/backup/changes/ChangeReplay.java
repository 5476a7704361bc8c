package io.quorlite.internal.backup.changes;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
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
import io.quorlite.jdbc.session.internal.LargeStack;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a cluster's data from a base backup and the segments after it, with the state machines that the members ran. Needs the heap for the
 * key index. Not thread-safe.
 */
public final class ChangeReplay implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path database;
    private final OfflineReplica replica;
    private Origin origin;
    private long millis;
    private @Nullable String divergence;

    private ChangeReplay(Path database, Origin origin, long millis) throws IOException {
        this.database = database;
        this.origin = origin;
        this.millis = millis;
        this.replica = new OfflineReplica(database, origin.clusterId());
    }

    /**
     * Loads a base backup, and reads {@code base} to its end.
     *
     * @param directory an empty, private directory, which the caller deletes after {@link #close}
     * @param millis the time of the base backup
     * @throws DamagedBackupException if the base backup is corrupt
     */
    public static ChangeReplay from(InputStream base, long millis, Path directory) throws IOException {
        DataInputStream in = buffered(base);
        return guarded(() -> {
            Origin origin = ChangeFormat.readHeader(in, ChangeFormat.BASE);
            Path snapshot = directory.resolve("snapshot");
            receive(in, snapshot, directory);
            ChangeReplay replay = new ChangeReplay(directory.resolve("replay.db"), origin, millis);
            boolean loaded = false;
            try {
                replay.replica.install(snapshot);
                var unused = replay.applyEntries(in, RecoveryPoint.LATEST);
                replay.millis = millis;
                if (in.read() >= 0) {
                    throw new DamagedBackupException("it continues after its end");
                }
                loaded = true;
                return replay;
            } finally {
                if (!loaded) {
                    replay.close();
                }
            }
        });
    }

    private static void receive(DataInputStream in, Path snapshot, Path directory) throws IOException {
        long bytes = in.readLong();
        // the databases, and the backup that is made from them
        DatabaseCopies.requireSpace(2 * bytes, directory);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            for (long left = bytes; left > 0; left -= buffer.length) {
                int length = (int) Math.min(left, buffer.length);
                in.readFully(buffer, 0, length);
                out.write(buffer, 0, length);
            }
        }
    }

    /**
     * Applies the new entries of a segment, up to {@code point}. Returns whether {@code point} was reached, after which no further segment may
     * be applied.
     *
     * @param segment a stream whose integrity the caller has already verified, because this method may stop before its end
     * @throws DamagedBackupException if the segment does not continue the entries applied so far
     */
    public boolean apply(InputStream segment, RecoveryPoint point) throws IOException {
        DataInputStream in = buffered(segment);
        return guarded(() -> {
            Origin writer = ChangeFormat.readHeader(in, ChangeFormat.SEGMENT);
            if (writer.clusterId() != origin.clusterId() || !writer.history().equals(origin.history())) {
                throw new DamagedBackupException("it belongs to another cluster than the base backup");
            }
            origin = writer;
            return applyEntries(in, point);
        });
    }

    private boolean applyEntries(DataInputStream in, RecoveryPoint point) throws IOException {
        for (TimedEntry next = ChangeFormat.readEntry(in); next != null; next = ChangeFormat.readEntry(in)) {
            long index = next.entry().index();
            if (index <= appliedIndex()) {
                continue; // segments overlap with the base backup, and with each other after a takeover
            }
            if (index != appliedIndex() + 1) {
                throw new DamagedBackupException(
                        "it has log entry " + index + " directly after entry " + appliedIndex());
            }
            if (next.millis() > point.millis()) {
                return true;
            }
            replica.apply(next.entry(), point.revision());
            millis = next.millis();
            if (revision() >= point.revision()) {
                return true;
            }
            Long expected = next.stateHash();
            if (expected != null && expected != replica.position().stateHash() && divergence == null) {
                divergence = "after log entry " + index + ", the replayed data differs from the data that "
                        + origin.member() + " had";
            }
        }
        return false;
    }

    public long appliedIndex() {
        return replica.position().appliedIndex();
    }

    public long revision() {
        return replica.position().revision();
    }

    /** Returns the time of the last applied entry. */
    public long millis() {
        return millis;
    }

    /** Describes the first difference between the replayed state and a state hash in the streams, or returns null if there was none. */
    public @Nullable String divergence() {
        return divergence;
    }

    /** Ends the replay, and writes its state as a backup file whose creation time is that of the last applied entry. */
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
                    StoreFile.hash(database, Throttle.none()).hash(),
                    origin.version(),
                    Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS));
            return BackupFiles.write(database, DatabaseFiles.sqlDirectory(database), file, backup, Throttle.none());
        });
    }

    private static DataInputStream buffered(InputStream in) {
        return new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
    }

    /** Runs a step on a stack that is large enough for SQLite, and reports every kind of corrupt input in one way. */
    private static <T> T guarded(LargeStack.Task<T, IOException> step) throws IOException {
        try {
            return LargeStack.call(step);
        } catch (EOFException e) {
            throw new DamagedBackupException("it is truncated");
        } catch (CorruptDatabaseException | CorruptBundleException | MalformedCommandException e) {
            throw new DamagedBackupException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        replica.close();
    }
}
