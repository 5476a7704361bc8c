package io.quorlite.internal.statemachine;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.TxnResult;
import java.util.List;

/**
 * The result of applying a command to the state machine. It is the same on all members, except that key-value pairs in
 * read results are collected only on the member whose client is waiting.
 */
public sealed interface Outcome
        permits Outcome.Written,
                Outcome.ResultDropped,
                Outcome.ResultCorrupt,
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

    /** Returns the key changes in revision order, without the keys' previous values. */
    default List<KeyEvent> events() {
        return List.of();
    }

    /** A transaction was applied, whichever branch it took. */
    record Written(TxnResult result, @Override List<KeyEvent> events) implements Outcome {}

    /**
     * The outcome of a transaction that was applied, but whose result exceeded the memory limit of the member that
     * received the request. The waiting client gets this instead of {@link Written}.
     */
    record ResultDropped(long revision, boolean succeeded) implements Outcome {}

    /**
     * The outcome of a transaction that was applied, but whose result would contain a corrupt row.
     *
     * @param changed whether the transaction has changed any key
     */
    record ResultCorrupt(long revision, boolean changed, String problem) implements Outcome {}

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
     * The outcome of a {@code RestoreStep} that begins, continues or aborts the backup upload of an online restore, or
     * of any restore step that was ignored.
     *
     * @param taken whether the step was valid at this point of the restore; if not, nothing was changed
     */
    record Staged(boolean taken) implements Outcome {}

    /**
     * The outcome of the last step of an online restore: the uploaded backup will replace all keys and leases after the
     * remaining commands of this log entry have been applied.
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
     * The outcome of a commit group, which the key-value state machine only counts. Its SQL database applies it
     * separately, and only then is its effect known.
     */
    record CommitGroupOrdered(SqlEntry group) implements Outcome {}

    /** The outcome of a command whose caller was not authorized; nothing was changed. */
    record Denied(AuthException reason) implements Outcome {}

    /**
     * The outcome of an {@code InTerm} command whose log entry has a different Raft term than the command requires;
     * nothing was changed.
     */
    record WrongTerm() implements Outcome {}

    /**
     * The outcome of a command that the key-value store rejected, for example because a lease does not exist; nothing
     * was changed.
     */
    record Refused(MvccException reason) implements Outcome {}
}
