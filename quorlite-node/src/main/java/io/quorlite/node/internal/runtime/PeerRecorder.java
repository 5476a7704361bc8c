package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Keeps a running node's {@link Peers} file current. A node that has lost its data needs the file to rejoin its
 * cluster, and to avoid restoring a second cluster. All writes run on the recorder's own thread, so a hung disk blocks
 * no caller. Thread-safe.
 */
final class PeerRecorder implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(PeerRecorder.class);

    /** The polling interval. A poll retries a failed write, and finds changes that touch no system record. */
    private static final long POLL_MILLIS = 2_000;

    /** How long a stopping node waits for the last write. */
    private static final long CLOSE_MILLIS = 2_000;

    /** The destination of the peer list. */
    interface Output {
        void write(Peers peers) throws IOException;
    }

    private final MemberStore store;
    private final Output output;
    // Discards late tasks, because the default policy takes a lock that the interrupt of a hung write holds.
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, DaemonThreads.named("peer-recorder"), new ThreadPoolExecutor.DiscardPolicy());

    private final AtomicBoolean updateQueued = new AtomicBoolean();
    private final long closeMillis;
    private volatile Peers recorded;
    private boolean failing; // accessed only by the recorder's thread

    private PeerRecorder(MemberStore store, Peers recorded, Output output, long closeMillis) {
        this.store = store;
        this.recorded = recorded;
        this.output = output;
        this.closeMillis = closeMillis;
    }

    /**
     * Starts recording.
     *
     * @param secured whether the cluster has its own CA. If not, a node has the file only while it has a peer: such a
     *     cluster can grow through the bare {@link MemberStore}, and an outdated file would then declare the node the
     *     only member
     */
    static PeerRecorder start(DataFolder folder, MemberStore store, boolean secured) {
        Output output = peers -> {
            if (secured || !peers.others().isEmpty()) {
                peers.write(folder);
            } else {
                Peers.delete(folder);
            }
        };
        return start(store, readIfPossible(folder), output, POLL_MILLIS, CLOSE_MILLIS);
    }

    private static Peers readIfPossible(DataFolder folder) {
        try {
            return Peers.read(folder);
        } catch (IOException e) {
            LOG.warn("cannot read the file 'peers', so the node replaces it; check the disk: {}", e.toString());
            return Peers.UNKNOWN;
        }
    }

    static PeerRecorder start(MemberStore store, Peers recorded, Output output, long pollMillis, long closeMillis) {
        PeerRecorder recorder = new PeerRecorder(store, recorded, output, closeMillis);
        store.system().listen(recorder::queueUpdate);
        var unused = recorder.thread.scheduleWithFixedDelay(recorder::update, 0, pollMillis, TimeUnit.MILLISECONDS);
        return recorder;
    }

    /** Returns the peers as {@link Peers#of} does. They are never those of an earlier cluster. */
    Peers current() {
        return Peers.of(store, store.members(), recorded);
    }

    private void queueUpdate() {
        if (updateQueued.compareAndSet(false, true)) {
            thread.execute(() -> {
                updateQueued.set(false);
                update();
            });
        }
    }

    private void update() {
        try {
            // An empty list declares a single-node cluster, so a joining member must not write one.
            if (store.members().isEmpty()) {
                return;
            }
            Peers now = current();
            // A failed store lists only its initial members. Check last, because the store may fail at any time.
            if (store.status().replication().role() == ReplicationStatus.Role.STOPPED) {
                return;
            }
            if (!now.equals(recorded)) {
                output.write(now);
                recorded = now;
            }
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("cannot write the file 'peers', which a rejoin needs; check the disk: {}", e.toString());
            }
            failing = true;
        } catch (RuntimeException e) {
            LOG.debug("cannot read the peers; the next poll retries", e);
        }
    }

    /** Writes the latest changes, and waits for that write for a limited time. Call it before closing the store. */
    @Override
    public void close() {
        if (thread.isShutdown()) { // a second shutdown would wait for the interrupt of a hung write
            return;
        }
        thread.execute(this::update);
        thread.shutdown();
        try {
            if (thread.awaitTermination(closeMillis, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.warn("stopping before the file 'peers' was updated, so the file may be outdated; check the disk");
        // The interrupt aborts a hung write, unless its rename has begun. It needs another thread, because interrupting
        // a FileChannel's user blocks until the system call returns.
        DaemonThreads.named("peer-recorder-stop").newThread(thread::shutdownNow).start();
    }
}
