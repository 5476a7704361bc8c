package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** A payload that serialises itself into a frame, on the sending thread. */
public interface FrameBody {
    int bytes();

    /** Writes exactly {@link #bytes()} bytes. */
    void write(ByteBuf out);

    /** Returns whether the request may overtake waiting bulk data. An urgent payload must be short. */
    default boolean isUrgent() {
        return false;
    }

    /** Creates the payload of an error response from a {@code FAILURE_} constant of {@link Frame} and a message. */
    static FrameBody failure(int failure, String message) {
        byte[] text = message.getBytes(StandardCharsets.UTF_8);
        byte[] payload = new byte[1 + text.length];
        payload[0] = (byte) failure;
        System.arraycopy(text, 0, payload, 1, text.length);
        return of(payload);
    }

    static FrameBody of(byte[] payload) {
        return new FrameBody() {
            @Override
            public int bytes() {
                return payload.length;
            }

            @Override
            public void write(ByteBuf out) {
                out.writeBytes(payload);
            }
        };
    }
}
