package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.internal.metadata.SqliteNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.HibernateException;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.jdbc.Work;
import org.hibernate.mapping.CheckConstraint;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Constraint;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.mapping.Table;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;

/**
 * The checks at Hibernate's start for faults that would be silent: the wrong dialect, dates in another form, text
 * beyond a column's length, and constraints that a schema update could not add.
 */
public final class MappingCheck implements Integrator {
    private static final System.Logger LOG = System.getLogger(MappingCheck.class.getName());
    private static final String NO_UNIQUE_KEY =
            "table %s lacks its unique constraint on %s; remove any duplicate rows, and create a unique index";
    private static final String NO_FOREIGN_KEY =
            "table %s lacks its foreign key on %s, which SQLite cannot add to an existing table; rebuild the table in a migration";
    private static final String JPA_ACTION = "jakarta.persistence.schema-generation.database.action";
    private static final Pattern LIMITED_TEXT = Pattern.compile("(?i)n?(?:var)?char\\((\\d+)\\)");
    private static final String UNIQUE_KEYS =
            "SELECT i.name, c.name FROM pragma_index_list(?1) i, pragma_index_info(i.name) c WHERE i.\"unique\""
                    + " AND NOT i.partial UNION SELECT '', name FROM pragma_table_info(?1) WHERE pk";
    private static final String FOREIGN_KEYS = "SELECT id, \"from\" FROM pragma_foreign_key_list(?)";

    /** Does nothing. Hibernate 5 fails to start without this variant. */
    public void integrate(Metadata model, SessionFactoryImplementor factory, SessionFactoryServiceRegistry services) {}

    @Override
    public void integrate(Metadata model, BootstrapContext bootstrap, SessionFactoryImplementor factory) {
        // By name, because an application with another database lacks the dialect's superclass.
        String dialect = factory.getJdbcServices().getDialect().getClass().getName();
        JdbcServices services = factory.getJdbcServices();
        if (!dialect.startsWith(getClass().getPackageName())) {
            if (dialect.contains("SQLite")) {
                run(connection -> rejectQuorlite(connection, dialect), services);
            }
            return;
        }
        List<Column> columns = model.collectTableMappings().stream()
                .flatMap(table -> table.getColumns().stream())
                .toList();
        columns.forEach(column -> limitLength(column, model, services.getDialect()));
        // The observer runs after the schema tool, which may have emptied the database.
        factory.addObserver(new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory created) {
                if (columns.stream().anyMatch(MappingCheck::isDate)) {
                    run(connection -> connection.unwrap(SessionConnection.class).requireUtcDates(), services);
                }
                if (updatesSchema(factory)) {
                    run(connection -> checkConstraints(connection, model), services);
                }
            }
        });
    }

    private static boolean isDate(Column column) {
        return column.getValue() != null
                && column.getValue().getType() instanceof JdbcMapping type
                && DateKind.of(type) != null;
    }

    /** Adds a check to a column's DDL, because SQLite ignores the length of a type. */
    private static void limitLength(Column column, Metadata model, Dialect dialect) {
        Matcher type = LIMITED_TEXT.matcher(column.getSqlType(model));
        if (type.matches()) {
            String condition = "length(" + column.getQuotedName(dialect) + ")<=" + type.group(1);
            String name = column.getName().replaceAll("\\W|^\\d", "_") + "_length";
            // Hibernate 7 omits a named check beside another check.
            column.addCheckConstraint(
                    column.hasCheckConstraint()
                            ? new CheckConstraint(condition)
                            : new CheckConstraint(name, condition));
        }
    }

    private static boolean updatesSchema(SessionFactoryImplementor factory) {
        return Stream.of("hibernate.hbm2ddl.auto", JPA_ACTION)
                .anyMatch(key ->
                        String.valueOf(factory.getProperties().get(key)).strip().equalsIgnoreCase("update"));
    }

    @Override
    public void disintegrate(SessionFactoryImplementor factory, SessionFactoryServiceRegistry services) {}

    /** Returns the foreign keys that the mapping expects in the database. */
    @SuppressWarnings("removal") // Hibernate 6.6 lacks the replacement
    static List<ForeignKey> foreignKeys(Table table) {
        return table.getForeignKeys().values().stream()
                .filter(key -> key.isCreationEnabled() && key.isPhysicalConstraint())
                .toList();
    }

    private static void run(Work check, JdbcServices services) {
        JdbcConnectionAccess connections = services.getBootstrapJdbcConnectionAccess();
        try {
            Connection connection = connections.obtainConnection();
            try {
                check.execute(connection);
            } finally {
                connections.releaseConnection(connection);
            }
        } catch (SQLException e) {
            throw new HibernateException(e.getMessage(), e);
        }
    }

    /** Rejects a dialect that Hibernate has chosen without the connection's metadata. */
    private static void rejectQuorlite(Connection connection, String dialect) throws SQLException {
        if (SqliteNames.DRIVER_NAME.equals(connection.getMetaData().getDriverName())) {
            throw new HibernateException(DialectSelection.WRONG_DIALECT.formatted(dialect));
        }
    }

    private static void checkConstraints(Connection connection, Metadata model) throws SQLException {
        for (Table table : model.collectTableMappings()) {
            if (table.isPhysicalTable()) {
                check(connection, table, UNIQUE_KEYS, uniqueKeys(table), NO_UNIQUE_KEY);
                var referring = foreignKeys(table).stream().map(Constraint::getColumns);
                check(connection, table, FOREIGN_KEYS, referring, NO_FOREIGN_KEY);
            }
        }
    }

    private static Stream<List<Column>> uniqueKeys(Table table) {
        return Stream.concat(
                table.getUniqueKeys().values().stream().map(Constraint::getColumns),
                table.getColumns().stream().filter(Column::isUnique).map(List::of));
    }

    private static void check(
            Connection connection, Table table, String query, Stream<List<Column>> expected, String advice)
            throws SQLException {
        Map<String, Set<String>> found = new HashMap<>();
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setString(1, table.getName());
            for (ResultSet rows = statement.executeQuery(); rows.next(); ) {
                found.computeIfAbsent(rows.getString(1), key -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER))
                        .add(String.valueOf(rows.getString(2)));
            }
        }
        for (List<Column> constraint : expected.distinct().toList()) {
            List<String> columns = constraint.stream().map(Column::getName).toList();
            if (found.values().stream().noneMatch(key -> key.size() == columns.size() && key.containsAll(columns))) {
                LOG.log(System.Logger.Level.WARNING, advice.formatted(table.getName(), columns));
            }
        }
    }
}
