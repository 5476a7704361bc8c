package io.quorlite.internal.etcdformat;

import java.io.ByteArrayOutputStream;

/** Writes the fields of one protobuf message. Omits fields that are 0 or empty, as Go's encoder does. */
final class ProtoWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    ProtoWriter number(int field, long value) {
        if (value != 0) {
            varint((long) field << 3);
            varint(value);
        }
        return this;
    }

    ProtoWriter bytes(int field, byte[] value) {
        if (value.length > 0) {
            varint((long) field << 3 | 2);
            varint(value.length);
            out.writeBytes(value);
        }
        return this;
    }

    byte[] message() {
        return out.toByteArray();
    }

    private void varint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.write((int) rest & 0x7f | 0x80);
            rest >>>= 7;
        }
        out.write((int) rest);
    }
}
