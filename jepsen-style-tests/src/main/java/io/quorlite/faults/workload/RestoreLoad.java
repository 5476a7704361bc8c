package io.quorlite.faults.workload;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.checkers.revisions.RestoreChecker;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;

/**
 * The restore workload. Clients write unique keys and read all keys. Meanwhile a simulated operator alternates between
 * two actions. One restores an empty backup and then imports an etcd snapshot; the other restores a backup with data.
 * Directly after each command, the operator reads, hashes and watches at the revision that the command produced and at
 * the adjacent revisions.
 */
final class RestoreLoad implements Load {
    /**
     * The number of keys in the backups. It is more than {@code import} writes in one transaction, so an import takes
     * several.
     */
    private static final int KEYS = 150;

    private static final int KEYS_PER_TXN = 50;
    private static final long REVISIONS_PER_RESTORE = 10_000_000;

    /**
     * An import after the first restore raises the revision by a billion, and later restores must continue above that.
     */
    private static final long REVISIONS_OF_IMPORT = 2_000_000_000;

    private static final int OUTCOME_UNKNOWN = 8;
    private static final int FINAL_ROUNDS_MAX = 10;

    private final FaultCluster cluster;
    private final Unique unique = new Unique();
    /**
     * Pauses writers during an import, which needs an empty cluster. Clients hold the read lock while they write, and
     * the import holds the write lock.
     */
    private final ReadWriteLock writers = new ReentrantReadWriteLock(true);

    // One thread at a time uses these fields.
    private long dataRevision;
    private int restores;
    private boolean importNext = true;
    private boolean imported;
    /** Whether a restore with an unknown outcome may still take effect. */
    private boolean unsettled;

    RestoreLoad(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        backUp(worker, "empty.db");
        for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
            List<StoreRequest> puts = IntStream.range(first, first + KEYS_PER_TXN)
                    .mapToObj(i -> RestoreChecker.DATA + i)
                    .<StoreRequest>map(key -> new StoreRequest.Put(key, key))
                    .toList();
            dataRevision = worker.callUntilOk(new StoreRequest.Txn(List.of(), puts, List.of()))
                    .revision();
        }
        backUp(worker, "data.db");
        backUp(worker, "etcd.db", "--format", "etcd");
    }

    private void backUp(Worker worker, String name, String... options) throws InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("backup", "create", "-f", file(name)));
        arguments.addAll(List.of(options));
        cluster.command(worker.node(), arguments).expect(0, String.join(" ", arguments));
    }

    private String file(String name) {
        return cluster.folder().resolve(name).toAbsolutePath().toString();
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        int percentile = worker.random().nextInt(100);
        if (percentile < 8) {
            worker.call(new StoreRequest.Range(RecordedRange.ALL, 0, 0, percentile < 2, false));
        } else if (writers.readLock().tryLock(200, TimeUnit.MILLISECONDS)) {
            try {
                worker.call(new StoreRequest.Put(RestoreChecker.WRITTEN + unique.next(), ""));
            } finally {
                writers.readLock().unlock();
            }
        }
    }

    @Override
    public void operate(Worker worker, Watches watching) throws InterruptedException {
        worker.goToNext();
        if (!importNext) {
            importNext = restore(worker, watching, "data.db", dataRevision, KEYS);
            return;
        }
        writers.writeLock().lockInterruptibly();
        try {
            if (restore(worker, watching, "empty.db", 1, 0)) {
                importNext = false;
                importKeys(worker, watching);
            }
        } finally {
            writers.writeLock().unlock();
        }
    }

    /**
     * Repeats restores and imports until an import has succeeded, and no restore of unknown outcome can still take
     * effect during the final reads.
     */
    @Override
    public void settle(Worker worker, Watches watching) throws InterruptedException {
        for (int i = 0; i < FINAL_ROUNDS_MAX && (unsettled || !imported); i++) {
            importNext = !imported;
            operate(worker, watching);
        }
    }

    private boolean restore(Worker worker, Watches watching, String backup, long backupRevision, int keys)
            throws InterruptedException {
        restores++;
        long revision = restoredRevision();
        worker.begin(new WorkloadRequest.Restore(revision, keys));
        CommandResult done = cluster.command(
                worker.node(),
                List.of(
                        "restore",
                        file(backup),
                        "--yes",
                        "--without-unreachable",
                        "--bump-revision",
                        Long.toString(revision - backupRevision)));
        if (done.exitCode() == OUTCOME_UNKNOWN) {
            unsettled = true;
            worker.markUnknown(done.all());
        } else if (done.exitCode() != 0) {
            worker.fail(done.all());
        } else {
            unsettled = false;
            worker.succeed(new Response.Done());
            probe(worker, watching, revision);
        }
        return done.exitCode() == 0;
    }

    private long restoredRevision() {
        return restores * REVISIONS_PER_RESTORE + (restores > 1 ? REVISIONS_OF_IMPORT : 0);
    }

    private void importKeys(Worker worker, Watches watching) throws InterruptedException {
        worker.begin(new WorkloadRequest.Import(restoredRevision(), KEYS));
        CommandResult done = cluster.command(worker.node(), List.of("import", "--from", file("etcd.db"), "--yes"));
        if (done.exitCode() != 0) {
            worker.markUnknown(done.all()); // some keys may have been copied
            return;
        }
        imported = true;
        worker.succeed(new Response.Done());
        Worker.Result read = worker.call(new StoreRequest.Range(RecordedRange.ALL));
        if (read.isOk()) {
            probe(worker, watching, read.range().revision());
        }
    }

    private static void probe(Worker worker, Watches watching, long boundary) throws InterruptedException {
        watching.watchAround(boundary);
        for (long revision = boundary - 1; revision <= boundary + 1; revision++) {
            worker.call(new StoreRequest.Range(RecordedRange.ALL, revision, 0, false, false));
            worker.call(new StoreRequest.HashKv(revision));
        }
        worker.goToNext();
        worker.call(new StoreRequest.HashKv(boundary)); // for the comparison between members
    }
}
