package io.quorlite.statemachine;

import io.quorlite.auth.AuthException;
import io.quorlite.auth.Caller;
import io.quorlite.command.CommitGroup;
import io.quorlite.lease.Lease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.MvccException;
import io.quorlite.mvcc.TxnResult;
import java.util.List;

/** The effect of a command. All replicas have the same outcome, except that only the proposer's has rows in its results. */
public sealed interface Outcome
        permits Outcome.Written,
                Outcome.ResultDropped,
                Outcome.LeaseGranted,
                Outcome.LeaseRevoked,
                Outcome.LeasesCheckpointed,
                Outcome.Compacted,
                Outcome.SystemWritten,
                Outcome.Staged,
                Outcome.Loading,
                Outcome.LoggedIn,
                Outcome.CommitGroupOrdered,
                Outcome.WrongTerm,
                Outcome.Denied,
                Outcome.Refused {

    /** Returns the key changes in revision order, without previous versions. */
    default List<KeyEvent> events() {
        return List.of();
    }

    /** A transaction was applied, whichever branch it took. */
    record Written(TxnResult result, @Override List<KeyEvent> events) implements Outcome {}

    /** A transaction was applied, but its result did not fit in the proposer's memory. Replaces {@link Written} for the waiting client. */
    record ResultDropped(long revision, boolean succeeded) implements Outcome {}

    record LeaseGranted(Lease lease) implements Outcome {}

    /**
     * A lease was revoked and its keys were deleted.
     *
     * @param revision the store's main revision afterwards
     */
    record LeaseRevoked(long id, long revision, @Override List<KeyEvent> events) implements Outcome {}

    /**
     * The remaining times of leases were checkpointed.
     *
     * @param leases the updated leases, without those that no longer exist
     */
    record LeasesCheckpointed(List<Lease> leases) implements Outcome {}

    /**
     * The history was compacted.
     *
     * @param compactRevision the new compacted revision
     * @param revision the store's main revision
     */
    record Compacted(long compactRevision, long revision) implements Outcome {}

    /**
     * A transaction on system records was evaluated.
     *
     * @param applied whether its conditions held; if not, nothing was changed
     */
    record SystemWritten(boolean applied) implements Outcome {}

    /**
     * A restore step was processed.
     *
     * @param taken whether the step was valid at this point of the restore; if not, nothing was changed
     */
    record Staged(boolean taken) implements Outcome {}

    /**
     * The staged backup replaces all keys and leases at the end of this log entry.
     *
     * @param revision the store's revision after the restore
     */
    record Loading(long revision) implements Outcome {}

    /**
     * A login token was registered for a user.
     *
     * @param token the hash of the token
     */
    record LoggedIn(Caller.User user, Bytes token) implements Outcome {}

    /**
     * A commit group of an SQL database was ordered in the log. That database applies it separately and determines its
     * effect.
     */
    record CommitGroupOrdered(CommitGroup round) implements Outcome {}

    /** The caller was not authorized; nothing was changed. */
    record Denied(AuthException reason) implements Outcome {}

    /** The command was bound to another term; nothing was changed. */
    record WrongTerm() implements Outcome {}

    /** The command was rejected; nothing was changed. */
    record Refused(MvccException reason) implements Outcome {}
}
