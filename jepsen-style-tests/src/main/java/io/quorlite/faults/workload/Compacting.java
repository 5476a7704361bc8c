package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.StoreRequest;

/** Compacts the store to a revision some distance below the latest. */
public final class Compacting {
    private static final int KEPT_MIN = 300;
    private static final int KEPT_MAX = 900;
    private static final int PROBED_KEYS = 10;

    private final Worker worker;

    public Compacting(Worker worker) {
        this.worker = worker;
    }

    /** Compacts once, if there are enough revisions. */
    public void step() throws InterruptedException {
        compact(0);
    }

    /** Compacts as {@link #step} does, and then reads, hashes and watches at the compacted revision and at its neighbours. */
    public void stepAndProbe(Watches watching) throws InterruptedException {
        // A short run never has KEPT_MIN revisions. The watches that record the log have already passed this revision.
        long compacted = compact(watching.reportedByAll() / 4);
        if (compacted == 0) {
            return;
        }
        watching.watchAround(compacted);
        for (long revision = compacted - 1; revision <= compacted + 1; revision++) {
            worker.call(new StoreRequest.Range(RecordedRange.ALL, revision, PROBED_KEYS, false, false));
            worker.call(new StoreRequest.HashKv(revision));
        }
        worker.goToNext();
        worker.call(new StoreRequest.HashKv(compacted)); // for the comparison between members
    }

    /** Compacts to {@code revisionMin} at least. Returns the revision of the acknowledged compaction, or 0 if there was none. */
    private long compact(long revisionMin) throws InterruptedException {
        Worker.Result read =
                worker.call(new StoreRequest.Range(RecordedRange.single("no-such-key"), 0, 0, true, false));
        long revision = read.isOk()
                ? Math.max(
                        revisionMin,
                        read.range().revision() - KEPT_MIN - worker.random().nextInt(KEPT_MAX - KEPT_MIN))
                : 0;
        return revision > 1 && worker.call(new StoreRequest.Compact(revision)).isOk() ? revision : 0;
    }
}
