package io.quorlite.internal.concurrent;

import io.quorlite.internal.watch.QueuedWatch;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The place where a member's callers run their callbacks: on the member's own threads for Quorlite's servers, and on a
 * {@link CallbackQueue} for applications. Thread-safe.
 */
public final class Callbacks {
    /** Runs callbacks on the member's own threads, so they must not block. */
    public static final Callbacks DIRECT = new Callbacks(null);

    private final @Nullable CallbackQueue queue;

    private Callbacks(@Nullable CallbackQueue queue) {
        this.queue = queue;
    }

    /** Returns callbacks that may block without delaying the member {@code name}. */
    public static Callbacks isolated(String name) {
        return new Callbacks(new CallbackQueue(name));
    }

    /** Returns a future that mirrors {@code source}, and whose dependent stages run as callbacks. */
    public <T> CompletableFuture<T> after(CompletableFuture<T> source) {
        if (queue == null || source.isDone()) {
            return source;
        }
        CompletableFuture<T> mirror = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupt) {
                boolean cancelled = super.cancel(interrupt);
                source.cancel(interrupt);
                return cancelled;
            }
        };
        var unused = source.handleAsync(
                (value, failure) -> failure == null ? mirror.complete(value) : mirror.completeExceptionally(failure),
                queue);
        return mirror;
    }

    /** Returns a view of {@code api} that passes every returned future through {@link #after}. */
    public <T> T afterCallsOf(Class<T> type, T api) {
        if (queue == null) {
            return api;
        }
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return proxy == arguments[0];
                    }
                    try {
                        Object result = method.invoke(api, arguments);
                        return result instanceof CompletableFuture<?> future ? after(future) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }

    /** Opens a watch stream with {@code opener}, and calls the methods of {@code sink} as callbacks. */
    public WatchStream watch(WatchSink sink, Function<WatchSink, WatchStream> opener) {
        return queue == null ? opener.apply(sink) : QueuedWatch.open(sink, opener, queue);
    }

    /** Returns the executor of callbacks that must not run on the calling thread. */
    public Executor executor() {
        return queue == null ? ForkJoinPool.commonPool() : queue;
    }

    /** Waits briefly for the pending callbacks, and releases the threads. Call it after the member has closed. */
    public void finish() {
        if (queue != null) {
            queue.finish();
        }
    }
}
