package io.quorlite.internal.raft.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** A counter that one client increments. Each increment must take effect as often as the client was told. */
final class Counter {
    enum Kind {
        PUT,
        AUTO_COMMIT,
        TRANSACTION
    }

    static final String SCHEMA = "CREATE TABLE IF NOT EXISTS counter(name PRIMARY KEY, n)";

    final FaultyMember member;
    final Kind kind;

    /** The errors that the client has received. */
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong possible = new AtomicLong(); // also counts running increments and unknown outcomes

    Counter(FaultyMember member, Kind kind) {
        this.member = member;
        this.kind = kind;
    }

    void increment() throws InterruptedException, TimeoutException {
        possible.incrementAndGet();
        try {
            if (kind == Kind.PUT) {
                member.put(toString()).get(90, TimeUnit.SECONDS); // the key's version is the counter
            } else {
                incrementRow();
            }
            acknowledged.incrementAndGet();
        } catch (ExecutionException e) {
            failed(e, ((DatastoreException) e.getCause()).kind().isOutcomeUnknown());
        } catch (SQLException e) {
            failed(e, "08007".equals(e.getSQLState()));
        }
    }

    private void incrementRow() throws SQLException {
        try (Connection connection = member.connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(kind == Kind.AUTO_COMMIT);
            assertThat(statement.executeUpdate(
                            "INSERT INTO counter VALUES ('" + this + "', 1) ON CONFLICT DO UPDATE SET n = n + 1"))
                    .isEqualTo(1);
            if (kind == Kind.TRANSACTION) {
                connection.commit();
            }
        }
    }

    private void failed(Exception failure, boolean unknown) {
        failures.add(this + ": " + failure.getMessage());
        if (!unknown) {
            possible.decrementAndGet();
        }
    }

    /** Checks the counter's value, and returns false if it cannot be read now. */
    @SafetyVerdict
    boolean verify() throws InterruptedException {
        long least = acknowledged.get();
        try {
            long value = read();
            assertThat(value).as("the counter %s", this).isBetween(least, possible.get());
            return true;
        } catch (ExecutionException | SQLException unavailable) {
            return false;
        }
    }

    private long read() throws InterruptedException, ExecutionException, SQLException {
        if (kind == Kind.PUT) {
            return member.read(toString()).get().kvs().stream()
                    .mapToLong(KeyValue::version)
                    .sum();
        }
        try (Connection connection = member.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM counter WHERE name = '" + this + "'")) {
            return rows.next() ? rows.getLong(1) : 0;
        }
    }

    @Override
    public String toString() {
        return kind + "@" + member;
    }
}
