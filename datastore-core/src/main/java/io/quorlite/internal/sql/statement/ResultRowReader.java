package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.Utf8;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.jdbc.session.Column;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;
import org.sqlite.core.NativeDB;
import org.sqlite.core.SafeStmtPtr;

/**
 * Reads result rows, keeping each value in its SQLite storage class. No string can hold a TEXT value that is not valid
 * UTF-8, so a client gets that value as a BLOB.
 */
final class ResultRowReader {
    private static final byte[] EMPTY = {};

    /**
     * The size above which a BLOB counts twice against the session's memory limit, as every TEXT value does, because
     * the response to the client needs another copy of it.
     */
    private static final int LARGE_BLOB_BYTES = 1 << 20;

    /**
     * The sqlite-jdbc method that returns a value's bytes without copying them, needed because there is no public way
     * to get a value's length. Null if the method is inaccessible.
     */
    private static final @Nullable MethodHandle NATIVE_BYTES = findNativeBytes();

    private final SafeStmtPtr statement;
    private final int columns;
    private final LongConsumer charge;
    private final boolean keepsInvalidText;
    private final SessionMemory.@Nullable Account
            account; // null if each value's size must be charged before it is copied

    /**
     * Creates a reader for a running statement.
     *
     * @param columns the number of result columns
     * @param sink charged for the bytes of heap that a value needs, before they are allocated
     */
    ResultRowReader(SafeStmtPtr statement, int columns, RowSink sink) {
        this(statement, columns, sink::charge, null, sink.keepsInvalidText());
    }

    /**
     * Creates a reader for a client that charges {@code account}, and that copies values faster while memory is
     * plentiful.
     */
    ResultRowReader(SafeStmtPtr statement, int columns, SessionMemory.Account account) {
        this(statement, columns, account::charge, account, true);
    }

    private ResultRowReader(
            SafeStmtPtr statement,
            int columns,
            LongConsumer charge,
            SessionMemory.@Nullable Account account,
            boolean keepsInvalidText) {
        this.keepsInvalidText = keepsInvalidText;
        this.account = account;
        this.charge = charge;
        this.statement = statement;
        this.columns = columns;
    }

    /**
     * Returns a statement's result columns, or an empty list if it has no result set.
     *
     * @param constraints supplies each column's nullability and auto-increment flag; null if the statement has not run
     *     yet, because sqlite-jdbc provides them only afterwards
     */
    static List<Column> columns(SafeStmtPtr statement, @Nullable ResultSetMetaData constraints) throws SQLException {
        int count = statement.safeRunInt((db, pointer) -> db.column_count(pointer));
        List<Column> described = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int column = i;
            String label = text(statement.safeRun((db, pointer) -> db.column_name(pointer, column)), "");
            described.add(new Column(
                    ReservedNames.originalLabel(label),
                    statement.safeRun((db, pointer) -> db.column_decltype(pointer, column)),
                    statement.safeRun((db, pointer) -> db.column_table_name(pointer, column)),
                    constraints != null && constraints.isNullable(i + 1) == ResultSetMetaData.columnNoNulls,
                    constraints != null && constraints.isAutoIncrement(i + 1)));
        }
        return List.copyOf(described);
    }

    private static String text(@Nullable String name, String otherwise) {
        return name == null ? otherwise : name;
    }

    /** Returns the current row. */
    @Nullable Object[] row() throws SQLException {
        return statement.safeRun(this::row);
    }

    private @Nullable Object[] row(DB db, long pointer) throws SQLException {
        charge.accept((columns + 1L) * RowSink.VALUE_BYTES);
        @Nullable Object[] values = new Object[columns];
        for (int i = 0; i < columns; i++) {
            values[i] = value(db, pointer, i);
        }
        return values;
    }

    private @Nullable Object value(DB db, long pointer, int column) throws SQLException {
        return switch (db.column_type(pointer, column)) {
            case Codes.SQLITE_INTEGER -> db.column_long(pointer, column);
            case Codes.SQLITE_FLOAT -> db.column_double(pointer, column);
            case Codes.SQLITE_TEXT -> decoded(bytes(db, pointer, column, true));
            case Codes.SQLITE_BLOB -> bytes(db, pointer, column, false);
            default -> null;
        };
    }

    private Object decoded(byte[] text) {
        return keepsInvalidText
                ? Objects.requireNonNullElse(Utf8.decode(text), text)
                : new String(text, StandardCharsets.UTF_8);
    }

    private byte[] bytes(DB db, long pointer, int column, boolean text) throws SQLException {
        // Measuring a value creates a direct buffer, which takes longer than copying a short value.
        if (account != null && account.beginUnmeasuredCopy()) {
            try {
                return copyThenCharge(db, pointer, column, text);
            } finally {
                account.endUnmeasuredCopy();
            }
        }
        ByteBuffer buffer = nativeBytes(db, pointer, column);
        if (buffer == null) {
            return copyThenCharge(db, pointer, column, text);
        }
        charge(buffer.remaining(), text);
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(copy);
        return copy;
    }

    /**
     * Copies a value's bytes as they are stored. TEXT needs no conversion, because a replicated database is always
     * UTF-8.
     */
    private byte[] copyThenCharge(DB db, long pointer, int column, boolean text) throws SQLException {
        byte[] copy = Objects.requireNonNullElse(db.column_blob(pointer, column), EMPTY); // null for an empty value
        charge(copy.length, text);
        return copy;
    }

    private void charge(long length, boolean text) {
        charge.accept(text || length > LARGE_BLOB_BYTES ? 2 * length : length);
    }

    private static @Nullable ByteBuffer nativeBytes(DB db, long pointer, int column) throws SQLException {
        try {
            return NATIVE_BYTES == null ? null : (ByteBuffer) NATIVE_BYTES.invokeExact((NativeDB) db, pointer, column);
        } catch (SQLException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new SQLException("cannot read column " + column, e);
        }
    }

    private static @Nullable MethodHandle findNativeBytes() {
        try {
            return MethodHandles.privateLookupIn(NativeDB.class, MethodHandles.lookup())
                    .findVirtual(
                            NativeDB.class,
                            "column_text_utf8",
                            MethodType.methodType(ByteBuffer.class, long.class, int.class));
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
