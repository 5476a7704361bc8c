package io.quorlite.internal.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.internal.backup.checksum.ChecksumTrailer;
import io.quorlite.internal.backup.checksum.EtcdHash;
import io.quorlite.internal.etcdformat.EtcdReader;
import io.quorlite.internal.etcdformat.EtcdWriter;
import io.quorlite.internal.etcdformat.bolt.BoltFile;
import io.quorlite.internal.etcdformat.bolt.BoltWriter;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.file.StoreFileReader;
import io.quorlite.internal.kvstore.file.StoreFileWriter;
import io.quorlite.internal.kvstore.index.IndexSize;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.function.LongConsumer;

/**
 * Converts between backups and etcd snapshot files, which {@code etcdctl snapshot save} writes and {@code etcdutl
 * snapshot restore} reads. Converts keys, their history since the last compaction, leases, users and roles. The file
 * name has no significance. Stateless.
 */
public final class EtcdSnapshot {
    /**
     * The value that a backup converted from an etcd snapshot has as its cluster name, member name and version, because
     * the snapshot records none of them.
     */
    private static final String ORIGIN = "etcd";

    private EtcdSnapshot() {}

    /**
     * The result of verifying an etcd snapshot.
     *
     * @param revision the newest main revision in the snapshot
     * @param compactRevision the revision up to which the history was compacted; -1 if it never was
     * @param sha256 the SHA-256 of the file, excluding the hash that etcd appended to it
     */
    public record Verified(long revision, long compactRevision, long bytes, String sha256) {}

    /**
     * Returns whether the file starts like a bbolt database. Such a file may be an etcd snapshot, possibly a corrupt
     * one.
     */
    public static boolean isEtcdSnapshot(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return BoltFile.isBoltFile(in.readNBytes(BoltFile.HEAD_LENGTH));
        }
    }

    /**
     * Writes an etcd snapshot with owner-only permissions. The file gets its final name only after it is complete and
     * synced.
     *
     * @param data a backup or a member's database snapshot; not modified
     * @throws java.nio.file.FileAlreadyExistsException if {@code file} exists
     */
    public static void write(Path data, Path file) throws IOException {
        make(file, unfinished -> {
            try (StoreFileReader store = StoreFileReader.open(DataDirectory.checkedAbsolutePath(data));
                    BoltWriter database = BoltWriter.open(unfinished)) {
                EtcdWriter.write(store, database, () -> {});
            }
            EtcdHash.append(unfinished, Throttle.none());
            DatabaseCopies.sync(unfinished);
        });
    }

    /**
     * Reads the whole snapshot and verifies that its hash matches and its content can be restored.
     *
     * @throws DamagedBackupException if either check fails
     */
    public static Verified verify(Path snapshot) throws IOException {
        try (EtcdReader data = EtcdReader.open(snapshot)) {
            return new Verified(data.verify(), data.compactRevision(), Files.size(snapshot), data.sha256());
        }
    }

    /**
     * Reads an etcd snapshot's revision and size, and estimates the heap that its key index needs. Members check these
     * values before an online restore. The estimate counts a key twice if the key was deleted and created again.
     */
    static BackupFacts facts(Path snapshot) throws IOException {
        long[] indexBytes = {0};
        try (EtcdReader data = EtcdReader.open(snapshot)) {
            long revision = countIndexBytes(data, bytes -> indexBytes[0] += bytes);
            long created = Files.getLastModifiedTime(snapshot).toInstant().getEpochSecond();
            return new BackupFacts(0, revision, Files.size(snapshot), StoreFile.SCHEMA, indexBytes[0], created);
        }
    }

    /**
     * Passes to {@code bytes} the estimated heap bytes that each lease and each key version needs in the key index.
     * Returns the snapshot's newest revision.
     */
    public static long countIndexBytes(EtcdReader data, LongConsumer bytes) throws IOException {
        data.leases(lease -> bytes.accept(IndexSize.ofLeases(1, 0)));
        return data.history((at, kv) -> {
            boolean first = kv.version() == 1 || at.main() <= data.compactRevision();
            bytes.accept(
                    first
                            ? IndexSize.of(1, kv.key().length(), 1) + IndexSize.ofLeases(0, kv.lease() == 0 ? 0 : 1)
                            : IndexSize.of(0, 0, 1));
        });
    }

    /**
     * Converts an etcd snapshot to a backup. The backup gets its final name only after it is complete and synced.
     *
     * @param snapshot not modified
     * @throws DamagedBackupException if the file is corrupt or not an etcd snapshot
     * @throws java.nio.file.FileAlreadyExistsException if {@code backup} exists
     */
    public static Backup toBackup(Path snapshot, Path backup) throws IOException {
        Backup[] made = new Backup[1];
        make(backup, unfinished -> {
            try (EtcdReader data = EtcdReader.open(snapshot);
                    StoreFileWriter store = StoreFileWriter.open(unfinished)) {
                data.leases(store::lease);
                store.records(data.users());
                long revision = data.history(store::version);
                int hash = store.finish(revision, data.compactRevision());
                made[0] = new Backup(
                        0,
                        ORIGIN,
                        ORIGIN,
                        revision,
                        data.compactRevision(),
                        hash,
                        ORIGIN,
                        Files.getLastModifiedTime(snapshot).toInstant().truncatedTo(ChronoUnit.SECONDS));
                store.writeBackupMetadata(BackupMetadata.toRows(made[0]));
            }
            ChecksumTrailer.append(unfinished, Throttle.none());
        });
        return made[0];
    }

    @FunctionalInterface
    private interface Content {
        void write(Path unfinished) throws IOException;
    }

    private static void make(Path file, Content content) throws IOException {
        BackupFiles.requireNew(file);
        Path unfinished = BackupFiles.temporaryPath(DataDirectory.checkedAbsolutePath(file));
        try {
            BackupFiles.createPrivate(unfinished);
            content.write(unfinished);
            DurableFile.rename(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
