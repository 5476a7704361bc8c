package io.quorlite.jdbc.internal;

import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import org.jspecify.annotations.Nullable;

/** The {@code DatabaseMetaData} methods for features that SQLite lacks. They all return empty results. */
interface EmptyMetaData extends DatabaseMetaData {
    @Override
    default ResultSet getSchemas() {
        return SchemaColumns.SCHEMAS.empty();
    }

    @Override
    default ResultSet getSchemas(@Nullable String catalog, @Nullable String schema) {
        return SchemaColumns.SCHEMAS.empty();
    }

    @Override
    default ResultSet getCatalogs() {
        return SchemaColumns.CATALOGS.empty();
    }

    @Override
    default ResultSet getProcedures(@Nullable String catalog, @Nullable String schema, @Nullable String name) {
        return SchemaColumns.PROCEDURES.empty();
    }

    @Override
    default ResultSet getProcedureColumns(
            @Nullable String catalog, @Nullable String schema, @Nullable String name, @Nullable String column) {
        return SchemaColumns.PROCEDURE_COLUMNS.empty();
    }

    @Override
    default ResultSet getFunctions(@Nullable String catalog, @Nullable String schema, @Nullable String name) {
        return SchemaColumns.FUNCTIONS.empty();
    }

    @Override
    default ResultSet getFunctionColumns(
            @Nullable String catalog, @Nullable String schema, @Nullable String name, @Nullable String column) {
        return SchemaColumns.FUNCTION_COLUMNS.empty();
    }

    @Override
    default ResultSet getColumnPrivileges(
            @Nullable String catalog, @Nullable String schema, @Nullable String table, @Nullable String column) {
        return SchemaColumns.COLUMN_PRIVILEGES.empty();
    }

    @Override
    default ResultSet getTablePrivileges(@Nullable String catalog, @Nullable String schema, @Nullable String table) {
        return SchemaColumns.TABLE_PRIVILEGES.empty();
    }

    @Override
    default ResultSet getBestRowIdentifier(
            @Nullable String catalog, @Nullable String schema, @Nullable String table, int scope, boolean nullable) {
        return SchemaColumns.ROW_IDENTIFIERS.empty();
    }

    @Override
    default ResultSet getVersionColumns(@Nullable String catalog, @Nullable String schema, @Nullable String table) {
        return SchemaColumns.ROW_IDENTIFIERS.empty();
    }

    @Override
    default ResultSet getUDTs(
            @Nullable String catalog, @Nullable String schema, @Nullable String name, int @Nullable [] types) {
        return SchemaColumns.USER_TYPES.empty();
    }

    @Override
    default ResultSet getSuperTypes(@Nullable String catalog, @Nullable String schema, @Nullable String name) {
        return SchemaColumns.SUPER_TYPES.empty();
    }

    @Override
    default ResultSet getSuperTables(@Nullable String catalog, @Nullable String schema, @Nullable String table) {
        return SchemaColumns.SUPER_TABLES.empty();
    }

    @Override
    default ResultSet getAttributes(
            @Nullable String catalog, @Nullable String schema, @Nullable String type, @Nullable String attribute) {
        return SchemaColumns.ATTRIBUTES.empty();
    }

    @Override
    default ResultSet getPseudoColumns(
            @Nullable String catalog, @Nullable String schema, @Nullable String table, @Nullable String column) {
        return SchemaColumns.PSEUDO_COLUMNS.empty();
    }
}
