package io.quorlite.mvcc;

import io.quorlite.internal.support.Excerpt;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable sequence of bytes, ordered as unsigned bytes: a key or a value. Thread-safe. */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Returns a sequence with a copy of {@code source}. */
    public static Bytes copyOf(byte[] source) {
        return source.length == 0 ? EMPTY : new Bytes(source.clone());
    }

    /** Takes ownership of {@code array} without a copy; the caller must not write to it again. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array);
    }

    /** Returns the UTF-8 encoding of {@code text}. */
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Decodes the bytes as UTF-8.
     *
     * @throws IllegalStateException if the bytes are not valid UTF-8
     */
    public String text() {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(array))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalStateException("the bytes " + this + " are not valid UTF-8; use toByteArray()", e);
        }
    }

    public int length() {
        return array.length;
    }

    public boolean isEmpty() {
        return array.length == 0;
    }

    /** Returns the byte at {@code index}, as a signed Java byte. */
    public byte at(int index) {
        return array[index];
    }

    /** Returns a copy of the bytes, which the caller may modify. */
    public byte[] toByteArray() {
        return array.clone();
    }

    /** Returns the backing array without copying it. The caller must not modify it. */
    public byte[] unsafeArray() {
        return array;
    }

    /** Returns this sequence followed by {@code suffix}. */
    public Bytes concat(Bytes suffix) {
        byte[] joined = Arrays.copyOf(array, array.length + suffix.array.length);
        System.arraycopy(suffix.array, 0, joined, array.length, suffix.array.length);
        return wrap(joined);
    }

    /** Returns the smallest sequence greater than this one, which is this sequence followed by a zero byte. */
    public Bytes successor() {
        return new Bytes(Arrays.copyOf(array, array.length + 1));
    }

    /**
     * Returns the exclusive end of the range of all sequences with this prefix, or null if that range has no end (this
     * sequence is empty or consists only of 0xff bytes).
     */
    public @Nullable Bytes prefixEnd() {
        for (int i = array.length - 1; i >= 0; i--) {
            if (array[i] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(array, i + 1);
                end[i]++;
                return wrap(end);
            }
        }
        return null;
    }

    public boolean startsWith(Bytes prefix) {
        return array.length >= prefix.array.length
                && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    /**
     * Returns the bytes in readable form: printable text unchanged, other bytes as {@code \xNN}. A long sequence is
     * truncated, so do not parse the result.
     */
    @Override
    public String toString() {
        return Excerpt.of(array);
    }
}
