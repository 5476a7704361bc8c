package io.quorlite.internal.statemachine;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.internal.auth.RequestAuthorizer;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.system.SystemRecord;

/**
 * Tracks users and roles as of the last applied command, and authorizes the next command. Used only by the apply
 * thread, except for {@link #published}.
 */
final class AccessControl {
    private final LeaseTable leases;
    private AuthState state;
    private volatile AuthState published;

    AccessControl(AuthState state, LeaseTable leases) {
        this.state = state;
        this.leases = leases;
        this.published = state;
    }

    /**
     * Checks the caller's permissions for a command, and returns the command unwrapped from
     * {@link Command.Authenticated}.
     *
     * @throws AuthException if the caller lacks a required permission
     */
    Command authorize(Command command) {
        if (command instanceof Command.Authenticated by) {
            require(state.rights(by.caller()), by.command());
            return by.command();
        }
        if (state.isEnabled() && Command.Authenticated.isClientCommand(command)) {
            require(state.rights(Caller.NOBODY), command);
        }
        return command;
    }

    private void require(Rights rights, Command command) {
        if (command instanceof Command.Write write) {
            RequestAuthorizer.require(rights, write.txn(), leases);
        } else if (command instanceof Command.LeaseRevoke revoke) {
            RequestAuthorizer.requireLease(rights, revoke.id(), leases);
        } else if (command instanceof Command.Compact || command instanceof Command.RaiseRevision) {
            rights.requireRoot();
        } else {
            rights.requireUser();
        }
    }

    /** Accepts a login token, provided that the user's credentials have not changed since the password was verified. */
    Outcome login(Command.Login login) {
        state.credentials(login.user()); // throws if authentication is disabled or the user does not exist
        Caller.User user = new Caller.User(login.user(), login.since());
        state.rights(user).requireUser();
        return new Outcome.LoggedIn(user, login.token());
    }

    void saved(SystemRecord record) {
        state = state.with(record);
    }

    void deleted(String record) {
        state = state.without(record);
    }

    /** Makes the current state visible to readers, and returns whether it had changed. */
    boolean publish() {
        boolean changed = published != state;
        published = state;
        return changed;
    }

    /** Returns the state that is visible to readers. Any thread may call it. */
    AuthState published() {
        return published;
    }
}
