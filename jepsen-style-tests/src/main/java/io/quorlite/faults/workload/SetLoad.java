package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.Arrays;
import java.util.List;

/** Grow-only sets, each stored in one key's value and extended by compare-and-set. */
final class SetLoad implements Load {
    private static final int ADDS_PER_SET = 250;
    private static final int TRIES = 3;

    private final Unique unique = new Unique();

    @Override
    public void step(Worker worker) throws InterruptedException {
        if (worker.random().nextInt(3) == 0) {
            read(worker, set(unique.next()));
        } else {
            long element = unique.next();
            add(worker, set(element), "e" + element);
        }
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        for (long i = 0; i <= unique.next(); i += ADDS_PER_SET) {
            read(worker, set(i));
        }
    }

    private static String set(long number) {
        return "set/" + number / ADDS_PER_SET;
    }

    private static void read(Worker worker, String set) throws InterruptedException {
        worker.begin(new WorkloadRequest.SetRead(set));
        Worker.Result read = worker.call(new StoreRequest.Range(RecordedRange.single(set)));
        if (read.isOk()) {
            worker.succeed(new Response.SetElements(elements(read.range().kvs())));
        } else {
            worker.completeFrom(read);
        }
    }

    private static void add(Worker worker, String set, String element) throws InterruptedException {
        worker.begin(new WorkloadRequest.SetAdd(set, element));
        Worker.Result last = worker.call(new StoreRequest.Range(RecordedRange.single(set)));
        for (int i = 0; i < TRIES && last.isOk(); i++) {
            List<RecordedKeyValue> found =
                    i == 0 ? last.range().kvs() : range(last).kvs();
            String value = found.isEmpty() ? element : found.get(0).value() + " " + element;
            last = worker.call(new StoreRequest.Txn(
                    List.of(TxnCondition.modRevision(
                            set, found.isEmpty() ? 0 : found.get(0).modRevision())),
                    List.of(new StoreRequest.Put(set, value)),
                    List.of(new StoreRequest.Range(RecordedRange.single(set)))));
            if (last.isOk() && last.txn().succeeded()) {
                worker.succeed(new Response.Done());
                return;
            }
        }
        if (last.isOk()) {
            worker.fail("every compare-and-set conflicted with another client's write");
        } else {
            worker.completeFrom(last);
        }
    }

    private static Response.RangeResult range(Worker.Result txn) {
        return (Response.RangeResult) txn.txn().responses().get(0);
    }

    private static List<String> elements(List<RecordedKeyValue> found) {
        return found.isEmpty() ? List.of() : Arrays.asList(found.get(0).value().split(" "));
    }
}
