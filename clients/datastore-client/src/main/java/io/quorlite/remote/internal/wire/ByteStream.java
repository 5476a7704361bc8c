package io.quorlite.remote.internal.wire;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A connection's bytes, with or without TLS. No method blocks. */
interface ByteStream {
    /** Reads available bytes. Returns their number, which may be 0, or -1 at the end of the stream. */
    int read(ByteBuffer target) throws IOException;

    /** Writes as much as the socket accepts. Returns whether nothing is left, in {@code source} or in a buffer. */
    boolean write(ByteBuffer source) throws IOException;

    /** Returns whether {@link #read} may return bytes although the socket is not readable. */
    default boolean hasBufferedInput() {
        return false;
    }
}
