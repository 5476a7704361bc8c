package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.value.DateStorage;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.TimeZone;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.BinaryArithmeticExpression;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Format;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.Over;
import org.hibernate.sql.ast.tree.expression.SqlTupleContainer;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * The translation of a query's date expressions to the connection's {@code date_class}.
 *
 * @param localZone the zone in which Hibernate and the driver store times without an offset
 * @param textZone the zone in which Hibernate reads a timestamp from text
 * @param operands returns the SQL that stands for an expression which this class does not translate
 * @param utcText whether a timestamp in the form of SQLite's {@code current_timestamp} is in UTC. The driver reads such
 *     text as a local time
 * @param readsMixedTable whether the query has a table with such text, so that an epoch counts in UTC as in release 0.5
 */
record DateExpressions(
        DateStorage storage,
        ZoneId localZone,
        ZoneId textZone,
        Function<SqlAstNode, String> operands,
        boolean utcText,
        BooleanSupplier readsMixedTable) {
    private static final Pattern NOW =
            Pattern.compile("(current_|local_?|offset_)(date|time|timestamp|datetime)|(current_)?instant");

    /** The meaning of a stored value. */
    enum Kind {
        DATE,
        TIME,
        UTC_TIME,
        TIMESTAMP,
        INSTANT;

        /**
         * Returns the kind of an expression, or null if it is neither a date nor a time. One of SQLite's own date
         * functions returns a string, whichever type the query declares.
         */
        static @Nullable Kind of(SqlAstNode node) {
            return SqliteCalls.isNativeText(node) ? null : declared(node);
        }

        /** Returns the kind of an expression's type, as which arithmetic, a field or a cast reads its value. */
        static @Nullable Kind declared(SqlAstNode node) {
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

    /** Returns whether the JVM and Hibernate both use UTC, so that local times need no conversion. */
    boolean isInUtc() {
        return Stream.of(localZone, textZone, ZoneId.systemDefault())
                .allMatch(zone -> zone.normalized().equals(ZoneOffset.UTC));
    }

    /** Returns whether the driver's values differ in form from SQLite's {@code current_timestamp}. */
    static boolean recognizesUtcText(DateStorage storage) {
        return storage.isNumeric()
                || (storage.dateClass() == DateStorage.DateClass.TEXT
                        && storage.pattern().equals(DateStorage.DEFAULT.pattern()));
    }

    /** Returns the translation for text that a column default or release 0.5 wrote as the current time. */
    DateExpressions withUtcText() {
        return new DateExpressions(storage, localZone, textZone, operands, recognizesUtcText(storage), readsMixedTable);
    }

    /**
     * Returns the translation for a comparison. Text is in UTC beside the current time, and beside other stored
     * timestamps. Beside a parameter, a literal or a date, text is the local time that the application reads.
     */
    DateExpressions comparing(List<? extends SqlAstNode> sides) {
        List<SqlAstNode> parts =
                sides.stream().flatMap(DateExpressions::partsOf).toList();
        boolean isLocal = parts.stream()
                .anyMatch(part -> Kind.declared(part) == Kind.DATE
                        || part instanceof SqmParameterInterpretation
                        || part instanceof Literal);
        return isLocal
                        && parts.stream()
                                .noneMatch(part -> NOW.matcher(nameOf(part)).matches())
                ? this
                : withUtcText();
    }

    /** Returns a date expression, and the dates among its arguments at any depth. */
    static Stream<SqlAstNode> partsOf(SqlAstNode node) {
        List<? extends SqlAstNode> arguments =
                node instanceof FunctionExpression call ? call.getArguments() : List.of();
        return Kind.declared(node) == null
                ? Stream.empty()
                : Stream.concat(Stream.of(node), arguments.stream().flatMap(DateExpressions::partsOf));
    }

    /** Returns an expression, and its arguments and operands of any type, at any depth. */
    static Stream<SqlAstNode> termsOf(SqlAstNode node) {
        List<? extends SqlAstNode> inner = node instanceof FunctionExpression call
                ? call.getArguments()
                : node instanceof BinaryArithmeticExpression sum
                        ? List.of(sum.getLeftHandOperand(), sum.getRightHandOperand())
                        : List.of();
        return Stream.concat(Stream.of(node), inner.stream().flatMap(DateExpressions::termsOf));
    }

    /** Returns the condition that a value is text which the driver did not write. */
    String isForeignText(String value) {
        return storage.isNumeric() ? "typeof(" + value + ")='text'" : value + "=datetime(" + value + ")";
    }

    /** Translates {@code min} or {@code max} of values in two forms. The result keeps its stored form. */
    String extreme(String function, Kind kind, SqlAstNode argument) {
        String value = operands.apply(argument);
        String text = "%s(iif(%s,%s,null))".formatted(function, isForeignText(value), value);
        String other = "%s(iif(%s,null,%s))".formatted(function, isForeignText(value), value);
        return "iif(%1$s(%2$s)=%3$s,%3$s,coalesce(%4$s,%3$s))"
                .formatted(function, withUtcText().as(kind, argument), other, text);
    }

    /** Returns a value in the text form of SQLite's date functions, without a change of its zone. */
    String asForeignText(Kind kind, SqlAstNode node) {
        return foreignText(kind, millis(node, textZone(Kind.of(node))));
    }

    /** Returns a value that derives from the current time as SQLite's text, in which a timestamp is in UTC. */
    String asUtcText(Kind kind, SqlAstNode node) {
        return isTimestamp(kind) && isTimestamp(Kind.of(node))
                ? foreignText(kind, millis(node, ZoneOffset.UTC))
                : asForeignText(Kind.of(node) == Kind.DATE ? Kind.DATE : kind, node);
    }

    /** Returns a constant as text that compares with the stored text of a timestamp. */
    String asTextOf(SqlAstNode timestamp, SqlAstNode constant) {
        return isNow(constant)
                ? asUtcText(Kind.INSTANT, constant)
                : iso(Kind.INSTANT, millis(constant, utcText ? ZoneOffset.UTC : textZone(Kind.of(timestamp))));
    }

    private static String foreignText(Kind kind, String millis) {
        return DateSql.format(
                millis, kind == Kind.DATE ? "yyyy-MM-dd" : isTimestamp(kind) ? "yyyy-MM-dd HH:mm:ss" : "HH:mm:ss");
    }

    /** Returns whether an expression is the current date or time, or is computed from one of them alone. */
    static boolean derivesFromNow(SqlAstNode node) {
        return switch (nameOf(node)) {
            case "timestampadd" -> derivesFromNow(argument(node, 2));
            case "cast" -> Kind.of(node) != null && derivesFromNow(argument(node, 0));
            default -> NOW.matcher(nameOf(node)).matches();
        };
    }

    boolean storesMillis() {
        return storage.dateClass() == DateStorage.DateClass.INTEGER && !storage.seconds();
    }

    /** Returns the condition that a date is stored as a whole timestamp in UTC. A script writes midnight instead. */
    static String isGeneratedDate(String value) {
        return "%1$s=datetime(%1$s) and time(%1$s)<>'00:00:00'".formatted(value);
    }

    /** Returns a date in a form that SQLite's own date functions read, and any other expression unchanged. */
    String text(SqlAstNode node, @Nullable Kind kind, boolean inUtc) {
        String value = operands.apply(node);
        if (kind == null || kind == Kind.UTC_TIME || !recognizesUtcText(storage)) {
            return value;
        }
        if (derivesFromNow(node) && !isTimestamp(kind) && inUtc && utcText) {
            return currentInUtc(node);
        }
        if (derivesFromNow(node)) {
            return asUtcText(kind, node);
        }
        ZoneId zone = inUtc && isTimestamp(kind) ? ZoneOffset.UTC : zone(kind);
        if (kind == Kind.INSTANT && !storage.isNumeric()) {
            zone = textZone(Kind.of(node)); // the driver binds an Instant as text in UTC
        }
        return "iif(%s,%2$s,coalesce(%3$s,%2$s))".formatted(isForeignText(value), value, iso(kind, millis(node, zone)));
    }

    /** Returns a value that derives from the current time, with the same distance from the current time in UTC. */
    String currentInUtc(SqlAstNode node) {
        Kind kind = Kind.of(node);
        return kind == Kind.DATE || kind == Kind.TIME
                ? "%s(unixepoch()+(%s-%s)/1000,'unixepoch')"
                        .formatted(kind == Kind.DATE ? "date" : "time", local(node), cut(kind, DateSql.now(zone(kind))))
                : as(isTimestamp(kind) ? Kind.INSTANT : Kind.UTC_TIME, node);
    }

    /** Returns the SQL for the days by which the local date is ahead of the date in UTC. */
    String daysAheadOfUtc() {
        return DateSql.now(zone(Kind.DATE)) + "/86400000-unixepoch()/86400";
    }

    /** Returns a timestamp as SQLite's text, in the zone of the driver's local times. */
    String asLocalText(SqlAstNode node) {
        return foreignText(Kind.TIMESTAMP, millis(node, localZone));
    }

    /** Returns the date to which nested arithmetic adds. */
    static SqlAstNode baseOf(SqlAstNode node) {
        return nameOf(node).equals("timestampadd") ? baseOf(argument(node, 2)) : node;
    }

    /** Returns an expression's code in {@link SqlTypes}. */
    static int typeOf(SqlAstNode node) {
        JdbcMappingContainer type = node instanceof Expression expression && SqlTupleContainer.getSqlTuple(node) == null
                ? expression.getExpressionType()
                : null;
        JdbcMapping mapping = type == null || type.getJdbcTypeCount() != 1 ? null : type.getSingleJdbcMapping();
        return mapping == null ? SqlTypes.OTHER : mapping.getJdbcType().getDefaultSqlTypeCode();
    }

    /** Returns the name of a called function, or an empty string for any other expression. */
    static String nameOf(SqlAstNode node) {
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
     * Translates one of Hibernate's date functions. Returns null for any other function.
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
            case "extract" -> {
                SqlAstNode source = argument(call, 1);
                Kind type = Kind.declared(source);
                if (!unitOf(call).equals("EPOCH")) {
                    yield DateSql.extract(unitOf(call), local(source));
                }
                boolean isUtc = readsMixedTable.getAsBoolean() && isTimestamp(type);
                yield DateSql.extract(
                        "EPOCH", isUtc ? withUtcText().millis(source, ZoneOffset.UTC) : millis(source, zone(type)));
            }
            case "format", "strftime" ->
                ((FunctionExpression) call).getArguments().size() == 2 && argument(call, 1) instanceof Format pattern
                        ? DateSql.format(local(argument(call, 0)), pattern.getFormat())
                        : null;
            case "concat" ->
                hasDateArgument((FunctionExpression) call)
                        ? ((FunctionExpression) call)
                                .getArguments().stream().map(this::string).collect(Collectors.joining("||", "(", ")"))
                        : null;
            case "timestampdiff" -> {
                ZoneId zone = zone(Kind.declared(argument(call, isNow(argument(call, 1)) ? 2 : 1)));
                DateExpressions ends = comparing(List.of(argument(call, 1), argument(call, 2)));
                yield DateSql.between(
                        unitOf(call), ends.millis(argument(call, 1), zone), ends.millis(argument(call, 2), zone));
            }
            case "cast" ->
                hasDateArgument((FunctionExpression) call) && SqlTypes.isCharacterType(typeOf(call))
                        ? string(argument(call, 0))
                        : null;
            default -> null;
        };
    }

    static boolean hasDateArgument(FunctionExpression call) {
        return call.getArguments().stream().anyMatch(argument -> Kind.of(argument) != null);
    }

    /** Returns a date as its local time in ISO form, and any other expression unchanged. */
    private String string(SqlAstNode node) {
        Kind kind = Kind.of(node);
        return kind == null ? operands.apply(node) : iso(kind, local(node));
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

    /** Returns the time from which an expression's fields are taken. Beside the current time, they share its zone. */
    private String local(SqlAstNode node) {
        ZoneId zone = utcText && isTimestamp(Kind.declared(node)) ? localZone : zone(Kind.declared(node));
        return millis(node, isLocalized(node) ? ZoneId.systemDefault() : zone);
    }

    /** Returns whether an expression is a call with {@code 'localtime'} that is declared as a local timestamp. */
    private static boolean isLocalized(SqlAstNode node) {
        return Kind.declared(node) == Kind.TIMESTAMP && SqliteCalls.isLocalized(node);
    }

    /** Returns the milliseconds since 1970 of an expression's local time in a zone. */
    private String millis(SqlAstNode node, ZoneId zone) {
        Kind kind = Kind.declared(node);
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
        if (storage.isNumeric() && node instanceof SqmParameterInterpretation && typeOf(node) == SqlTypes.TIMESTAMP) {
            return DateSql.shift(number(value), ZoneOffset.UTC, zone); // a number needs no SQL for text
        }
        // A call gets stored milliseconds as text in the zone of the driver's local times.
        ZoneId own = SqliteCalls.isNativeText(node) && storesMillis() ? zone(kind) : textZone(kind);
        if (isLocalized(node)) {
            own = ZoneId.systemDefault();
        }
        String text = DateSql.shift(cut(kind, DateSql.parse(value)), own, zone);
        if (utcText && kind == Kind.TIMESTAMP && !SqliteCalls.isLocalized(node)) {
            String utc = DateSql.shift(DateSql.parse(value), ZoneOffset.UTC, zone);
            // Without 'localtime', a call's text is in the zone of its argument.
            SqlAstNode source = SqliteCalls.localSourceOf(node);
            if (source != null && (!storage.isNumeric() || storesMillis())) {
                text = "iif(" + isForeignText(operands.apply(source)) + "," + utc + "," + text + ")";
            } else {
                text = storage.isNumeric() ? utc : "iif(" + isForeignText(value) + "," + utc + "," + text + ")";
            }
        } else if (utcText && kind == Kind.DATE) {
            String day = cut(kind, DateSql.shift(DateSql.parse(value), ZoneOffset.UTC, zone(kind)));
            text = "iif(%s,%s,%s)".formatted(isGeneratedDate(value), DateSql.shift(day, zone(kind), zone), text);
        }
        if (!storage.isNumeric()) {
            return text;
        }
        // SQL scripts and column defaults write text, which the driver also reads.
        return "iif(typeof(" + value + ")='text'," + text + "," + DateSql.shift(number(value), ZoneOffset.UTC, zone)
                + ")";
    }

    /** Returns a stored number as milliseconds since 1970. */
    private String number(String value) {
        return storage.dateClass() == DateStorage.DateClass.REAL
                ? DateSql.round("(" + value + "-2440587.5)*86400000")
                : storage.seconds() ? "(" + value + "*1000)" : value;
    }

    /** Returns whether an expression is the current timestamp, or a fixed time from it. */
    static boolean isNow(SqlAstNode node) {
        return nameOf(node).equals("timestampadd")
                ? isNow(argument(node, 2)) && !nameOf(argument(node, 2)).startsWith("local")
                : NOW.matcher(nameOf(node)).matches() && isTimestamp(Kind.of(node));
    }

    static boolean isTimestamp(@Nullable Kind kind) {
        return kind == Kind.TIMESTAMP || kind == Kind.INSTANT;
    }

    private static String cut(@Nullable Kind kind, String millis) {
        return kind == null || isTimestamp(kind)
                ? millis
                : kind == Kind.DATE ? DateSql.startOfDay(millis) : DateSql.timeOfDay(millis);
    }

    private ZoneId textZone(@Nullable Kind kind) {
        return kind == Kind.TIMESTAMP ? textZone : zone(kind);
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
