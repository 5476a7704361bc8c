package io.quorlite.agent.kvsql;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** A cursor over the fields of one protobuf message. Not thread-safe. */
final class ProtoFields {
    /** Signals that the bytes are not a valid protobuf message. */
    static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1;
    }

    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int BYTES = 2;
    private static final int FIXED32 = 5;

    private final byte[] source;
    private final int end;
    private int at;
    private int number;
    private boolean isLong;
    private long value;
    private int from;
    private int length;

    ProtoFields(byte[] source, int from, int length) {
        this.source = source;
        this.at = from;
        this.end = from + length;
    }

    /** Advances to the next field. Returns false at the end of the message. */
    boolean next() throws MalformedException {
        if (at == end) {
            return false;
        }
        long tag = varint();
        number = (int) (tag >>> 3);
        int wire = (int) tag & 7;
        isLong = wire == VARINT;
        switch (wire) {
            case VARINT -> value = varint();
            case FIXED64 -> span(Long.BYTES);
            case FIXED32 -> span(Integer.BYTES);
            case BYTES -> span(varint());
            default -> throw new MalformedException();
        }
        return true;
    }

    private void span(long bytes) throws MalformedException {
        if (bytes < 0 || bytes > end - at) {
            throw new MalformedException();
        }
        from = at;
        length = (int) bytes;
        at += length;
    }

    private long varint() throws MalformedException {
        long result = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (at == end) {
                break;
            }
            byte next = source[at++];
            result |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return result;
            }
        }
        throw new MalformedException();
    }

    int number() {
        return number;
    }

    long asLong() throws MalformedException {
        if (!isLong) {
            throw new MalformedException();
        }
        return value;
    }

    String asText() throws MalformedException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(source, from, requireSpan()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedException();
        }
    }

    ProtoFields asMessage() throws MalformedException {
        return new ProtoFields(source, from, requireSpan());
    }

    private int requireSpan() throws MalformedException {
        if (isLong) {
            throw new MalformedException();
        }
        return length;
    }
}
