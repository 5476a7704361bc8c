package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** A backup that a simulated cluster restores, with the keys and the lease that the backup holds. Immutable. */
record SimulatedBackup(Bytes content, List<KeyValue> keys) {
    static final long LEASE = 900;
    static final long LEASE_SECONDS = 20;

    /**
     * Creates the backup.
     *
     * @param viaEtcd whether to convert it to an etcd snapshot and back, like data that comes from etcd
     */
    static SimulatedBackup create(Path folder, boolean viaEtcd) throws IOException {
        Path file = folder.resolve("backup.db");
        List<KeyValue> keys;
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("source")))) {
            for (String key : List.of("k0", "k2", "k0", "k4")) {
                store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8("restored"))).join();
            }
            store.grantLease(LEASE, LEASE_SECONDS).join();
            store.put(Op.Put.of(Bytes.utf8("k5"), Bytes.utf8("restored"), LEASE))
                    .join();
            keys = store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)
                    .join()
                    .kvs();
            store.backup(file);
        }
        if (viaEtcd) {
            EtcdSnapshot.write(file, folder.resolve("etcd.db"));
            file = folder.resolve("converted.db");
            var unused = EtcdSnapshot.toBackup(folder.resolve("etcd.db"), file);
        }
        return new SimulatedBackup(
                Bytes.wrap(Arrays.copyOf(
                        Files.readAllBytes(file), (int) BackupFiles.facts(file).bytes())),
                keys);
    }
}
