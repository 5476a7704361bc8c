package io.quorlite.datastore.internal.auth;

import io.quorlite.datastore.internal.auth.AuthException.Kind;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.auth.AuthRole;
import io.quorlite.internal.auth.AuthSetting;
import io.quorlite.internal.auth.NameEscaping;
import io.quorlite.internal.auth.User;
import io.quorlite.internal.auth.User.Grant;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change to users and roles that follows etcd's rules. Given the current {@link AuthState}, it produces a transaction
 * on system records that succeeds only if no other auth change has been applied in between.
 */
@FunctionalInterface
public interface AuthChange {
    /** A placeholder password hash that matches no password, not even an empty one. */
    String NO_PASSWORD_FITS = "*";

    /**
     * The maximum number of users and roles combined. Every member keeps all of them in memory, and each change copies
     * the whole map of users or roles.
     */
    int NAMES_MAX = 20_000;

    /**
     * Returns the transaction that makes this change to the state {@code now}, or empty if nothing would change.
     *
     * @throws AuthException if the change is not valid in that state
     */
    Optional<SystemTxn> on(AuthState now);

    /** Returns a change that enables authentication. It requires a user root that has the role root. */
    static AuthChange enable() {
        return now -> {
            AuthSetting state = now.state();
            if (state.enabled()) {
                return Optional.empty();
            }
            if (!now.hasUser(AuthState.ROOT)) {
                throw new AuthException(
                        Kind.ROOT_USER_NOT_FOUND, "cannot enable authentication: the user root does not exist");
            }
            if (!now.isRoot(now.requireUser(AuthState.ROOT))) {
                throw new AuthException(
                        Kind.ROOT_ROLE_NOT_GRANTED,
                        "cannot enable authentication: the user root does not have the role root");
            }
            return write(
                    now, new AuthSetting(true, state.revision(), state.revision(), state.rootRevoked()), List.of());
        };
    }

    /** Returns a change that disables authentication, so that every call is allowed. Users and roles are kept. */
    static AuthChange disable() {
        return now -> {
            AuthSetting next = now.state().next();
            return now.isEnabled()
                    ? write(now, new AuthSetting(false, next.revision(), 0, next.rootRevoked()), List.of())
                    : Optional.empty();
        };
    }

    /**
     * Returns a change that adds a user.
     *
     * @param password the password hash; null for a user that authenticates with a certificate
     */
    static AuthChange addUser(String name, @Nullable String password) {
        return now -> {
            if (name.isEmpty()) {
                throw new AuthException(Kind.USER_NAME_EMPTY, "the user name is empty");
            }
            if (now.hasUser(name)) {
                throw new AuthException(Kind.USER_EXISTS, "the user " + Bytes.utf8(name) + " already exists");
            }
            requireCapacity(now);
            return write(now, new User(name, now.revision() + 1, now.revision() + 1, password, List.of()));
        };
    }

    static AuthChange deleteUser(String name) {
        return now -> {
            rejectRootRemoval(now, name.equals(AuthState.ROOT));
            now.requireUser(name);
            return write(now, now.state().next(), List.of(delete(AuthRecords.USER, name)));
        };
    }

    /**
     * Returns a change that sets a user's password. A user that was created without a password stays without one.
     *
     * @param password the new password hash
     */
    static AuthChange changePassword(String name, @Nullable String password) {
        return now -> {
            User user = now.requireUser(name);
            return write(now, user.withPassword(user.password() == null ? null : password, now.revision() + 1));
        };
    }

    static AuthChange grantRole(String name, String role) {
        return now -> {
            User user = now.requireUser(name);
            if (!role.equals(AuthState.ROOT)) {
                now.requireRole(role);
            }
            return now.has(user, role) ? Optional.empty() : write(now, user.with(new Grant(role, now.revision() + 1)));
        };
    }

    static AuthChange revokeRole(String name, String role) {
        return now -> {
            rejectRootRemoval(now, name.equals(AuthState.ROOT) && role.equals(AuthState.ROOT));
            User user = now.requireUser(name);
            if (!now.has(user, role)) {
                throw new AuthException(
                        Kind.ROLE_NOT_GRANTED, Bytes.utf8(name) + " does not have the role " + Bytes.utf8(role));
            }
            return write(now, user.without(role));
        };
    }

