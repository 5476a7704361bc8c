package io.quorlite.internal.command;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemTxn;
import java.util.List;

/** A change that is replicated through the log. Every replica applies or rejects it deterministically. */
public sealed interface Command
        permits Command.Write,
                Command.LeaseGrant,
                Command.LeaseRevoke,
                Command.LeaseCheckpoint,
                Command.Compact,
                Command.RaiseRevision,
                Command.SystemWrite,
                Command.Authenticated,
                Command.Login,
                Command.InTerm,
                RestoreStep,
                SqlEntry {
    /** A transaction; a single put or delete is a transaction of one operation. */
    record Write(Txn txn) implements Command {}

    /**
     * Grants a lease.
     *
     * @param id chosen by the proposing member; never 0
     * @param ttlSeconds the time to live, already checked against the limits before the command is proposed
     */
    record LeaseGrant(long id, long ttlSeconds) implements Command {}

    /** Revokes a lease and deletes its keys, in key order and in one revision. */
    record LeaseRevoke(long id) implements Command {}

    /** Records the remaining time of leases, so that a new leader does not reset them to their full TTL. */
    record LeaseCheckpoint(List<Remaining> leases) implements Command {
        public LeaseCheckpoint {
            leases = List.copyOf(leases);
        }

        /** A lease's remaining time. */
        public record Remaining(long id, long remainingSeconds) {}
    }

    /** Compacts the key-value history up to {@code revision}, as etcd's Compact call does. */
    record Compact(long revision) implements Command {}

    /** Raises the store's revision to {@code revision}, unless it is higher, and compacts the whole history. */
    record RaiseRevision(long revision) implements Command {}

    /**
     * Changes system records: cluster metadata such as members, alarms and users, which is stored separately from the
     * clients' keys.
     */
    record SystemWrite(SystemTxn txn) implements Command {}

    /**
     * A client's command together with its caller, whose permissions are checked when the command is applied. Used only
     * while authentication is enabled; a client command without this wrapper then counts as unauthenticated.
     *
     * @param command a {@link Write}, {@link LeaseGrant}, {@link LeaseRevoke}, {@link Compact} or {@link RaiseRevision}
     */
    record Authenticated(Caller caller, Command command) implements Command {
        public Authenticated {
            if (!isClientCommand(command) || caller instanceof Caller.Nobody) {
                throw new IllegalArgumentException(
                        "the command must be a client command with an authenticated caller: " + command);
            }
        }

        /** Returns whether {@code command} is of a type that clients can request. */
        public static boolean isClientCommand(Command command) {
            return command instanceof Write
                    || command instanceof LeaseGrant
                    || command instanceof LeaseRevoke
                    || command instanceof Compact
                    || command instanceof RaiseRevision;
        }
    }

    /**
     * Registers a user's login token on every member. The token stays valid for as long as it is in use.
     *
     * @param since the auth revision at which the user's password was verified
     * @param token the hash of the token, so that the token cannot be obtained from the log
     */
    record Login(String user, long since, Bytes token) implements Command {}

    /**
     * A command that takes effect only if its log entry has the Raft term {@code term}, and is a no-op otherwise. Used
     * for decisions that a leader makes by its own clock, such as expiring a lease: a deposed leader's proposal may be
     * forwarded to its successor, and must not take effect there.
     */
    record InTerm(long term, Command command) implements Command {
        public InTerm {
            if (command instanceof InTerm) {
                throw new IllegalArgumentException("an InTerm command cannot wrap another InTerm command");
            }
        }
    }

    /** Returns a command without its caller and its term. */
    static Command unwrapped(Command command) {
        return command instanceof Authenticated by
                ? by.command()
                : command instanceof InTerm bound ? unwrapped(bound.command()) : command;
    }
}
