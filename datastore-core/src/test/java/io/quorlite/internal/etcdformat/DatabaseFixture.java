package io.quorlite.internal.etcdformat;

import io.quorlite.internal.etcdformat.bolt.BoltWriter;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes the database of an etcd data directory. */
public final class DatabaseFixture {
    public static final long LEASE = 77;
    public static final long COMPACT_REVISION = 2;

    private DatabaseFixture() {}

    /**
     * Writes a database in which the key {@code k}, attached to {@link #LEASE}, was set to {@code v2} at revision 2, to
     * {@code v3} at revision 3, and so on.
     *
     * @param members in etcd's JSON format; at most ten
     */
    public static void write(Path file, long consistentIndex, long revision, List<String> members) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, new byte[0]);
        try (BoltWriter database = BoltWriter.open(file)) {
            database.begin("key");
            for (long at = 2; at <= revision; at++) {
                database.put(
                        EtcdRecords.revision(new Revision(at, 0), false),
                        EtcdRecords.keyValue(
                                new KeyValue(Bytes.utf8("k"), Bytes.utf8("v" + at), 2, at, at - 1, LEASE)));
            }
            database.begin("lease");
            database.put(number(LEASE), EtcdRecords.lease(new Lease(LEASE, 3600, 0)));
            database.begin("members");
            for (int i = 0; i < members.size(); i++) {
                database.put(bytes("" + i), bytes(members.get(i)));
            }
            database.begin("meta");
            database.put(bytes("consistent_index"), number(consistentIndex));
            byte[] compacted = EtcdRecords.revision(new Revision(COMPACT_REVISION, 0), false);
            database.put(bytes("finishedCompactRev"), compacted);
            database.put(bytes("scheduledCompactRev"), compacted);
            database.finish();
        }
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
