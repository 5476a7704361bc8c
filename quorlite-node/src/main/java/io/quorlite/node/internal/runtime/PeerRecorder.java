package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.Datastore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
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

    /** How long {@link #close} waits for the last write. */
    private static final long CLOSE_MILLIS = 2_000;

    /** The destination of the peer list. */
    interface Output {
        void write(Peers peers) throws IOException;
    }

    private final Datastore store;
    private final Output output;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("peer-recorder"));
    private final AtomicBoolean updateQueued = new AtomicBoolean();
    private volatile Peers recorded;

    private PeerRecorder(Datastore store, Peers recorded, Output output) {
        this.store = store;
        this.recorded = recorded;
        this.output = output;
    }

    static PeerRecorder start(DataFolder folder, Datastore store) throws IOException {
        return start(store, Peers.read(folder), peers -> peers.write(folder), POLL_MILLIS);
    }

    static PeerRecorder start(Datastore store, Peers recorded, Output output, long pollMillis) {
        PeerRecorder recorder = new PeerRecorder(store, recorded, output);
        store.system().listen(recorder::queueUpdate);
        var unused = recorder.thread.scheduleWithFixedDelay(recorder::update, 0, pollMillis, TimeUnit.MILLISECONDS);
        return recorder;
    }

    /** Returns the peers in the store's own cluster, even if the file is outdated or lists an earlier cluster. */
    Peers current() {
        return Peers.of(store, recorded);
    }

    private void queueUpdate() {
        if (!updateQueued.compareAndSet(false, true)) {
            return;
        }
        try {
            thread.execute(() -> {
                updateQueued.set(false);
                update();
            });
        } catch (RejectedExecutionException closed) {
            LOG.debug("not recording the peers: the node is stopping");
        }
    }

    private void update() {
        try {
            // An empty list declares a single-node cluster, so a joining member must not write one.
            if (store.members().isEmpty()) {
                return;
            }
            Peers now = current();
            if (!now.equals(recorded)) {
                output.write(now);
                recorded = now;
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot record the peers; the next poll retries", e);
        }
    }

    /** Writes the latest changes, and gives up after {@link #CLOSE_MILLIS}. Call it before closing the store. */
    @Override
    public void close() {
        queueUpdate();
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "the file 'peers' was not updated within {} ms and may be outdated; check the disk",
                        CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            thread.shutdownNow();
        }
    }
}
