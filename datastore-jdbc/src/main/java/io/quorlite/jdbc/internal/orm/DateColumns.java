package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.value.DateStorage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.HibernateException;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Table;

/**
 * The forms in which the mapped date columns hold their values, as sampled at Hibernate's start. Thread-safe.
 *
 * <p>A <i>mixed</i> column may hold text that the driver did not write. Release 0.5, column defaults and SQL scripts
 * write such text, and an update may copy it. Native SQL may rely on the text that the start has found, so those
 * columns keep getting the current time as text.
 */
final class DateColumns {
    /** The prefix of the temporary table through which Hibernate inserts into an entity with several tables. */
    private static final String TEMPORARY = "hte_";

    private final DateStorage storage;
    private final Set<String> mapped = ConcurrentHashMap.newKeySet();
    private final Set<String> withText = ConcurrentHashMap.newKeySet();
    private final Set<String> mixed = ConcurrentHashMap.newKeySet();

    /** The columns that had values at the start, or that have caused a warning since. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    DateColumns(DateStorage storage) {
        this.storage = storage;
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
     * because the application may expect text in UTC there.
     */
    boolean takesCurrentTimeAsText(String target) {
        String name = mapped.contains(target) ? target : target.replaceFirst("^" + TEMPORARY, "");
        if (!mapped.contains(name) && target.startsWith(TEMPORARY)) { // the column is in another table of the entity
            return withText.stream().anyMatch(column -> column.endsWith(name.substring(name.indexOf('.'))));
        }
        if (DateExpressions.recognizesUtcText(storage) && known.add(name)) {
            MappingCheck.warn("column " + name + " gets the current time as date_class=" + storage.dateClass()
                    + ", but release 0.5 wrote text in UTC; if the application relies on that text, as native SQL with"
                    + " datetime('now') does, use date_class=iso as docs/guides/spring.md describes");
        }
        return withText.contains(name);
    }

    /** Samples the columns for values of another {@code date_class}. SQLite sorts every number before every text. */
    void sample(Connection connection, Collection<Table> tables) throws SQLException {
        for (Table table : tables) {
            for (Column column : table.getColumns()) {
                if (table.isPhysicalTable()
                        && column.getValue() instanceof BasicValue value
                        && DateExpressions.Kind.of(value.resolve().getJdbcType().getDefaultSqlTypeCode()) != null) {
                    sample(connection, table.getName(), column.getName());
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
        for (String order : List.of("", "ORDER BY rowid DESC")) {
            try (PreparedStatement query =
                    connection.prepareStatement("SELECT count(v), max(%s) FROM (SELECT `%s` v FROM `%s` %s LIMIT 5000)"
                            .formatted(mismatch, column, table, order))) {
                ResultSet found = query.executeQuery();
                if (found.next() && found.getLong(1) > 0) {
                    known.add(name(table, column));
                    if (found.getBoolean(2)) {
                        foundMismatch(table, column);
                        return;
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
