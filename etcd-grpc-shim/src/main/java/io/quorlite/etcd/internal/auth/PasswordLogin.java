package io.quorlite.etcd.internal.auth;

import io.grpc.Context;
import io.quorlite.datastore.internal.Logins;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthException.Kind;
import io.quorlite.datastore.internal.auth.AuthState.Credentials;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.server.internal.grpc.RejectionLog;
import java.util.concurrent.CompletableFuture;

/** Authenticates users by password and issues tokens. Thread-safe and non-blocking. */
public final class PasswordLogin {
    /**
     * The maximum number of times that one login verifies the password. If the password changes while it is being
     * verified, the login is retried against the new hash.
     */
    private static final int ATTEMPTS_MAX = 3;

    private final Logins logins;
    private final Passwords passwords;
    private final CallerTokens tokens;
    private final RejectionLog log = new RejectionLog(Loggers.getLogger(PasswordLogin.class));

    public PasswordLogin(Logins logins, Passwords passwords, CallerTokens tokens) {
        this.logins = logins;
        this.passwords = passwords;
        this.tokens = tokens;
    }

    /** Verifies the password and completes with a new token. */
    public CompletableFuture<String> login(String user, String password) {
        return attempt(user, Passwords.truncated(password), Context.current(), ATTEMPTS_MAX);
    }

    private CompletableFuture<String> attempt(String user, byte[] password, Context call, int tries) {
        return logins.credentials(user)
                .handle((credentials, failure) -> failure == null
                        ? verify(user, password, credentials, call, tries)
                        : reject(user, password, call, failure))
                .thenCompose(next -> next);
    }

    private CompletableFuture<String> verify(
            String user, byte[] password, Credentials credentials, Context call, int tries) {
        String hash = credentials.password();
        if (hash == null) {
            return CompletableFuture.failedFuture(StatusMapper.NO_PASSWORD_USER.asRuntimeException());
        }
        return passwords.matches(password, hash, call).thenCompose(matches -> {
            if (!matches) {
                return CompletableFuture.failedFuture(failed(user));
            }
            return tokens.issue(user, credentials.revision())
                    .handle((token, failure) -> failure == null
                            ? CompletableFuture.completedFuture(token)
                            : isStaleRevision(failure) && tries > 1
                                    ? attempt(user, password, call, tries - 1)
                                    : CompletableFuture.<String>failedFuture(failure))
                    .thenCompose(next -> next);
        });
    }

    private static boolean isStaleRevision(Throwable failure) {
        return Futures.unwrap(failure) instanceof AuthException changed && changed.kind() == Kind.AUTH_OLD_REVISION;
    }

    /**
     * Fails the login. For an unknown user, runs a dummy bcrypt check first, so that timing does not reveal which users
     * exist.
     */
    private CompletableFuture<String> reject(String user, byte[] password, Context call, Throwable failure) {
        if (!(Futures.unwrap(failure) instanceof AuthException unknown) || unknown.kind() != Kind.AUTH_FAILED) {
            return CompletableFuture.failedFuture(failure);
        }
        // log the failed login now, so that the queued bcrypt check does not keep a possibly long user name in memory
        AuthException failed = failed(user);
        return passwords.checkAgainstDummy(password, call).thenCompose(no -> CompletableFuture.failedFuture(failed));
    }

    private AuthException failed(String user) {
        log.log("login failed for user {}: unknown user or wrong password", Bytes.utf8(user));
        return new AuthException(Kind.AUTH_FAILED, "unknown user or wrong password");
    }
}
