package io.quorlite.datastore;

import static io.quorlite.testing.Polling.await;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** SQL helpers for tests, and a background client that writes continuously. */
@SafetyVerdict
public final class TestSqlClient implements AutoCloseable {
    private final Callable<MemberStore> leader;
    private final AtomicInteger written = new AtomicInteger();
    private final Thread thread = new Thread(this::write, "sql-client");
    private volatile boolean closed;
    private volatile @Nullable Throwable failure;

    /** Starts inserting the numbers 0, 1, 2, ... into the table {@code numbers} of the database {@code app}. */
    public TestSqlClient(Callable<MemberStore> leader) {
        this.leader = leader;
        thread.start();
    }

    private void write() {
        try {
            while (!closed) {
                repeat(leader, "app", "INSERT INTO numbers(n) VALUES (" + written.get() + ") ON CONFLICT DO NOTHING");
                written.incrementAndGet();
            }
        } catch (Exception | AssertionError e) {
            failure = e;
        }
    }

    /** Waits until the client has inserted {@code numbers} more rows. */
    public void awaitMore(int numbers) throws Exception {
        int end = written.get() + numbers;
        await("writes", () -> written.get() >= end || failure != null);
        if (failure != null) {
            throw new AssertionError("the client failed", failure);
        }
    }

    /** Stops the client and returns the number of rows that it inserted. */
    public int end() throws Exception {
        closed = true;
        thread.join();
        awaitMore(0);
        return written.get();
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.join();
    }

    /** Runs an idempotent statement, retrying after a conflict, an unreachable leader or an unknown outcome. */
    public static void repeat(Callable<MemberStore> leader, String name, String sql) throws Exception {
        while (true) {
            try {
                run(leader.call(), name, sql);
                return;
            } catch (SessionException e) {
                if (!e.is(Condition.CONFLICT) && !e.is(Condition.OUTCOME_UNKNOWN) && !e.is(Condition.UNREACHABLE)) {
                    throw e;
                }
            } catch (IllegalStateException | NullPointerException closed) {
                // The leader was stopped, or does not have the database yet.
            }
            Thread.sleep(10);
        }
    }

    static @Nullable Rows run(MemberStore store, String name, String sql) throws SessionException {
        SqlDatabase database = Objects.requireNonNull(DatastoreAccess.database(store, name), name);
        try (Session session = store.node().sql().sessions().session(database)) {
            return session.execute(Request.of(sql)).all().get(0).rows();
        }
    }

    /** Returns the first column of a query's rows, retrying while the member is still waiting for the database. */
    public static List<Object> awaitValues(MemberStore store, String name, String query) throws Exception {
        List<Object> values = new ArrayList<>();
        await("the database " + name, () -> {
            try {
                return DatastoreAccess.database(store, name) != null && values.addAll(values(store, name, query));
            } catch (SessionException e) {
                if (e.is(Condition.CONFLICT) || e.is(Condition.UNREACHABLE)) {
                    return false;
                }
                throw e;
            }
        });
        return values;
    }

    /** Returns the first column of a query's rows. */
    public static List<Object> values(MemberStore store, String name, String query) throws SessionException {
        List<Object> values = new ArrayList<>();
        for (Object[] row :
                Objects.requireNonNull(run(store, name, query)).first().rows()) {
            values.add(row[0]);
        }
        return values;
    }
}
