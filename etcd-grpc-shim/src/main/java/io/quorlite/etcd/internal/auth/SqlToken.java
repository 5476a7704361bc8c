package io.quorlite.etcd.internal.auth;

/**
 * A bearer token for one SQL database, without its secret. Stored as JSON, so the names of the components must not
 * change.
 *
 * @param hash the SHA-256 of the secret, in hexadecimal
 * @param expiresMillis the time from which the token is invalid; 0 if it does not expire
 */
public record SqlToken(
        String hash, String database, boolean writable, String description, long createdMillis, long expiresMillis) {
    static final int ID_LENGTH = 12;

    /** Returns the token's id, which is the start of its hash and is not secret. */
    public String id() {
        return hash.substring(0, ID_LENGTH);
    }

    public boolean isExpired(long nowMillis) {
        return expiresMillis != 0 && nowMillis >= expiresMillis;
    }
}
