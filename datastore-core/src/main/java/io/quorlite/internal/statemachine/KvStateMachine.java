package io.quorlite.internal.statemachine;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.mvcc.AppliedTxn;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.mvcc.TxnEvaluator;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: applies committed commands to the key space, the leases and the system records. It is
 * deterministic and uses no clock or randomness, so replicas that apply the same commands to the same state get the
 * same outcomes, rows and hash.
 *
 * <p>Not thread-safe: only the apply thread may use it, except for {@link #leases()}, {@link #auth()} and the read
 * methods of {@link #records()}. All storage writes of one {@link #apply} call must become durable atomically.
 */
public final class KvStateMachine {
    private final KeySpace keys;
    private final LeaseStore leaseStore;
    private final SystemStore recordStore;
    private final LeaseTable leases;
    private final SystemTable records;
    private final AccessControl access;
    private final TxnEvaluator evaluator;
    private final StateHash hash;
    private final RestoreSteps restore;
    private final CommitGroupCounts commitGroups;

    private KvStateMachine(
            KeySpace keys,
            LeaseStore leaseStore,
            SystemStore recordStore,
            StagingStore stagingStore,
            LeaseTable leases,
            SystemTable records,
            long stateHash) {
        this.keys = keys;
        this.leaseStore = leaseStore;
        this.recordStore = recordStore;
        this.leases = leases;
        this.records = records;
        this.access = new AccessControl(AuthState.of(records.list("")), leases);
        this.evaluator = new TxnEvaluator(keys, leases);
        this.hash = new StateHash(stateHash);
        this.restore = new RestoreSteps(stagingStore, keys, hash);
        this.commitGroups = new CommitGroupCounts(recordStore, records, hash);
    }

    /**
     * Creates a state machine on existing storage. It takes ownership of {@code leases} and {@code records}.
     *
     * @param leases the leases in {@code leaseStore}, with their attached keys
     * @param records the records in {@code recordStore}
     * @param stateHash the cumulative hash of all changes applied to the stored state; 0 for an empty store
     */
    public static KvStateMachine over(
            KeySpace keys,
            LeaseStore leaseStore,
            SystemStore recordStore,
            StagingStore stagingStore,
            LeaseTable leases,
            SystemTable records,
            long stateHash) {
        return new KvStateMachine(keys, leaseStore, recordStore, stagingStore, leases, records, stateHash);
    }

    /** Applies a command. A rejection is returned as an outcome; after any exception the state must not be trusted. */
    public Outcome apply(Command command) {
        return apply(command, ResultMemory.unlimited());
    }

    private Outcome apply(Command command, ResultMemory.Budget budget) {
        try {
            return dispatch(access.authorize(command), budget);
        } catch (AuthException denied) {
            return new Outcome.Denied(denied);
        } catch (MvccException refused) {
            return new Outcome.Refused(refused);
        }
    }

    /**
     * Applies a command from a log entry of the Raft term {@code term}. A {@link Command.InTerm} command for another
     * term has no effect.
     */
    public Outcome apply(Command command, long term) {
        return apply(command, term, ResultMemory.unlimited());
    }

    /**
     * Applies a command from a log entry of the Raft term {@code term}.
     *
     * @param budget limits the memory of the key-value pairs in the returned outcome; it never affects the state
     */
    public Outcome apply(Command command, long term, ResultMemory.Budget budget) {
        if (command instanceof Command.InTerm bound) {
            return bound.term() == term ? applyLeaderCommand(bound.command(), budget) : new Outcome.WrongTerm();
        }
        return apply(command, budget);
    }

    /**
     * Applies a command that the leader issued itself, such as the revocation of an expired lease. It has no calling
     * client, so permissions are not checked.
     */
    private Outcome applyLeaderCommand(Command command, ResultMemory.Budget budget) {
        try {
            return dispatch(command, budget);
        } catch (MvccException refused) {
            return new Outcome.Refused(refused);
        }
    }

    /** Returns the users and roles as of the last {@link #publishAuth} call. Any thread may call it. */
    public AuthState auth() {
        return access.published();
    }

    /**
     * Makes applied changes to users and roles visible through {@link #auth}, and returns whether there were any. Call
     * it after a batch of log entries is committed to the store and before its key changes become visible, so that a
     * client cannot read data written after its permission was revoked.
     */
    public boolean publishAuth() {
        return access.publish();
    }

    /** Returns the lease table, which any thread may read. */
    public LeaseTable leases() {
        return leases;
    }

    /**
     * Returns the table of system records. Changes become visible to other threads only when the caller invokes
     * {@link SystemTable#publish}, after committing them to the store.
     */
    public SystemTable records() {
        return records;
    }

    /**
     * Returns the progress of the backup upload of an online restore, or null if no restore is in progress. Any thread
     * may call it.
     */
    public @Nullable Staging staging() {
        return restore.staging();
    }

    /** Returns the number of commit groups of each SQL database, by database id. Apply thread only. */
    public SortedMap<Long, Long> commitGroupCounts() {
        return commitGroups.counts();
    }

    /**
     * Returns the ids of the SQL databases whose next commit group has some of its chunks in the log, but not its last.
     * Apply thread only.
     */
    public SortedSet<Long> incompleteCommitGroups() {
        return commitGroups.incomplete();
    }

    /** Returns a counter that changes whenever an SQL database is created or dropped. Apply thread only. */
    public long sqlChanges() {
        return commitGroups.changes();
    }

    /**
     * Returns the cumulative hash of all changes applied so far, which members compare to detect divergence. It must be
     * stored with the state.
     */
    public long stateHash() {
        return hash.value();
    }

    private Outcome dispatch(Command command, ResultMemory.Budget budget) {
        if (command instanceof Command.Write write) {
            return write(write.txn(), budget);
        }
        if (command instanceof Command.LeaseGrant grant) {
            return grant(grant);
        }
        if (command instanceof Command.LeaseRevoke revoke) {
            return revoke(revoke.id());
        }
        if (command instanceof Command.LeaseCheckpoint checkpoint) {
            return checkpoint(checkpoint);
        }
        if (command instanceof Command.Compact compact) {
            return compact(compact.revision());
        }
        if (command instanceof Command.RaiseRevision raise) {
            return raise(raise.revision());
        }
        if (command instanceof Command.SystemWrite write) {
            return write(write.txn());
        }
        if (command instanceof RestoreStep step) {
            return restore.apply(step);
        }
        if (command instanceof Command.Login login) {
            return access.login(login);
        }
        if (command instanceof SqlEntry group) {
            return commitGroups.order(group);
        }
        throw new AssertionError(command);
    }

    private Outcome write(Txn txn, ResultMemory.Budget budget) {
        AppliedTxn applied = evaluator.apply(txn, budget);
        hash.events(applied.events());
        return new Outcome.Written(applied.result(), applied.events());
    }

    private Outcome grant(Command.LeaseGrant grant) {
        if (grant.id() == 0) {
            throw leaseNotFound(grant.id());
        }
        if (leases.exists(grant.id())) {
            throw new MvccException(MvccException.Kind.LEASE_EXISTS, "lease " + grant.id() + " already exists");
        }
        Lease lease = new Lease(grant.id(), grant.ttlSeconds(), 0);
        leases.grant(lease);
        leaseStore.saveLease(lease);
        hash.leaseSaved(lease);
        return new Outcome.LeaseGranted(lease);
    }

    private Outcome revoke(long id) {
        if (!leases.exists(id)) {
            throw leaseNotFound(id);
        }
        List<Bytes> attachedKeys = leases.keysOf(id);
        List<KeyEvent> events = evaluator.deleteAll(attachedKeys);
        leases.remove(id);
        leaseStore.deleteLease(id);
        hash.events(events);
        hash.leaseRevoked(id);
        return new Outcome.LeaseRevoked(id, keys.currentRevision(), events);
    }

    private Outcome checkpoint(Command.LeaseCheckpoint checkpoint) {
        List<Lease> changed = new ArrayList<>(checkpoint.leases().size());
        for (Command.LeaseCheckpoint.Remaining remaining : checkpoint.leases()) {
            // The lease may have been revoked since the checkpoint was proposed; that is not an error.
            Lease lease = leases.checkpoint(remaining.id(), remaining.remainingSeconds());
            if (lease != null) {
                leaseStore.saveLease(lease);
                hash.leaseSaved(lease);
                changed.add(lease);
            }
        }
        return new Outcome.LeasesCheckpointed(changed);
    }

    /**
     * Raises the store's revision to at least {@code revision}, and compacts the history up to the current revision.
     * The two steps belong together, because only a compacted history may have a gap in its revisions.
     */
    private Outcome raise(long revision) {
        if (revision > keys.currentRevision()) {
            keys.skipTo(revision);
        }
        long current = keys.currentRevision();
        return current > keys.compactRevision() ? compact(current) : new Outcome.Compacted(current, current);
    }

    private Outcome compact(long revision) {
        if (revision <= keys.compactRevision()) {
            throw new MvccException(
                    MvccException.Kind.COMPACTED,
                    "revision " + revision + " is already compacted; the compacted revision is "
                            + keys.compactRevision());
        }
        if (revision > keys.currentRevision()) {
            throw new MvccException(
                    MvccException.Kind.FUTURE_REVISION,
                    "revision " + revision + " is a future revision; the current revision is "
                            + keys.currentRevision());
        }
        keys.compact(revision);
        hash.compacted(revision);
        return new Outcome.Compacted(revision, keys.currentRevision());
    }

    private Outcome write(SystemTxn txn) {
        boolean applied = records.holds(txn.conditions());
        if (applied) {
            txn.changes().forEach(this::change);
        }
        return new Outcome.SystemWritten(applied);
    }

    private void change(SystemTxn.Change change) {
        if (change.value() == null && records.versionOf(change.name()) == 0) {
            return; // nothing to delete
        }
        SystemRecord written = records.change(change);
        if (written == null) {
            access.deleted(change.name());
            commitGroups.deleted(change.name());
            recordStore.deleteRecord(change.name());
            hash.recordDeleted(change.name());
        } else {
            access.saved(written);
            commitGroups.saved(written);
            recordStore.saveRecord(written);
            hash.recordSaved(written);
        }
    }

    private static MvccException leaseNotFound(long id) {
        return new MvccException(MvccException.Kind.LEASE_NOT_FOUND, "lease " + id + " does not exist");
    }
}
