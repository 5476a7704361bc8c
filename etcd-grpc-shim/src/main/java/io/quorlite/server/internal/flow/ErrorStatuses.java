package io.quorlite.server.internal.flow;

import io.grpc.Status;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.server.internal.http.ServiceFamily;
import java.util.function.Function;

/**
 * Creates the gRPC statuses for errors that the server itself raises, such as overload or no leader, in the format that
 * the clients of one {@link ServiceFamily} (a group of services, such as etcd's) expect.
 *
 * @param mapper maps an exception to the status for those clients; see {@link ServiceFamily#status}
 */
public record ErrorStatuses(Function<Throwable, Status> mapper) {
    public Status noLeader() {
        return mapper.apply(new DatastoreException(DatastoreException.Kind.NO_LEADER, "no leader"));
    }

    /**
     * Returns the gRPC status for an overloaded server (for etcd, "too many requests"), with {@code reason} appended so
     * that the client can see which limit was reached.
     */
    Status overloaded(String reason) {
        Status status = mapper.apply(new DatastoreException(DatastoreException.Kind.OVERLOADED, reason));
        return status.withDescription(status.getDescription() + ": " + reason);
    }

    public Status of(Throwable failure) {
        return ResponseMemoryLimiter.isRejection(failure)
                ? overloaded(ResponseMemoryLimiter.REJECTION_MESSAGE)
                : mapper.apply(failure);
    }
}
