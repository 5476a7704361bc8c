package io.quorlite.internal.etcdformat;

import io.quorlite.sofajraft.protobuf.UnknownFieldSet;
import io.quorlite.sofajraft.protobuf.UnsafeByteOperations;

/**
 * Builds one protobuf message, in the order of its field numbers. Omits fields that are 0 or empty, as Go's encoder
 * does.
 */
final class ProtoWriter {
    private final UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();

    ProtoWriter number(int field, long value) {
        if (value != 0) {
            fields.mergeField(
                    field, UnknownFieldSet.Field.newBuilder().addVarint(value).build());
        }
        return this;
    }

    ProtoWriter bytes(int field, byte[] value) {
        if (value.length > 0) {
            fields.mergeLengthDelimitedField(field, UnsafeByteOperations.unsafeWrap(value));
        }
        return this;
    }

    byte[] message() {
        return fields.build().toByteArray();
    }
}
