package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads, writes, deletes and compare-and-sets of a few keys. It switches to new keys periodically, to keep each key's
 * history short.
 */
final class RegisterLoad implements Load {
    private static final int KEYS = 4;
    private static final int STEPS_PER_GENERATION = 400;

    /** The place where the register workload stores its values: etcd keys or SQL rows. */
    interface Registers {
        default void setUp(Worker worker) throws InterruptedException {}

        /** Executes a request and returns its response, or null if it did not succeed. */
        @Nullable Response call(Worker worker, StoreRequest request) throws InterruptedException;

        /**
         * Reads a register on the worker's current node at the end of the run. The default does nothing, because every
         * run ends by reading all etcd keys anyway.
         */
        default void readHere(Worker worker, StoreRequest.Range read) throws InterruptedException {}
    }

    private final Registers registers;
    private final Unique unique = new Unique();
    private final Map<String, String> seen = new ConcurrentHashMap<>();

    RegisterLoad(Registers registers) {
        this.registers = registers;
    }

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        registers.setUp(worker);
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        Random random = worker.random();
        String key = key(unique.next() / STEPS_PER_GENERATION, random.nextInt(KEYS));
        RecordedRange single = RecordedRange.single(key);
        int kind = random.nextInt(100);
        if (kind < 45) {
            if (registers.call(worker, new StoreRequest.Range(single, 0, 0, kind < 10, false))
                    instanceof Response.RangeResult read) {
                read.kvs().forEach(kv -> seen.put(key, kv.value()));
            }
        } else if (kind < 70) {
            registers.call(worker, new StoreRequest.Put(key, unique.value()));
        } else if (kind < 75) {
            registers.call(worker, new StoreRequest.DeleteRange(single, false));
        } else {
            TxnCondition compare = kind < 80 || !seen.containsKey(key)
                    ? new TxnCondition(TxnCondition.Target.CREATE, TxnCondition.Relation.EQUAL, single, 0, "")
                    : TxnCondition.value(key, seen.getOrDefault(key, ""));
            registers.call(
                    worker,
                    new StoreRequest.Txn(
                            List.of(compare),
                            List.of(new StoreRequest.Put(key, unique.value())),
                            List.of(new StoreRequest.Range(single))));
        }
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        long newest = unique.next() / STEPS_PER_GENERATION;
        for (long generation = 0; generation <= newest; generation++) {
            for (int i = 0; i < KEYS; i++) {
                registers.readHere(worker, new StoreRequest.Range(RecordedRange.single(key(generation, i))));
            }
        }
    }

    private static String key(long generation, int number) {
        return "register/" + generation + "-" + number;
    }
}
