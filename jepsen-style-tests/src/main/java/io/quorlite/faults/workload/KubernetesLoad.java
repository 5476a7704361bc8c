package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import java.util.List;

/** Kubernetes-style load: optimistic creates, updates and deletes, and paginated lists at one revision. */
final class KubernetesLoad implements Load {
    private static final String PREFIX = "/registry/pods/";
    private static final int OBJECTS = 60;
    private static final int PAGE = 15;

    private final Unique unique = new Unique();

    @Override
    public void step(Worker worker) throws InterruptedException {
        int kind = worker.random().nextInt(100);
        if (kind < 20) {
            list(worker);
            return;
        }
        String key = PREFIX + String.format("%03d", worker.random().nextInt(OBJECTS));
        RecordedRange single = RecordedRange.single(key);
        Worker.Result read = worker.call(new StoreRequest.Range(single));
        if (!read.isOk()) {
            return;
        }
        boolean exists = !read.range().kvs().isEmpty();
        long revision = exists ? read.range().kvs().get(0).modRevision() : 0;
        StoreRequest write = exists && kind < 30
                ? new StoreRequest.DeleteRange(single, false)
                : new StoreRequest.Put(key, unique.value());
        Worker.Result written = worker.call(new StoreRequest.Txn(
                List.of(TxnCondition.modRevision(key, revision)),
                List.of(write),
                List.of(new StoreRequest.Range(single))));
        if (written.isOk() && !written.txn().succeeded()) {
            retry(worker, key, (Response.RangeResult) written.txn().responses().get(0));
        }
    }

    /** Retries with the revision that the failed transaction read, as kube-apiserver does. */
    private void retry(Worker worker, String key, Response.RangeResult now) throws InterruptedException {
        long revision = now.kvs().isEmpty() ? 0 : now.kvs().get(0).modRevision();
        worker.call(new StoreRequest.Txn(
                List.of(TxnCondition.modRevision(key, revision)),
                List.of(new StoreRequest.Put(key, unique.value())),
                List.of(new StoreRequest.Range(RecordedRange.single(key)))));
    }

    private static void list(Worker worker) throws InterruptedException {
        RecordedRange range = RecordedRange.prefix(PREFIX);
        long revision = 0;
        boolean more = true;
        while (more) {
            Worker.Result page = worker.call(new StoreRequest.Range(range, revision, PAGE, false, false));
            more = page.isOk() && page.range().more();
            if (more) {
                List<RecordedKeyValue> kvs = page.range().kvs();
                revision = revision == 0 ? page.range().revision() : revision;
                range = new RecordedRange(kvs.get(kvs.size() - 1).key() + "\0", range.end());
            }
        }
    }
}
