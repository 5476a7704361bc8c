package io.quorlite.jdbc.internal.orm;

import java.sql.SQLDataException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.hibernate.JDBCException;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.TypeContributions;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.unique.AlterTableUniqueDelegate;
import org.hibernate.dialect.unique.UniqueDelegate;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.exception.DataException;
import org.hibernate.exception.spi.SQLExceptionConversionDelegate;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.UniqueKey;
import org.hibernate.query.sqm.CastType;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.SqlAstTranslatorFactory;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.spi.StandardSqlAstTranslatorFactory;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.tool.schema.internal.StandardTableExporter;
import org.hibernate.tool.schema.spi.Exporter;
import org.hibernate.type.descriptor.jdbc.spi.JdbcTypeRegistry;

/**
 * The community's SQLite dialect with constraints, and with queries that match how the driver stores values. Keeps that
 * dialect's column types.
 */
final class QuorliteDialect extends SQLiteDialect {
    /** The end of the message with which one of the server's functions rejects a value. */
    private static final Pattern DATA_ERROR = Pattern.compile("\\(SQLState (22\\d{3})\\)$");

    private final Map<String, DecimalColumn> decimalColumns = new ConcurrentHashMap<>();

    private QuorliteDialect(DialectResolutionInfo info) {
        super(info);
    }

    /**
     * Returns the dialect as a plain {@code Dialect}, so that the JVM can verify the caller without the community's
     * jar.
     */
    static Dialect of(DialectResolutionInfo info) {
        return new QuorliteDialect(info);
    }

    DecimalColumn decimalColumn(String table, String column) {
        return decimalColumns.computeIfAbsent(
                DecimalColumn.typeQuery(table, column), key -> new DecimalColumn(table, column));
    }

    @Override
    public SqlAstTranslatorFactory getSqlAstTranslatorFactory() {
        return new StandardSqlAstTranslatorFactory() {
            @Override
            protected <T extends JdbcOperation> SqlAstTranslator<T> buildTranslator(
                    SessionFactoryImplementor factory, Statement statement) {
                return new QueryTranslator<>(factory, statement, QuorliteDialect.this);
            }
        };
    }

    @Override
    public void contributeTypes(TypeContributions types, ServiceRegistry services) {
        super.contributeTypes(types, services);
        JdbcTypeRegistry registry = types.getTypeConfiguration().getJdbcTypeRegistry();
        for (int code : DateKind.OF_SQL_TYPE.keySet()) {
            registry.addDescriptor(code, new DateJdbcType(registry.getDescriptor(code)));
        }
    }

    @Override
    public String currentTimestamp() {
        return DateExpressions.NOW;
    }

    @Override
    public String getCurrentTimestampSelectString() {
        return "select " + DateExpressions.NOW;
    }

    @Override
    public boolean isCurrentTimestampSelectStringCallable() {
        return false;
    }

    @Override
    public long getFractionalSecondPrecisionInNanos() {
        return 1;
    }

    /** Keeps a pattern in Java's syntax, which the server's function reads. */
    @Override
    public void appendDatetimeFormat(SqlAppender sql, String pattern) {
        sql.appendSql(pattern.replace("'", "''"));
    }

    @Override
    public String getLowercaseFunction() {
        return "quorlite_lower";
    }

    @Override
    public boolean supportsSimpleQueryGrouping() {
        return false;
    }

    @Override
    public String castPattern(CastType from, CastType to) {
        return from == CastType.BOOLEAN && to == CastType.STRING
                ? "case ?1 when 1 then 'true' when 0 then 'false' end"
                : super.castPattern(from, to);
    }

    /**
     * Leaves a constraint violation to Hibernate's conversion by SQLState. Gives the errors of the server's functions
     * their SQLState, which SQLite cannot carry.
     */
    @Override
    public SQLExceptionConversionDelegate buildSQLExceptionConversionDelegate() {
        SQLExceptionConversionDelegate byErrorCode = super.buildSQLExceptionConversionDelegate();
        return (error, message, sql) -> {
            Matcher state = DATA_ERROR.matcher(String.valueOf(error.getMessage()));
            if (state.find()) {
                return new DataException(message, new SQLDataException(error.getMessage(), state.group(1)), sql);
            }
            if (String.valueOf(error.getMessage()).contains("no such function: quorlite_")) {
                return new JDBCException("this query needs Quorlite 0.7 or later on every node", error, sql);
            }
            return String.valueOf(error.getSQLState()).startsWith("23")
                    ? null
                    : byErrorCode.convert(error, message, sql);
        };
    }

    /** Accepts {@code INTEGER} for a {@code long}, because an identity column must have that type. */
    @Override
    public boolean equivalentTypes(int mapped, int found) {
        return super.equivalentTypes(mapped, found) || (mapped == Types.BIGINT && found == Types.INTEGER);
    }

    @Override
    public Exporter<Table> getTableExporter() {
        return new StandardTableExporter(this) {
            /** Keeps SQLite from reusing the ID of a deleted row. */
            @Override
            public String[] getSqlCreateStrings(Table table, Metadata model, SqlStringGenerationContext context) {
                String[] statements = super.getSqlCreateStrings(table, model, context);
                for (Column column : table.getColumns()) {
                    String name = column.getQuotedName(dialect);
                    if (column.isIdentity() && statements[0].contains(name + " integer")) {
                        statements[0] = statements[0].replace(
                                "primary key (" + name + ")", "primary key (" + name + " autoincrement)");
                    }
                }
                return statements;
            }

            /** Suspends foreign keys, because Hibernate drops tables in any order. */
            @Override
            public String[] getSqlDropStrings(Table table, Metadata model, SqlStringGenerationContext context) {
                return new String[] {
                    "pragma foreign_keys = off",
                    super.getSqlDropStrings(table, model, context)[0],
                    "pragma foreign_keys = on"
                };
            }
        };
    }

    /**
     * Returns the DDL of constraints. SQLite can add a unique index to any table, but a foreign key only to a new one.
     */
    @Override
    public UniqueDelegate getUniqueDelegate() {
        return new AlterTableUniqueDelegate(this) {
            @Override
            public String getTableCreationUniqueConstraintsFragment(Table table, SqlStringGenerationContext context) {
                return MappingCheck.foreignKeys(table).stream()
                        .map(key -> ", " + definition(key))
                        .collect(Collectors.joining());
            }

            @Override
            public String getAlterTableToAddUniqueKeyCommand(
                    UniqueKey key, Metadata model, SqlStringGenerationContext context) {
                return "create unique index " + quote(key.getName()) + " on "
                        + key.getTable().getQuotedName(dialect) + list(key.getColumns());
            }

            @Override
            public String getAlterTableToDropUniqueKeyCommand(
                    UniqueKey key, Metadata model, SqlStringGenerationContext context) {
                return ""; // other instances of the application rely on the index while this one starts
            }
        };
    }

    private String definition(ForeignKey key) {
        String name = "constraint " + quote(key.getName()) + " ";
        if (key.getKeyDefinition() != null) {
            return name + key.getKeyDefinition();
        }
        Table parent = key.getReferencedTable();
        return name + "foreign key" + list(key.getColumns()) + " references " + parent.getQuotedName(this)
                + list(key.isReferenceToPrimaryKey() ? parent.getPrimaryKey().getColumns() : key.getReferencedColumns())
                + (key.getOnDeleteAction() == null
                        ? ""
                        : " on delete " + key.getOnDeleteAction().toSqlString());
    }

    private String list(List<Column> columns) {
        return columns.stream().map(column -> column.getQuotedName(this)).collect(Collectors.joining(", ", " (", ")"));
    }
}
