package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.metadata.ColumnTypes;
import io.quorlite.jdbc.internal.metadata.ConstraintNames;
import io.quorlite.jdbc.internal.metadata.SqliteCapabilities;
import io.quorlite.jdbc.internal.metadata.SqliteNames;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@code DatabaseMetaData} of a connection. Each schema lookup is one query over SQLite's schema table and pragma
 * functions. SQLite has no catalogs or schemas, so those arguments are ignored.
 */
final class SchemaMetaData implements SqliteCapabilities, SqliteNames, EmptyMetaData {
    private static final int NO_LIMIT = 2_000_000_000;

    /** A subquery that lists tables and views with their JDBC table type. */
    private static final String TABLES =
            "(SELECT name, sql, CASE WHEN type = 'view' THEN 'VIEW' WHEN name LIKE 'sqlite\\_%' ESCAPE '\\' THEN"
                    + " 'SYSTEM TABLE' ELSE 'TABLE' END AS type FROM sqlite_schema WHERE type IN ('table', 'view') UNION"
                    + " ALL SELECT 'sqlite_schema', '', 'SYSTEM TABLE' UNION ALL SELECT name, sql, 'GLOBAL TEMPORARY'"
                    + " FROM sqlite_temp_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*')";

    private final SessionConnection connection;

    SchemaMetaData(SessionConnection connection) {
        this.connection = connection;
    }

    private interface Row {
        @Nullable Object @Nullable [] of(ResultSet found) throws SQLException;
    }

