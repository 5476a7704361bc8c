package io.quorlite.testkit.sql;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture that provides a database on a follower, and kills the leader in the middle of the application's work.
 */
final class LeaderKiller {
    private static final AtomicInteger DATABASES = new AtomicInteger();

    private final TestCluster cluster;
    private final String name = "test" + DATABASES.incrementAndGet();
    private final TestMember member;
    private boolean killed;

    LeaderKiller(TestCluster cluster) {
        this.cluster = cluster;
        this.member = cluster.follower();
    }

    /** Returns a data source on a follower that is not killed. */
    QuorliteDataSource database() {
        return member.store().databases().dataSource(name);
    }

    /** Kills the leader on the first call; later calls do nothing. */
    void killLeaderOnce() {
        if (!killed) {
            killed = true;
            cluster.leader().kill();
        }
    }

    boolean happened() {
        return killed;
    }

    /**
     * Restarts stopped members and runs a query on all members. Returns their common result, or a description of the
     * disagreement.
     */
    String queryAllMembers(String query) throws SQLException {
        cluster.restore();
        String answer = "";
        for (TestMember each : cluster.members()) {
            String said = first(each.store().databases().dataSource(name), query);
            answer = answer.isEmpty() || answer.equals(said) ? said : answer + ", but " + each + " says " + said;
        }
        return answer;
    }

    private static String first(QuorliteDataSource database, String query) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            return rows.next() ? String.valueOf(rows.getString(1)) : "no row";
        }
    }

    /** Returns the first SQLState in a framework exception's cause chain, or null if there is none. */
    static @Nullable String state(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && sql.getSQLState() != null) {
                return sql.getSQLState();
            }
        }
        return null;
    }
}
