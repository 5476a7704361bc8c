package io.quorlite.etcd.internal.codec;

import com.google.protobuf.CodedOutputStream;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;
import io.quorlite.server.internal.flow.EncodedReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one part of a streamed range as etcd's RangeStreamResponse, whose field 1 is a RangeResponse. Only the last
 * part has the header, {@code more} and {@code count}, so merging all parts yields the equivalent Range response. An
 * instance serves one read on one thread.
 */
public final class RangePartEncoder implements RangeSink<RangePartEncoder.Part> {
    /**
     * The size in bytes at which one message of a RangeStream response is finished. A message exceeds this size by at
     * most one row.
     */
    public static final int PART_BYTES = 1 << 20;

    private static final int RANGE_RESPONSE = 1;

    private final RangeEncoder rows;
    private final NodeIdentity identity;
    private final Progress before;
    private final boolean chunked;
    private long count;
    private @Nullable Bytes last;

    /**
     * Creates an encoder for the next message of a RangeStream response.
     *
     * @param before the stream's progress after the messages already sent
     * @param chunked whether the message ends at {@link #PART_BYTES}
     */
    RangePartEncoder(RangeEncoder rows, NodeIdentity identity, Progress before, boolean chunked) {
        this.chunked = chunked;
        this.rows = rows;
        this.identity = identity;
        this.before = before;
    }

    /**
     * The progress of a RangeStream call, carried from one response message to the next.
     *
     * @param revision the store's revision when the first message was read, or 0 before that
     * @param total the number of keys in the range, regardless of the limit
     * @param limit the number of keys that may still be sent
     */
    public record Progress(long revision, long total, long limit) {}

    /**
     * One encoded message of a RangeStream response.
     *
     * @param after the stream's progress including this message
     * @param last the key after which the next message starts, or null if this is the final message
     */
    public record Part(
            EncodedReply reply, Progress after, @Nullable Bytes last) {}

    @Override
    public void row(RowView row) {
        rows.row(row);
        count++;
        last = row.key();
    }

    /** Returns the number of bytes encoded so far. */
    public long sizeBytes() {
        return rows.sizeBytes();
    }

    @Override
    public boolean isFull() {
        return chunked && rows.sizeBytes() >= PART_BYTES;
    }

    @Override
    public Part end(long revision, long inRange, boolean more) {
        boolean first = before.revision() == 0;
        Progress after = new Progress(
                first ? revision : before.revision(), first ? inRange : before.total(), before.limit() - count);
        if (more && after.limit() > 0 && last != null) {
            return new Part(rows.end(head(new byte[0])), after, last);
        }
        rows.appendCountAndMore(after.total(), more);
        return new Part(rows.end(head(ResponseHead.of(identity, after.revision()))), after, null);
    }

    @Override
    public void giveUp() {
        rows.giveUp();
    }

    /**
     * Encodes the start of a RangeStreamResponse, which precedes the rows: the tag and length of the nested
     * RangeResponse, followed by {@code header}.
     */
    private byte[] head(byte[] header) {
        int size = Math.toIntExact(header.length + rows.sizeBytes());
        byte[] bytes = new byte
                [CodedOutputStream.computeTagSize(RANGE_RESPONSE)
                        + CodedOutputStream.computeUInt32SizeNoTag(size)
                        + header.length];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeTag(RANGE_RESPONSE, 2); // wire type 2: length, then bytes
            out.writeUInt32NoTag(size);
            out.writeRawBytes(header);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new UncheckedIOException("the encoded response header does not match its computed size", impossible);
        }
        return bytes;
    }
}
