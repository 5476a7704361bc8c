package io.quorlite.etcd.internal.codec;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.support.Futures;
import io.quorlite.mvcc.InvalidRequestException;
import io.quorlite.server.internal.grpc.UnaryReplies;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * Maps exceptions to etcd's gRPC codes and messages. Clients match on the messages, so they must be exactly etcd's. A
 * write with an unknown outcome maps to "request timed out", which in etcd also means that the write may or may not
 * have been applied.
 */
public final class StatusMapper {
    private static final Map<DatastoreException.Kind, Status> TABLE = table();

    public static final Status STOPPED = of(DatastoreException.Kind.STOPPED);
    public static final Status INVALID_TOKEN = Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");

    // etcd sends the next two errors with the gRPC code UNKNOWN.
    public static final Status NO_PASSWORD_USER =
            Status.UNKNOWN.withDescription("auth: authentication failed, password was given for no password user");
    public static final Status PASSWORD_TOO_LONG =
            Status.UNKNOWN.withDescription("bcrypt: password length exceeds 72 bytes");

    /**
     * The error for a login while the queue of bcrypt password checks is full. It uses UNAVAILABLE because etcd clients
     * retry on that code, whereas etcd's "too many requests" error would make them abandon their watches.
     */
    public static final Status TOO_MANY_LOGINS = Status.UNAVAILABLE.withDescription(
            "too many logins are waiting for password verification; try again later");

    public static final Status NO_SIGNING_KEY =
            Status.UNKNOWN.withDescription("auth: token signing attempted with verify-only key");

    public static final Status REQUEST_TOO_LARGE = of(DatastoreException.Kind.REQUEST_TOO_LARGE);

    /** Sends unary responses, mapping failures with this class. */
    public static final UnaryReplies REPLIES = new UnaryReplies(StatusMapper::of);

    private StatusMapper() {}

    public static Status of(DatastoreException.Kind kind) {
        Status status = TABLE.get(kind);
        if (status == null) {
            throw new AssertionError(kind);
        }
        return status;
    }

    /**
     * Returns the gRPC status of the {@code DatastoreException.Kind} that has the same name as {@code kind}. It is used
     * for the error kinds of other exceptions, such as {@code MvccException}. A test checks that
     * {@code DatastoreException.Kind} has all of their names.
     */
    private static Status byName(Enum<?> kind) {
        return of(DatastoreException.Kind.valueOf(kind.name()));
    }

