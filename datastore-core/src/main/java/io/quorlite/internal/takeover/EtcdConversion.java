package io.quorlite.internal.takeover;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.etcdformat.EtcdReader;
import io.quorlite.internal.kvstore.file.StoreFileWriter;
import io.quorlite.internal.membership.VersionRecords;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Converts etcd's database with its keys, history, leases, users and roles. Unlike a restore, it keeps the revision and
 * the compact revision, so clients continue where they were. The conversion is deterministic within one Quorlite
 * release. Stateless.
 */
public final class EtcdConversion {
    private EtcdConversion() {}

    /**
     * Creates and syncs {@code database}. Sets the cluster version to this release, because the new cluster could not
     * set that version itself while one of its learners is not running.
     *
     * @param source the file {@code member/snap/db} of a stopped etcd, or a copy; not modified
     */
    public static void convert(Path source, Path database, long appliedIndex, long appliedTerm) throws IOException {
        BackupFiles.createPrivate(database);
        try (EtcdReader data = EtcdReader.openDatabase(source);
                StoreFileWriter store = StoreFileWriter.open(database)) {
            data.leases(store::lease);
            store.records(data.users());
            store.records(List.of(VersionRecords.ofThisRelease()));
            long revision = data.history(store::version);
            store.finishAsDatabase(appliedIndex, appliedTerm, revision, data.compactRevision());
        }
        DatabaseCopies.sync(database);
    }
}
