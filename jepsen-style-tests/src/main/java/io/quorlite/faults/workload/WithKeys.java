package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.StoreRequest;

/**
 * Wraps an SQL workload and adds occasional etcd puts, so that the Raft log and the snapshots contain both kinds of
 * data.
 */
final class WithKeys implements Load {
    private static final int KEYS = 20;

    private final Load sql;
    private final Unique unique = new Unique();

    WithKeys(Load sql) {
        this.sql = sql;
    }

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        sql.setUp(worker);
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        if (worker.random().nextInt(6) == 0) {
            worker.call(new StoreRequest.Put("beside/" + worker.random().nextInt(KEYS), unique.value()));
        } else {
            sql.step(worker);
        }
    }

    @Override
    public void operate(Worker worker, Watches watching) throws InterruptedException {
        sql.operate(worker, watching);
    }

    @Override
    public void settle(Worker worker, Watches watching) throws InterruptedException {
        sql.settle(worker, watching);
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        sql.finalReads(worker);
    }
}
