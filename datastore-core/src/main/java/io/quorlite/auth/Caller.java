package io.quorlite.auth;

/**
 * The identity on whose behalf a call is made. It is checked only while authentication is enabled; otherwise every call
 * is allowed.
 */
public sealed interface Caller {
    /** The embedding application, and any client that it has authenticated by other means. Has all permissions. */
    Caller HOST = new Host();

    /** An unauthenticated caller. */
    Caller NOBODY = new Nobody();

    /** See {@link #HOST}. */
    record Host() implements Caller {}

    /** See {@link #NOBODY}. */
    record Nobody() implements Caller {}

    /**
     * An authenticated user.
     *
     * @param since the auth revision at which the user authenticated; after a later password change the user must
     *     authenticate again
     */
    record User(String name, long since) implements Caller {}
}