    static AuthChange addRole(String name) {
        return now -> {
            if (name.isEmpty()) {
                throw new AuthException(Kind.ROLE_NAME_EMPTY, "the role name is empty");
            }
            if (now.hasRole(name)) {
                throw new AuthException(Kind.ROLE_EXISTS, "the role " + Bytes.utf8(name) + " already exists");
            }
            requireCapacity(now);
            return write(now, new AuthRole(name, now.revision() + 1, List.of()));
        };
    }

    /**
     * Returns a change that deletes a role. All users lose the role, and do not regain it if a role of the same name is
     * created later.
     */
    static AuthChange deleteRole(String name) {
        return now -> {
            boolean root = name.equals(AuthState.ROOT);
            rejectRootRemoval(now, root);
            now.requireRole(name);
            AuthSetting next = now.state().next();
            return write(
                    now,
                    root ? new AuthSetting(next.enabled(), next.revision(), next.since(), next.revision()) : next,
                    List.of(delete(AuthRecords.ROLE, name)));
        };
    }

    /**
     * Returns a change that grants a permission to a role, replacing the role's permission for the same key range.
     *
     * @param permission null if the request had none, in which case the change fails
     */
    static AuthChange grantPermission(String role, @Nullable Permission permission) {
        return now -> {
            if (permission == null) {
                throw new AuthException(Kind.PERMISSION_NOT_GIVEN, "no permission was given");
            }
            if (!permission.isValid()) {
                throw new AuthException(
                        Kind.INVALID_AUTH_CHANGE,
                        "the permission's key range is empty or invalid: " + permission.keys());
            }
            return write(now, now.requireRole(role).with(permission));
        };
    }

    static AuthChange revokePermission(String role, Bytes key, Bytes rangeEnd) {
        return now -> {
            AuthRole before = now.requireRole(role);
            AuthRole after = before.without(key, rangeEnd);
            if (after.permissions().size() == before.permissions().size()) {
                throw new AuthException(
                        Kind.PERMISSION_NOT_GRANTED,
                        "the role " + Bytes.utf8(role) + " has no permission for exactly this key range");
            }
            return write(now, after);
        };
    }

    private static void rejectRootRemoval(AuthState now, boolean removesRoot) {
        if (now.isEnabled() && removesRoot) {
            throw new AuthException(
                    Kind.INVALID_AUTH_CHANGE,
                    "the user root and its role root cannot be deleted or revoked while authentication is enabled");
        }
    }

    private static void requireCapacity(AuthState now) {
        if (now.size() >= NAMES_MAX) {
            throw new AuthException(
                    Kind.REQUEST_TOO_LARGE,
                    "the limit of " + NAMES_MAX + " users and roles is reached; delete one first");
        }
    }

    private static Optional<SystemTxn> write(AuthState now, User user) {
        return write(now, now.state().next(), List.of(put(AuthRecords.USER, user.name(), AuthRecords.encode(user))));
    }

    private static Optional<SystemTxn> write(AuthState now, AuthRole role) {
        return write(now, now.state().next(), List.of(put(AuthRecords.ROLE, role.name(), AuthRecords.encode(role))));
    }

    private static Optional<SystemTxn> write(AuthState now, AuthSetting next, List<SystemTxn.Change> changes) {
        List<SystemTxn.Change> all = new ArrayList<>(changes);
        all.add(new SystemTxn.Change(AuthRecords.STATE, AuthRecords.encode(next)));
        return Optional.of(new SystemTxn(List.of(new SystemTxn.Condition(AuthRecords.STATE, now.version())), all));
    }

    private static SystemTxn.Change put(String prefix, String name, Bytes value) {
        if (value.length() > SystemTxn.VALUE_BYTES_MAX) {
            throw new AuthException(
                    Kind.REQUEST_TOO_LARGE,
                    "the record of the user or role " + Bytes.utf8(name) + " would be " + value.length()
                            + " bytes; the limit is " + SystemTxn.VALUE_BYTES_MAX);
        }
        return new SystemTxn.Change(NameEscaping.record(prefix, name), value);
    }

    private static SystemTxn.Change delete(String prefix, String name) {
        return new SystemTxn.Change(NameEscaping.record(prefix, name), null);
    }
}
