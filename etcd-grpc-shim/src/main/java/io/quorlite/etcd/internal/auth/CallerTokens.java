package io.quorlite.etcd.internal.auth;

import io.quorlite.datastore.internal.Logins;
import io.quorlite.datastore.internal.auth.Caller;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Issues and resolves the tokens that identify a user after a password login. Thread-safe and non-blocking. */
public interface CallerTokens {
    /**
     * Issues a token for a user whose password has been verified.
     *
     * @param revision the auth revision at which the password was verified
     */
    CompletableFuture<String> issue(String user, long revision);

    /**
     * Returns the token's owner, or empty if the token is invalid. Also finds a token that another member has just
     * issued. Usually completes immediately.
     */
    CompletableFuture<Optional<Caller>> find(String token);

    /** Records activity on a stream that was opened with the token, so that the token does not expire as idle. */
    void renew(String token);

    /**
     * Returns an implementation of etcd's simple tokens: random strings that every member stores until they expire from
     * disuse.
     */
    static CallerTokens simple(Logins logins) {
        return new CallerTokens() {
            @Override
            public CompletableFuture<String> issue(String user, long revision) {
                return logins.begin(user, revision);
            }

            @Override
            public CompletableFuture<Optional<Caller>> find(String token) {
                return logins.find(token);
            }

            @Override
            public void renew(String token) {
                logins.keep(token);
            }
        };
    }
}
