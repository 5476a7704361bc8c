package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.value.JavaTypes;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.temporal.Temporal;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** The meaning of a stored date or time. Values of the same {@link #form} and {@link #zone} compare as text. */
enum DateKind {
    DATE("date", false),
    TIME("time", false),
    UTC_TIME("time", true),
    LOCAL("timestamp", false),
    /** An instant of {@code java.time}, whose fields are those in UTC. */
    INSTANT("timestamp", true),
    /** A {@code Timestamp}, {@code Date} or {@code Calendar}, whose fields are those in the JVM's zone. */
    TIMESTAMP("timestamp", true);

    /** The kinds of the driver's classes in {@code java.time}. The kind of any other class depends on its column. */
    private static final Map<Class<?>, DateKind> OF_CLASS = Stream.concat(
                    JavaTypes.INSTANTS.stream(), JavaTypes.LOCALS.stream())
            .filter(Temporal.class::isAssignableFrom)
            .collect(Collectors.toUnmodifiableMap(type -> type, DateKind::ofTemporal));

    /** The kind of a class that is not in {@code java.time}, by its code in {@link SqlTypes}. */
    static final Map<Integer, DateKind> OF_SQL_TYPE = Map.ofEntries(
            Map.entry(SqlTypes.DATE, DATE),
            Map.entry(SqlTypes.LOCAL_DATE, DATE),
            Map.entry(SqlTypes.TIME, TIME),
            Map.entry(SqlTypes.LOCAL_TIME, TIME),
            Map.entry(SqlTypes.TIME_UTC, TIME),
            Map.entry(SqlTypes.TIME_WITH_TIMEZONE, TIME),
            Map.entry(SqlTypes.OFFSET_TIME, TIME),
            Map.entry(SqlTypes.TIMESTAMP, TIMESTAMP),
            Map.entry(SqlTypes.LOCAL_DATE_TIME, TIMESTAMP),
            Map.entry(SqlTypes.TIMESTAMP_UTC, TIMESTAMP),
            Map.entry(SqlTypes.TIMESTAMP_WITH_TIMEZONE, TIMESTAMP),
            Map.entry(SqlTypes.INSTANT, TIMESTAMP),
            Map.entry(SqlTypes.OFFSET_DATE_TIME, TIMESTAMP),
            Map.entry(SqlTypes.ZONED_DATE_TIME, TIMESTAMP));

    final String form;
    final boolean inUtc;

    DateKind(String form, boolean inUtc) {
        this.form = form;
        this.inUtc = inUtc;
    }

    private static DateKind ofTemporal(Class<?> type) {
        if (JavaTypes.INSTANTS.contains(type)) {
            return type == OffsetTime.class ? UTC_TIME : INSTANT;
        }
        return type == LocalDate.class ? DATE : type == LocalTime.class ? TIME : LOCAL;
    }

    /** Returns the kind of a type, or null if Hibernate does not store it as a date or time. */
    static @Nullable DateKind of(@Nullable JdbcMapping type) {
        DateKind ofColumn =
                type == null ? null : OF_SQL_TYPE.get(type.getJdbcType().getDefaultSqlTypeCode());
        return type == null || ofColumn == null
                ? null
                : OF_CLASS.getOrDefault(type.getJdbcJavaType().getJavaTypeClass(), ofColumn);
    }

    /** Returns the class in which the driver gets a value of a Java class and a code in {@link SqlTypes}. */
    static Class<?> carrier(Class<?> type, int sqlType) {
        if (OF_CLASS.containsKey(type)) {
            return type;
        }
        DateKind kind = OF_SQL_TYPE.get(sqlType);
        return kind == DATE ? java.sql.Date.class : kind == TIME ? java.sql.Time.class : java.sql.Timestamp.class;
    }

    /** Returns the ID of the zone in which the stored text is written. */
    String zone() {
        return inUtc ? "Z" : ZoneId.systemDefault().getId();
    }

    boolean isTime() {
        return this == TIME || this == UTC_TIME;
    }
}
