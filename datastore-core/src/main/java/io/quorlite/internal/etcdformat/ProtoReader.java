package io.quorlite.internal.etcdformat;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.sofajraft.protobuf.CodedInputStream;
import io.quorlite.sofajraft.protobuf.WireFormat;
import java.io.IOException;

/**
 * Reads the fields of one protobuf message in order. The input is untrusted: a field that extends past the end of the
 * message is reported as corruption. Uses the protobuf runtime that is relocated with SOFAJRaft, so that the library
 * brings no protobuf version into an application.
 */
public final class ProtoReader {
    private final CodedInputStream in;
    /** Whether the value of the current field has yet to be read or skipped. */
    private boolean unread;

    ProtoReader(byte[] message) {
        this.in = CodedInputStream.newInstance(message);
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
        int tag;
        try {
            if (unread) {
                var unused = in.skipField(in.getLastTag());
            }
            tag = in.readTag();
        } catch (IOException e) {
            throw corrupt();
        }
        if (hasType(WireFormat.WIRETYPE_START_GROUP) || hasType(WireFormat.WIRETYPE_END_GROUP)) {
            throw corrupt(); // reject protobuf groups: unused by etcd and Kubernetes, and recursive
        }
        unread = tag != 0;
        return WireFormat.getTagFieldNumber(tag);
    }

    /** Reads the value of the current field, which must be a varint. */
    long number() throws DamagedBackupException {
        try {
            return value(WireFormat.WIRETYPE_VARINT).readInt64();
        } catch (IOException e) {
            throw corrupt();
        }
    }

    /** Reads the value of the current field, which must be length-delimited. */
    byte[] bytes() throws DamagedBackupException {
        try {
            return value(WireFormat.WIRETYPE_LENGTH_DELIMITED).readByteArray();
        } catch (IOException e) {
            throw corrupt();
        }
    }

    private CodedInputStream value(int wireType) throws DamagedBackupException {
        if (!unread || !hasType(wireType)) {
            throw corrupt();
        }
        unread = false;
        return in;
    }

    private boolean hasType(int wireType) {
        return WireFormat.getTagWireType(in.getLastTag()) == wireType;
    }

    private static DamagedBackupException corrupt() {
        return new DamagedBackupException("the etcd snapshot contains a malformed protobuf record");
    }
}
