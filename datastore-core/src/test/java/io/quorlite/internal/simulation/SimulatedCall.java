package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.internal.command.Command;
import io.quorlite.mvcc.Op;
import org.jspecify.annotations.Nullable;

/** A call of a simulated client and its outcome. Mutable until the call completes. */
final class SimulatedCall {
    /** The request of a call. */
    sealed interface Request {
        /** A command that goes through the log. It is unique, so the checker can find it there. */
        record Write(Command command) implements Request {}

        record Read(Op.Range range, ReadLevel level) implements Request {}

        record Renew(long leaseId) implements Request {}

        record Compact(long revision) implements Request {}

        record Hash(long revision) implements Request {}
    }

    final int number;
    final String member;
    final Request request;
    final long invokedNanos;
    /** The highest revision returned to any call, except serializable reads, that completed before this call began. */
    final long floor;
    /** The highest revision returned by an earlier serializable read on the same process run of this member. */
    final long localFloor;

    /** The newest compaction that was acknowledged before this call began. */
    final long compacted;

    long completedNanos = Long.MAX_VALUE;

    @Nullable Object result;

    @Nullable Kind failure;

    /** Whether the call failed because its result did not fit in the member's heap. */
    boolean resultTooLarge;

    SimulatedCall(
            int number,
            String member,
            Request request,
            long invokedNanos,
            long floor,
            long localFloor,
            long compacted) {
        this.number = number;
        this.member = member;
        this.request = request;
        this.invokedNanos = invokedNanos;
        this.floor = floor;
        this.localFloor = localFloor;
        this.compacted = compacted;
    }

    boolean isOpen() {
        return completedNanos == Long.MAX_VALUE;
    }

    @Override
    public String toString() {
        return "#" + number + " at " + member + " " + request + " from " + invokedNanos + " to " + completedNanos
                + " floor " + floor + " -> " + (failure == null ? result : failure);
    }
}
