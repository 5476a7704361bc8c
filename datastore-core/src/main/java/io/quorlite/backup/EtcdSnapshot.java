package io.quorlite.backup;

import io.quorlite.bolt.BoltFile;
import io.quorlite.bolt.BoltWriter;
import io.quorlite.directory.DataDirectory;
import io.quorlite.files.DurableFile;
import io.quorlite.history.IndexSize;
import io.quorlite.history.StoreFile;
import io.quorlite.history.StoreFileReader;
import io.quorlite.history.StoreFileWriter;
import io.quorlite.sqlite.Pace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;

/**
 * A snapshot file of etcd, as {@code etcdctl snapshot save} writes it and {@code etcdutl snapshot restore} reads it, made
 * from a backup and made into one: keys, their history since the last compaction, leases. Its name means nothing.
 * Stateless.
 */
public final class EtcdSnapshot {
    /** In the place of what a snapshot does not say: which cluster it is from, and which member. */
    private static final String ORIGIN = "etcd";

    private EtcdSnapshot() {}

    /**
     * What a snapshot says of its content.
     *
     * @param revision the newest main revision in it
     * @param compactRevision the revision that its history was compacted to, -1 if never
     * @param sha256 over all but the file's end, which says the same
     */
    public record Verified(long revision, long compactRevision, long bytes, String sha256) {}

    /** Whether a file begins as a database of etcd, and so may be a snapshot, or have been one. */
    public static boolean isOne(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return BoltFile.isOne(in.readNBytes(BoltFile.HEAD_LENGTH));
        }
    }

    /**
     * Makes a snapshot, readable for its owner alone. It is there under its name when it is whole and on the disk.
     *
     * @param data a backup, or a member's copy; it stays as it is
     * @throws java.nio.file.FileAlreadyExistsException if there is something of that name
     */
    public static void write(Path data, Path file) throws IOException {
        write(data, file, Pace.full());
    }

    /** The same, at a pace. */
    public static void write(Path data, Path file, Pace pace) throws IOException {
        make(file, unfinished -> {
            try (StoreFileReader store = StoreFileReader.open(DataDirectory.located(data));
                    BoltWriter database = BoltWriter.open(unfinished)) {
                EtcdWriter.write(store, database, pace);
            }
            EtcdHash.put(unfinished, pace);
        });
    }

    /**
     * Reads all of it: the file is as it was made, and what is in it can be restored.
     *
     * @throws DamagedBackupException if not
     */
    public static Verified verify(Path snapshot) throws IOException {
        try (EtcdReader data = EtcdReader.open(snapshot)) {
            data.leases(lease -> {});
            long revision = data.history((at, kv) -> {});
            return new Verified(revision, data.compactRevision(), Files.size(snapshot), data.sha256());
        }
    }

    /** What members need to know of the backup that {@link #toBackup} would make. */
    public static BackupFacts facts(Verified verified) {
        return new BackupFacts(0, verified.revision(), verified.bytes(), StoreFile.SCHEMA);
    }

    /** Reads the facts of a snapshot. A key that was deleted and created again counts twice in the size of the key index. */
    static BackupFacts facts(Path snapshot) throws IOException {
        long[] indexBytes = {0};
        try (EtcdReader data = EtcdReader.open(snapshot)) {
            data.leases(lease -> indexBytes[0] += IndexSize.ofLeases(1, 0));
            long revision = data.history((at, kv) -> {
                boolean first = kv.version() == 1 || at.main() <= data.compactRevision();
                indexBytes[0] += first
                        ? IndexSize.of(1, kv.key().length(), 1) + IndexSize.ofLeases(0, kv.lease() == 0 ? 0 : 1)
                        : IndexSize.of(0, 0, 1);
            });
            long created = Files.getLastModifiedTime(snapshot).toInstant().getEpochSecond();
            return new BackupFacts(0, revision, Files.size(snapshot), StoreFile.SCHEMA, indexBytes[0], created);
        }
    }

    /**
     * Makes a backup of what is in a snapshot. It is there under its name when it is whole and on the disk.
     *
     * @param snapshot stays as it is
     * @throws DamagedBackupException if the snapshot is damaged, or none
     * @throws java.nio.file.FileAlreadyExistsException if there is something with the backup's name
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
                store.describe(made[0].describe());
            }
            Seal.put(unfinished, Pace.full());
        });
        return made[0];
    }

    @FunctionalInterface
    private interface Content {
        void write(Path unfinished) throws IOException;
    }

    private static void make(Path file, Content content) throws IOException {
        BackupFile.requireNew(file);
        Path unfinished = BackupFile.unfinished(DataDirectory.located(file));
        try {
            BackupFile.createPrivate(unfinished);
            content.write(unfinished);
            DurableFile.rename(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
