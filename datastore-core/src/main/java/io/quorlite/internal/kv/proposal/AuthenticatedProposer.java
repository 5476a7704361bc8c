package io.quorlite.internal.kv.proposal;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.statemachine.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Proposes clients' commands to the Raft log. A command is wrapped with the caller's identity if authentication is
 * enabled, or if the caller is a named user. Thread-safe; does not block.
 */
public final class AuthenticatedProposer {
    private final Proposer proposer;
    private final Supplier<AuthState> auth;

    /** @param auth supplies the users and roles as applied on this member */
    public AuthenticatedProposer(Proposer proposer, Supplier<AuthState> auth) {
        this.proposer = proposer;
        this.auth = auth;
    }

    public CompletableFuture<Outcome> propose(Caller caller, Command command) {
        boolean needsIdentity = auth.get().isEnabled() || caller instanceof Caller.User;
        if (needsIdentity && caller instanceof Caller.Nobody) {
            return CompletableFuture.failedFuture(new AuthException(
                    AuthException.Kind.USER_NAME_EMPTY,
                    "authentication is enabled, and the caller is not authenticated"));
        }
        if (needsIdentity) {
            return proposer.proposeForClient(new Command.Authenticated(caller, command));
        }
        CompletableFuture<Outcome> proposed = proposer.proposeForClient(command);
        return caller instanceof Caller.Nobody
                ? proposed
                : proposed.thenCompose(outcome -> outcome instanceof Outcome.Denied
                        // Authentication was enabled by a log entry that this member had not applied yet. The denied
                        // command had no effect, so retry it with the caller's identity.
                        ? proposer.proposeForClient(new Command.Authenticated(caller, command))
                        : CompletableFuture.completedFuture(outcome));
    }
}
