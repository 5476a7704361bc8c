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

    /** The flag of a control frame whose payload is the next part of a larger frame, including that frame's header. */
    static final int FRAGMENT = 8;

    /**
     * The flag of a request whose sender learns of a success in another way, and needs a response only after a failure.
     */
    static final int SUCCESS_IMPLIED = 16;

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
        return withHeader(buffer, kind, flags, requestId, payloadBytes);
    }

    /** Returns the header of a fragment. The caller must write exactly {@code payloadBytes} bytes after it. */
    static ByteBuf fragmentHeader(ByteBufAllocator allocator, int payloadBytes) {
        return withHeader(allocator.ioBuffer(HEADER_BYTES, HEADER_BYTES), PeerKinds.CONTROL, FRAGMENT, 0, payloadBytes);
    }

    /** Returns whether {@code length}, the first field of a frame, is valid for frames of at most {@code bytesMax}. */
    static boolean isValidLength(int length, int bytesMax) {
        return length >= HEADER_BYTES - LENGTH_BYTES && length <= bytesMax - LENGTH_BYTES;
    }

    /** Returns the flags of the frame that starts at the buffer's reader index. */
    static int flags(ByteBuf frame) {
        return frame.getUnsignedByte(frame.readerIndex() + LENGTH_BYTES + 1);
    }

    private static ByteBuf withHeader(ByteBuf buffer, int kind, int flags, long requestId, int payloadBytes) {
        buffer.writeInt(HEADER_BYTES - LENGTH_BYTES + payloadBytes);
        buffer.writeByte(kind);
        buffer.writeByte(flags);
        buffer.writeLong(requestId);
        return buffer;
    }
}
