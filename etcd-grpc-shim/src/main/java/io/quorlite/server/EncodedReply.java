package io.quorlite.server;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An encoded message that consists of a head followed by parts, which other messages may share. Its arrays must not be
 * modified. A message whose parts are borrowed from a {@link Lender} can be written only once.
 */
public final class EncodedReply {
    private final byte[] head;
    private final List<byte[]> parts;
    private final int lastLength;
    private final long sizeBytes;
    private @Nullable Lender lender;
    private boolean written;

    /** The owner of a message's parts. It is notified once, when the message no longer needs them. */
    public interface Lender {
        void release(List<byte[]> parts);
    }

    /**
     * Creates a message.
     *
     * @param lastLength the number of bytes of the last part that belong to the message
     * @param lender receives the parts after the message is written; null if the message owns them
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
     * Sets the lender to notify after the message is written. Must be called before the message is shared with another
     * thread.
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
     * Releases the borrowed parts after the message has been written or dropped. The message must not be read
     * afterwards.
     */
    public void written() {
        if (lender != null && !written) {
            written = true;
            lender.release(parts);
        }
    }

    /**
     * Returns the number of bytes of part {@code number} that belong to the message. Only the last part may be partly
     * used.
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
        return Math.toIntExact(sizeBytes); // not in the constructor, where it would look like a read failure
    }
}
