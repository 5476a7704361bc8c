package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.WorkloadRequest;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs an ordinary workload concurrently with requests that could exhaust a node's heap, overflow its stack or break
 * its apply thread.
 */
final class HostileLoad implements Load {
    private static final String LARGE_KEY = "zz/large";
    private static final int LARGE_VALUE_BYTES = 300_000;
    private static final int READS_PER_TXN = 127;
    private static final int RECORDED_SQL_LENGTH = 100;
    private static final List<String> STATEMENTS = List.of(
            "DROP TABLE ft_segments",
            "INSERT INTO ft VALUES ('a b')",
            "INSERT INTO t VALUES (0); RELEASE '_quorlite'",
            "INSERT INTO t SELECT length(x" + "||x".repeat(989) + ") FROM (SELECT x FROM ft LIMIT 1)",
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40000) SELECT upper_quartile(i) FROM n",
            "INSERT INTO t SELECT replicate('x', 4294967297)",
            "SELECT zeroblob(30000000), zeroblob(30000000)");

    private final Load ordinary;

    HostileLoad(Load ordinary) {
        this.ordinary = ordinary;
    }

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        ordinary.setUp(worker);
        worker.callUntilOk(new StoreRequest.Put(LARGE_KEY, "x".repeat(LARGE_VALUE_BYTES)));
        worker.sql()
                .setUp(List.of(
                        "CREATE TABLE IF NOT EXISTS t(a)", "CREATE VIRTUAL TABLE IF NOT EXISTS ft USING fts4(x)"));
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        ordinary.step(worker);
    }

    @Override
    public void operate(Worker worker, Watches watching) throws InterruptedException {
        worker.goToNext();
        List<StoreRequest> ops = new ArrayList<>(
                Collections.nCopies(READS_PER_TXN, new StoreRequest.Range(RecordedRange.single(LARGE_KEY))));
        worker.call(new StoreRequest.Txn(List.of(), ops, List.of()));
        ops.add(new StoreRequest.Put("zz/written", ""));
        worker.call(new StoreRequest.Txn(List.of(), ops, List.of()));
        for (String sql : STATEMENTS) {
            worker.sql()
                    .transact(
                            new WorkloadRequest.HostileSql(
                                    sql.substring(0, Math.min(sql.length(), RECORDED_SQL_LENGTH))),
                            connection -> {
                                try (Statement statement = connection.createStatement()) {
                                    statement.execute(sql);
                                }
                                return new Response.Done();
                            });
        }
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        ordinary.finalReads(worker);
    }
}
