package io.quorlite.etcd.internal.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the backing array of a protobuf bytes field, which saves one copy of each incoming value. A field that
 * shares its array or consists of several arrays is copied. An instance is used only once.
 */
final class FieldArray extends ByteOutput {
    private byte @Nullable [] backingArray;

    private FieldArray() {}

    static Bytes of(ByteString field) {
        if (field.isEmpty()) {
            return Bytes.EMPTY;
        }
        FieldArray taken = new FieldArray();
        try {
            UnsafeByteOperations.unsafeWriteTo(field, taken);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
        byte[] array = taken.backingArray;
        return Bytes.wrap(array != null && array.length == field.size() ? array : field.toByteArray());
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        backingArray = offset == 0 && length == value.length ? value : null;
    }

    @Override
    public void write(byte value) {
        backingArray = null;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
        backingArray = null;
    }

    @Override
    public void write(ByteBuffer value) {
        backingArray = null;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        backingArray = null;
    }
}
