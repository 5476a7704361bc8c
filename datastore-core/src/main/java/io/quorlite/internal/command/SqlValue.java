package io.quorlite.internal.command;

import io.quorlite.jdbc.session.internal.DecimalText;
import io.quorlite.mvcc.Bytes;
import org.jspecify.annotations.Nullable;

/** A value of one of SQLite's storage classes. */
public sealed interface SqlValue {
    SqlValue NULL = new Null();

    /** An upper bound for the encoded size of a value's type tag and length. */
    int LENGTH_BYTES = 6;

    /** SQL NULL. */
    record Null() implements SqlValue {}

    record Int(long value) implements SqlValue {}

    record Real(double value) implements SqlValue {}

    record Text(String value) implements SqlValue {}

    /** A client's decimal parameter, which is bound as one of the storage classes. */
    record Decimal(String text) implements SqlValue {}

    record Blob(Bytes value) implements SqlValue {}

    /**
     * Wraps a Java value.
     *
     * @param value null, {@link Long}, {@link Double}, {@link String}, {@link DecimalText} or {@code byte[]}; an array
     *     is not copied and must not be modified afterwards
     * @throws IllegalArgumentException for any other type
     */
    static SqlValue of(@Nullable Object value) {
        if (value == null) {
            return NULL;
        }
        if (value instanceof Long number) {
            return new Int(number);
        }
        if (value instanceof Double number) {
            return new Real(number);
        }
        if (value instanceof String text) {
            return new Text(text);
        }
        if (value instanceof DecimalText decimal) {
            return new Decimal(decimal.text());
        }
        if (value instanceof byte[] blob) {
            return new Blob(Bytes.wrap(blob));
        }
        throw new IllegalArgumentException("unsupported type for an SQLite value: " + value.getClass());
    }

    /** Returns an upper bound for the bytes that this value takes in a Raft log entry. */
    default long bytes() {
        if (this instanceof Text text) {
            return LENGTH_BYTES + SqlStatement.textBytes(text.value);
        }
        if (this instanceof Decimal decimal) {
            return LENGTH_BYTES + SqlStatement.textBytes(decimal.text);
        }
        return LENGTH_BYTES + (this instanceof Blob blob ? blob.value.length() : Long.BYTES);
    }

    /** Returns the Java value, or the text of a decimal. A returned array must not be modified. */
    default @Nullable Object toObject() {
        if (this instanceof Int number) {
            return number.value;
        }
        if (this instanceof Real number) {
            return number.value;
        }
        if (this instanceof Text text) {
            return text.value;
        }
        if (this instanceof Decimal decimal) {
            return decimal.text;
        }
        return this instanceof Blob blob ? blob.value.unsafeArray() : null;
    }
}
