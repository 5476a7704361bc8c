package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All calls on one lease, in invocation order. Immutable after construction. */
final class LeaseHistory {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final long id;
    private final List<Operation> renewals = new ArrayList<>();
    private final List<Operation> revocations = new ArrayList<>();
    private final List<Operation> observations = new ArrayList<>();
    private long ttlNanos;

    private LeaseHistory(long id) {
        this.id = id;
    }

    /** Returns every lease that was or may have been granted, by id. */
    static SortedMap<Long, LeaseHistory> in(History history) {
        SortedMap<Long, LeaseHistory> lives = new TreeMap<>();
        history.storeOperations().filter(operation -> !operation.isFail()).forEach(operation -> {
            if (operation.request() instanceof StoreRequest.LeaseGrant grant) {
                LeaseHistory leaseHistory = lives.computeIfAbsent(grantedId(operation, grant), LeaseHistory::new);
                leaseHistory.ttlNanos = Math.max(grant.ttlSeconds(), seconds(operation)) * NANOS_PER_SECOND;
                leaseHistory.renewals.add(operation);
            } else if (operation.request() instanceof StoreRequest.LeaseKeepAlive keepAlive) {
                LeaseHistory leaseHistory = lives.get(keepAlive.id());
                if (leaseHistory != null) {
                    (operation.isOk() && seconds(operation) <= 0 ? leaseHistory.observations : leaseHistory.renewals)
                            .add(operation);
                }
            } else if (operation.request() instanceof StoreRequest.LeaseTimeToLive query && operation.isOk()) {
                LeaseHistory leaseHistory = lives.get(query.id());
                if (leaseHistory != null) {
                    leaseHistory.observations.add(operation);
                }
            } else if (operation.request() instanceof StoreRequest.LeaseRevoke revoke) {
                LeaseHistory leaseHistory = lives.get(revoke.id());
                if (leaseHistory != null) {
                    leaseHistory.revocations.add(operation);
                }
            }
        });
        lives.remove(0L); // a grant of unknown outcome with a server-chosen id: no client can have used the lease
        return lives;
    }

    long id() {
        return id;
    }

    long ttlNanos() {
        return ttlNanos;
    }

    /** Returns the grants and renewals that succeeded or may have succeeded. */
    List<Operation> renewals() {
        return renewals;
    }

    /**
     * Returns the calls whose responses show whether the lease exists: TimeToLive calls, and keep-alives that found it
     * expired.
     */
    List<Operation> observations() {
        return observations;
    }

    /** Returns whether the lease may have been revoked before history position {@code line}. */
    boolean mayBeRevokedBefore(int line) {
        return revocations.stream().anyMatch(operation -> operation.callIndex() < line);
    }

    /**
     * Returns the earliest time at which the lease may expire: one TTL after the client sent the last grant or
     * acknowledged renewal before history position {@code line}. The store cannot have started the TTL earlier.
     */
    long earliestExpiryNanos(int line) {
        return renewals.stream()
                .filter(operation -> operation.callIndex() < line)
                .filter(operation -> operation.isOk() || operation.request() instanceof StoreRequest.LeaseGrant)
                .mapToLong(operation -> operation.callNanos() + ttlNanos)
                .max()
                .orElse(0);
    }

    /** Returns the TTL in the operation's response, in seconds, or 0 if there is no lease response. */
    static long seconds(Operation operation) {
        Response response = operation.response();
        return response instanceof Response.LeaseResult lease ? lease.ttlSeconds() : 0;
    }

    private static long grantedId(Operation operation, StoreRequest.LeaseGrant grant) {
        @Nullable Response response = operation.response();
        return response instanceof Response.LeaseResult lease ? lease.id() : grant.id();
    }
}
