package io.quorlite.internal.watch;

import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client's watch stream: its watch ids, its watches and its queue of lagging watches. The
 * {@link WatchStream} methods delegate to the {@link WatchHub}, which dispatches events to all streams and takes its
 * lock. Only {@code WatchHub} calls the other methods, with that lock held.
 */
final class HubStream implements WatchStream {
    private final WatchHub hub;
    private final WatchSink sink;
    private final WatchRights rights;
    private final Map<Long, Watcher> watchers = new HashMap<>();

    /**
     * The ids of watches that were ended by a compaction. Clients still send a cancel request for them, which needs a
     * response.
     */
    private final Set<Long> compacted = new HashSet<>();

    /** The watches that need past events (state LAGGING or READING), in the order in which they will be served. */
    private final Set<Watcher> lagging = new LinkedHashSet<>();

    private int reading;
    private int live;
    private long nextId;
    private boolean closed;

    /**
     * The exception that this stream's {@link WatchSink} threw, or null. After such an exception, the sink receives
     * nothing more except the {@link #fail} call.
     */
    private @Nullable Throwable broken;

    HubStream(WatchHub hub, WatchSink sink, WatchRights rights) {
        this.hub = hub;
        this.sink = sink;
        this.rights = rights;
    }

    @Override
    public void create(WatchRequest request) {
        hub.change(table -> table.create(this, request));
    }

    @Override
    public void cancel(long watchId) {
        hub.change(table -> table.cancel(this, watchId));
    }

    @Override
    public void requestProgress() {
        hub.change(table -> table.requestProgress(this));
    }

    @Override
    public void sinkReady() {
        hub.change(table -> table.sinkReady(this));
    }

    @Override
    public void close() {
        hub.change(table -> table.close(this));
    }

    WatchRights rights() {
        return rights;
    }

    /**
     * Chooses the id of a new watch: the client's {@code wanted} id or, if that is 0, the next free id counting up from
     * 0, as etcd does.
     */
    long takeId(long wanted) {
        if (wanted != 0) {
            return wanted;
        }
        while (isTaken(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    boolean isTaken(long id) {
        return watchers.containsKey(id) || compacted.contains(id);
    }

    int idsTaken() {
        return watchers.size() + compacted.size();
    }

    void add(Watcher watcher) {
        watchers.put(watcher.id, watcher);
    }

    /** Forgets an ended watch. */
    void remove(Watcher watcher) {
        watchers.remove(watcher.id);
    }

    @Nullable Watcher watcher(long id) {
        return watchers.get(id);
    }

    List<Watcher> watchers() {
        return new ArrayList<>(watchers.values());
    }

    void awaitCancelOf(long compactedId) {
        compacted.add(compactedId);
    }

    boolean cancelCompacted(long id) {
        return compacted.remove(id);
    }

    /**
     * Changes the state of {@code watcher}, and updates this stream's per-state counts and its queue of lagging
     * watches.
     */
    void move(Watcher watcher, Watcher.State to) {
        Watcher.State from = watcher.state;
        live += count(to, Watcher.State.LIVE) - count(from, Watcher.State.LIVE);
        reading += count(to, Watcher.State.READING) - count(from, Watcher.State.READING);
        if (to == Watcher.State.LAGGING || to == Watcher.State.READING) {
            lagging.add(watcher); // keeps its position if it is already queued
        } else {
            lagging.remove(watcher);
        }
        watcher.state = to;
    }

    private static int count(Watcher.State state, Watcher.State counted) {
        return state == counted ? 1 : 0;
    }

    /**
     * Moves {@code watcher} to the end of this stream's queue of lagging watches, so that the others catch up first.
     */
    void moveToBack(Watcher watcher) {
        lagging.remove(watcher);
        lagging.add(watcher);
    }

    /**
     * Returns the watches that need past events, in the order in which they will be served. Includes the watches whose
     * past events are being read right now.
     */
    Set<Watcher> lagging() {
        return lagging;
    }

    boolean hasWaiting() {
        return lagging.size() > reading;
    }

    /**
     * Returns whether the stream has at least one watch, and all its watches are up to date with the current revision.
     */
    boolean isAllLive() {
        return live > 0 && live == watchers.size();
    }

    boolean isReady() {
        if (broken != null) {
            return false;
        }
        try {
            return sink.isReady();
        } catch (Throwable e) {
            breakWith(e);
            return false;
        }
    }

    void deliver(WatchMessage message) {
        notifySink(() -> sink.deliver(message));
    }

    void deny(long watchId, RuntimeException reason, long revision) {
        notifySink(() -> sink.denied(watchId, reason, revision));
    }

    private void notifySink(Runnable message) {
        if (broken != null || closed) {
            return;
        }
        try {
            message.run();
        } catch (Throwable e) {
            breakWith(e);
        }
    }

    private void breakWith(Throwable cause) {
        broken = cause;
        hub.noteBroken(this, cause);
    }

    void fail(Throwable cause) {
        end(sink::fail, cause);
    }

    void storeClosed(Throwable reason) {
        end(sink::closed, reason);
    }

    /** Closes the stream and sends the sink its final notification. */
    private void end(Consumer<Throwable> last, Throwable why) {
        if (closed) {
            return;
        }
        closed = true;
        try {
            last.accept(why);
        } catch (Throwable e) { // a faulty sink must not keep the store from closing
            if (!e.equals(why)) {
                why.addSuppressed(e);
            }
        }
    }

    void markClosed() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }
}
