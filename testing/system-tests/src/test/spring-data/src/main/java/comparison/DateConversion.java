package comparison;

import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.util.Calendar;

/** The conversion of dates that the manual shows. */
final class DateConversion {
    static void convert(Connection iso, String table, String column, JDBCType type, Calendar zone) throws SQLException {
        String query =
                "SELECT rowid, %2$s FROM %1$s WHERE typeof(%2$s) = 'integer' AND rowid > ? ORDER BY 1 LIMIT 5000";
        try (var read = iso.prepareStatement(query.formatted(table, column));
                var write = iso.prepareStatement("UPDATE %s SET %s = ? WHERE rowid = ?".formatted(table, column))) {
            long last = Long.MIN_VALUE;
            do {
                read.setLong(1, last);
                for (var row = read.executeQuery(); row.next(); write.addBatch()) {
                    switch (type) {
                        case DATE -> write.setDate(1, row.getDate(2), zone);
                        case TIME -> write.setTime(1, row.getTime(2), zone);
                        default -> write.setTimestamp(1, row.getTimestamp(2), zone);
                    }
                    last = row.getLong(1);
                    write.setLong(2, last);
                }
            } while (write.executeBatch().length > 0);
        }
    }
}
