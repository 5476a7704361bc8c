package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Acquires, renews and releases locks. A lock is a key that its holder created and attached to a lease. */
final class LockLoad implements Load {
    private static final int LOCKS = 3;
    private static final long TTL_SECONDS = 3;

    private final Unique unique = new Unique();

    @Override
    public void step(Worker worker) throws InterruptedException {
        Random random = worker.random();
        String lock = "lock/" + random.nextInt(LOCKS);
        long lease = 2_000_000 + unique.next();
        String owner = "owner-" + lease;
        worker.begin(new WorkloadRequest.LockAcquire(lock, owner));
        Worker.Result granted = worker.call(new StoreRequest.LeaseGrant(lease, TTL_SECONDS));
        if (!granted.isOk()) {
            worker.fail("the lease grant failed: " + granted.failure());
            return;
        }
        Worker.Result taken = worker.call(new StoreRequest.Txn(
                List.of(TxnCondition.modRevision(lock, 0)),
                List.of(new StoreRequest.Put(lock, owner, lease, false)),
                List.of()));
        if (!taken.isOk()) {
            worker.completeFrom(taken);
        } else if (!taken.txn().succeeded()) {
            worker.fail("another client holds the lock");
            worker.call(new StoreRequest.LeaseRevoke(lease));
            TimeUnit.MILLISECONDS.sleep(random.nextInt(200));
        } else {
            worker.succeed(held(taken.txn().revision()));
            hold(worker, lock, owner, lease, taken.txn().revision());
        }
    }

    private static void hold(Worker worker, String lock, String owner, long lease, long fence)
            throws InterruptedException {
        int renewals = worker.random().nextInt(3);
        boolean alive = true;
        for (int i = 0; i < renewals && alive; i++) {
            TimeUnit.MILLISECONDS.sleep(worker.random().nextInt(600));
            worker.begin(new WorkloadRequest.LockExtend(lock, owner));
            Worker.Result renewed = worker.call(new StoreRequest.LeaseKeepAlive(lease));
            alive = renewed.isOk() && ((Response.LeaseResult) renewed.answer()).ttlSeconds() > 0;
            if (alive) {
                worker.succeed(held(fence));
            } else if (renewed.isOk()) {
                worker.fail("the lock's lease has expired");
            } else {
                worker.completeFrom(renewed);
            }
        }
        if (worker.random().nextInt(4) > 0) { // otherwise the lock is abandoned and expires with its lease
            worker.begin(new WorkloadRequest.LockRelease(lock, owner));
            Worker.Result revoked = worker.call(new StoreRequest.LeaseRevoke(lease));
            if (revoked.isOk()) {
                worker.succeed(new Response.Done());
            } else {
                worker.completeFrom(revoked);
            }
        }
    }

    /**
     * Returns the response for a lock that the owner may rely on for one lease TTL, measured from the start of the
     * recorded lock operation. The lease cannot expire sooner, because its grant or renewal was sent after that start.
     */
    private static Response held(long fence) {
        return new Response.LockHeld(fence, TimeUnit.SECONDS.toNanos(TTL_SECONDS));
    }
}
