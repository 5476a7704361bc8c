package io.quorlite.statemachine;

import io.quorlite.auth.AuthException;
import io.quorlite.auth.Caller;
import io.quorlite.command.SqlRound;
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
                Outcome.RoundOrdered,
                Outcome.Overtaken,
                Outcome.Denied,
                Outcome.Refused {

    /** The changes of keys, in revision order, without the versions before. */
    default List<KeyEvent> events() {
        return List.of();
    }

    /** A transaction was applied, whichever branch it took. */
    record Written(TxnResult result, @Override List<KeyEvent> events) implements Outcome {}

    /** A transaction was applied, but its result did not fit in the proposer's memory. Replaces {@link Written} for the waiting client. */
    record ResultDropped(long revision, boolean succeeded) implements Outcome {}

    record LeaseGranted(Lease lease) implements Outcome {}

    /**
     * A lease is gone, and with it its keys.
     *
     * @param revision the store's main revision afterwards
     */
    record LeaseRevoked(long id, long revision, @Override List<KeyEvent> events) implements Outcome {}

    /**
     * Remaining times were recorded.
     *
     * @param leases those that were still there, as they are now
     */
    record LeasesCheckpointed(List<Lease> leases) implements Outcome {}

    /**
     * The history is compacted.
     *
     * @param compactRevision up to which
     * @param revision the store's main revision
     */
    record Compacted(long compactRevision, long revision) implements Outcome {}

    /**
     * A change of system records was decided.
     *
     * @param applied whether its conditions held; if not, nothing was changed
     */
    record SystemWritten(boolean applied) implements Outcome {}

    /**
     * A step of a restore came.
     *
     * @param taken whether it followed the one before; if not, nothing was changed
     */
    record Staged(boolean taken) implements Outcome {}

    /**
     * The data of a backup takes the place of all keys and leases with the end of this entry.
     *
     * @param revision of the store from then on
     */
    record Loading(long revision) implements Outcome {}

    /**
     * A user is known by a token.
     *
     * @param token its hash
     */
    record LoggedIn(Caller.User user, Bytes token) implements Outcome {}

    /** A round of an SQL database has its place in the log. What it does there is for that database to say. */
    record RoundOrdered(SqlRound round) implements Outcome {}

    /** Whom the command came from may not do that; nothing was changed. */
    record Denied(AuthException reason) implements Outcome {}

    /** The command was bound to another term; nothing was changed. */
    record Overtaken() implements Outcome {}

    /** Nothing was changed. */
    record Refused(MvccException reason) implements Outcome {}
}
