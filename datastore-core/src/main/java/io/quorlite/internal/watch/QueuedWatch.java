package io.quorlite.internal.watch;

import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A watch stream that calls an application's sink on an executor, one call at a time, so that the sink cannot stall the
 * apply thread. While the queue is full or the sink is not ready, the stream's watches lag, and later catch up from the
 * history. Thread-safe.
 */
public final class QueuedWatch implements WatchStream {
    private static final Logger log = Loggers.getLogger(QueuedWatch.class);
    private static final long QUEUED_BYTES_MAX = 1 << 20;
    private static final int EVENT_OVERHEAD_BYTES = 256;

    /** The time after which a busy stream yields to the executor's other tasks. */
    private static final long SLICE_NANOS = 5_000_000;

    /** A call of the sink. {@code eventBytes} is 0 for a call that the sink must accept even if it is not ready. */
    private record Call(Runnable action, long eventBytes) {}

    private final WatchSink sink;
    private final Executor executor;
    private final CompletableFuture<WatchStream> stream = new CompletableFuture<>();

    // The hub calls in under its own lock, so this monitor is never held during a call of the hub or the sink.
    private final Deque<Call> calls = new ArrayDeque<>();
    private long queuedBytes;
    private boolean draining = true; // until the stream is open
    private boolean woken;
    private boolean paused;
    private boolean lagging;
    private @Nullable Runnable lastCall;
    private boolean closed;

    private QueuedWatch(WatchSink sink, Executor executor) {
        this.sink = sink;
        this.executor = executor;
    }

    public static WatchStream open(WatchSink sink, Function<WatchSink, WatchStream> opener, Executor executor) {
        QueuedWatch watch = new QueuedWatch(sink, executor);
        watch.stream.complete(opener.apply(watch.new Inlet()));
        executor.execute(watch::drain);
        return watch;
    }

    @Override
    public void create(WatchRequest request) {
        stream.join().create(request);
    }

    @Override
    public void cancel(long watchId) {
        stream.join().cancel(watchId);
    }

    @Override
    public void requestProgress() {
        stream.join().requestProgress();
    }

    @Override
    public synchronized void sinkReady() {
        woken = true;
        if (!draining && !closed) {
            draining = true;
            executor.execute(this::drain);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            calls.clear();
        }
        stream.join().close();
    }

    private synchronized void add(Runnable action, long eventBytes) {
        calls.add(new Call(action, eventBytes));
        queuedBytes += eventBytes;
        sinkReady();
    }

    private synchronized void end(Runnable action) {
        lastCall = action;
        sinkReady();
    }

    private void drain() {
        long begunNanos = System.nanoTime();
        try {
            for (Runnable step = next(); step != null; step = next()) {
                step.run();
                if (System.nanoTime() - begunNanos >= SLICE_NANOS) {
                    executor.execute(this::drain);
                    return;
                }
            }
        } catch (Throwable e) {
            finish(() -> sink.fail(e));
        }
    }

    /** Returns the next step, or null if the draining ends. */
    private @Nullable Runnable next() {
        synchronized (this) {
            woken = false;
            if (closed) {
                return null;
            }
        }
        boolean ready = sink.isReady();
        synchronized (this) {
            paused = !ready;
            Call call = calls.peek();
            Runnable last = lastCall;
            if (closed) {
                return null;
            } else if (call != null && (ready || call.eventBytes() == 0)) {
                queuedBytes -= calls.remove().eventBytes();
                return call.action();
            } else if (last != null) {
                return () -> finish(last);
            } else if (ready && lagging) {
                lagging = false;
                return stream.join()::sinkReady;
            }
            draining = woken;
            return woken ? () -> {} : null;
        }
    }

    private void finish(Runnable last) {
        close();
        try {
            last.run();
        } catch (Throwable e) {
            log.warn("a watch sink threw an exception when its stream ended", e);
        }
    }

    private static long bytesOf(WatchEvent event) {
        KeyValue kv = event.event().kv();
        KeyValue previous = event.event().prevKv();
        return EVENT_OVERHEAD_BYTES
                + (long) kv.key().length()
                + kv.value().length()
                + (previous == null ? 0 : previous.value().length());
    }

    /** The sink that the hub calls. */
    private final class Inlet implements WatchSink {
        @Override
        public boolean isReady() {
            synchronized (QueuedWatch.this) {
                if (!paused && queuedBytes < QUEUED_BYTES_MAX) {
                    return true;
                }
                lagging = true;
                sinkReady(); // asks the sink again, in case it has become ready without saying so
                return false;
            }
        }

        @Override
        public void deliver(WatchMessage message) {
            add(
                    () -> sink.deliver(message),
                    message instanceof WatchMessage.Events events
                            ? events.events().stream()
                                    .mapToLong(QueuedWatch::bytesOf)
                                    .sum()
                            : 0);
        }

        @Override
        public void denied(long watchId, RuntimeException reason, long revision) {
            add(() -> sink.denied(watchId, reason, revision), 0);
        }

        @Override
        public void fail(Throwable cause) {
            end(() -> sink.fail(cause));
        }

        @Override
        public void closed(Throwable reason) {
            end(() -> sink.closed(reason));
        }
    }
}
