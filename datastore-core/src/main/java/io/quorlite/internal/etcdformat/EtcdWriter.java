package io.quorlite.internal.etcdformat;

import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.etcdformat.bolt.BoltWriter;
import io.quorlite.internal.kvstore.file.StoreFileReader;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.Revision;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Writes a store's data as a database that etcd 3.5 and newer accept. The database lists no members; {@code etcdutl
 * snapshot restore} adds new ones. Stateless.
 */
public final class EtcdWriter {
    public static final String COMPACTION_BEGUN = "scheduledCompactRev";
    static final String COMPACTION_DONE = "finishedCompactRev";

    /**
     * The storage version in a written database: that of etcd 3.6, which introduced the field and changed nothing else
     * in these buckets. etcd 3.5 ignores the field, but etcd 3.6 would reject a higher version.
     */
    private static final String STORAGE_VERSION = "3.6.0";

    private EtcdWriter() {}

    /** Writes the database. {@code afterRow} may throw an exception to abort. */
    public static void write(StoreFileReader store, BoltWriter database, Runnable afterRow) throws IOException {
        database.begin("alarm"); // etcd fails if a bucket is missing
        EtcdUsers.write(AuthState.of(store.records()), database);
        database.begin("cluster");
        database.begin("key");
        history(store, database, afterRow);
        database.begin("lease");
        List<Lease> leases = new ArrayList<>(store.leases());
        leases.sort(Comparator.comparing(Lease::id, Long::compareUnsigned));
        for (Lease lease : leases) {
            database.put(number(lease.id()), EtcdRecords.lease(lease));
        }
        database.begin("members");
        database.begin("members_removed");
        database.begin("meta");
        meta(store.position(), database);
        database.finish();
    }

    /**
     * Writes all key versions to etcd's bucket {@code key}. If no key changed at the store's newest revision, as after
     * a restore, adds an empty placeholder record at that revision, because {@code etcdutl} bumps the revision starting
     * from the last record.
     */
    private static void history(StoreFileReader store, BoltWriter database, Runnable afterRow) throws IOException {
        long[] last = {1};
        store.history((revision, kv) -> {
            database.put(EtcdRecords.revision(revision, kv.isTombstone()), EtcdRecords.keyValue(kv));
            last[0] = revision.main();
            afterRow.run();
        });
        long newest = store.position().revision();
        if (last[0] < newest) {
            database.put(EtcdRecords.revision(new Revision(newest, 0), false), new byte[0]);
        }
    }

    /**
     * Writes etcd's bucket {@code meta}: the applied index, term, compact revision and storage version. A compaction is
     * always recorded as finished, because some etcd versions do not expect an unfinished compaction whose revision is
     * higher than that of the last key change. The next compaction removes any superseded key versions that remain.
     */
    private static void meta(StorePosition position, BoltWriter database) throws IOException {
        put(database, "consistent_index", number(Math.max(1, position.appliedIndex())));
        if (position.compactRevision() > 0) {
            byte[] compacted = EtcdRecords.revision(new Revision(position.compactRevision(), 0), false);
            put(database, COMPACTION_DONE, compacted);
            put(database, COMPACTION_BEGUN, compacted);
        }
        put(database, "storageVersion", STORAGE_VERSION.getBytes(StandardCharsets.UTF_8));
        put(database, "term", number(Math.max(1, position.appliedTerm())));
    }

    private static void put(BoltWriter database, String name, byte[] value) throws IOException {
        database.put(name.getBytes(StandardCharsets.UTF_8), value);
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
