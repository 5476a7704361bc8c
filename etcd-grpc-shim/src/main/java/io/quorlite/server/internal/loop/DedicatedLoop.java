package io.quorlite.server.internal.loop;

import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of one connection, with a thread that alternates between the loop and the connection's blocking calls.
 * Thread-safe.
 */
public final class DedicatedLoop extends BorrowingEventLoop {
    private final DedicatedLoops all;
    private final ThreadFactory threads;
    private final long threadMillis;
    private volatile @Nullable Thread owner;
    private volatile @Nullable Runnable call; // the pending or running call; written by the owner thread
    private volatile long calls; // written by the owner
    private volatile boolean ownerExpired;
    private boolean ownerHasRunCalls; // accessed only by the owner thread
    private long callsAtLastCheck; // used by checkProgress

    /** @param threadMillis how long after its first blocking call the loop's thread is replaced with a new thread */
    DedicatedLoop(DedicatedLoops all, IoHandlerFactory io, Executor shared, ThreadFactory threads, long threadMillis) {
        super(io, shared);
        this.all = all;
        this.threads = threads;
        this.threadMillis = threadMillis;
    }

    /**
     * Offers a blocking call to the loop's own thread, and returns whether the call was accepted. It is accepted only
     * if that thread invokes this method from the event loop and has no pending call. The thread runs the call after
     * the current iteration of the loop.
     */
    public boolean offer(Runnable blockingCall) {
        if (!Thread.currentThread().equals(owner) || !inEventLoop() || call != null) {
            return false;
        }
        if (!ownerHasRunCalls) {
            ownerHasRunCalls = true;
            var unused = schedule(() -> ownerExpired = true, threadMillis, TimeUnit.MILLISECONDS);
        }
        call = blockingCall;
        return true;
    }

    @Override
    boolean mayWait() {
        return call == null && !ownerExpired;
    }

    /** Starts a thread that takes over the loop. Returns false if the operating system cannot create another thread. */
    boolean startThread() {
        try {
            threads.newThread(this::serve).start();
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop's owner thread increments the calls counter
    private void serve() {
        owner = Thread.currentThread();
        boolean replaced = false;
        try {
            while (!replaced && !isTerminated()) {
                runAndWait();
                Runnable accepted = call;
                if (accepted != null) {
                    calls++;
                    all.watch();
                    safeExecute(accepted);
                    call = null;
                } else if (ownerExpired) {
                    ownerExpired = false;
                    ownerHasRunCalls = false;
                    replaced = startThread();
                }
            }
        } finally {
            if (!replaced) {
                all.release(this);
            }
        }
    }

    /**
     * Does the connection's I/O if one call has been running since the previous check, so that cancellations, pings and
     * disconnects are noticed. Returns whether a call has run since the previous check.
     */
    boolean checkProgress() {
        long started = calls;
        boolean running = isInCall();
        boolean progressed = started != callsAtLastCheck;
        callsAtLastCheck = started;
        if (running && !progressed) {
            runIfUnattended();
        }
        return running || progressed;
    }

    boolean isInCall() {
        return call != null;
    }

    /** Closes the connection and the loop, even during a call. The thread exits after its call. */
    void abort() {
        var unused = shutdownGracefully();
        runIfUnattended();
    }
}
