package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.value.DateStorage;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.TimeZone;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Format;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.Over;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * The translation of a query's date expressions to the connection's {@code date_class}.
 *
 * @param localZone the zone in which Hibernate and the driver store times without an offset
 * @param operands returns the SQL that stands for an expression which this class does not translate
 */
record DateExpressions(DateStorage storage, ZoneId localZone, Function<SqlAstNode, String> operands) {
    private static final Pattern NOW =
            Pattern.compile("(current_|local_?|offset_)(date|time|timestamp|datetime)|(current_)?instant");

    /** The meaning of a stored value. */
    enum Kind {
        DATE,
        TIME,
        UTC_TIME,
        TIMESTAMP,
        INSTANT;

        /** Returns the kind of an expression, or null if it is neither a date nor a time. */
        static @Nullable Kind of(SqlAstNode node) {
            return of(typeOf(node));
        }

        static @Nullable Kind of(int sqlType) {
            return switch (sqlType) {
                case SqlTypes.DATE, SqlTypes.LOCAL_DATE -> DATE;
                case SqlTypes.TIME, SqlTypes.LOCAL_TIME -> TIME;
                case SqlTypes.TIME_UTC -> UTC_TIME;
                case SqlTypes.TIMESTAMP, SqlTypes.LOCAL_DATE_TIME -> TIMESTAMP;
                case SqlTypes.TIMESTAMP_UTC, SqlTypes.TIMESTAMP_WITH_TIMEZONE, SqlTypes.INSTANT -> INSTANT;
                default -> null;
            };
        }
    }

    /** Returns an expression's code in {@link SqlTypes}. */
    static int typeOf(SqlAstNode node) {
        JdbcMappingContainer type = node instanceof Expression expression ? expression.getExpressionType() : null;
        JdbcMapping mapping = type == null || type.getJdbcTypeCount() != 1 ? null : type.getSingleJdbcMapping();
        return mapping == null ? SqlTypes.OTHER : mapping.getJdbcType().getDefaultSqlTypeCode();
    }

    private static String nameOf(SqlAstNode node) {
        return node instanceof FunctionExpression call ? call.getFunctionName() : "";
    }

    private static SqlAstNode argument(SqlAstNode call, int index) {
        return ((FunctionExpression) call).getArguments().get(index);
    }

    /**
     * Returns the name of the unit that is a call's first argument. Uses reflection, because the enum moved in
     * Hibernate 7.
     */
    private static String unitOf(SqlAstNode call) {
        Object unit = argument(call, 0);
        try {
            return unit == null
                    ? "NANOSECOND"
                    : ((Enum<?>) unit.getClass().getMethod("getUnit").invoke(unit)).name();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Quorlite's dialect does not support this version of Hibernate", e);
        }
    }

    /**
     * Translates a date function. Returns null for any other function.
     *
     * @param kind the form in which a resulting date is needed; null if the result is not a date
     */
    @Nullable String translate(SqlAstNode call, @Nullable Kind kind) {
        String name = nameOf(call);
        if (kind != null
                && (name.equals("timestampadd")
                        || name.equals("cast")
                        || NOW.matcher(name).matches())) {
            return as(kind, call);
        }
        return switch (name) {
            case "extract" -> DateSql.extract(unitOf(call), local(argument(call, 1)));
            case "format", "strftime" ->
                ((FunctionExpression) call).getArguments().size() == 2 && argument(call, 1) instanceof Format pattern
                        ? DateSql.format(local(argument(call, 0)), pattern.getFormat())
                        : null;
            case "timestampdiff" -> {
                ZoneId zone = zone(Kind.of(argument(call, isNow(argument(call, 1)) ? 2 : 1)));
                yield DateSql.between(unitOf(call), millis(argument(call, 1), zone), millis(argument(call, 2), zone));
            }
            case "cast" -> {
                Kind source = Kind.of(argument(call, 0));
                yield source != null && SqlTypes.isCharacterType(typeOf(call))
                        ? iso(source, local(argument(call, 0)))
                        : null;
            }
            default -> null;
        };
    }

    /** Returns an expression's value as the driver stores that kind. */
    String as(Kind kind, SqlAstNode node) {
        return stored(kind, zone -> millis(node, zone));
    }

    String now(Kind kind) {
        return stored(kind, DateSql::now);
    }

