package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.StoreRequest;

/** Compacts the store during a run, to a revision several hundred below the latest. */
public final class Compactor {
    private static final int KEPT_MIN = 300;
    private static final int KEPT_MAX = 900;
    private static final int PROBED_KEYS = 10;

    private final Worker worker;

    public Compactor(Worker worker) {
        this.worker = worker;
    }

    /** Compacts the store once, keeping 300 to 900 revisions. Does nothing if the store has too few. */
    public void step() throws InterruptedException {
        compact(0);
    }

    /**
     * Compacts the store once, and then reads, hashes and watches at the compacted revision and at the revisions
     * directly before and after it, to expose off-by-one errors.
     */
    public void stepAndProbe(Watches watching) throws InterruptedException {
        // A short run never reaches KEPT_MIN revisions, so compact at least this far. The watches on all keys have
        // already passed this revision, so they lose no events.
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

    /**
     * Compacts the store to a revision a random distance below the latest, or to {@code revisionMin} if that is higher.
     * Returns the compacted revision, or 0 if no compaction was acknowledged.
     */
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
