package io.quorlite.internal.support;

import org.jspecify.annotations.Nullable;

/**
 * A listener that records when one client request enters each processing phase, for the log of slow requests. While the
 * server calls the store, it sets the listener as the thread's {@linkplain #current current} one. The store keeps that
 * listener with the request. Calls for one request come from several threads, but never concurrently. No method blocks.
 */
public interface RequestPhases {
    /** The listener that records nothing, for a request that is not timed. */
    RequestPhases NONE = (phase, nowNanos) -> {};

    /** The phases of a request, in order. A request skips those that do not apply to it. */
    enum Phase {
        /** The server authenticates the caller, and receives and validates the request. */
        RECEIVE,
        /** The server runs a request that has no finer phases. */
        HANDLE,
        /** A linearizable read waits until a quorum has confirmed the read index and this member has applied it. */
        READ_INDEX,
        /** A read waits for a thread. A write waits until a leader is known and the write is added to a log entry. */
        QUEUE,
        /** A read loads and encodes its rows. */
        READ,
        /** A write is replicated and synced, and waits for earlier entries to be applied. */
        COMMIT,
        /** This member applies the batch of entries that contains a write. */
        APPLY,
        /** The result of a write waits for the client's event loop, and is encoded. */
        RESPOND
    }

    /** Ends the request's current phase and begins {@code phase}, at a time from {@link System#nanoTime}. */
    void enter(Phase phase, long nowNanos);

    /** Begins {@code phase} now. Does not read the clock if the request is not timed. */
    default void enter(Phase phase) {
        if (this != NONE) {
            enter(phase, System.nanoTime());
        }
    }

    /** Returns the phase listener for the request that the calling thread is starting, or {@link #NONE}. */
    static RequestPhases current() {
        RequestPhases current = Current.OF_THREAD.get();
        return current == null ? NONE : current;
    }

    /** Sets the result of {@link #current} for the calling thread. */
    static void setCurrent(RequestPhases phases) {
        Current.OF_THREAD.set(phases);
    }

    /** The holder of the thread-local variable, which an interface cannot keep private. */
    final class Current {
        private static final ThreadLocal<@Nullable RequestPhases> OF_THREAD = new ThreadLocal<>();

        private Current() {}
    }
}
