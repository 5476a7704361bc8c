package io.quorlite.statemachine;

import io.quorlite.auth.AuthException;
import io.quorlite.auth.AuthState;
import io.quorlite.command.Command;
import io.quorlite.command.RestoreStep;
import io.quorlite.command.SqlRound;
import io.quorlite.lease.Lease;
import io.quorlite.lease.LeaseTable;
import io.quorlite.mvcc.AppliedTxn;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeySpace;
import io.quorlite.mvcc.MvccException;
import io.quorlite.mvcc.ResultMemory;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnEvaluator;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTable;
import io.quorlite.system.SystemTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: applies committed commands to the key space, the leases and the system records. Every replica
 * that applies the same commands from the same state gets the same outcomes, the same rows and the same hash; nothing
 * here reads a clock or draws lots.
 *
 * <p>Not thread-safe: it belongs to the apply thread, {@link #leases()}, {@link #auth()} and what readers may do with
 * {@link #records()} excepted. What it tells the storage ports in one {@link #apply} must become durable together.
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
    private final SqlRounds rounds;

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
        this.rounds = new SqlRounds(recordStore, records, hash);
    }

    /**
     * The state machine over storage as it is; the tables belong to the machine then.
     *
     * @param leases those that {@code leaseStore} holds, with the keys on them
     * @param records those that {@code recordStore} holds
     * @param stateHash as stored with that state, 0 for an empty one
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

    /** Applies a command. A refusal is an outcome; anything thrown means that the state is not to be trusted. */
    public Outcome apply(Command command) {
        return apply(command, ResultMemory.unlimited());
    }

    private Outcome apply(Command command, ResultMemory.Budget budget) {
        try {
            return dispatch(access.allowed(command), budget);
        } catch (AuthException denied) {
            return new Outcome.Denied(denied);
        } catch (MvccException refused) {
            return new Outcome.Refused(refused);
        }
    }

    /** The same for a command in an entry of {@code term}, which it may be bound to. */
    public Outcome apply(Command command, long term) {
        return apply(command, term, ResultMemory.unlimited());
    }

    /** Applies a command of an entry of {@code term}. The budget limits the rows in the outcome, and has no effect on the state. */
    public Outcome apply(Command command, long term, ResultMemory.Budget budget) {
        if (command instanceof Command.InTerm bound) {
            return bound.term() == term ? applyOwn(bound.command(), budget) : new Outcome.Overtaken();
        }
        return apply(command, budget);
    }

    /** What a leader decided is nobody's wish. */
    private Outcome applyOwn(Command command, ResultMemory.Budget budget) {
        try {
            return dispatch(command, budget);
        } catch (MvccException refused) {
            return new Outcome.Refused(refused);
        }
    }

    /** Users and roles as readers may know them. */
    public AuthState auth() {
        return access.published();
    }

    /**
     * Shows changed users and roles to readers; to be called when what was applied is committed, before its keys are visible:
     * no one may read what was written after the right to read it went. Returns whether there was such a change.
     */
    public boolean publishAuth() {
        return access.publish();
    }

    /** The leases; any thread may ask them. */
    public LeaseTable leases() {
        return leases;
    }

    /** The system records; to be published when what was applied is committed. */
    public SystemTable records() {
        return records;
    }

    /** What is there of a backup that is to be loaded, null for nothing. Any thread. */
    public @Nullable Staging staging() {
        return restore.staging();
    }

    /** The SQL databases by id, each with the number of rounds that it has had. The apply thread's. */
    public SortedMap<Long, Long> sqlRounds() {
        return rounds.counts();
    }

    /** Another number after SQL databases were made or dropped. The apply thread's. */
    public long sqlChanges() {
        return rounds.changes();
    }

    /** The running hash of everything applied so far, to be stored with it. */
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
        if (command instanceof Command.SystemWrite write) {
            return write(write.txn());
        }
        if (command instanceof RestoreStep step) {
            return restore.apply(step);
        }
        if (command instanceof Command.Login login) {
            return access.login(login);
        }
        if (command instanceof SqlRound round) {
            return rounds.order(round);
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
            throw new MvccException(MvccException.Kind.LEASE_EXISTS, "lease " + grant.id() + " is granted already");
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
        List<Bytes> doomed = leases.keysOf(id);
        List<KeyEvent> events = evaluator.deleteAll(doomed);
        leases.remove(id);
        leaseStore.deleteLease(id);
        hash.events(events);
        hash.leaseRevoked(id);
        return new Outcome.LeaseRevoked(id, keys.currentRevision(), events);
    }

    private Outcome checkpoint(Command.LeaseCheckpoint checkpoint) {
        List<Lease> changed = new ArrayList<>(checkpoint.leases().size());
        for (Command.LeaseCheckpoint.Remaining remaining : checkpoint.leases()) {
            // A lease may have been revoked since its leader looked; that is nobody's mistake.
            Lease lease = leases.checkpoint(remaining.id(), remaining.remainingSeconds());
            if (lease != null) {
                leaseStore.saveLease(lease);
                hash.leaseSaved(lease);
                changed.add(lease);
            }
        }
        return new Outcome.LeasesCheckpointed(changed);
    }

    private Outcome compact(long revision) {
        if (revision <= keys.compactRevision()) {
            throw new MvccException(
                    MvccException.Kind.COMPACTED,
                    "revision " + revision + " is compacted, up to " + keys.compactRevision());
        }
        if (revision > keys.currentRevision()) {
            throw new MvccException(
                    MvccException.Kind.FUTURE_REVISION,
                    "revision " + revision + " has not been reached, the newest is " + keys.currentRevision());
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
            return; // nothing goes
        }
        SystemRecord written = records.change(change);
        if (written == null) {
            access.deleted(change.name());
            rounds.deleted(change.name());
            recordStore.deleteRecord(change.name());
            hash.recordDeleted(change.name());
        } else {
            access.saved(written);
            rounds.saved(written);
            recordStore.saveRecord(written);
            hash.recordSaved(written);
        }
    }

    private static MvccException leaseNotFound(long id) {
        return new MvccException(MvccException.Kind.LEASE_NOT_FOUND, "lease " + id + " does not exist");
    }
}
