package io.quorlite.internal.watch;

import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchSink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A sink that accepts a limited number of event messages and records contract violations by the hub: events while it is
 * not ready, concurrent deliveries, and any message after {@link #fail}. Thread-safe.
 */
final class FakeSink implements WatchSink {
    private final List<WatchMessage> messages = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final AtomicInteger inside = new AtomicInteger();
    private long capacity = Long.MAX_VALUE;
    private @Nullable Throwable failure;
    private @Nullable RuntimeException toThrow;

    @Override
    public synchronized boolean isReady() {
        return capacity > 0;
    }

    @Override
    public void deliver(WatchMessage message) {
        if (inside.incrementAndGet() != 1) {
            recordViolation("delivered from two threads at once: " + message);
        }
        accept(message);
        inside.decrementAndGet();
    }

    private synchronized void accept(WatchMessage message) {
        if (toThrow != null) {
            throw toThrow;
        }
        if (failure != null) {
            recordViolation("delivered after it was failed: " + message);
        }
        if (message instanceof WatchMessage.Events events) {
            if (events.events().isEmpty()) {
                recordViolation("no events: " + message);
            }
            if (capacity <= 0) {
                recordViolation("events without room: " + message);
            }
            capacity--;
        }
        messages.add(message);
    }

    @Override
    public synchronized void fail(Throwable cause) {
        if (failure != null) {
            recordViolation("failed twice");
        }
        failure = cause;
    }

    private synchronized void recordViolation(String what) {
        violations.add(what);
    }

    /** Sets how many more event messages the sink accepts. The caller must then signal readiness to the stream. */
    synchronized void setCapacity(long events) {
        capacity = events;
    }

    synchronized void throwFromNowOn(RuntimeException error) {
        toThrow = error;
    }

    synchronized List<WatchMessage> messages() {
        return List.copyOf(messages);
    }

    /** Returns the messages delivered since the last call. */
    synchronized List<WatchMessage> take() {
        List<WatchMessage> taken = List.copyOf(messages);
        messages.clear();
        return taken;
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    synchronized @Nullable Throwable failure() {
        return failure;
    }
}
