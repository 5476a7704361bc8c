package io.quorlite.jdbc.internal.metadata;

import java.sql.Types;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps declared SQLite column types to JDBC types. SQLite does not enforce a declared type, but it shows what the
 * schema intends.
 */
public final class ColumnTypes {
    private static final Map<String, Integer> BY_NAME = Map.ofEntries(
            Map.entry("BOOLEAN", Types.BOOLEAN),
            Map.entry("BOOL", Types.BOOLEAN),
            Map.entry("TINYINT", Types.TINYINT),
            Map.entry("SMALLINT", Types.SMALLINT),
            Map.entry("INT2", Types.SMALLINT),
            Map.entry("BIGINT", Types.BIGINT),
            Map.entry("INT8", Types.BIGINT),
            Map.entry("UNSIGNED BIG INT", Types.BIGINT),
            Map.entry("DATE", Types.DATE),
            Map.entry("TIME", Types.TIME),
            Map.entry("DATETIME", Types.TIMESTAMP),
            Map.entry("TIMESTAMP", Types.TIMESTAMP),
            Map.entry("DECIMAL", Types.DECIMAL),
            Map.entry("DOUBLE", Types.DOUBLE),
            Map.entry("DOUBLE PRECISION", Types.DOUBLE),
            Map.entry("REAL", Types.REAL),
            Map.entry("FLOAT", Types.FLOAT),
            Map.entry("CHAR", Types.CHAR),
            Map.entry("CHARACTER", Types.CHAR),
            Map.entry("NCHAR", Types.CHAR),
            Map.entry("NATIVE CHARACTER", Types.CHAR),
            Map.entry("STRING", Types.VARCHAR),
            Map.entry("CLOB", Types.CLOB),
            Map.entry("BINARY", Types.BINARY),
            Map.entry("VARBINARY", Types.VARBINARY));

    /** The limit on a declared scale. SQLite accepts any number there, and padding takes memory. */
    private static final int SCALE_MAX = 1_000;

    private ColumnTypes() {}

    /** Returns the scale of a declared type such as {@code DECIMAL(10,2)}; 0 for any other type. */
    public static int decimalScale(@Nullable String declared) {
        int scale = argument(declared, 1);
        return scale > 0 && affinity(name(declared, null)) == Affinity.NUMERIC ? Math.min(scale, SCALE_MAX) : 0;
    }

    /**
     * Returns a column's declared type name in upper case, without a length such as {@code (20)}. If no type is
     * declared, derives the name from {@code value}. Never empty.
     */
    public static String name(@Nullable String declared, @Nullable Object value) {
        if (declared != null && !declared.isBlank()) {
            int length = declared.indexOf('(');
            String name = length < 0 ? declared : declared.substring(0, length);
            return name.isBlank() ? "NUMERIC" : name.strip().toUpperCase(Locale.ROOT);
        }
        if (value instanceof Long) {
            return "INTEGER";
        }
        if (value instanceof Double) {
            return "FLOAT";
        }
        if (value instanceof String) {
            return "TEXT";
        }
        return value instanceof byte[] ? "BLOB" : "NUMERIC";
    }

    /** Returns the {@link Types} constant for a type name. An unknown name is mapped by SQLite's affinity rules. */
    public static int type(String name) {
        Integer known = BY_NAME.get(name);
        if (known != null) {
            return known;
        }
        return switch (affinity(name)) {
            case INTEGER -> Types.INTEGER;
            case TEXT -> Types.VARCHAR;
            case BLOB -> Types.BLOB;
            case REAL -> Types.REAL;
            case NUMERIC -> Types.NUMERIC;
        };
    }

    /** SQLite's type affinities. */
    public enum Affinity {
        INTEGER,
        TEXT,
        BLOB,
        REAL,
        NUMERIC
    }

    public static Affinity affinity(String name) {
        if (name.contains("INT")) {
            return Affinity.INTEGER;
        }
        if (name.contains("CHAR") || name.contains("CLOB") || name.contains("TEXT")) {
            return Affinity.TEXT;
        }
        if (name.contains("BLOB")) {
            return Affinity.BLOB;
        }
        boolean real = name.contains("REAL") || name.contains("FLOA") || name.contains("DOUB");
        return real ? Affinity.REAL : Affinity.NUMERIC;
    }

    /**
     * Returns an argument of a declared type such as {@code DECIMAL(10,2)}, or 0 if it is absent. Index 0 is the length
     * or precision, and 1 is the scale.
     */
    public static int argument(@Nullable String declared, int index) {
        int open = declared == null ? -1 : declared.indexOf('(');
        int close = declared == null ? -1 : declared.indexOf(')', open + 1);
        if (declared == null || open < 0 || close < 0) {
            return 0;
        }
        String[] arguments = declared.substring(open + 1, close).split(",");
        try {
            return index < arguments.length ? Integer.parseInt(arguments[index].strip()) : 0;
        } catch (NumberFormatException notANumber) {
            return 0;
        }
    }
}
