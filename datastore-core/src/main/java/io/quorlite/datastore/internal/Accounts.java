package io.quorlite.datastore.internal;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.internal.auth.AuthMemory;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.concurrent.SerialChanges;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The API for administering users and roles (etcd's Auth service) on behalf of one caller. While authentication is
 * enabled, most operations require the {@code root} role; while it is disabled, any caller may use them.
 *
 * <p>Futures fail with an {@link AuthException} if the operation is not permitted or is invalid, and otherwise with a
 * {@link DatastoreException}. Thread-safe; no method blocks.
 */
public final class Accounts {
    private final Callbacks callbacks;
    private final Supplier<AuthState> auth;
    private final SystemRecords records;
    private final SerialChanges changes;
    private final Caller caller;

    Accounts(
            Supplier<AuthState> auth,
            SystemRecords records,
            SerialChanges changes,
            Caller caller,
            Callbacks callbacks) {
        this.callbacks = callbacks;
        this.auth = auth;
        this.records = records;
        this.changes = changes;
        this.caller = caller;
    }

    /**
     * Applies a change to users or roles atomically. The change takes effect only if the caller still has the
     * {@code root} role when it commits.
     */
    public CompletableFuture<Void> change(AuthChange change) {
        return callbacks.after(ExceptionMapper.translated(changes.submit(() -> attempt(change))));
    }

    /**
     * Tries once to commit a change to users or roles. Completes with false if a concurrent change through another
     * member conflicted with it, so that the caller must retry.
     */
    private CompletableFuture<Boolean> attempt(AuthChange change) {
        return records.sync().thenCompose(synced -> {
            AuthState now = auth.get();
            now.rights(caller).requireRoot();
            Optional<SystemTxn> planned = change.on(now);
            planned.ifPresent(
                    txn -> AuthMemory.requireCapacity(records.list(AuthRecords.PREFIX), txn, HeapBudget.bytes()));
            return planned.isEmpty() ? CompletableFuture.completedFuture(true) : records.commit(planned.get());
        });
    }

    /** Returns all users and roles, read linearizably. Requires the {@code root} role. */
    public CompletableFuture<AuthState> all() {
        return callbacks.after(read(now -> now.rights(caller).requireRoot(), now -> now));
    }

    /** Returns a user's roles, sorted by name. The caller must be that user or have the {@code root} role. */
    public CompletableFuture<List<String>> rolesOf(String user) {
        return callbacks.after(read(now -> requireRootOr(isCaller(user), now), now -> now.rolesOf(user)));
    }

    /** Returns a role's permissions, sorted by key. The caller must have that role or the {@code root} role. */
    public CompletableFuture<List<Permission>> permissionsOf(String role) {
        return callbacks.after(read(now -> requireRootOr(hasCaller(role, now), now), now -> now.permissionsOf(role)));
    }

    private void requireRootOr(boolean allowed, AuthState now) {
        if (allowed) {
            now.rights(caller).requireUser();
        } else {
            now.rights(caller).requireRoot();
        }
    }

    private boolean isCaller(String user) {
        return caller instanceof Caller.User self && self.name().equals(user);
    }

    private boolean hasCaller(String role, AuthState now) {
        return caller instanceof Caller.User self
                && now.users().contains(self.name())
                && now.rolesOf(self.name()).contains(role);
    }

    private <T> CompletableFuture<T> read(Consumer<AuthState> authorize, Function<AuthState, T> query) {
        return ExceptionMapper.translated(records.sync().thenApply(synced -> {
            AuthState now = auth.get();
            authorize.accept(now);
            return query.apply(now);
        }));
    }
}
