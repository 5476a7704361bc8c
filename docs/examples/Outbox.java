import io.quorlite.jdbc.ChangeListener;
import io.quorlite.jdbc.QuorliteDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;

/** Delivers each row of the table {@code outbox} at least once, in commit order. See docs/guides/sql-notifications.md. */
public final class Outbox {
    private Outbox() {}

    /** Runs until the thread is interrupted. */
    public static void follow(QuorliteDataSource shop, Consumer<String> deliver) throws InterruptedException {
        while (!Thread.interrupted()) {
            try (ChangeListener changes = shop.listen("outbox"); Connection sql = shop.getConnection()) {
                // The first notification arrives at once, so the rows from before a failure are delivered too.
                while (changes.next(Duration.ofHours(1)) != null) {
                    while (deliverBatch(sql, deliver)) {}
                }
            } catch (SQLException e) {
                System.err.println("retrying after: " + e.getMessage());
                Thread.sleep(500);
            }
        }
    }

    private static boolean deliverBatch(Connection sql, Consumer<String> deliver) throws SQLException {
        long last = 0;
        try (PreparedStatement read = sql.prepareStatement(
                        "SELECT id, payload FROM outbox WHERE id > (SELECT id FROM outbox_cursor) ORDER BY id LIMIT 100");
                ResultSet rows = read.executeQuery()) {
            while (rows.next()) {
                deliver.accept(rows.getString(2));
                last = rows.getLong(1);
            }
        }
        if (last > 0) {
            try (PreparedStatement advance = sql.prepareStatement("UPDATE outbox_cursor SET id = max(id, ?)")) {
                advance.setLong(1, last);
                advance.executeUpdate();
            }
        }
        return last > 0;
    }
}
