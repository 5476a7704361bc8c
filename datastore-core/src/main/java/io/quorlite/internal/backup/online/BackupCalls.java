package io.quorlite.internal.backup.online;

import io.quorlite.backup.Backup;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.internal.backup.checksum.EtcdHash;
import io.quorlite.internal.etcdformat.EtcdWriter;
import io.quorlite.internal.etcdformat.bolt.BoltWriter;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.read.ReadPath;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.file.StoreFileReader;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.disk.DiskSpace;
import io.quorlite.internal.storage.sqlite.DatabaseSize;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Creates online backups of this member, one at a time. It takes the same kind of snapshot that followers receive, then
 * hashes it and writes the backup file, throttled so that the live store is not slowed down. A snapshot in etcd's
 * format is read from the live database instead. Methods block. Thread-safe.
 */
public final class BackupCalls {
    private static final Logger log = Loggers.getLogger(BackupCalls.class);

    private final DataDirectory directory;
    private final StoreState state;
    private final StoreSnapshots snapshots;
    private final DiskSpace disk;
    private final ReadPath reads;
    private final LineageRecorder lineage;
    private final InstantSource clock;
    private final ReentrantLock inProgress = new ReentrantLock();
    private final BackupDownloads downloads;

    BackupCalls(
            DataDirectory directory,
            StoreState state,
            StoreSnapshots snapshots,
            DiskSpace disk,
            ReadPath reads,
            ClusterRecords records,
            InstantSource clock,
            LongSupplier nanoClock) {
        this.directory = directory;
        this.state = state;
        this.snapshots = snapshots;
        this.disk = disk;
        this.reads = reads;
        this.lineage = new LineageRecorder(records);
        this.clock = clock;
        this.downloads = new BackupDownloads(directory.staging(), nanoClock);
    }

    /** Reclaims the disk space of backup downloads whose client has stopped reading. Call it periodically. */
    public void closeStalledDownloads() {
        downloads.closeOverdue();
    }

    /**
     * Creates a temporary backup as {@link #write(Path, Set, ReadLevel)} does and opens it for download. Closing the
     * channel frees its disk space.
     */
    public FileChannel open(Set<String> without, ReadLevel level) throws IOException {
        return downloads.open(file -> write(file, without, level));
    }

