package io.quorlite.internal.sql.common;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;
import org.sqlite.core.NativeDB;
import org.sqlite.core.SafeStmtPtr;

/**
 * Cuts off a statement's error message before sqlite-jdbc copies it to the heap several times. A message can contain a
 * whole value, such as an invalid JSON path. sqlite-jdbc has no hook for that, but steps a statement through its
 * pointer, so this class wraps the pointer.
 */
public final class ShortErrors extends SafeStmtPtr {
    private static final int MESSAGE_BYTES_MAX = 16 << 10;

    /** The sqlite-jdbc method that returns the message without copying it. Null if the method is inaccessible. */
    private static final @Nullable MethodHandle NATIVE_MESSAGE = findNativeMessage();

    private final DB db;
    private final SafeStmtPtr pointer;

    private ShortErrors(DB db, SafeStmtPtr pointer) {
        super(db, 0);
        this.db = db;
        this.pointer = pointer;
    }

    /** Wraps the pointer of a new statement. Returns the original, for calls that do not step the statement. */
    public static SafeStmtPtr install(PreparedStatement statement) {
        CoreStatement core = (CoreStatement) statement;
        SafeStmtPtr original = core.pointer;
        core.pointer = new ShortErrors(core.getDatabase(), original);
        return original;
    }

    @Override
    public <E extends Throwable> int safeRunInt(SafePtrIntFunction<E> call) throws SQLException, E {
        int code = pointer.safeRunInt(call);
        if (code != Codes.SQLITE_ROW && code != Codes.SQLITE_DONE && code != Codes.SQLITE_OK) {
            ByteBuffer message = message();
            if (message != null && message.limit() > MESSAGE_BYTES_MAX) {
                String start = StandardCharsets.UTF_8.decode(message.limit(MESSAGE_BYTES_MAX)) + "...";
                pointer.safeRunConsume(DB::reset); // otherwise closing the result set would report the error again
                throw DB.newSQLException(code, start);
            }
        }
        return code;
    }

    private @Nullable ByteBuffer message() throws SQLException {
        try {
            return NATIVE_MESSAGE == null ? null : (ByteBuffer) NATIVE_MESSAGE.invokeExact((NativeDB) db);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new SQLException("cannot read SQLite's error message", e);
        }
    }

    @Override
    public boolean isClosed() {
        return pointer.isClosed();
    }

    @Override
    public int close() throws SQLException {
        return pointer.close();
    }

    @Override
    public <E extends Throwable> long safeRunLong(SafePtrLongFunction<E> call) throws SQLException, E {
        return pointer.safeRunLong(call);
    }

    @Override
    public <E extends Throwable> double safeRunDouble(SafePtrDoubleFunction<E> call) throws SQLException, E {
        return pointer.safeRunDouble(call);
    }

    @Override
    public <T, E extends Throwable> T safeRun(SafePtrFunction<T, E> call) throws SQLException, E {
        return pointer.safeRun(call);
    }

    @Override
    public <E extends Throwable> void safeRunConsume(SafePtrConsumer<E> call) throws SQLException, E {
        pointer.safeRunConsume(call);
    }

    private static @Nullable MethodHandle findNativeMessage() {
        try {
            return MethodHandles.privateLookupIn(NativeDB.class, MethodHandles.lookup())
                    .findVirtual(NativeDB.class, "errmsg_utf8", MethodType.methodType(ByteBuffer.class));
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
