package io.quorlite.internal.auth;

/**
 * The cluster-wide setting of whether authentication is enabled, with the auth revisions that decide whether logins and
 * grants of the role root are still valid.
 *
 * @param revision the auth revision, counted as in etcd: it starts at 1 and grows with changes to users, roles and this
 *     setting
 * @param since the auth revision at which authentication was enabled; earlier logins are invalid
 * @param rootRevoked the auth revision at which the role root was last deleted, which revoked it from all users; 0 if
 *     never
 */
public record AuthSetting(boolean enabled, long revision, long since, long rootRevoked) {
    /** The initial setting: authentication disabled. */
    public static final AuthSetting OFF = new AuthSetting(false, 1, 0, 0);

    public AuthSetting next() {
        return new AuthSetting(enabled, revision + 1, since, rootRevoked);
    }
}
