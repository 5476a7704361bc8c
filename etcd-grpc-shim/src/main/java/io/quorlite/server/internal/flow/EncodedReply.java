package io.quorlite.server.internal.flow;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A protobuf-encoded gRPC response, stored as a list of byte arrays: a head, followed by parts that other responses may
 * share. The arrays must not be modified. If the parts are borrowed from a {@link Lender}, such as a buffer pool, the
 * response can be written only once.
 */
public final class EncodedReply {
    private final byte[] head;
    private final List<byte[]> parts;
    private final int lastLength;
    private final long sizeBytes;
    private @Nullable Lender lender;
    private boolean written;

    /**
     * The owner of the byte arrays that an {@link EncodedReply} borrows, such as a buffer pool. It is notified once,
     * when the response has been written or dropped.
     */
    public interface Lender {
        void release(List<byte[]> parts);
    }

    /**
     * Creates a response from encoded byte arrays.
     *
     * @param head the first bytes of the response, which precede {@code parts}
     * @param lastLength the number of bytes of the last array in {@code parts} that belong to the response
     * @param lender gets {@code parts} back after the response is written; null if the response owns them
     */
    public EncodedReply(byte[] head, List<byte[]> parts, int lastLength, @Nullable Lender lender) {
        this.head = head;
        this.parts = parts;
        this.lastLength = lastLength;
        this.lender = lender;
        long size = head.length;
        for (int i = 0; i < parts.size(); i++) {
            size += length(i);
        }
        this.sizeBytes = size;
    }

    public static EncodedReply of(byte[] head, List<byte[]> parts) {
        return new EncodedReply(head, parts, parts.isEmpty() ? 0 : parts.get(parts.size() - 1).length, null);
    }

    /**
     * Sets the owner of this response's byte arrays, which is notified after the response is written. Must be called
     * before the response is shared with another thread.
     */
    public void lentBy(Lender owner) {
        lender = owner;
    }

    public byte[] head() {
        return head;
    }

    public List<byte[]> parts() {
        if (written) {
            throw new IllegalStateException("the message was already written, and its buffers have been released");
        }
        return parts;
    }

    /**
     * Returns the borrowed byte arrays to their {@link Lender}, after the response has been written or dropped. The
     * response must not be read afterwards.
     */
    public void written() {
        if (lender != null && !written) {
            written = true;
            lender.release(parts);
        }
    }

    /**
     * Returns how many bytes of the array at index {@code number} of {@code parts} belong to the response. Only the
     * last array may be partly used.
     */
    public int length(int number) {
        return number == parts.size() - 1 ? lastLength : parts.get(number).length;
    }

    /**
     * Returns the total size in bytes.
     *
     * @throws ArithmeticException if it exceeds the message limit of 2 GiB
     */
    public int sizeBytes() {
        // check for overflow here, because an exception from the constructor would be mistaken for a failed read of the
        // store
        return Math.toIntExact(sizeBytes);
    }
}
