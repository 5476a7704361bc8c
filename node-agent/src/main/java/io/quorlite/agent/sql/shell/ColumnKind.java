package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.internal.metadata.ColumnTypes;
import java.util.Locale;
import java.util.regex.Pattern;

/** The values that {@code .import} expects for a column, judging by the column's declared type. */
enum ColumnKind {
    /** Any text, which SQLite stores unchanged. */
    TEXT,

    /**
     * Any text, such as a date. The column has a numeric affinity, so SQLite converts text that looks like a number.
     */
    CONVERTED_TEXT,

    /** Numbers or text: {@code CREATE TABLE AS} gives the type {@code NUM} to both decimals and dates. */
    NUMBER_OR_TEXT,

    /** Numbers, which are usually whole. */
    INTEGER,

    /** Numbers, which SQLite stores as integers if they are whole. */
    DECIMAL,

    /** Numbers, which SQLite always stores as doubles. */
    REAL,

    /** Numbers, and words for true and false. */
    BOOLEAN;

    private static final Pattern DECIMAL_TYPE =
            Pattern.compile("\\b(NUMERIC|NUMBER|DEC|DECIMAL|\\w*MONEY|\\w*SERIAL)\\b");

    /** The types that have INTEGER affinity only because their names contain "INT". */
    private static final Pattern NOT_INTEGER_TYPE = Pattern.compile("POINT|INTERVAL");

    static ColumnKind of(String declaredType) {
        String type = declaredType.toUpperCase(Locale.ROOT);
        return switch (ColumnTypes.affinity(type)) {
            case TEXT, BLOB -> TEXT;
            case REAL -> REAL;
            case INTEGER ->
                type.contains("FLOAT")
                        ? DECIMAL
                        : NOT_INTEGER_TYPE.matcher(type).find() ? CONVERTED_TEXT : INTEGER;
            case NUMERIC ->
                switch (type) {
                    case "", "ANY" -> TEXT;
                    case "NUM" -> NUMBER_OR_TEXT;
                    case "BOOL", "BOOLEAN" -> BOOLEAN;
                    default -> DECIMAL_TYPE.matcher(type).find() ? DECIMAL : CONVERTED_TEXT;
                };
        };
    }

    /** Returns whether {@code .import} reads numbers for the column, with either decimal mark. */
    boolean readsNumbers() {
        return this != TEXT && this != CONVERTED_TEXT;
    }
}
