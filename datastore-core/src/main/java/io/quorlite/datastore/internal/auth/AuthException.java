package io.quorlite.datastore.internal.auth;

/**
 * Thrown if a call is not authorized or a change to users and roles is invalid. The kinds correspond to etcd's errors;
 * the etcd API layer maps them to etcd's messages.
 *
 * <p>It has no stack trace, because it is a normal result that every replica computes.
 */
public final class AuthException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Kind {
        /** The call requires authentication to be enabled. */
        AUTH_NOT_ENABLED,
        /** The user does not exist or the password is wrong. */
        AUTH_FAILED,
        /**
         * The caller's login is stale: the user's password was changed, the user was recreated, or authentication was
         * enabled again after the login.
         */
        AUTH_OLD_REVISION,
        /**
         * The caller is not authenticated, or the request has an empty user name. etcd reports both cases with the same
         * error.
         */
        USER_NAME_EMPTY,
        USER_EXISTS,
        USER_NOT_FOUND,
        ROLE_NAME_EMPTY,
        ROLE_EXISTS,
        ROLE_NOT_FOUND,
        /** The role to revoke has not been granted to the user. */
        ROLE_NOT_GRANTED,
        PERMISSION_NOT_GIVEN,
        /** The permission to revoke has not been granted to the role. */
        PERMISSION_NOT_GRANTED,
        PERMISSION_DENIED,
        /** The change would leave no user that can administer users, or grants a permission on an empty key range. */
        INVALID_AUTH_CHANGE,
        /** Authentication cannot be enabled because there is no user root. */
        ROOT_USER_NOT_FOUND,
        /** Authentication cannot be enabled because the user root does not have the role root. */
        ROOT_ROLE_NOT_GRANTED,
        /**
         * A name, user or role is too large to be stored in the cluster metadata, or there are too many users and
         * roles.
         */
        REQUEST_TOO_LARGE
    }

    private final Kind kind;

    public AuthException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
