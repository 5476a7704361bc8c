package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a thread that writes on a second connection while its first connection holds the write lock. */
@Full
@RealTime
@Timeout(120)
class NestedTransactionsTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void innerTransactionBorrowsTheLock(boolean onLeader, boolean autoCommit) throws SQLException {
        DataSource database = (onLeader ? cluster.leader() : cluster.follower())
                .store()
                .databases()
                .dataSource("nested" + onLeader + autoCommit)
                .immediate();
        try (Connection outer = database.getConnection();
                Connection inner = database.getConnection()) {
            outer.createStatement().execute("CREATE TABLE sale(n); CREATE TABLE audit(n)");
            outer.setAutoCommit(false);
            outer.createStatement().execute("INSERT INTO sale VALUES (1)");
            audit(inner, autoCommit);
            outer.commit();

            ResultSet counts = outer.createStatement().executeQuery("SELECT count(*) FROM sale, audit");
            assertThat(counts.next() ? counts.getInt(1) : -1).isOne();
            audit(inner, autoCommit);
            // After a wait for the idle limit, the error would name that limit instead.
            assertThatThrownBy(outer::commit)
                    .isInstanceOf(SQLTransactionRollbackException.class)
                    .hasMessageContaining("its thread used a second connection");
        }
    }

    private static void audit(Connection connection, boolean autoCommit) throws SQLException {
        connection.setAutoCommit(autoCommit);
        connection.createStatement().execute("INSERT INTO audit VALUES (1)");
        connection.setAutoCommit(true);
    }
}
