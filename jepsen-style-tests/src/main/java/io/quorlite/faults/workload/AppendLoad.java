package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.ListStep;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The list-append workload on the etcd API. Each transaction reads its lists, then writes on condition that none of
 * them has changed.
 */
final class AppendLoad implements Load {
    private final Lists lists = new Lists();

    @Override
    public void step(Worker worker) throws InterruptedException {
        List<ListStep> steps = lists.steps(worker.random());
        worker.begin(new WorkloadRequest.ListTxn(steps));
        Map<String, RecordedKeyValue> found = new TreeMap<>();
        Worker.Result read = read(worker, steps, found);
        if (!read.isOk()) {
            worker.fail("the read failed, so nothing was written: " + read.failure());
        } else if (steps.stream().anyMatch(ListStep::isAppend)) {
            write(worker, steps, found);
        } else {
            worker.succeed(new Response.ListTxnResult(played(steps, found, new TreeMap<>())));
        }
    }

    private static Worker.Result read(Worker worker, List<ListStep> steps, Map<String, RecordedKeyValue> found)
            throws InterruptedException {
        List<StoreRequest> reads = named(steps).stream()
                .<StoreRequest>map(list -> new StoreRequest.Range(RecordedRange.single(list)))
                .toList();
        Worker.Result read = worker.call(new StoreRequest.Txn(List.of(), reads, List.of()));
        if (read.isOk()) {
            for (Response part : read.txn().responses()) {
                ((Response.RangeResult) part).kvs().forEach(kv -> found.put(kv.key(), kv));
            }
        }
        return read;
    }

    private static void write(Worker worker, List<ListStep> steps, Map<String, RecordedKeyValue> found)
            throws InterruptedException {
        Map<String, List<Long>> written = new TreeMap<>();
        List<ListStep> played = played(steps, found, written);
        List<TxnCondition> compares = named(steps).stream()
                .map(list -> TxnCondition.modRevision(
                        list, found.containsKey(list) ? found.get(list).modRevision() : 0))
                .toList();
        List<StoreRequest> puts = new ArrayList<>();
        written.forEach((list, elements) -> puts.add(new StoreRequest.Put(list, Lists.text(elements))));
        Worker.Result write = worker.call(new StoreRequest.Txn(compares, puts, List.of()));
        if (!write.isOk()) {
            worker.completeFrom(write);
        } else if (write.txn().succeeded()) {
            worker.succeed(new Response.ListTxnResult(played));
        } else {
            worker.fail("a list was modified concurrently");
        }
    }

    /**
     * Simulates a transaction's reads and appends on the lists in {@code found}, and returns its steps with their read
     * results. Stores the modified lists in {@code written}.
     */
    private static List<ListStep> played(
            List<ListStep> steps, Map<String, RecordedKeyValue> found, Map<String, List<Long>> written) {
        List<ListStep> played = new ArrayList<>();
        for (ListStep step : steps) {
            List<Long> now =
                    written.containsKey(step.key()) ? written.get(step.key()) : elements(found.get(step.key()));
            Long element = step.element();
            if (element == null) {
                played.add(ListStep.read(step.key(), now));
            } else {
                List<Long> longer = new ArrayList<>(now);
                longer.add(element);
                written.put(step.key(), longer);
                played.add(step);
            }
        }
        return played;
    }

    private static List<String> named(List<ListStep> steps) {
        return steps.stream().map(ListStep::key).distinct().sorted().toList();
    }

    private static List<Long> elements(@Nullable RecordedKeyValue kv) {
        return kv == null ? List.of() : Lists.elements(kv.value());
    }
}
