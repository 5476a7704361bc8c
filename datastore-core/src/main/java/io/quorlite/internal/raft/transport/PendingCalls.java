package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.util.collection.LongObjectHashMap;
import io.grpc.netty.shaded.io.netty.util.collection.LongObjectMap;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorlite.internal.raft.transport.PeerUnavailableException.Reason;
import io.quorlite.internal.support.Loggers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The calls of one connection that await a response, and their timeouts. A timeout measures only the time in which the
 * peer makes no progress: it starts when the request's last byte is written, and pauses while a fragmented response is
 * arriving. Confined to the connection's event loop, except for {@link #reserve} and {@link #release}.
 */
final class PendingCalls {
    private static final Logger LOG = Loggers.getLogger(PendingCalls.class);

    /** The minimum delay between scans for timed-out calls. A call may fail this much after its deadline. */
    private static final long EXPIRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String peer;
    private final EventExecutor loop;
    private final int callsMax;
    private final AtomicInteger outstanding = new AtomicInteger();
    private final LongObjectMap<PendingCall> written = new LongObjectHashMap<>();
    private final List<PendingCall> inferred = new ArrayList<>(); // written calls that may succeed without a response
    private long pausedNanos;
    private @Nullable Future<?> expiry;
    private long expiryNanos; // when the next scan for timed-out calls is due

    PendingCalls(long memberId, EventExecutor loop, int callsMax) {
        this.peer = MemberIds.text(memberId);
        this.loop = loop;
        this.callsMax = callsMax;
    }

    /** Counts a new call. Returns false if too many calls are outstanding. */
    boolean reserve() {
        if (outstanding.incrementAndGet() <= callsMax) {
            return true;
        }
        release();
        return false;
    }

    /** Stops counting a call that was reserved but never queued. */
    void release() {
        outstanding.decrementAndGet();
    }

    /** Starts the timeout of a call whose request has been written completely. */
    void written(PendingCall call) {
        call.deadlineNanos = now() + call.timeoutNanos;
        written.put(call.requestId, call);
        if (call.listener.infersSuccess()) {
            inferred.add(call);
        }
        scheduleExpiry(call.deadlineNanos);
    }

    /**
     * Removes the calls whose callers have learned of their success without a response. Returns the {@link SendWindow}
     * position (a byte count) up to which these calls prove that the peer has read, or 0.
     */
    long forgetSucceeded() {
        long position = 0;
        for (int i = inferred.size() - 1; i >= 0; i--) {
            PendingCall call = inferred.get(i);
            if (!written.containsKey(call.requestId)) {
                inferred.remove(i);
            } else if (call.listener.hasSucceeded()) {
                inferred.remove(i);
                written.remove(call.requestId);
                release();
                position = Math.max(position, call.position);
            }
        }
        return position;
    }

    /**
     * Postpones the deadlines of all pending calls by {@code nanos}, the time that one fragment of a large response
     * took to arrive.
     */
    void pause(long nanos) {
        pausedNanos += nanos;
    }

    private long now() {
        return System.nanoTime() - pausedNanos;
    }

    /** Passes a response to its call, and returns that call. Returns null if the call has already timed out. */
    @Nullable PendingCall complete(long requestId, boolean failed, ByteBuf payload) {
        PendingCall call = written.remove(requestId);
        if (call != null && failed) {
            int failure = payload.isReadable() ? payload.readUnsignedByte() : Frame.FAILURE_FAILED;
            fail(call, reasonOf(failure), peer + ": " + payload.toString(StandardCharsets.UTF_8));
        } else if (call != null) {
            finish(() -> call.listener.replied(payload));
        }
        return call;
    }

    private static Reason reasonOf(int failure) {
        return switch (failure) {
            case Frame.FAILURE_UNHANDLED -> Reason.UNHANDLED;
            case Frame.FAILURE_OVERLOADED -> Reason.OVERLOADED;
            default -> Reason.FAILED;
        };
    }

    /** Fails a call whose request was not written completely, because the connection closed. */
    void neverWritten(PendingCall call) {
        fail(call, Reason.NOT_CONNECTED, "the connection to " + peer + " was closed before the request was sent");
    }

    /** Fails a call whose request became obsolete in the send queue. */
    void dropped(PendingCall call) {
        fail(call, Reason.OVERLOADED, "the request was not sent, because the link to " + peer + " is busy");
    }

    /** Fails all written calls, because the connection closed. */
    void connectionLost() {
        List<PendingCall> lost = new ArrayList<>(written.values());
        written.clear();
        inferred.clear();
        if (expiry != null) {
            expiry.cancel(false); // until it runs, the timer task would keep the connection in memory
            expiry = null;
        }
        for (PendingCall call : lost) {
            fail(call, Reason.CONNECTION_LOST, "the connection to " + peer + " was lost before the response arrived");
        }
    }

    /**
     * Schedules a scan for timed-out calls at {@code deadlineNanos}, unless an earlier one is scheduled. One timer for
     * the earliest deadline avoids waking an idle member for calls that completed long ago.
     */
    private void scheduleExpiry(long deadlineNanos) {
        if (expiry != null) {
            if (expiryNanos - deadlineNanos <= 0) {
                return;
            }
            expiry.cancel(false);
        }
        expiryNanos = deadlineNanos;
        expiry = loop.schedule(this::expire, Math.max(EXPIRY_NANOS, deadlineNanos - now()), TimeUnit.NANOSECONDS);
    }

    private void expire() {
        expiry = null;
        long now = now();
        long leftNanos = Long.MAX_VALUE;
        List<PendingCall> expired = new ArrayList<>();
        for (PendingCall call : written.values()) {
            long left = call.deadlineNanos - now;
            if (left <= 0) {
                expired.add(call);
            } else {
                leftNanos = Math.min(leftNanos, left);
            }
        }
        for (PendingCall call : expired) {
            written.remove(call.requestId);
            fail(call, Reason.TIMEOUT, "a request to member " + peer + " timed out (request kind " + call.kind + ")");
        }
        if (leftNanos != Long.MAX_VALUE) {
            scheduleExpiry(now + leftNanos);
        }
    }

    private void fail(PendingCall call, Reason reason, String message) {
        finish(() -> {
            if (!call.listener.hasSucceeded()) {
                call.listener.failed(new PeerUnavailableException(reason, message));
            }
        });
    }

    /** Ends a call and runs its callback. An exception from the callback must not affect other calls. */
    private void finish(Runnable notification) {
        release();
        try {
            notification.run();
        } catch (RuntimeException e) {
            LOG.error("the callback of a peer request failed", e);
        }
    }
}
