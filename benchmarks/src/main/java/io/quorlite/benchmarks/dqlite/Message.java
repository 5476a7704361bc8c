package io.quorlite.benchmarks.dqlite;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * An encoder for dqlite requests: an eight-byte header followed by fields padded to eight-byte words. Not thread-safe.
 */
final class Message {
    static final int WORD = 8;

    private static final byte INTEGER = 1;
    private static final byte TEXT = 3;
    private static final int BYTES_MAX = 64 << 10;

    private final ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);

    /** Resets the buffer and starts a dqlite request of the given type. */
    Message of(int type) {
        bytes.clear();
        bytes.putInt(0).putInt(type);
        return this;
    }

    Message number(long value) {
        bytes.putLong(value);
        return this;
    }

    /** Appends two 32-bit numbers as one word. */
    Message pair(int first, int second) {
        bytes.putInt(first).putInt(second);
        return this;
    }

    Message text(String value) {
        bytes.put(value.getBytes(StandardCharsets.UTF_8)).put((byte) 0);
        return pad();
    }

    /** Appends a statement's {@code Long} and {@code String} parameters. Appends nothing if there are none. */
    Message parameters(Object... values) {
        if (values.length == 0) {
            return this;
        }
        bytes.put((byte) values.length);
        for (Object value : values) {
            bytes.put(value instanceof Long ? INTEGER : TEXT);
        }
        pad();
        for (Object value : values) {
            if (value instanceof Long number) {
                number(number);
            } else {
                text((String) value);
            }
        }
        return this;
    }

    private Message pad() {
        while (bytes.position() % WORD != 0) {
            bytes.put((byte) 0);
        }
        return this;
    }

    /** Writes the request's length into its header, and returns the buffer, ready to send. */
    ByteBuffer end() {
        bytes.putInt(0, bytes.position() / WORD - 1);
        return bytes.flip();
    }
}
