package io.quorlite.internal.etcdformat;

import io.quorlite.backup.DamagedBackupException;

/**
 * Reads the fields of one protobuf message in order. The input is untrusted: a field that extends past the end of the
 * message is reported as corruption.
 */
public final class ProtoReader {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int BYTES = 2;
    private static final int FIXED_32 = 5;

    private final byte[] message;
    private int position;
    private int kind;
    private long number;
    private int length;

    ProtoReader(byte[] message) {
        this.message = message;
    }

    /** Returns the value of a varint field of {@code message}, or 0 if the field is absent. */
    static long numberIn(byte[] message, int field) throws DamagedBackupException {
        ProtoReader fields = new ProtoReader(message);
        return fields.find(field) ? fields.number() : 0;
    }

    /** Returns the value of a length-delimited field of {@code message}, or no bytes if the field is absent. */
    public static byte[] bytesIn(byte[] message, int field) throws DamagedBackupException {
        ProtoReader fields = new ProtoReader(message);
        return fields.find(field) ? fields.bytes() : new byte[0];
    }

    private boolean find(int wanted) throws DamagedBackupException {
        int field = next();
        while (field != 0 && field != wanted) {
            field = next();
        }
        return field != 0;
    }

    /** Advances to the next field and returns its number, or 0 at the end of the message. */
    int next() throws DamagedBackupException {
        position += length;
        length = 0;
        if (position == message.length) {
            return 0;
        }
        long tag = varint();
        kind = (int) tag & 7;
        number = 0;
        switch (kind) {
            case VARINT -> number = varint();
            case BYTES -> length = lengthOf(varint());
            case FIXED_64 -> length = lengthOf(Long.BYTES);
            case FIXED_32 -> length = lengthOf(Integer.BYTES);
            default -> throw corrupt();
        }
        int field = (int) (tag >>> 3);
        if (field <= 0) {
            throw corrupt();
        }
        return field;
    }

    /** Returns the value of the current field, which must be a varint. */
    long number() throws DamagedBackupException {
        require(VARINT);
        return number;
    }

    /** Returns the value of the current field, which must be length-delimited. */
    byte[] bytes() throws DamagedBackupException {
        require(BYTES);
        byte[] bytes = new byte[length];
        System.arraycopy(message, position, bytes, 0, length);
        return bytes;
    }

    private void require(int expected) throws DamagedBackupException {
        if (kind != expected) {
            throw corrupt();
        }
    }

    private int lengthOf(long claimed) throws DamagedBackupException {
        if (claimed < 0 || claimed > message.length - position) {
            throw corrupt();
        }
        return (int) claimed;
    }

    private long varint() throws DamagedBackupException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && position < message.length; shift += 7) {
            byte next = message[position++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw corrupt();
    }

    private static DamagedBackupException corrupt() {
        return new DamagedBackupException("the etcd snapshot contains a malformed protobuf record");
    }
}
