package io.quorlite.datastore.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.AuthState.Credentials;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.state.AuthTokens;
import io.quorlite.internal.statemachine.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The authentication API for servers. The server verifies a password against {@link #credentials} itself, because that
 * is slow, and then calls {@link #begin} for a token that is valid on every member.
 *
 * <p>Futures fail with an {@link io.quorlite.datastore.internal.auth.AuthException} if the user does not exist, and
 * otherwise with a {@link DatastoreException}. Thread-safe; no method blocks.
 */
public final class Logins {
    private final Callbacks callbacks;
    private final Supplier<AuthState> auth;
    private final SystemRecords records;
    private final Proposer proposer;
    private final AuthTokens tokens;

    public Logins(
            Supplier<AuthState> auth,
            SystemRecords records,
            Proposer proposer,
            AuthTokens tokens,
            Callbacks callbacks) {
        this.callbacks = callbacks;
        this.auth = auth;
        this.records = records;
        this.proposer = proposer;
        this.tokens = tokens;
    }

    /** Returns whether authentication is enabled, according to this member's local state. */
    public boolean areNeeded() {
        return auth.get().isEnabled();
    }

    /** Returns the stored credentials against which to verify the password of {@code user}, read linearizably. */
    public CompletableFuture<Credentials> credentials(String user) {
        return callbacks.after(ExceptionMapper.translated(
                records.sync().thenApply(synced -> auth.get().credentials(user))));
    }

    /**
     * Creates a token for a user whose password the server has verified.
     *
     * @param revision the revision of the {@link #credentials} used for verification; the future fails if they have
     *     changed since
     */
    public CompletableFuture<String> begin(String user, long revision) {
        return callbacks.after(ExceptionMapper.translated(propose(user, revision)));
    }

    private CompletableFuture<String> propose(String user, long revision) {
        String token = AuthTokens.generate();
        return proposer.proposeForClient(new Command.Login(user, revision, AuthTokens.hash(token)))
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.Denied denied) {
                        throw denied.reason();
                    }
                    return token;
                });
    }

    /**
     * Returns the user that a token belongs to, or empty if the token is invalid. Also finds tokens that another member
     * created before the call. Usually completes immediately.
     */
    public CompletableFuture<Optional<Caller>> find(String token) {
        Caller known = known(token);
        return callbacks.after(
                known != null
                        ? CompletableFuture.completedFuture(Optional.of(known))
                        : ExceptionMapper.translated(
                                records.sync().thenApply(synced -> Optional.ofNullable(known(token)))));
    }

    /**
     * Extends a token's lifetime on this member. Call it while a client still uses the token without starting new
     * requests.
     */
    public void keep(String token) {
        tokens.use(token);
    }

    /**
     * Returns the token's user. Returns null if this member does not know the token (yet), or if the login is no longer
     * valid, for example after a password change.
     */
    private @Nullable Caller known(String token) {
        Caller.User user = tokens.use(token);
        return user != null && auth.get().isCurrent(user) ? user : null;
    }

    /**
     * Completes when this member has applied the changes to users and roles up to {@code revision}, an auth revision
     * (etcd's counter of such changes). If the cluster has not reached that revision, completes after this member has
     * applied all acknowledged changes.
     */
    public CompletableFuture<Void> reach(long revision) {
        return callbacks.after(
                auth.get().revision() >= revision
                        ? CompletableFuture.completedFuture(null)
                        : ExceptionMapper.translated(records.sync().thenAccept(synced -> {})));
    }
}
