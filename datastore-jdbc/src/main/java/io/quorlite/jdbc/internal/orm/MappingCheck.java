package io.quorlite.jdbc.internal.orm;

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
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.HibernateException;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Constraint;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.mapping.Table;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;

/**
 * The checks at Hibernate's start for faults that would be silent: the wrong dialect, dates in another form, and
 * constraints that a schema update could not add.
 */
public final class MappingCheck implements Integrator {
    private static final String JPA_ACTION = "jakarta.persistence.schema-generation.database.action";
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
        boolean isQuorlite = dialect.startsWith(getClass().getPackageName());
        if (!isQuorlite && (!dialect.equals(DialectSelection.COMMUNITY) || DialectSelection.isHibernateTooOld())) {
            return;
        }
        JdbcServices services = factory.getJdbcServices();
        Supplier<DateColumns> columns = () -> ((QuorliteDialect) services.getDialect()).dateColumns();
        Check dates = connection -> columns.get().sample(connection);
        boolean dropsTables = schemaActionIs(factory, "hibernate.hbm2ddl.auto", "create|create-drop|truncate")
                || schemaActionIs(factory, JPA_ACTION, "drop-and-create|create-drop|truncate");
        boolean loadsScript = Stream.of("hibernate.hbm2ddl.auto", JPA_ACTION)
                .anyMatch(key -> schemaActionIs(factory, key, "create|create-only|populate"));
        boolean updates =
                Stream.of("hibernate.hbm2ddl.auto", JPA_ACTION).anyMatch(key -> schemaActionIs(factory, key, "update"));
        if (isQuorlite) {
            columns.get().addColumns(model);
        }
        if (isQuorlite && !dropsTables) {
            run(dates, services, true); // Hibernate translates the entities' inserts before it calls an observer
        }
        factory.addObserver(new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory created) {
                if (!isQuorlite) {
                    run(MappingCheck::rejectQuorlite, services, false);
                } else if (dropsTables || loadsScript) {
                    run(dates, services, true);
                } else if (updates) {
                    run(connection -> checkConstraints(connection, model), services, true);
                }
                if (isQuorlite) {
                    factory.getMappingMetamodel()
                            .forEachEntityDescriptor(entity -> entity.forEachAttributeMapping(attribute -> columns.get()
                                    .addWriter(
                                            entity,
                                            attribute,
                                            model.getEntityBinding(entity.getEntityName())
                                                    .useDynamicInsert())));
                    run(columns.get()::readSchema, services, true);
                }
            }
        });
    }

    private static boolean schemaActionIs(SessionFactoryImplementor factory, String key, String pattern) {
        return String.valueOf(factory.getProperties().get(key)).strip().matches("(?i)" + pattern);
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

    private interface Check {
        void run(Connection connection) throws SQLException;
    }

    private static void run(Check check, JdbcServices services, boolean hasDialect) {
        JdbcConnectionAccess connections = services.getBootstrapJdbcConnectionAccess();
        try {
            Connection connection = connections.obtainConnection();
            try {
                check.run(connection);
            } finally {
                connections.releaseConnection(connection);
            }
        } catch (SQLException e) {
            String message =
                    "cannot check the dialect and the schema; if the database is Quorlite, do not set hibernate.dialect, or dates may be compared wrongly: "
                            + e.getMessage();
            if (!hasDialect && String.valueOf(e.getSQLState()).startsWith("08")) { // plain SQLite is never unreachable
                throw new HibernateException(message, e);
            }
            warn(message);
        }
    }

    private static void rejectQuorlite(Connection connection) throws SQLException {
        if (SqliteNames.DRIVER_NAME.equals(connection.getMetaData().getDriverName())) {
            throw new HibernateException(
                    "Hibernate chose SQLiteDialect without the connection's metadata, and would compare dates wrongly; remove hibernate.dialect or spring.jpa.database-platform, and allow JDBC metadata access");
        }
    }

    private static void checkConstraints(Connection connection, Metadata model) throws SQLException {
        for (Table table : model.collectTableMappings()) {
            if (table.isPhysicalTable()) {
                checkConstraints(connection, table);
            }
        }
    }

    private static void checkConstraints(Connection connection, Table table) throws SQLException {
        check(
                connection,
                table,
                UNIQUE_KEYS,
                Stream.concat(
                                table.getUniqueKeys().values().stream().map(Constraint::getColumns),
                                table.getColumns().stream()
                                        .filter(Column::isUnique)
                                        .map(List::of))
                        .distinct()
                        .toList(),
                "unique constraint on %s; remove any duplicate rows, and create a unique index");
        check(
                connection,
                table,
                FOREIGN_KEYS,
                foreignKeys(table).stream().map(Constraint::getColumns).toList(),
                "foreign key on %s, which SQLite cannot add to an existing table; rebuild the table in a migration");
    }

    private static void check(
            Connection connection, Table table, String query, List<List<Column>> expected, String advice)
            throws SQLException {
        if (expected.isEmpty()) {
            return;
        }
        Map<String, Set<String>> found = new HashMap<>();
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setString(1, table.getName());
            for (ResultSet rows = statement.executeQuery(); rows.next(); ) {
                found.computeIfAbsent(rows.getString(1), key -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER))
                        .add(String.valueOf(rows.getString(2)));
            }
        }
        for (List<Column> constraint : expected) {
            List<String> columns = constraint.stream().map(Column::getName).toList();
            if (found.values().stream().noneMatch(key -> key.size() == columns.size() && key.containsAll(columns))) {
                warn("table " + table.getName() + " lacks its " + advice.formatted(columns));
            }
        }
    }

    static void warn(String message) {
        System.getLogger(MappingCheck.class.getName()).log(System.Logger.Level.WARNING, message);
    }
}
