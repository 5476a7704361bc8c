package io.quorlite.faults.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.StoreRequest;
import java.net.ConnectException;
import java.util.Map;

/**
 * The classification of a call that returned an error: definitely failed, or of unknown outcome. Immutable.
 *
 * <p>A read has no effect, so it counts as failed. A write has definitely failed only if the connection was refused, or
 * if the error is in {@link #DEFINITE_FAILURES}, which etcd returns before proposing or instead of applying. After any
 * other error, including timeouts and broken connections, the outcome is unknown.
 */
record ErrorOutcome(CallOutcome outcome, Failure failure) {
    private static final Map<String, Failure.Kind> DEFINITE_FAILURES = Map.ofEntries(
            Map.entry("etcdserver: mvcc: required revision has been compacted", Failure.Kind.COMPACTED),
            Map.entry("etcdserver: mvcc: required revision is a future revision", Failure.Kind.FUTURE_REVISION),
            Map.entry("etcdserver: requested lease not found", Failure.Kind.LEASE_NOT_FOUND),
            Map.entry("etcdserver: lease already exists", Failure.Kind.LEASE_EXISTS),
            Map.entry("etcdserver: too large lease TTL", Failure.Kind.REFUSED),
            Map.entry("etcdserver: key not found", Failure.Kind.REFUSED),
            Map.entry("etcdserver: key is not provided", Failure.Kind.REFUSED),
            Map.entry("etcdserver: duplicate key given in txn request", Failure.Kind.REFUSED),
            Map.entry("etcdserver: too many operations in txn request", Failure.Kind.REFUSED),
            Map.entry("etcdserver: request is too large", Failure.Kind.REFUSED),
            Map.entry("etcdserver: invalid sort option", Failure.Kind.REFUSED),
            Map.entry("etcdserver: mvcc: database space exceeded", Failure.Kind.REFUSED),
            Map.entry("etcdserver: too many requests", Failure.Kind.REFUSED),
            // This error guarantees that nothing was proposed. A write that takes effect anyway is a violation.
            Map.entry("etcdserver: no leader", Failure.Kind.REFUSED));

    static ErrorOutcome of(StoreRequest request, StatusRuntimeException error) {
        String text = error.getStatus().getDescription();
        Failure.Kind definiteKind = text == null ? null : DEFINITE_FAILURES.get(text);
        String message = error.getStatus().getCode() + (text == null ? "" : ": " + text);
        if (definiteKind != null) {
            return new ErrorOutcome(CallOutcome.FAIL, new Failure(definiteKind, message));
        } else if (neverSent(error)) {
            return new ErrorOutcome(CallOutcome.FAIL, new Failure(Failure.Kind.REFUSED, "no connection: " + message));
        }
        return new ErrorOutcome(
                isRead(request) ? CallOutcome.FAIL : CallOutcome.INFO, new Failure(Failure.Kind.NO_ANSWER, message));
    }

    /** Returns whether the connection was refused, so that the request was never sent. */
    private static boolean neverSent(StatusRuntimeException error) {
        return error.getStatus().getCode() == Status.Code.UNAVAILABLE && error.getCause() instanceof ConnectException;
    }

    private static boolean isRead(StoreRequest request) {
        if (request instanceof StoreRequest.Txn txn) {
            return txn.success().stream().allMatch(ErrorOutcome::isRead)
                    && txn.failure().stream().allMatch(ErrorOutcome::isRead);
        }
        return request instanceof StoreRequest.Range
                || request instanceof StoreRequest.LeaseTimeToLive
                || request instanceof StoreRequest.HashKv;
    }
}