    /** Creates a temporary backup in etcd's snapshot format and opens it for download. */
    public FileChannel openForEtcd(ReadLevel level) throws IOException {
        return downloads.open(file -> write(file, level, (unusedCopy, unusedCurrent) -> {
            BackupFiles.createPrivate(file);
            state.requireService();
            if (snapshots.databaseBytes() > 0) {
                log.warn("a snapshot in etcd's format omits the SQL databases; to back them up, run "
                        + Step.of("backup create"));
            }
            state.save();
            // On a disk that is already nearly full, requireSpace has admitted this snapshot of a small store.
            BooleanSupplier diskIsFull = disk.status().isFull()
                    ? () -> disk.status().freeBytes() == 0
                    : () -> disk.status().isFull();
            try {
                var unused = state.use(store -> convert(state, store, file, diskIsFull));
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            // No sync: the file does not outlive the download, and a large sync would delay the Raft log's.
            EtcdHash.append(file, throttle());
            return file;
        }));
    }

    /** Writes the live data as etcd's database. Runs unthrottled like a copy, because the WAL grows meanwhile. */
    static Path convert(StoreState state, Store store, Path file, BooleanSupplier diskIsFull) {
        try (StoreFileReader data = store.openFileReader();
                BoltWriter database = BoltWriter.open(file)) {
            EtcdWriter.write(data, database, () -> {
                if (state.isSwapPending()) {
                    throw new DatastoreException(
                            Kind.OVERLOADED,
                            "the snapshot was aborted because this member is stopping or replacing its database; retry");
                }
                if (diskIsFull.getAsBoolean()) {
                    throw new DatastoreException(
                            Kind.OVERLOADED,
                            "the snapshot was aborted because this member's disk is nearly full; free some space,"
                                    + " or use another member");
                }
            });
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Writes a backup to {@code file}.
     *
     * @param without the names of the SQL databases to exclude
     */
    public Backup write(Path file, Set<String> without, ReadLevel level) throws IOException {
        return write(file, level, (copy, current) -> {
            Instant copied = now(); // copying and hashing can take minutes, while clients write
            BackupLineage before = lineage.current();
            StorePosition position = snapshots.copyTo(copy, without).position();
            String recorded = current ? lineage.record(before) : "";
            Throttle throttle = throttle();
            return BackupFiles.write(
                    copy,
                    file,
                    describe(position, StoreFile.hash(copy, throttle).hash(), copied, recorded),
                    throttle);
        });
    }

    /** Writes a backup in one file format. May copy the member's data to the temporary path {@code copy} first. */
    @FunctionalInterface
    private interface Format<T> {
        /** @param current whether a quorum has confirmed that this member has all acknowledged writes */
        T write(Path copy, boolean current) throws IOException;
    }

    private <T> T write(Path file, ReadLevel level, Format<T> format) throws IOException {
        if (!inProgress.tryLock()) {
            throw new DatastoreException(Kind.OVERLOADED, "another backup is in progress; retry after it has finished");
        }
        Path copy = directory.staging().resolve("backup-copy");
        try {
            BackupFiles.requireNew(file);
            requireData();
            requireSpace(file);
            boolean current = catchUp(level);
            Files.deleteIfExists(copy);
            return format.write(copy, current);
        } finally {
            try {
                Files.deleteIfExists(copy);
            } finally {
                inProgress.unlock();
            }
        }
    }

    /** Rejects the backup on a joining member, whose store is empty until it has received the cluster's data. */
    private void requireData() {
        if (directory.identity().initialMembers().isEmpty() && state.position().appliedIndex() == 0) {
            throw new DatastoreException(
                    Kind.OVERLOADED,
                    "cannot create a backup: this member is joining and has not received the cluster's data yet");
        }
    }

    /**
     * Waits until all writes acknowledged so far are applied, and returns whether a quorum has responded. Only a
     * serializable backup proceeds without a quorum, as on the last surviving member.
     */
    private boolean catchUp(ReadLevel level) {
        try {
            var unused = reads.check().join();
            return true;
        } catch (CompletionException e) {
            if (level == ReadLevel.LINEARIZABLE) {
                DatastoreException cause = ExceptionMapper.of(e);
                throw new DatastoreException(
                        cause.kind(),
                        "cannot create a backup, because this member may lack acknowledged writes: "
                                + cause.getMessage() + ". Use a member that has a quorum");
            }
            log.warn(
                    "the backup may lack the newest writes because the linearizable read failed: {}",
                    ExceptionMapper.of(e).getMessage());
            return false;
        }
    }

    /**
     * Rejects the backup if it would leave too little disk space for clients' writes. A read of the live database needs
     * no copy, but the WAL grows into that space meanwhile.
     */
    public void requireSpace(Path file) throws IOException {
        DatabaseSize size = state.size();
        Path target = Objects.requireNonNull(file.toAbsolutePath().getParent());
        boolean sameFileSystem = Files.getFileStore(target).equals(Files.getFileStore(directory.staging()));
        long databases = snapshots.databaseBytes();
        long bytes = size.totalBytes() + databases + (sameFileSystem ? size.inUseBytes() + databases : 0);
        if (!disk.hasTemporarySpace(bytes)) {
            throw new InsufficientSpaceException("not enough disk space for a backup: it temporarily needs " + bytes
                    + " bytes and " + disk.status().freeBytes() + " are free, which would leave too little for writes");
        }
    }

    /** Returns a throttle for background work that competes with this member's writes. */
    Throttle throttle() {
        return Throttle.whileWriting(() -> state.position().appliedIndex());
    }

    /**
     * Returns the metadata for a backup of this member.
     *
     * @param position the cluster id, revision and compact revision of the copied data
     * @param hash the hash of the copied data
     */
    Backup describe(StorePosition position, int hash) {
        return describe(position, hash, now(), "");
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.millis());
    }

    private Backup describe(StorePosition position, int hash, Instant created, String lineage) {
        MemberIdentity identity = directory.identity();
        String version = BackupCalls.class.getPackage().getImplementationVersion();
        return new Backup(
                position.clusterId(),
                identity.clusterToken(),
                identity.name(),
                position.revision(),
                position.compactRevision(),
                hash,
                version == null ? "development" : version,
                created,
                List.of(),
                List.of(),
                lineage);
    }
}
