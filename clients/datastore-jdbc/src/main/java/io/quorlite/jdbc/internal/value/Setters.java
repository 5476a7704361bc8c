package io.quorlite.jdbc.internal.value;

import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.Calendar;
import org.jspecify.annotations.Nullable;

/**
 * The {@code PreparedStatement} setters, which convert Java values as {@link JavaTypes} specifies. Most SQL type
 * arguments are ignored, because SQLite converts a value according to its column's type affinity.
 */
public interface Setters extends PreparedStatement {
    /** Sets a parameter to a result of {@link JavaTypes#store}. */
    void set(int parameter, @Nullable Object value) throws SQLException;

    /** Returns the form of this statement's date parameters. */
    DateForm dates();

    /** Returns this statement's instance, which the first call creates. */
    JooqStrings jooqStrings();

    private void setConverted(int parameter, @Nullable Object value, @Nullable Calendar calendar) throws SQLException {
        set(parameter, JavaTypes.store(value, dates(), calendar == null ? null : calendar.getTimeZone()));
    }

    private void setTyped(int parameter, @Nullable Object value, @Nullable Integer type) throws SQLException {
        setConverted(parameter, value == null || type == null ? value : JavaTypes.cast(value, type, dates()), null);
    }

    @Override
    default void setNull(int parameter, int type) throws SQLException {
        set(parameter, null);
    }

    @Override
    default void setNull(int parameter, int type, @Nullable String name) throws SQLException {
        set(parameter, null);
    }

    @Override
    default void setBoolean(int parameter, boolean value) throws SQLException {
        set(parameter, value ? 1L : 0L);
    }

    @Override
    default void setByte(int parameter, byte value) throws SQLException {
        set(parameter, (long) value);
    }

    @Override
    default void setShort(int parameter, short value) throws SQLException {
        set(parameter, (long) value);
    }

    @Override
    default void setInt(int parameter, int value) throws SQLException {
        set(parameter, (long) value);
    }

    @Override
    default void setLong(int parameter, long value) throws SQLException {
        set(parameter, value);
    }

    @Override
    default void setFloat(int parameter, float value) throws SQLException {
        set(parameter, JavaTypes.real(value));
    }

    @Override
    default void setDouble(int parameter, double value) throws SQLException {
        set(parameter, JavaTypes.real(value));
    }

    @Override
    default void setBigDecimal(int parameter, @Nullable BigDecimal value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setString(int parameter, @Nullable String value) throws SQLException {
        Object meant = JooqStrings.parameter(this, value);
        set(parameter, meant == value ? Storage.wellFormed(value) : JavaTypes.store(meant, dates(), null));
    }

    @Override
    default void setNString(int parameter, @Nullable String value) throws SQLException {
        set(parameter, Storage.wellFormed(value));
    }

    @Override
    default void setBytes(int parameter, byte @Nullable [] value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setDate(int parameter, @Nullable Date value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setTime(int parameter, @Nullable Time value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setTimestamp(int parameter, @Nullable Timestamp value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setDate(int parameter, @Nullable Date value, @Nullable Calendar calendar) throws SQLException {
        setConverted(parameter, value, calendar);
    }

    @Override
    default void setTime(int parameter, @Nullable Time value, @Nullable Calendar calendar) throws SQLException {
        setConverted(parameter, value, calendar);
    }

    @Override
    default void setTimestamp(int parameter, @Nullable Timestamp value, @Nullable Calendar calendar)
            throws SQLException {
        setConverted(parameter, value, calendar);
    }

    @Override
    default void setObject(int parameter, @Nullable Object value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setObject(int parameter, @Nullable Object value, int type) throws SQLException {
        setTyped(parameter, value, type);
    }

    @Override
    default void setObject(int parameter, @Nullable Object value, int type, int scaleOrLength) throws SQLException {
        setTyped(parameter, value, type);
    }

    @Override
    default void setObject(int parameter, @Nullable Object value, SQLType type) throws SQLException {
        setTyped(parameter, value, type.getVendorTypeNumber());
    }

    @Override
    default void setObject(int parameter, @Nullable Object value, SQLType type, int scaleOrLength) throws SQLException {
        setTyped(parameter, value, type.getVendorTypeNumber());
    }

    @Override
    default void setBinaryStream(int parameter, @Nullable InputStream value, int length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setBinaryStream(int parameter, @Nullable InputStream value, long length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setBinaryStream(int parameter, @Nullable InputStream value) throws SQLException {
        set(parameter, Storage.read(value, Long.MAX_VALUE));
    }

    @Override
    default void setBlob(int parameter, @Nullable InputStream value, long length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setBlob(int parameter, @Nullable InputStream value) throws SQLException {
        set(parameter, Storage.read(value, Long.MAX_VALUE));
    }

    @Override
    default void setAsciiStream(int parameter, @Nullable InputStream value, int length) throws SQLException {
        set(parameter, Storage.toText(Storage.read(value, length)));
    }

    @Override
    default void setAsciiStream(int parameter, @Nullable InputStream value, long length) throws SQLException {
        set(parameter, Storage.toText(Storage.read(value, length)));
    }

    @Override
    default void setAsciiStream(int parameter, @Nullable InputStream value) throws SQLException {
        set(parameter, Storage.toText(Storage.read(value, Long.MAX_VALUE)));
    }

    @Override
    @Deprecated
    default void setUnicodeStream(int parameter, @Nullable InputStream value, int length) throws SQLException {
        set(parameter, Storage.toText(Storage.read(value, length)));
    }

    @Override
    default void setCharacterStream(int parameter, @Nullable Reader value, int length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setCharacterStream(int parameter, @Nullable Reader value, long length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setCharacterStream(int parameter, @Nullable Reader value) throws SQLException {
        set(parameter, Storage.read(value, Long.MAX_VALUE));
    }

    @Override
    default void setNCharacterStream(int parameter, @Nullable Reader value, long length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setNCharacterStream(int parameter, @Nullable Reader value) throws SQLException {
        set(parameter, Storage.read(value, Long.MAX_VALUE));
    }

    @Override
    default void setClob(int parameter, @Nullable Reader value, long length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setClob(int parameter, @Nullable Reader value) throws SQLException {
        set(parameter, Storage.read(value, Long.MAX_VALUE));
    }

    @Override
    default void setNClob(int parameter, @Nullable Reader value, long length) throws SQLException {
        set(parameter, Storage.read(value, length));
    }

    @Override
    default void setNClob(int parameter, @Nullable Reader value) throws SQLException {
        set(parameter, Storage.read(value, Long.MAX_VALUE));
    }

    @Override
    default void setBlob(int parameter, @Nullable Blob value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setClob(int parameter, @Nullable Clob value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setNClob(int parameter, @Nullable NClob value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setURL(int parameter, @Nullable URL value) throws SQLException {
        setConverted(parameter, value, null);
    }

    @Override
    default void setArray(int parameter, @Nullable Array value) throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no arrays; use JSON and json_each()");
    }

    @Override
    default void setRef(int parameter, @Nullable Ref value) throws SQLException {
        throw SqlExceptions.unsupported("SQLite does not support the REF type");
    }

    @Override
    default void setRowId(int parameter, @Nullable RowId value) throws SQLException {
        throw SqlExceptions.unsupported("RowId is not supported; pass the rowid with setLong()");
    }

    @Override
    default void setSQLXML(int parameter, @Nullable SQLXML value) throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no XML type; use setString()");
    }
}
