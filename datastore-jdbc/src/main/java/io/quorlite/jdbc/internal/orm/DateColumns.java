package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.nativesql.NativeDates;
import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import io.quorlite.jdbc.internal.value.DateStorage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.hibernate.HibernateException;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Table;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which the mapped date columns hold their values, as sampled at Hibernate's start. Thread-safe.
 *
 * <p>A <i>mixed</i> column may hold text that the driver did not write. Release 0.5, column defaults and SQL scripts
 * write such text, and an update may copy it. Native SQL may rely on the text that the start has found, so those
 * columns keep getting the current time as text. So does an empty column that the schema uses as text.
 * {@link NativeDates} converts the other columns if native SQL uses them as text.
 */
final class DateColumns {
    /** The prefix of the temporary table through which Hibernate inserts into an entity with several tables. */
    private static final String TEMPORARY = "hte_";

    private final DateStorage storage;
    private final NativeDates nativeDates;
    private final Set<String> mapped = ConcurrentHashMap.newKeySet();
    private final Map<String, UnaryOperator<String>> conversions = new ConcurrentHashMap<>();
    private final Set<String> withDriversForm = ConcurrentHashMap.newKeySet();
    private final Set<String> withText = ConcurrentHashMap.newKeySet();
    private final Set<String> mixed = ConcurrentHashMap.newKeySet();

    /** The columns that had values at the start, or that have caused a warning since. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    DateColumns(String url, DateStorage storage) {
        this.storage = storage;
        nativeDates = new NativeDates(url, storage, this::conversionOf);
    }

    NativeDates nativeDates() {
        return nativeDates;
    }

    /** Returns the conversion of a column for native SQL, or null. A column with only text keeps its index. */
    private @Nullable UnaryOperator<String> conversionOf(String name) {
        return withText.contains(name) && !withDriversForm.contains(name) ? null : conversions.get(name);
    }

    static String name(String table, String column) {
        return (table + "." + column).replaceAll("[\"`]", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the {@link #name names} of the mixed columns. */
    Set<String> mixed() {
        return mixed;
    }

    void addMixed(String name) {
        mixed.add(name);
    }

    /**
     * Decides in which form a column gets the current time. Warns once if an empty column gets the driver's form,
     * because another program may expect text in UTC there.
     */
    boolean takesCurrentTimeAsText(String target) {
        String name = mapped.contains(target) ? target : target.replaceFirst("^" + TEMPORARY, "");
        if (!mapped.contains(name) && target.startsWith(TEMPORARY)) { // the column is in another table of the entity
            return withText.stream().anyMatch(column -> column.endsWith(name.substring(name.indexOf('.'))));
        }
        if (DateExpressions.recognizesUtcText(storage) && known.add(name)) {
            MappingCheck.warn("column " + name + " gets the current time as date_class=" + storage.dateClass()
                    + ", but release 0.5 wrote text in UTC; if SQL relies on that text in a way that the driver cannot convert,"
                    + " use date_class=iso as docs/guides/spring.md describes");
        }
        return withText.contains(name);
    }

    /** Samples the columns for values of another {@code date_class}. SQLite sorts every number before every text. */
    void sample(Connection connection, Collection<Table> tables) throws SQLException {
        DateExpressions dates =
                new DateExpressions(storage, ZoneId.systemDefault(), Object::toString, false, () -> false);
        for (Table table : tables) {
            for (Column column : table.getColumns()) {
                Kind kind = table.isPhysicalTable() && column.getValue() instanceof BasicValue value
                        ? Kind.of(value.resolve().getJdbcType().getDefaultSqlTypeCode())
                        : null;
                if (kind != null) {
                    sample(connection, table.getName(), column.getName());
                }
                if (kind != null && kind != Kind.UTC_TIME && storage.isNumeric()) {
                    conversions.put(
                            name(table.getName(), column.getName()), reference -> dates.asNativeText(kind, reference));
                }
            }
        }
        keepTextForDefinitions(connection);
    }

    /** Keeps text in the empty columns that the schema uses as text, because the driver cannot convert them there. */
    private void keepTextForDefinitions(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT sql, iif(type IN ('table', 'index'), tbl_name, NULL) FROM sqlite_schema WHERE sql > ''")) {
            for (ResultSet definitions = query.executeQuery(); definitions.next(); ) {
                String table = definitions.getString(2); // only a view or trigger can read another table
                Predicate<String> isColumn =
                        name -> conversions.containsKey(name) && (table == null || name.startsWith(name(table, "")));
                for (String name : nativeDates.usedAsText(definitions.getString(1), isColumn)) {
                    if (!withText.contains(name) || withDriversForm.contains(name)) {
                        MappingCheck.warn("a view, trigger or constraint uses column " + name
                                + " as text, so it is wrong for" + " values in date_class=" + storage.dateClass()
                                + "; use date_class=iso as docs/guides/spring.md describes");
                    }
                    if (known.add(name)) {
                        withDriversForm.add(name); // the entities may still write numbers
                        withText.add(name);
                        mixed.add(name);
                    }
                }
            }
        }
    }

    private void sample(Connection connection, String table, String column) throws SQLException {
        mapped.add(name(table, column));
        String mismatch = storage.isNumeric()
                ? "v > ''"
                : DateExpressions.recognizesUtcText(storage)
                        ? "v < '' OR v IN (datetime(v), date(v), time(v))"
                        : "v < ''";
        boolean hasMismatch = false;
        for (String order : List.of("", "ORDER BY rowid DESC")) {
            try (PreparedStatement query = connection.prepareStatement(
                    "SELECT count(v), max(%1$s), min(%1$s) FROM (SELECT `%2$s` v FROM `%3$s` %4$s LIMIT 5000)"
                            .formatted(mismatch, column, table, order))) {
                ResultSet found = query.executeQuery();
                if (found.next() && found.getLong(1) > 0) {
                    known.add(name(table, column));
                    if (!found.getBoolean(3)) {
                        withDriversForm.add(name(table, column));
                    }
                    if (found.getBoolean(2) && !hasMismatch) {
                        hasMismatch = true;
                        foundMismatch(table, column);
                    }
                }
            } catch (SQLSyntaxErrorException missing) {
                break; // the table has no rowid, or the table or column is created later
            }
        }
    }

    private void foundMismatch(String table, String column) {
        String message = "column " + table + "." + column + " has dates that do not match date_class="
                + storage.dateClass()
                + ", so queries may be slow or wrong; convert them as docs/guides/spring.md describes";
        if (storage.dateClass() == DateStorage.DateClass.ISO) {
            throw new HibernateException(message);
        }
        if (!withText.contains(name(table, column))) {
            MappingCheck.warn(message); // earlier releases started with such data
        }
        if (DateExpressions.recognizesUtcText(storage)) {
            withText.add(name(table, column));
            mixed.add(name(table, column));
        }
    }
}
