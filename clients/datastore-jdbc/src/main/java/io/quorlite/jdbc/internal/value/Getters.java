package io.quorlite.jdbc.internal.value;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.RowId;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code ResultSet} getters by column index, which convert a value to the requested Java type. */
public interface Getters extends ResultSet {
    /** Returns the column's raw value, in one of SQLite's storage classes. */
    @Nullable Object value(int column) throws SQLException;

    /** Returns the form of this result's dates. */
    DateForm dates();

    /** Returns this result set's instance, which the first call creates. */
    JooqStrings jooqStrings();

    /** Returns the number of fractional digits that the column's declared type gives a decimal; 0 if it gives none. */
    int declaredScale(int column);

    @Override
    default @Nullable String getString(int column) throws SQLException {
        return JooqStrings.result(this, column);
    }

    @Override
    default boolean getBoolean(int column) throws SQLException {
        return Numbers.truth(value(column));
    }

    @Override
    default byte getByte(int column) throws SQLException {
        return (byte) Numbers.integer(value(column), Byte.MIN_VALUE, Byte.MAX_VALUE, "a byte");
    }

    @Override
    default short getShort(int column) throws SQLException {
        return (short) Numbers.integer(value(column), Short.MIN_VALUE, Short.MAX_VALUE, "a short");
    }

    @Override
    default int getInt(int column) throws SQLException {
        return (int) Numbers.integer(value(column), Integer.MIN_VALUE, Integer.MAX_VALUE, "an int");
    }

    @Override
    default long getLong(int column) throws SQLException {
        return Numbers.integer(value(column), Long.MIN_VALUE, Long.MAX_VALUE, "a long");
    }

    @Override
    default float getFloat(int column) throws SQLException {
        return Numbers.single(value(column));
    }

    @Override
    default double getDouble(int column) throws SQLException {
        return Numbers.real(value(column));
    }

    @Override
    default @Nullable BigDecimal getBigDecimal(int column) throws SQLException {
        Object value = value(column);
        if (value == null) {
            return null;
        }
        int scale = declaredScale(column);
        BigDecimal number = Numbers.decimal(value);
        return value instanceof Number && scale > number.scale() ? number.setScale(scale) : number;
    }

    @Override
    @Deprecated
    default @Nullable BigDecimal getBigDecimal(int column, int scale) throws SQLException {
        BigDecimal number = getBigDecimal(column);
        return number == null ? null : number.setScale(scale, RoundingMode.HALF_UP);
    }

    @Override
    default byte @Nullable [] getBytes(int column) throws SQLException {
        return Storage.toBytes(value(column));
    }

    private <T> @Nullable T read(int column, Class<T> type, @Nullable Calendar calendar) throws SQLException {
        return JavaTypes.read(value(column), type, dates(), calendar == null ? null : calendar.getTimeZone());
    }

    @Override
    default @Nullable Date getDate(int column, @Nullable Calendar calendar) throws SQLException {
        return read(column, Date.class, calendar);
    }

    @Override
    default @Nullable Time getTime(int column, @Nullable Calendar calendar) throws SQLException {
        return read(column, Time.class, calendar);
    }

    @Override
    default @Nullable Timestamp getTimestamp(int column, @Nullable Calendar calendar) throws SQLException {
        return read(column, Timestamp.class, calendar);
    }

    @Override
    default @Nullable Date getDate(int column) throws SQLException {
        return getDate(column, null);
    }

    @Override
    default @Nullable Time getTime(int column) throws SQLException {
        return getTime(column, null);
    }

    @Override
    default @Nullable Timestamp getTimestamp(int column) throws SQLException {
        return read(column, Timestamp.class, null);
    }

    @Override
    default <T> @Nullable T getObject(int column, Class<T> type) throws SQLException {
        if (type == null) {
            throw new SQLDataException("the requested type must not be null", "22004");
        }
        return type == BigDecimal.class ? type.cast(getBigDecimal(column)) : read(column, type, null);
    }

    @Override
    default @Nullable Object getObject(int column, @Nullable Map<String, Class<?>> types) throws SQLException {
        return getObject(column); // SQLite has no user-defined types to map
    }

    @Override
    default @Nullable InputStream getBinaryStream(int column) throws SQLException {
        byte[] bytes = getBytes(column);
        return bytes == null ? null : new ByteArrayInputStream(bytes);
    }

    @Override
    default @Nullable InputStream getAsciiStream(int column) throws SQLException {
        return getBinaryStream(column); // the stored bytes, because an ASCII encoder would replace other characters
    }

    @Override
    @Deprecated
    default @Nullable InputStream getUnicodeStream(int column) throws SQLException {
        return getBinaryStream(column);
    }

    @Override
    default @Nullable Reader getCharacterStream(int column) throws SQLException {
        String text = getString(column);
        return text == null ? null : new StringReader(text);
    }

    @Override
    default @Nullable Reader getNCharacterStream(int column) throws SQLException {
        return getCharacterStream(column);
    }

    @Override
    default @Nullable String getNString(int column) throws SQLException {
        return getString(column);
    }

    @Override
    default @Nullable Blob getBlob(int column) throws SQLException {
        byte[] bytes = getBytes(column);
        return bytes == null ? null : new MemoryBlob(bytes);
    }

    @Override
    default @Nullable Clob getClob(int column) throws SQLException {
        return getNClob(column);
    }

    @Override
    default @Nullable NClob getNClob(int column) throws SQLException {
        String text = getString(column);
        return text == null ? null : new MemoryClob(text);
    }

    @Override
    default @Nullable URL getURL(int column) throws SQLException {
        return read(column, URL.class, null);
    }

    @Override
    default Array getArray(int column) throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no arrays; use json_each()");
    }

    @Override
    default Ref getRef(int column) throws SQLException {
        throw SqlExceptions.unsupported("SQLite does not support the REF type");
    }

    @Override
    default RowId getRowId(int column) throws SQLException {
        throw SqlExceptions.unsupported("RowId is not supported; select rowid and read it with getLong()");
    }

    @Override
    default SQLXML getSQLXML(int column) throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no XML type; use getString()");
    }
}
