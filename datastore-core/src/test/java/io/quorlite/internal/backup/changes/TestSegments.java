package io.quorlite.internal.backup.changes;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** Writes segments of a continuous backup for tests. */
public final class TestSegments {
    private TestSegments() {}

    /** Returns a segment with the log entries 1 and 2, which uses every kind of record. */
    public static byte[] twoEntries() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        ChangeFormat.writeHeader(out, ChangeFormat.SEGMENT, new ChangeFormat.Origin(7, "h", "c", "n1", "0.6.0"));
        ChangeFormat.Writer writer = new ChangeFormat.Writer(out);
        writer.write(new ChangeFormat.TimedEntry(new CommittedEntry(1, 1, new byte[3]), 10, 5, null, 8L));
        writer.write(new ChangeFormat.TimedEntry(new CommittedEntry(2, 1, new byte[3]), 20, 5, 9L, null));
        writer.end();
        return bytes.toByteArray();
    }
}
