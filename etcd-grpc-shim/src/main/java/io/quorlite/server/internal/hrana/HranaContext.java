package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/**
 * The objects that all Hrana requests of a node share.
 *
 * @param leading whether this member is the leader, in which case its SQL sessions need not forward statements
 */
record HranaContext(SessionHost host, HranaStreams streams, HranaObserver observer, BooleanSupplier leading) {
    /**
     * The size up to which a request or a result is accepted even at the memory limit, so that transactions can end.
     */
    static final int SMALL_BYTES = 16 << 10;

    /** An upper estimate of the heap that a parsed request takes for each byte of its JSON. */
    static final long HEAP_PER_BYTE = 8;

    /** Returns whether the memory limit allows a request of this size. */
    boolean admits(int requestBytes) {
        return requestBytes <= SMALL_BYTES || !host.isFull();
    }

    /** Starts a task on the thread pool that runs SQL calls. */
    void execute(Runnable task) throws HranaException {
        try {
            host.threads().execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            throw HranaException.of(
                    Condition.UNREACHABLE, "this node is stopping or overloaded; retry on another node");
        }
    }
}