    /**
     * Returns the gRPC status for any exception. As in etcd, an unrecognized exception maps to UNKNOWN with its
     * message.
     */
    public static Status of(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof DatastoreException large && large.isResultTooLarge()) {
            // etcd has no "result too large" error. Use codes that etcd clients do not retry automatically.
            return (large.kind().isOutcomeUnknown() ? Status.UNKNOWN : Status.RESOURCE_EXHAUSTED)
                    .withDescription(large.getMessage());
        }
        if (cause instanceof DatastoreException limited && limited.isPrefixQuota()) {
            // Keep the prefix quota's own message, because kube-apiserver shows it to the user. etcd's quota message
            // would say that the whole store is full.
            return Status.RESOURCE_EXHAUSTED.withDescription(limited.getMessage());
        }
        if (cause instanceof DatastoreException refused) {
            return refused.isServedElsewhere() ? servedElsewhere(refused) : of(refused.kind());
        }
        if (cause instanceof AuthException denied) {
            return of(denied);
        }
        if (cause instanceof MvccException refused) {
            return byName(refused.kind());
        }
        if (cause instanceof InvalidRequestException refused) {
            return byName(refused.kind());
        }
        if (cause instanceof StatusRuntimeException decided) {
            return decided.getStatus();
        }
        if (cause instanceof StatusException decided) {
            return decided.getStatus();
        }
        String text = cause.getMessage();
        return Status.UNKNOWN.withDescription(text == null ? cause.getClass().getSimpleName() : text);
    }

    /**
     * Returns UNAVAILABLE for an error that affects only this member, so that the client retries on another member. The
     * status keeps Quorlite's own message. If it had one of etcd's messages, clients would assume a cluster-wide
     * failure and would not try another member.
     */
    private static Status servedElsewhere(DatastoreException refused) {
        return Status.UNAVAILABLE.withDescription(refused.getMessage());
    }

    public static Status of(AuthException denied) {
        return switch (denied.kind()) {
            case AUTH_NOT_ENABLED ->
                Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled");
            case AUTH_FAILED ->
                Status.INVALID_ARGUMENT.withDescription(
                        "etcdserver: authentication failed, invalid user ID or password");
            case AUTH_OLD_REVISION ->
                Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old");
            case USER_NAME_EMPTY -> Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty");
            case USER_EXISTS -> Status.FAILED_PRECONDITION.withDescription("etcdserver: user name already exists");
            case USER_NOT_FOUND -> Status.FAILED_PRECONDITION.withDescription("etcdserver: user name not found");
            case ROLE_NAME_EMPTY -> Status.INVALID_ARGUMENT.withDescription("etcdserver: role name is empty");
            case ROLE_EXISTS -> Status.FAILED_PRECONDITION.withDescription("etcdserver: role name already exists");
            case ROLE_NOT_FOUND -> Status.FAILED_PRECONDITION.withDescription("etcdserver: role name not found");
            case ROLE_NOT_GRANTED ->
                Status.FAILED_PRECONDITION.withDescription("etcdserver: role is not granted to the user");
            case PERMISSION_NOT_GIVEN -> Status.INVALID_ARGUMENT.withDescription("etcdserver: permission not given");
            case PERMISSION_NOT_GRANTED ->
                Status.FAILED_PRECONDITION.withDescription("etcdserver: permission is not granted to the role");
            case PERMISSION_DENIED -> Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");
            case INVALID_AUTH_CHANGE -> Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid auth management");
            case ROOT_USER_NOT_FOUND ->
                Status.FAILED_PRECONDITION.withDescription("etcdserver: root user does not exist");
            case ROOT_ROLE_NOT_GRANTED ->
                Status.FAILED_PRECONDITION.withDescription("etcdserver: root user does not have root role");
            // etcd has no such limits on users and roles, so no client matches on this text.
            case REQUEST_TOO_LARGE ->
                Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large: " + denied.getMessage());
        };
    }

    /**
     * Formats a gRPC status as grpc-go does ({@code rpc error: code = ... desc = ...}). Some etcd responses, such as a
     * watch's cancel reason, contain this text.
     */
    static String goText(Status status) {
        StringBuilder code = new StringBuilder();
        for (String word : status.getCode().name().split("_")) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + code + " desc = " + status.getDescription();
    }

    /** Returns etcd's message for {@code failure}, for use outside a gRPC status. */
    public static String message(Throwable failure) {
        Status status = of(failure);
        String text = status.getDescription();
        return text == null ? status.getCode().name() : text;
    }

    private static Map<DatastoreException.Kind, Status> table() {
        Map<DatastoreException.Kind, Status> table = new EnumMap<>(DatastoreException.Kind.class);
        for (DatastoreException.Kind kind : DatastoreException.Kind.values()) {
            table.put(kind, entry(kind));
        }
        return table;
    }

    private static Status entry(DatastoreException.Kind kind) {
        return switch (kind) {
            case COMPACTED ->
                Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision has been compacted");
            case FUTURE_REVISION ->
                Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision is a future revision");
            case KEY_NOT_FOUND -> Status.INVALID_ARGUMENT.withDescription("etcdserver: key not found");
            case LEASE_NOT_FOUND -> Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
            case LEASE_EXISTS -> Status.FAILED_PRECONDITION.withDescription("etcdserver: lease already exists");
            case LEASE_TTL_TOO_LARGE -> Status.OUT_OF_RANGE.withDescription("etcdserver: too large lease TTL");
            case EMPTY_KEY -> Status.INVALID_ARGUMENT.withDescription("etcdserver: key is not provided");
            case DUPLICATE_KEY ->
                Status.INVALID_ARGUMENT.withDescription("etcdserver: duplicate key given in txn request");
            case TOO_MANY_OPERATIONS ->
                Status.INVALID_ARGUMENT.withDescription("etcdserver: too many operations in txn request");
            case REQUEST_TOO_LARGE -> Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large");
            case VALUE_PROVIDED -> Status.INVALID_ARGUMENT.withDescription("etcdserver: value is provided");
            case LEASE_PROVIDED -> Status.INVALID_ARGUMENT.withDescription("etcdserver: lease is provided");
            case INVALID_SORT -> Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid sort option");
            case NO_SPACE -> Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
            case OVERLOADED -> Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");
            case NO_LEADER -> Status.UNAVAILABLE.withDescription("etcdserver: no leader");
            // etcd returns "leader changed" only for reads, which the store retries instead. A write that is lost in a
            // leader change times out in etcd, so clients expect that error.
            case LEADER_CHANGED, TIMEOUT, OUTCOME_UNKNOWN ->
                Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
            case LEARNER -> Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");
            case MEMBERSHIP -> Status.FAILED_PRECONDITION.withDescription("etcdserver: unhealthy cluster");
            case STOPPED -> Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
            case CORRUPT -> Status.DATA_LOSS.withDescription("etcdserver: corrupt cluster");
        };
    }

    /** Returns whether a status rejects a caller's credentials or permissions. etcd uses several codes for that. */
    public static boolean isDenial(Status status) {
        String text = status.getDescription();
        return switch (status.getCode()) {
            case PERMISSION_DENIED, UNAUTHENTICATED -> true;
            case INVALID_ARGUMENT, UNKNOWN ->
                text != null && (text.contains(": authentication failed") || text.endsWith("user name is empty"));
            default -> false;
        };
    }
}
