package io.quorlite.internal.kv.lease;

import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.internal.auth.RequestAuthorizer;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.mvcc.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Handles clients' lease renewals and queries. Only the leader tracks when leases expire, so renewals and TTL queries
 * are forwarded to it. The caller's permissions on the lease's keys are checked on this member, after a linearizable
 * read unless the caller is root. Thread-safe; does not block.
 */
public final class LeaseCalls {
    private final Failover failover;
    private final LeaderRetries retries;
    private final AppliedBarriers barriers;
    private final Supplier<LeaseTable> table;
    private final Supplier<AuthState> auth;
    private final LeaseKeeper keeper;

    public LeaseCalls(
            Failover failover,
            LeaderRetries retries,
            AppliedBarriers barriers,
            Supplier<LeaseTable> table,
            Supplier<AuthState> auth,
            LeaseKeeper keeper) {
        this.failover = failover;
        this.retries = retries;
        this.barriers = barriers;
        this.table = table;
        this.auth = auth;
        this.keeper = keeper;
    }

    /** Renews a lease. Completes with its TTL in seconds, or 0 if the lease does not exist. */
    public CompletableFuture<Long> renew(long leaseId, Caller caller) {
        return allowed(caller, rights -> RequestAuthorizer.requireLease(rights, leaseId, table.get()))
                .thenCompose(allowed ->
                        sendToLeader(new LeaseRequest(LeaseRequest.Kind.RENEW, leaseId), LeaseRequest::decodeTtl));
    }

    /** Completes if {@code caller} passes the permission check {@code authorize}, and fails otherwise. */
    private CompletableFuture<Void> allowed(Caller caller, Consumer<Rights> authorize) {
        return auth.get().rights(caller).isRoot()
                ? CompletableFuture.completedFuture(null)
                : ExceptionMapper.translated(barriers.pass().thenAccept(passed -> authorize.accept(rights(caller))));
    }

    private Rights rights(Caller caller) {
        return auth.get().rights(caller);
    }

    /**
     * Returns a lease's status. The TTL comes from the leader. The attached keys, if requested, are read on this
     * member, because they may not fit in the leader's response.
     */
    public CompletableFuture<LeaseStatus> timeToLive(long leaseId, boolean keys, Caller caller) {
        if (!keys) {
            return allowed(caller, Rights::requireUser).thenCompose(allowed -> timeToLive(leaseId));
        }
        return ExceptionMapper.translated(barriers.pass().thenCompose(passed -> {
            // read once, to return exactly the keys that were authorized
            List<Bytes> attached = table.get().keysOf(leaseId);
            RequestAuthorizer.requireKeys(rights(caller), attached);
            return timeToLive(leaseId)
                    .thenApply(status -> status.remainingSeconds() < 0
                            ? status
                            : new LeaseStatus(
                                    leaseId, status.grantedTtlSeconds(), status.remainingSeconds(), attached));
        }));
    }

    private CompletableFuture<LeaseStatus> timeToLive(long leaseId) {
        return sendToLeader(
                new LeaseRequest(LeaseRequest.Kind.TIME_TO_LIVE, leaseId),
                response -> LeaseRequest.decodeStatus(leaseId, response));
    }

    /** Returns the sorted ids of all leases, read linearizably on this member. */
    public CompletableFuture<List<Long>> all(Caller caller) {
        return ExceptionMapper.translated(barriers.pass().thenApply(passed -> {
            LeaseTable leases = table.get();
            List<Long> ids = leases.all().stream().map(Lease::id).toList();
            Rights rights = rights(caller);
            rights.requireUser();
            if (!rights.isRoot()) {
                ids.forEach(id -> RequestAuthorizer.requireKeys(rights, leases.keysOf(id)));
            }
            return ids;
        }));
    }

    /** Returns the ids of all leases: ordered by expiry on the leader, and by id on other members. */
    public CompletableFuture<List<Long>> allByExpiry(Caller caller) {
        return ExceptionMapper.translated(all(caller).thenApply(keeper::byExpiry));
    }

    private <T> CompletableFuture<T> sendToLeader(LeaseRequest request, Function<byte[], T> decode) {
        byte[] encoded = request.encode();
        return retries.call(() -> failover.requests()
                .ask(encoded)
                .thenCompose(response -> LeaseRequest.isSuccess(response)
                        ? CompletableFuture.completedFuture(decode.apply(response))
                        : CompletableFuture.failedFuture(LeaderRetries.notLeader())));
    }
}
