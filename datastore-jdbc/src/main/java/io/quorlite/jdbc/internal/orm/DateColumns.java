package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import io.quorlite.jdbc.internal.value.DateStorage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.HibernateException;
import org.hibernate.boot.Metadata;
import org.hibernate.generator.Generator;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Table;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which the mapped date columns hold their values, as sampled at Hibernate's start. Thread-safe.
 *
 * <p>A <i>mixed</i> column may hold text that the driver did not write. Column defaults and SQL scripts write such
 * text, and an update may copy it. Release 0.5 also stored the current time as text, and SQL outside Hibernate may rely
 * on that. A column therefore gets the current time as text unless its values are in the driver's form (ADR 0030).
 */
final class DateColumns {
    /** The prefix of the temporary table through which Hibernate inserts into an entity with several tables. */
    private static final String TEMPORARY = "hte_";

    private static final int SAMPLE_ROWS = 5000;

    private final DateStorage storage;

    /** Maps each date column's {@link #name} to the query for its values. */
    private final Map<String, String> queries = new ConcurrentHashMap<>();

    /** The columns with values in the driver's form, and the version columns, which need that form. */
    private final Set<String> withDriversForm = ConcurrentHashMap.newKeySet();

    private final Set<String> withText = ConcurrentHashMap.newKeySet();
    private final Set<String> indexed = ConcurrentHashMap.newKeySet();
    private final Set<String> mixed = ConcurrentHashMap.newKeySet();
    /** The columns of attributes that Hibernate never binds, because they are generated or read-only. */
    private final Set<String> generated = ConcurrentHashMap.newKeySet();
    /** The columns that have or may get values in another form than SQLite's {@code current_timestamp}. */
    private final Set<String> bound = ConcurrentHashMap.newKeySet();

    /** The columns that an entity's insert may leave to their default. */
    private final Set<String> omitted = ConcurrentHashMap.newKeySet();

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    DateColumns(DateStorage storage) {
        this.storage = storage;
    }

