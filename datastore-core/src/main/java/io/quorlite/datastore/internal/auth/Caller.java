package io.quorlite.datastore.internal.auth;

/**
 * The identity on whose behalf a call is made. It is checked only while authentication is enabled; otherwise every call
 * is allowed.
 */
public sealed interface Caller {
    /**
     * The caller identity that has all permissions. Used for the application that embeds Quorlite, and for clients that
     * this application has authenticated itself.
     */
    Caller HOST = new Host();

    /** An unauthenticated caller. */
    Caller NOBODY = new Nobody();

    /** The type of {@link #HOST}: the application that embeds Quorlite, which has all permissions. */
    record Host() implements Caller {}

    /** The type of {@link #NOBODY}: an unauthenticated caller. */
    record Nobody() implements Caller {}

    /**
     * An authenticated user.
     *
     * @param since the auth revision at which the user authenticated; after a later password change the user must
     *     authenticate again
     */
    record User(String name, long since) implements Caller {}
}
