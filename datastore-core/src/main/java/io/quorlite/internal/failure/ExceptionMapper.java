package io.quorlite.internal.failure;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.MissingRowException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.MalformedResponseException;
import io.quorlite.mvcc.InvalidRequestException;
import java.util.concurrent.CompletableFuture;

/** Maps the exceptions of internal layers to the public {@link DatastoreException}. Pure. */
public final class ExceptionMapper {
    private ExceptionMapper() {}

    /** Maps the failure of a read, or of a proposal that definitely never entered a Raft log. */
    public static DatastoreException ofReplication(ReplicationException e) {
        Kind kind = switch (e.kind()) {
            case NO_LEADER, NOT_LEADER -> Kind.NO_LEADER;
            case LEADER_CHANGED -> Kind.LEADER_CHANGED;
            case OVERLOADED -> Kind.OVERLOADED;
            case TIMEOUT -> Kind.TIMEOUT;
            case TOO_LARGE -> Kind.REQUEST_TOO_LARGE;
            case MEMBERSHIP -> Kind.MEMBERSHIP;
            case STOPPED -> Kind.STOPPED;
        };
        return new DatastoreException(kind, message(e));
    }

    public static DatastoreException ofMvcc(MvccException e) {
        Kind kind = switch (e.kind()) {
            case COMPACTED -> Kind.COMPACTED;
            case FUTURE_REVISION -> Kind.FUTURE_REVISION;
            case KEY_NOT_FOUND -> Kind.KEY_NOT_FOUND;
            case LEASE_NOT_FOUND -> Kind.LEASE_NOT_FOUND;
            case LEASE_EXISTS -> Kind.LEASE_EXISTS;
        };
        return new DatastoreException(kind, message(e));
    }

    public static DatastoreException ofRequest(InvalidRequestException e) {
        Kind kind = switch (e.kind()) {
            case EMPTY_KEY -> Kind.EMPTY_KEY;
            case TOO_MANY_OPERATIONS -> Kind.TOO_MANY_OPERATIONS;
            case DUPLICATE_KEY -> Kind.DUPLICATE_KEY;
            case VALUE_PROVIDED -> Kind.VALUE_PROVIDED;
            case LEASE_PROVIDED -> Kind.LEASE_PROVIDED;
            case INVALID_SORT -> Kind.INVALID_SORT;
            case KEY_NOT_FOUND -> Kind.KEY_NOT_FOUND;
        };
        return new DatastoreException(kind, message(e));
    }

    /**
     * Maps any internal failure. Unexpected exceptions become {@code STOPPED}; they were already logged where they
     * occurred.
     */
    public static DatastoreException of(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof DatastoreException e) {
            return e;
        }
        if (cause instanceof MvccException e) {
            return ofMvcc(e);
        }
        if (cause instanceof InvalidRequestException e) {
            return ofRequest(e);
        }
        if (cause instanceof ReplicationException e) {
            return ofReplication(e);
        }
        if (cause instanceof CorruptDatabaseException e) {
            return new DatastoreException(Kind.CORRUPT, message(e));
        }
        if (cause instanceof MalformedResponseException e) {
            return new DatastoreException(Kind.TIMEOUT, message(e)); // the kind for an unknown outcome
        }
        return new DatastoreException(Kind.STOPPED, "the store failed: " + cause);
    }

    /** Maps a failure like {@link #of}, but returns an {@link AuthException} unchanged. */
    public static RuntimeException ofAuthorized(Throwable failure) {
        return Futures.unwrap(failure) instanceof AuthException denied ? denied : of(failure);
    }

    /** Returns a future that mirrors {@code future}, with failures mapped by {@link #ofAuthorized} and not wrapped. */
    public static <T> CompletableFuture<T> translated(CompletableFuture<T> future) {
        CompletableFuture<T> translated = new CompletableFuture<>();
        future.whenComplete((value, failure) -> {
            if (failure == null) {
                translated.complete(value);
            } else {
                translated.completeExceptionally(ofAuthorized(failure));
            }
        });
        return translated;
    }

    /**
     * Maps an unexpected exception of a read. If the exception does not prove corruption, the member keeps running
     * while it checks its data, and the error advises the client to retry on another member.
     */
    public static DatastoreException ofRead(Throwable failure) {
        DatastoreException mapped = of(failure);
        return isInconclusive(failure)
                ? DatastoreException.retryOnAnotherMember(
                        mapped.kind(),
                        "the read failed (" + message(failure)
                                + "), and this member is checking its data; retry on another member")
                : mapped;
    }

    /** Maps the exception of a request whose result did not fit in memory, and that has changed nothing. */
    public static DatastoreException ofResult(ResultMemory.ExceededException e) {
        return e.isAlone()
                ? DatastoreException.resultTooLarge(
                        Kind.REQUEST_TOO_LARGE,
                        "the request reads more than the limit of " + e.limitBytes()
                                + " bytes, and has changed nothing;"
                                + " read fewer keys at a time, or give the member a larger heap")
                : DatastoreException.resultTooLarge(
                        Kind.OVERLOADED,
                        "other requests are using the " + e.limitBytes()
                                + " bytes of memory for results; this request has changed nothing: retry, or read fewer"
                                + " keys at a time");
    }

    public static DatastoreException stopped() {
        return new DatastoreException(Kind.STOPPED, "the store is closed");
    }

    private static String message(Throwable e) {
        String message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message;
    }

    /**
     * Returns whether a read's exception leaves open whether the database is corrupt: true for a missing row or an
     * unexpected runtime exception, false for a checksum or I/O error.
     */
    public static boolean isInconclusive(Throwable thrown) {
        return thrown instanceof MissingRowException
                || (thrown instanceof RuntimeException && !(thrown instanceof StorageException));
    }

    public static DatastoreException outOfService() {
        return DatastoreException.retryOnAnotherMember(
                Kind.CORRUPT,
                "this member's data is corrupt and is being rebuilt from the leader's snapshot; retry on"
                        + " another member");
    }
}
