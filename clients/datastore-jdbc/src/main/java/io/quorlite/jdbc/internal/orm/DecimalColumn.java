package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.metadata.ColumnTypes;
import io.quorlite.jdbc.internal.value.DeclaredDecimals;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.descriptor.ValueBinder;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.jdbc.DecimalJdbcType;
import org.jspecify.annotations.Nullable;

/**
 * The type of one decimal column, which rounds the values that an entity writes. The scale comes from the schema,
 * because a mapping often names none. It is read at the first write, when all migrations have run. That write also
 * scans the column, because an update writes all attributes, and must not round one that it only read. Thread-safe.
 */
final class DecimalColumn extends DecimalJdbcType {
    private static final long serialVersionUID = 1;

    /** The number of zeros or nines after a column's last digit, from which on a stored value counts as rounded. */
    private static final int NOISE_DIGITS = 5;

    private final String table;
    private final String column;
    private volatile @Nullable String declaredType;

    DecimalColumn(String table, String column) {
        this.table = table;
        this.column = column;
    }

    /** Returns whether a type is Hibernate's own for a {@code BigDecimal} in a decimal column. */
    static boolean replaces(JdbcMapping type) {
        return type.getJdbcType() instanceof DecimalJdbcType
                && type.getJdbcJavaType().getJavaTypeClass() == BigDecimal.class;
    }

    /** Returns the query for a column's declared type. The names may be quoted, and the table's may have a schema. */
    static String typeQuery(String table, String column) {
        return "select type from pragma_table_info(%s) where name=%s collate nocase"
                .formatted(asString(table.replaceFirst("^\\w+\\.", "")), asString(column));
    }

    private static String asString(String name) {
        return "'" + name.replaceAll("^[\"`\\[]|[\"`\\]]$", "").replace("'", "''") + "'";
    }

    @Override
    public <X> ValueBinder<X> getBinder(JavaType<X> type) {
        return DateJdbcType.binder(type, this, (sql, value, index, options) -> {
            BigDecimal number = type.unwrap(value, BigDecimal.class, options);
            sql.setBigDecimal(index, DeclaredDecimals.round(number, declaredType(sql)));
        });
    }

    private String declaredType(PreparedStatement write) throws SQLException {
        String type = declaredType;
        if (type == null) {
            try (Statement query = write.getConnection().createStatement();
                    ResultSet row = query.executeQuery(typeQuery(table, column))) {
                if (!row.next()) {
                    return ""; // the write reports the missing column
                }
                type = row.getString(1);
            }
            if (DeclaredDecimals.hasScale(type)) {
                requireRoundedValues(write.getConnection(), type);
            }
            declaredType = type;
        }
        return type;
    }

    private void requireRoundedValues(Connection connection, String type) throws SQLException {
        int scale = ColumnTypes.decimalScale(type);
        // A much smaller difference than the last digit is the error of a double, which rounding may remove.
        String suspects = "typeof(%1$s) = 'real' AND abs(%1$s - round(%1$s, %2$s)) > 1e-%3$s + abs(%1$s) * 1e-14"
                .formatted(column, scale, scale + NOISE_DIGITS);
        try (Statement query = connection.createStatement();
                ResultSet rows =
                        query.executeQuery("SELECT %s FROM %s WHERE %s LIMIT 1".formatted(column, table, suspects))) {
            if (rows.next()) {
                BigDecimal value = rows.getBigDecimal(1);

                throw new SQLDataException(
                        ("cannot write %1$s.%2$s: it holds %3$s, which an update of that row would round to the type %4$s;"
                                        + " give the column a larger scale, or round its values with"
                                        + " UPDATE %1$s SET %2$s = quorlite_decimal(%2$s, 'round', %5$s) WHERE %6$s")
                                .formatted(table, column, value.toPlainString(), type, scale, suspects),
                        "22003");
            }
        }
    }
}
