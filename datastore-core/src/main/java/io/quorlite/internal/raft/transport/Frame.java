package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;

/**
 * The constants and header encoding of a frame, the length-prefixed message that members exchange. The package
 * description shows the layout.
 */
final class Frame {
    static final int LENGTH_BYTES = 4;
    static final int HEADER_BYTES = LENGTH_BYTES + 1 + 1 + 8;

    /** The header flag that marks a frame as a response. The frame then carries the ID of its request. */
    static final int REPLY = 1;

    /**
     * Combined with {@link #REPLY}, the flag of an error response. The payload is a {@code FAILURE_} byte and a UTF-8
     * message.
     */
    static final int FAILURE = 2;

    /** The flag of a request that expects no response. */
    static final int ONE_WAY = 4;

    static final int FAILURE_UNHANDLED = 1;
    static final int FAILURE_OVERLOADED = 2;
    static final int FAILURE_FAILED = 3;

    private Frame() {}

    /**
     * Allocates a buffer for a whole frame and writes the header. The caller must append exactly {@code payloadBytes}
     * bytes.
     */
    static ByteBuf allocate(ByteBufAllocator allocator, int kind, int flags, long requestId, int payloadBytes) {
        ByteBuf buffer = allocator.ioBuffer(HEADER_BYTES + payloadBytes, HEADER_BYTES + payloadBytes);
        buffer.writeInt(HEADER_BYTES - LENGTH_BYTES + payloadBytes);
        buffer.writeByte(kind);
        buffer.writeByte(flags);
        buffer.writeLong(requestId);
        return buffer;
    }
}
