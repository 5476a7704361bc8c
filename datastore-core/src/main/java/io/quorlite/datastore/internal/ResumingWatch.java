package io.quorlite.datastore.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One watch that passes its events to a listener, and that continues on a new stream after its stream has failed, as
 * during the repair of the member. Thread-safe.
 */
public final class ResumingWatch implements WatchSink {
    private static final long RETRY_MILLIS = 200;

    private final Function<WatchSink, WatchStream> opener;
    private final BooleanSupplier stopped;
    private final KeyRange keys;
    private final Consumer<KeyEvent> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile long nextRevision;
    private volatile @Nullable WatchStream stream;

    private ResumingWatch(
            Function<WatchSink, WatchStream> opener,
            BooleanSupplier stopped,
            KeyRange keys,
            long startRevision,
            Consumer<KeyEvent> listener) {
        this.opener = opener;
        this.stopped = stopped;
        this.keys = keys;
        this.nextRevision = startRevision;
        this.listener = listener;
    }

    /**
     * Starts a watch, and returns a future whose cancellation ends it.
     *
     * @param stopped tests whether the member has stopped permanently
     * @param startRevision the first revision to deliver; not 0, because a retry needs a fixed revision
     */
    public static CompletableFuture<Void> start(
            Function<WatchSink, WatchStream> opener,
            BooleanSupplier stopped,
            KeyRange keys,
            long startRevision,
            Consumer<KeyEvent> listener) {
        ResumingWatch watch = new ResumingWatch(opener, stopped, keys, startRevision, listener);
        var unused = watch.ended.whenComplete((nothing, failure) -> watch.closeStream());
        watch.open();
        return watch.ended;
    }

    private void open() {
        WatchStream opened = opener.apply(this);
        stream = opened;
        // progress notifications keep the revision of an idle watch ahead of the compactions
        opened.create(new WatchRequest(keys, nextRevision, 0, false, false, false, true));
        if (ended.isDone()) {
            opened.close();
        }
    }

    private void closeStream() {
        WatchStream open = stream;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public boolean isReady() {
        return true; // the stream queues a limited number of events while the listener runs
    }

    @Override
    public void deliver(WatchMessage message) {
        if (message instanceof WatchMessage.Events events) {
            for (WatchEvent shared : events.events()) {
                accept(new KeyEvent(shared.event().kv(), shared.event().sub(), null));
            }
        } else if (message instanceof WatchMessage.Progress progress) {
            nextRevision = Math.max(nextRevision, progress.revision() + 1);
        } else if (message instanceof WatchMessage.Compacted compacted) {
            ended.completeExceptionally(new DatastoreException(
                    Kind.COMPACTED,
                    "the watch of " + keys + " needs revision " + nextRevision + ", but the history is compacted up to "
                            + compacted.compactRevision() + "; read the keys again, and watch from the next revision"));
        } else if (message instanceof WatchMessage.Rejected rejected) {
            ended.completeExceptionally(
                    rejected.reason() == WatchMessage.Reason.TOO_MANY_WATCHES
                            ? new DatastoreException(
                                    Kind.OVERLOADED, "this member has too many watches; cancel some, or raise the heap")
                            : new IllegalArgumentException("cannot watch " + keys + " from revision " + nextRevision
                                    + ", because the range is empty or the revision is negative"));
        }
    }

    /** A stream fails only between messages, and a message has all events of its revisions. */
    private void accept(KeyEvent event) {
        try {
            if (!ended.isDone()) {
                listener.accept(event);
                nextRevision = event.kv().modRevision() + 1;
            }
        } catch (Throwable e) {
            ended.completeExceptionally(e);
        }
    }

    @Override
    public void fail(Throwable cause) {
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS).execute(() -> {
            if (stopped.getAsBoolean()) {
                ended.completeExceptionally(cause);
            } else if (!ended.isDone()) {
                open();
            }
        });
    }

    @Override
    public void closed(Throwable reason) {
        ended.completeExceptionally(reason);
    }
}