    private String stored(Kind kind, Function<ZoneId, String> millisIn) {
        ZoneId zone = storage.isNumeric() ? ZoneOffset.UTC : zone(kind);
        String millis = isTimestamp(kind)
                ? millisIn.apply(zone)
                : DateSql.shift(cut(kind, millisIn.apply(zone(kind))), zone(kind), zone);
        return switch (storage.dateClass()) {
            case INTEGER -> storage.seconds() ? "(" + millis + "/1000)" : millis;
            case REAL -> "(" + millis + "/86400000.0+2440587.5)";
            case TEXT -> DateSql.format(millis, sortablePattern());
            case ISO -> iso(kind, millis);
        };
    }

    private static String iso(Kind kind, String millis) {
        return kind == Kind.DATE
                ? DateSql.format(millis, "yyyy-MM-dd")
                : "rtrim(rtrim(" + DateSql.format(millis, (isTimestamp(kind) ? "yyyy-MM-dd " : "") + "HH:mm:ss.SSS")
                        + ",'0'),'.')";
    }

    private String sortablePattern() {
        if (!storage.pattern().matches("yyyy-MM-dd(( |'T')HH:mm(:ss(\\.SSS)?)?)?")) {
            throw new IllegalArgumentException("SQLite cannot compute with dates in the date_string_format "
                    + storage.pattern() + "; convert them to date_class=iso");
        }
        return storage.pattern();
    }

    private String local(SqlAstNode node) {
        return millis(node, zone(Kind.of(node)));
    }

    /** Returns the milliseconds since 1970 of an expression's local time in a zone. */
    private String millis(SqlAstNode node, ZoneId zone) {
        Kind kind = Kind.of(node);
        String name = nameOf(node);
        ZoneId own = isNow(node) ? zone : zone(kind); // avoids a local time that occurs twice
        String millis;
        if (NOW.matcher(name).matches()) {
            millis = DateSql.now(own);
        } else if (name.equals("timestampadd")) {
            millis = DateSql.add(unitOf(node), operands.apply(argument(node, 1)), millis(argument(node, 2), own));
        } else if (name.equals("cast") && kind != null) {
            millis = millis(argument(node, 0), own);
        } else {
            return load(node, kind, zone);
        }
        return DateSql.shift(cut(kind, millis), own, zone);
    }

    private String load(SqlAstNode node, @Nullable Kind kind, ZoneId zone) {
        if (node instanceof Over
                && (storage.isNumeric() || !zone.equals(zone(kind)))
                && !(zone.getRules().isFixedOffset() && zone(kind).getRules().isFixedOffset())) {
            throw new IllegalArgumentException(
                    "Quorlite cannot convert the time zone of a window function; select it in a subquery");
        }
        String value = operands.apply(node);
        if (storage.dateClass() == DateStorage.DateClass.TEXT) {
            var unused = sortablePattern();
        }
        String text = DateSql.shift(cut(kind, DateSql.parse(value)), zone(kind), zone);
        if (!storage.isNumeric()) {
            return text;
        }
        String number = storage.dateClass() == DateStorage.DateClass.REAL
                ? DateSql.round("(" + value + "-2440587.5)*86400000")
                : storage.seconds() ? "(" + value + "*1000)" : value;
        // SQL scripts and column defaults write text, which the driver also reads.
        return "iif(typeof(" + value + ")='text'," + text + "," + DateSql.shift(number, ZoneOffset.UTC, zone) + ")";
    }

    /** Returns whether an expression is the current timestamp, or a fixed time from it. */
    static boolean isNow(SqlAstNode node) {
        return nameOf(node).equals("timestampadd")
                ? isNow(argument(node, 2)) && !nameOf(argument(node, 2)).startsWith("local")
                : NOW.matcher(nameOf(node)).matches() && isTimestamp(Kind.of(node));
    }

    private static boolean isTimestamp(@Nullable Kind kind) {
        return kind == Kind.TIMESTAMP || kind == Kind.INSTANT;
    }

    private static String cut(@Nullable Kind kind, String millis) {
        return kind == null || isTimestamp(kind)
                ? millis
                : kind == Kind.DATE ? DateSql.startOfDay(millis) : DateSql.timeOfDay(millis);
    }

    private ZoneId zone(@Nullable Kind kind) {
        if (kind == Kind.UTC_TIME
                && storage.dateClass() != DateStorage.DateClass.ISO
                && TimeZone.getDefault().getOffset(0) != 0) {
            throw new IllegalArgumentException(
                    "Quorlite cannot compute with an OffsetTime, because Hibernate stores it shifted by the JVM's zone; use date_class=iso");
        }
        return kind == Kind.INSTANT || kind == Kind.UTC_TIME
                ? ZoneOffset.UTC
                : kind == Kind.DATE ? ZoneId.systemDefault() : localZone;
    }
}
