package io.quorlite.node.internal.admin.api;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.RowView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A page of keys and values in the binary format that a node sends to a client that copies them. Encoding them as JSON
 * would cost the node ten times as much as reading them.
 *
 * <pre>
 * row   1, length and bytes of the key, length and bytes of the value (-1 for a deletion),
 *       create revision, mod revision, version, lease
 * end   0, revision, compacted, skip, more
 * </pre>
 *
 * Lengths and {@code skip} have 32 bits and the other numbers 64, all big-endian.
 *
 * @param rows the rows; a deletion has an empty value and version 0
 * @param revision the revision at which the keys were read or, in a page of changes, the revision to continue from
 * @param compacted the store's compaction revision
 * @param skip in a page of changes, the number of events of {@code revision} that were already sent; one revision may
 *     delete a million keys
 * @param more whether more keys follow the last row
 */
public record KeyPage(List<KeyValue> rows, long revision, long compacted, int skip, boolean more) {
    private static final int ROW = 1;
    private static final int END = 0;
    private static final int DELETED = -1;

    /** Encodes a {@link KeyPage} in its binary format. Not thread-safe. */
    public static final class Writer {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(1 << 16);
        private final DataOutputStream out = new DataOutputStream(bytes);

        public void row(RowView row, boolean deleted) {
            try {
                byte[] key = row.key().unsafeArray();
                out.writeByte(ROW);
                out.writeInt(key.length);
                out.write(key);
                out.writeInt(deleted ? DELETED : row.valueLength());
                out.write(row.valueArray(), 0, deleted ? 0 : row.valueLength());
                out.writeLong(row.createRevision());
                out.writeLong(row.modRevision());
                out.writeLong(row.version());
                out.writeLong(row.lease());
            } catch (IOException e) {
                throw new UncheckedIOException(e); // cannot happen when writing to memory
            }
        }

        public int length() {
            return bytes.size();
        }

        public Bytes end(long revision, long compacted, int skip, boolean more) {
            try {
                out.writeByte(END);
                out.writeLong(revision);
                out.writeLong(compacted);
                out.writeInt(skip);
                out.writeBoolean(more);
                return Bytes.wrap(bytes.toByteArray());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Decodes a page.
     *
     * @throws IOException if the page is truncated
     */
    public static KeyPage read(byte[] page) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(page));
        List<KeyValue> rows = new ArrayList<>();
        while (in.readByte() == ROW) {
            Bytes key = bytes(in, in.readInt());
            int length = in.readInt();
            Bytes value = length == DELETED ? Bytes.EMPTY : bytes(in, length);
            rows.add(new KeyValue(key, value, in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
        return new KeyPage(rows, in.readLong(), in.readLong(), in.readInt(), in.readBoolean());
    }

    private static Bytes bytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[Math.max(0, Math.min(length, in.available()))];
        in.readFully(bytes);
        return Bytes.wrap(bytes);
    }
}
