package io.quorlite.internal.watch;

import io.quorlite.datastore.internal.WatchStats;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages all watches of a node. The apply thread publishes each main revision. Live watches receive its events
 * immediately; lagging watches catch up from the history on an executor and then become live. {@code DESIGN.md} in this
 * package explains the design.
 *
 * <p>Thread-safe. One lock guards all state, which is in {@link WatchTable}. Every message is passed to its sink under
 * that lock, so events and progress notifications form one FIFO per stream. Methods block only to acquire the lock,
 * which is never held while the history is read.
 *
 * <ol>
 *   <li>The apply thread commits revision r, calls {@link #publish}, and then makes r visible to readers. Under the
 *       lock, the events are queued for all matching live watches before the hub's revision becomes r. So r's events
 *       are already in the stream when a client sees r in a read or a progress notification.
 *   <li>A watch whose sink is not ready receives nothing and lags from r on. Nothing is buffered for it, because the
 *       history has its events. It is scheduled for catch-up when its sink is ready.
 *   <li>A catch-up round chooses watches and notes the hub's revision h under the lock, reads the history up to h
 *       without the lock, and sends the events under the lock. A watch that has then received everything up to the
 *       hub's current revision becomes live under the same lock, so it has no gap and no duplicate.
 * </ol>
 *
 * <p>Sinks must not call back into the hub, except for {@link WatchStream#close} from {@code fail} or {@code closed}.
 * The executor must not run tasks on the submitting thread; it gets at most {@link WatchLimits#catchUpRoundsMax} tasks
 * at a time.
 */
public final class WatchHub {
    private static final Logger LOG = Loggers.getLogger(WatchHub.class);

    private final WatchHistory history;
    private final Executor executor;
    private final WatchLimits limits;
    private final ReentrantLock lock = new ReentrantLock();
    private final WatchTable table; // guarded by lock

    /**
     * Creates a watch dispatcher without streams.
     *
     * @param revision the store's current main revision; publishing starts with the next one
     */
    public WatchHub(WatchHistory history, Executor executor, WatchLimits limits, long revision) {
        this.history = history;
        this.executor = executor;
        this.limits = limits;
        this.table = new WatchTable(limits, history::compactRevision, revision);
    }

    /** Opens a stream whose messages go to {@code sink}. */
    public WatchStream open(WatchSink sink) {
        return open(sink, WatchRights.ALL);
    }

    /**
     * Opens a stream whose watches are authorized by {@code rights}, when they are created and again on
     * {@link #rightsChanged}.
     */
    public WatchStream open(WatchSink sink, WatchRights rights) {
        HubStream stream = new HubStream(this, sink, rights);
        change(watches -> watches.open(stream));
        return stream;
    }

    /**
     * Queues the events of {@code mainRevision} for all watches that are up to date. The apply thread calls this method
     * for each revision in order, after committing the revision. The revision may become visible to readers only after
     * this method returns.
     *
     * @param events the events of that revision, in sub revision order
     * @param previous looks up an event's {@code prevKv} if a watch requested it and the event lacks it
     * @throws IllegalStateException if {@code mainRevision} is not the next revision
     */
    public void publish(long mainRevision, List<KeyEvent> events, PreviousVersions previous) {
        change(watches -> watches.publish(mainRevision, events, previous));
    }

    /**
     * Advances the watches' current revision to {@code revision}, after a Raft snapshot was installed or the revision
     * was raised. The watches that were up to date fall behind, and read the skipped revisions from the key-value
     * history. The history must already be readable up to {@code revision}. A history read that began before the
     * installation must not fail because of it, but may wait.
     */
    public void reset(long revision) {
        change(watches -> watches.reset(revision));
    }

    /**
     * Rechecks permissions and ends the watches that are no longer allowed. Call it before publishing any events that
     * follow the permission change.
     */
    public void rightsChanged() {
        change(WatchTable::rightsChanged);
    }

    /**
     * Sends a progress notification to each up-to-date watch that has requested such notifications. Skips a watch that
     * has received events since the previous call of this method.
     */
    public void sendPeriodicProgress() {
        change(WatchTable::sendPeriodicProgress);
    }

    /** Fails all open streams and all streams that are opened later. */
    public void fail(Throwable cause) {
        change(watches -> watches.fail(cause));
    }

    /**
     * Accepts watch streams again after {@link #fail}, once the store has been replaced, for example by a restore.
     *
     * @param revision the new store's current revision
     */
    public void revive(long revision) {
        change(watches -> watches.revive(revision));
    }

    /** Notifies all open streams, and all streams that are opened later, that the store was closed normally. */
    public void close(Throwable reason) {
        change(watches -> watches.close(reason));
    }

    /** Returns the last main revision that was published to the watches. */
    public long revision() {
        lock.lock();
        try {
            return table.revision();
        } finally {
            lock.unlock();
        }
    }

    public WatchStats stats() {
        lock.lock();
        try {
            return table.stats();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Applies {@code change} to the {@link WatchTable} under the lock, and then starts any reads of past events that
     * lagging watches now need.
     */
    void change(Consumer<WatchTable> change) {
        int rounds;
        lock.lock();
        try {
            change.accept(table);
            rounds = table.takeRounds();
        } finally {
            lock.unlock();
        }
        try {
            for (; rounds > 0; rounds--) {
                executor.execute(this::runRound);
            }
        } catch (RejectedExecutionException e) {
            LOG.warn("the executor rejected a watch catch-up task; failing all watch streams", e);
            fail(new IllegalStateException("no thread is available for lagging watches to catch up", e));
        }
    }

    /**
     * Records that the {@link WatchSink} of {@code stream} threw an exception, so that the stream is failed at the end
     * of the current operation. Called with the lock held.
     */
    void noteBroken(HubStream stream, Throwable cause) {
        table.noteBroken(stream, cause);
    }

    private void runRound() {
        CatchUpRound round = nextRound();
        if (round == null) {
            return;
        }
        CatchUpRound.Outcome outcome;
        try {
            outcome = round.read(history, limits);
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "reading the history for {} watches failed; their streams fail",
                    round.watchers().size(),
                    e);
            change(watches -> watches.fail(round, e));
            return;
        }
        change(watches -> watches.finish(round, outcome));
    }

    private @Nullable CatchUpRound nextRound() {
        lock.lock();
        try {
            return table.nextRound();
        } finally {
            lock.unlock();
        }
    }
}