    /**
     * Runs a query on SQLite's schema, and returns a metadata result set with each row converted by {@code row}. A row
     * that is converted to null is omitted.
     */
    private ResultSet query(SchemaColumns columns, Row row, String sql, @Nullable Object... parameters)
            throws SQLException {
        List<@Nullable Object[]> rows = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            ResultSet found = statement.executeQuery();
            while (found.next()) {
                @Nullable Object[] made = row.of(found);
                if (made != null) {
                    rows.add(made);
                }
            }
        }
        return columns.with(rows);
    }

    private static String pattern(@Nullable String pattern) {
        return pattern == null ? "%" : pattern;
    }

    @Override
    public ResultSet getTables(
            @Nullable String catalog, @Nullable String schema, @Nullable String table, String @Nullable [] types)
            throws SQLException {
        Set<String> wanted = types == null || types.length == 0
                ? Set.of("TABLE", "VIEW", "SYSTEM TABLE", "GLOBAL TEMPORARY")
                : Arrays.stream(types)
                        .filter(Objects::nonNull)
                        .map(type -> type.toUpperCase(Locale.ROOT))
                        .collect(Collectors.toSet());
        return query(
                SchemaColumns.TABLES,
                found -> wanted.contains(found.getString(2))
                        ? new Object[] {
                            null, null, found.getString(1), found.getString(2), null, null, null, null, null, null
                        }
                        : null,
                "SELECT name, type FROM " + TABLES + " WHERE name LIKE ? ESCAPE '\\' ORDER BY type, name",
                pattern(table));
    }

    @Override
    public ResultSet getColumns(
            @Nullable String catalog, @Nullable String schema, @Nullable String table, @Nullable String column)
            throws SQLException {
        return query(
                SchemaColumns.COLUMNS,
                SchemaMetaData::column,
                "SELECT t.name, c.name, c.type, c.\"notnull\", c.dflt_value, c.hidden, c.pk = 1 AND t.sql LIKE"
                        + " '%autoincrement%', row_number() OVER (PARTITION"
                        + " BY t.name"
                        + " ORDER"
                        + " BY c.cid)"
                        + " FROM"
                        + " " + TABLES + " t, pragma_table_xinfo(t.name) c WHERE t.name LIKE ? ESCAPE '\\' AND"
                        + " c.hidden <> 1 AND c.name LIKE ? ESCAPE '\\' ORDER BY t.name, c.cid",
                pattern(table),
                pattern(column));
    }

    /**
     * Reads SQL of the schema, or an empty string for NULL. Invalid UTF-8, as in a Latin-1 comment, must not make the
     * whole schema unreadable.
     */
    private static String text(ResultSet found, int column) throws SQLException {
        byte[] bytes = found.getBytes(column);
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    private static @Nullable Object[] column(ResultSet found) throws SQLException {
        String declared = found.getString(3);
        // An untyped column accepts any value, but tools need a type name.
        String type = declared == null || declared.isBlank() ? "TEXT" : ColumnTypes.name(declared, null);
        int size = ColumnTypes.argument(declared, 0);
        boolean notNull = found.getBoolean(4);
        return new Object[] {
            null,
            null,
            found.getString(1),
            found.getString(2),
            number(ColumnTypes.type(type)),
            type,
            number(size == 0 ? NO_LIMIT : size),
            null,
            number(ColumnTypes.argument(declared, 1)),
            number(10),
            number(notNull ? columnNoNulls : columnNullable),
            null,
            found.getObject(5) == null ? null : text(found, 5),
            null,
            null,
            number(NO_LIMIT),
            found.getLong(8),
            notNull ? "NO" : "YES",
            null,
            null,
            null,
            null,
            found.getBoolean(7) ? "YES" : "NO",
            found.getInt(6) > 1 ? "YES" : "NO"
        };
    }

    private static Long number(int value) {
        return (long) value;
    }

    @Override
    public ResultSet getPrimaryKeys(@Nullable String catalog, @Nullable String schema, String table)
            throws SQLException {
        return query(
                SchemaColumns.PRIMARY_KEYS,
                found -> new Object[] {
                    null,
                    null,
                    found.getString(1),
                    found.getString(2),
                    found.getLong(3),
                    ConstraintNames.of(text(found, 4)).primaryKey()
                },
                "SELECT t.name, c.name, c.pk, t.sql FROM " + TABLES + " t, pragma_table_xinfo(t.name) c"
                        + " WHERE t.name = ? COLLATE NOCASE AND c.pk > 0 ORDER BY c.name",
                table);
    }

    @Override
    public ResultSet getIndexInfo(
            @Nullable String catalog, @Nullable String schema, String table, boolean unique, boolean approximate)
            throws SQLException {
        return query(
                SchemaColumns.INDEXES,
                found -> new Object[] {
                    null,
                    null,
                    found.getString(1),
                    found.getLong(2),
                    null,
                    found.getString(3),
                    number(tableIndexOther),
                    found.getLong(4),
                    found.getString(5),
                    found.getBoolean(6) ? "D" : "A",
                    0L,
                    0L,
                    null
                },
                "SELECT t.name, NOT i.\"unique\", i.name, c.seqno + 1, c.name, c.\"desc\" FROM " + TABLES
                        + " t, pragma_index_list(t.name) i, pragma_index_xinfo(i.name) c"
                        + " WHERE t.name = ? COLLATE NOCASE AND c.key AND i.\"unique\" >= ? ORDER BY 2, 3, 4",
                table,
                unique);
    }

    @Override
    public ResultSet getImportedKeys(@Nullable String catalog, @Nullable String schema, String table)
            throws SQLException {
        return foreignKeys(null, table, "f.\"table\", f.id");
    }

    @Override
    public ResultSet getExportedKeys(@Nullable String catalog, @Nullable String schema, String table)
            throws SQLException {
        return foreignKeys(table, null, "t.name, f.id");
    }

    @Override
    public ResultSet getCrossReference(
            @Nullable String parentCatalog,
            @Nullable String parentSchema,
            String parent,
            @Nullable String catalog,
            @Nullable String schema,
            String table)
            throws SQLException {
        return foreignKeys(parent, table, "f.id");
    }

    private ResultSet foreignKeys(@Nullable String parent, @Nullable String table, String order) throws SQLException {
        return query(
                SchemaColumns.FOREIGN_KEYS,
                found -> new Object[] {
                    null,
                    null,
                    found.getString(1),
                    found.getString(2),
                    null,
                    null,
                    found.getString(3),
                    found.getString(4),
                    found.getLong(5),
                    rule(found.getString(6)),
                    rule(found.getString(7)),
                    // as in sqlite-jdbc, an unnamed key has an empty name
                    Objects.toString(ConstraintNames.of(text(found, 8)).foreignKey(found.getInt(9)), ""),
                    Objects.toString(ConstraintNames.of(text(found, 10)).primaryKey(), ""),
                    number(importedKeyNotDeferrable)
                },
                // A foreign key without a column list refers to the parent's primary key.
                "SELECT f.\"table\", coalesce(f.\"to\", (SELECT name FROM pragma_table_xinfo(f.\"table\") WHERE pk ="
                        + " f.seq + 1)), t.name, f.\"from\", f.seq + 1,"
                        + " f.on_update, f.on_delete, t.sql, f.id, coalesce((SELECT sql FROM sqlite_schema"
                        + " WHERE type = 'table' AND name = f.\"table\" COLLATE NOCASE AND NOT EXISTS (SELECT 1"
                        + " FROM pragma_table_xinfo(f.\"table\") c WHERE c.name = f.\"to\" COLLATE NOCASE AND c.pk = 0)), '') FROM "
                        + TABLES + " t, pragma_foreign_key_list(t.name) f WHERE f.\"table\" = coalesce(?,"
                        + " f.\"table\") COLLATE NOCASE AND t.name = coalesce(?, t.name) COLLATE"
                        + " NOCASE ORDER BY " + order + ", f.seq",
                parent,
                table);
    }

    private static Long rule(@Nullable String action) {
        return number(
                switch (String.valueOf(action)) {
                    case "CASCADE" -> importedKeyCascade;
                    case "RESTRICT" -> importedKeyRestrict;
                    case "SET NULL" -> importedKeySetNull;
                    case "SET DEFAULT" -> importedKeySetDefault;
                    default -> importedKeyNoAction;
                });
    }

    @Override
    public ResultSet getTableTypes() {
        return SchemaColumns.TABLE_TYPES.with(List.of(
                new Object[] {"GLOBAL TEMPORARY"}, new Object[] {"SYSTEM TABLE"}, new Object[] {"TABLE"}, new Object[] {
                    "VIEW"
                }));
    }

    @Override
    public ResultSet getTypeInfo() {
        return SchemaColumns.TYPES.with(List.of(
                type("BLOB", Types.BLOB, true),
                type("INTEGER", Types.INTEGER, false),
                type("REAL", Types.REAL, false),
                type("TEXT", Types.VARCHAR, true)));
    }

    private static @Nullable Object[] type(String name, int type, boolean unsigned) {
        return new Object[] {
            name,
            number(type),
            0L,
            null,
            null,
            null,
            number(typeNullable),
            name.equals("TEXT") ? 1L : 0L,
            number(typeSearchable),
            unsigned ? 1L : 0L,
            0L,
            name.equals("INTEGER") ? 1L : 0L,
            null,
            0L,
            0L,
            null,
            null,
            10L
        };
    }

    @Override
    public ResultSet getClientInfoProperties() {
        return SchemaColumns.CLIENT_INFO.with(List.of(
                new Object[] {
                    ClientInfo.READ_LEVEL,
                    12L,
                    "linearizable",
                    "Consistency level of reads: linearizable, session or stale"
                },
                new Object[] {
                    ClientInfo.TRANSACTION_MODE,
                    9L,
                    "deferred",
                    "When a transaction acquires the write lock: deferred (at its first write) or immediate"
                            + " (when it begins)"
                }));
    }

    @Override
    public String getDatabaseProductVersion() throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT sqlite_version()")) {
            ResultSet version = statement.executeQuery();
            version.next();
            return version.getString(1);
        }
    }

    @Override
    public int getDatabaseMajorVersion() throws SQLException {
        return Integer.parseInt(getDatabaseProductVersion().split("\\.")[0]);
    }

    @Override
    public int getDatabaseMinorVersion() throws SQLException {
        return Integer.parseInt(getDatabaseProductVersion().split("\\.")[1]);
    }

    @Override
    public String getURL() {
        return connection.url();
    }

    @Override
    public @Nullable String getUserName() {
        return null;
    }

    @Override
    public boolean isReadOnly() throws SQLException {
        return connection.isReadOnly();
    }

    @Override
    public Connection getConnection() {
        return connection;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Wrapped.unwrap(this, type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
