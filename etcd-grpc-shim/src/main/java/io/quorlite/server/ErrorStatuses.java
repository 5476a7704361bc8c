package io.quorlite.server;

import io.grpc.Status;
import io.quorlite.datastore.DatastoreException;
import java.util.function.Function;

/**
 * Creates the server's own errors in the format of one service family.
 *
 * @param words the family's error mapping; see {@link ServiceFamily#status}
 */
record ErrorStatuses(Function<Throwable, Status> words) {
    Status noLeader() {
        return words.apply(new DatastoreException(DatastoreException.Kind.NO_LEADER, "no leader"));
    }

    /** Returns the family's overload status with {@code reason} appended, so that the client can act on it. */
    Status overloaded(String reason) {
        Status status = words.apply(new DatastoreException(DatastoreException.Kind.OVERLOADED, reason));
        return status.withDescription(status.getDescription() + ": " + reason);
    }

    Status of(Throwable failure) {
        return ResponseMemoryLimiter.isRejection(failure)
                ? overloaded(ResponseMemoryLimiter.REJECTION_MESSAGE)
                : words.apply(failure);
    }
}