    static String name(String table, String column) {
        return (table + "." + column).replaceAll("[\"`]", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the {@link #name names} of all date columns. */
    Set<String> names() {
        return queries.keySet();
    }

    /** Returns the name of the column that finally receives a value. */
    String target(String table, String column) {
        String name = name(table, column);
        if (queries.containsKey(name) || !name.startsWith(TEMPORARY)) {
            return name;
        }
        String own = name.substring(TEMPORARY.length());
        return queries.containsKey(own)
                ? own
                : names().stream() // the column is in another table of the entity
                        .filter(other -> other.endsWith(name("", column)))
                        .findFirst()
                        .orElse(name);
    }

    boolean isMixed(String name) {
        return mixed.contains(name);
    }

    /**
     * Returns whether a comparison checks an empty column for text, which a script or another instance may write after
     * the start. The check would keep SQLite from using an index's range.
     */
    boolean checksForText(String name) {
        return storage.isNumeric() && isEmpty(name) && !indexed.contains(name);
    }

    /** Returns whether a mixed column may also hold the driver's form, so that its stored values do not sort. */
    boolean mayHaveBothForms(String name) {
        return isMixed(name) && (!generated.contains(name) || bound.contains(name) || withDriversForm.contains(name));
    }

    boolean isEmpty(String name) {
        return queries.containsKey(name) && !withText.contains(name) && !withDriversForm.contains(name);
    }

    /** Records that a statement may write text to a column. Returns true if that outdates translated queries. */
    boolean addMixed(String name) {
        return mixed.add(name);
    }

    /** Records that a statement may write the driver's form. Returns true if that outdates translated queries. */
    boolean addBound(String name) {
        return bound.add(name) && generated.contains(name);
    }

    /** Decides whether a column gets the current time as text, and warns once if so. */
    boolean takesCurrentTimeAsText(String name) {
        if (!DateExpressions.recognizesUtcText(storage) || !(withText.contains(name) || isEmpty(name))) {
            return false;
        }
        warnOnce(
                name,
                "column " + name + " gets the current time as text in UTC unless it has dates in date_class="
                        + storage.dateClass()
                        + ". A local date or time then reads it unconverted, and queries may be slow or wrong;"
                        + " use date_class=iso as docs/guides/spring.md describes");
        return true;
    }

    /** Logs a warning, unless one was logged about that subject. */
    void warnOnce(String subject, String message) {
        if (warned.add(subject)) {
            MappingCheck.warn(message);
        }
    }

    /** Returns the SQL condition that a column's first rows have values, and only in the driver's form. */
    String hasOnlyDriversForm(String name) {
        return "(SELECT max(%s) = 0 FROM (%s LIMIT %s))".formatted(mismatch(), queries.get(name), SAMPLE_ROWS);
    }

    /** Records the date columns of a model. Precedes all other calls. */
    void addColumns(Metadata model) {
        for (Table table : model.collectTableMappings()) {
            for (Column column : table.getColumns()) {
                if (table.isPhysicalTable() && kindOf(column) != null) {
                    queries.put(
                            name(table.getName(), column.getName()),
                            "SELECT `%s` v FROM `%s`".formatted(column.getName(), table.getName()));
                }
            }
        }
        // Hibernate compares a version with a parameter, so an update would fail on text.
        for (PersistentClass entity : model.getEntityBindings()) {
            if (entity.isVersioned()) {
                entity.getVersion()
                        .getColumns()
                        .forEach(column ->
                                withDriversForm.add(name(entity.getTable().getName(), column.getName())));
            }
        }
    }

    private static @Nullable Kind kindOf(Column column) {
        return column.getValue() instanceof BasicValue value
                ? Kind.of(value.resolve().getJdbcType().getDefaultSqlTypeCode())
                : null;
    }

    /** Records whether the database generates all values of an attribute, or the entity binds some. */
    void addWriter(EntityPersister entity, AttributeMapping attribute, boolean insertsDynamically) {
        if (attribute.isPluralAttributeMapping()) {
            return;
        }
        Generator generator = attribute.getGenerator();
        boolean inDatabase = generator != null && generator.generatedOnExecution();
        attribute.forEachSelectable((index, column) -> {
            String name = name(column.getContainingTableExpression(), column.getSelectionExpression());
            boolean inserts = column.isInsertable() && !(inDatabase && generator.generatesOnInsert());
            boolean updates = column.isUpdateable()
                    && entity.getPropertyUpdateability()[attribute.getStateArrayPosition()]
                    && !(inDatabase && generator.generatesOnUpdate());
            (inserts || updates ? bound : generated).add(name);
            if (!inserts || insertsDynamically) {
                omitted.add(name);
            }
        });
    }

    /** Returns the SQL condition that {@code v} is of another {@code date_class}. Numbers sort before all text. */
    private String mismatch() {
        return storage.isNumeric()
                ? "v > ''"
                : DateExpressions.recognizesUtcText(storage)
                        ? "v < '' OR v IN (datetime(v), date(v), time(v))"
                        : "v < ''";
    }

    /** Samples the first and last rows of each column. */
    void sample(Connection connection) throws SQLException {
        for (String name : names()) {
            for (String order : List.of("", "ORDER BY rowid DESC")) {
                try (PreparedStatement query = connection.prepareStatement(
                        "SELECT min(%1$s) = 0, max(%1$s), max(v IS NOT datetime(v)) FROM (%2$s %3$s LIMIT %4$s)"
                                .formatted(mismatch(), queries.get(name), order, SAMPLE_ROWS))) {
                    ResultSet found = query.executeQuery();
                    found.next();
                    if (found.getBoolean(1)) {
                        withDriversForm.add(name);
                    }
                    if (found.getBoolean(2)) {
                        foundMismatch(name);
                    }
                    if (found.getBoolean(3)) {
                        bound.add(name);
                    }
                } catch (SQLSyntaxErrorException missing) {
                    break; // the table has no rowid, or the table or column is created later
                }
            }
        }
    }

    /**
     * Finds the indexed columns, and those whose default writes the current time as text. Follows {@link #addWriter}.
     */
    void readSchema(Connection connection) throws SQLException {
        indexed.addAll(find(connection, "pragma_index_list(t.name) i, pragma_index_info(i.name) c WHERE true"));
        for (String name : find(
                connection,
                "pragma_table_info(t.name) c WHERE dflt_value NOT LIKE '%localtime%'"
                        + " AND (dflt_value LIKE 'current%' OR dflt_value LIKE 'date%')")) {
            indexed.remove(name);
            if (isEmpty(name) && omitted.contains(name) && DateExpressions.recognizesUtcText(storage)) {
                mixed.add(name);
            }
        }
    }

    /** Returns the names of the columns {@code c} that a source yields for the tables {@code t}. */
    private static List<String> find(Connection connection, String source) throws SQLException {
        List<String> names = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT t.name, c.name FROM sqlite_schema t, " + source + " AND t.type = 'table'")) {
            for (ResultSet found = query.executeQuery(); found.next(); ) {
                names.add(name(found.getString(1), found.getString(2)));
            }
        }
        return names;
    }

    private void foundMismatch(String name) {
        String message = "column " + name + " has dates that do not match date_class=" + storage.dateClass()
                + ", so queries may be slow or wrong; convert them as docs/guides/spring.md describes";
        if (storage.dateClass() == DateStorage.DateClass.ISO) {
            throw new HibernateException(message);
        }
        if (warned.add(name)) {
            MappingCheck.warn(message); // earlier releases started with such data
        }
        if (DateExpressions.recognizesUtcText(storage)) {
            withText.add(name);
            mixed.add(name);
        }
    }
}
