package io.quorlite.faults.workload;

import io.quorlite.faults.client.SqlClient;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import io.quorlite.faults.history.WorkloadRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage of the register workload in SQL, with one table row per register. Translates the etcd requests of
 * {@link RegisterLoad} to SQL.
 */
final class SqlRegisters implements RegisterLoad.Registers {
    @Override
    public void setUp(Worker worker) throws InterruptedException {
        worker.sql().setUp(List.of("CREATE TABLE IF NOT EXISTS register (name TEXT PRIMARY KEY, value TEXT NOT NULL)"));
    }

    /**
     * Executes an etcd request as SQL: a read in auto-commit mode or in a transaction that rolls back, and anything
     * else in a transaction. Returns null if it did not succeed.
     */
    @Override
    public @Nullable Response call(Worker worker, StoreRequest request) throws InterruptedException {
        WorkloadRequest recorded = new WorkloadRequest.InSql(request);
        SqlClient.Work work = connection -> execute(connection, request);
        if (!(request instanceof StoreRequest.Range)) {
            return worker.sql().transact(recorded, work);
        }
        return worker.random().nextInt(3) == 0
                ? worker.sql().readAndRollBack(recorded, work)
                : worker.sql().read(recorded, work);
    }

    @Override
    public void readHere(Worker worker, StoreRequest.Range read) throws InterruptedException {
        worker.sql().readOnCurrentNode(new WorkloadRequest.InSql(read), connection -> execute(connection, read));
    }

    private static Response execute(Connection connection, StoreRequest request) throws SQLException {
        if (request instanceof StoreRequest.Range range) {
            List<RecordedKeyValue> found = found(connection, range.range());
            return new Response.RangeResult(0, found, found.size(), false);
        } else if (request instanceof StoreRequest.Put put) {
            change(
                    connection,
                    "INSERT INTO register VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET value = excluded.value",
                    put.key(),
                    put.value());
            return new Response.PutResult(0, null);
        } else if (request instanceof StoreRequest.DeleteRange delete) {
            int deleted = change(
                    connection,
                    "DELETE FROM register WHERE name = ?",
                    delete.range().key());
            return new Response.DeleteResult(0, deleted, List.of());
        } else if (request instanceof StoreRequest.Txn txn) {
            return set(connection, txn.compares().get(0), txn.success());
        }
        throw new IllegalArgumentException("unsupported request for an SQL register: " + request);
    }

    /** Performs a compare-and-set as a read, a client-side comparison and a write. */
    private static Response set(Connection connection, TxnCondition compare, List<StoreRequest> success)
            throws SQLException {
        List<RecordedKeyValue> found = found(connection, compare.range());
        boolean holds = compare.target() == TxnCondition.Target.VALUE
                ? !found.isEmpty() && found.get(0).value().equals(compare.text())
                : found.isEmpty(); // create revision 0 means that the key is absent
        if (holds) {
            for (StoreRequest write : success) {
                execute(connection, write);
            }
        }
        return new Response.TxnResult(0, holds, List.of());
    }

    private static List<RecordedKeyValue> found(Connection connection, RecordedRange single) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("SELECT value FROM register WHERE name = ?")) {
            select.setString(1, single.key());
            try (ResultSet row = select.executeQuery()) {
                return row.next()
                        ? List.of(new RecordedKeyValue(single.key(), row.getString(1), 0, 0, 0, 0))
                        : List.of();
            }
        }
    }

    private static int change(Connection connection, String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            return statement.executeUpdate();
        }
    }
}
