package io.quorlite.datastore;

import io.quorlite.bundle.DamagedBundleException;
import io.quorlite.directory.MemberIdentity;
import io.quorlite.disk.DiskSpace;
import io.quorlite.disk.DiskStatus;
import io.quorlite.history.CopiedDatabase;
import io.quorlite.history.StorePosition;
import io.quorlite.integrity.Verdict;
import io.quorlite.members.RoleKeeper;
import io.quorlite.replication.CommittedEntry;
import io.quorlite.replication.DatabaseCopy;
import io.quorlite.replication.Member;
import io.quorlite.replication.Replica;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.statemachine.Outcome;
import io.quorlite.watch.WatchHub;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's state as the log drives it: applies entries and tells everybody who waits for them, in an
 * order that matters. For each {@link ApplyBatch}:
 *
 * <ol>
 *   <li>its commands are applied in one database transaction, with the applied index in it, which the next batches may
 *       share;
 *   <li>each main revision's events are queued for watchers, and only then
 *   <li>readers see it: whoever reads a revision has its events already under way;
 *   <li>SQL databases are given their rounds, which they do on threads of their own;
 *   <li>whoever waits for the applied index, and the callers whose commands these were, are
 *       told last: they find what they wrote.
 * </ol>
 *
 * <p>An entry is decoded once. Entries that the database contains already are skipped: after a
 * restart, or an installed copy, they come again.
 */
final class StoreReplica implements Replica {
    private static final Logger log = LoggerFactory.getLogger(StoreReplica.class);

    private final String name;
    private final StoreState state;
    private final AppliedIndex applied;
    private final WatchHub hub;
    private final Proposer proposer;
    private final LeaseKeeper leases;
    private final OrderedChanges changes;
    private final SystemCalls records;
    private final Tokens tokens;
    private final RoleKeeper roles;
    private final CompactionSweep sweep;
    private final FormerData formerData;
    private final Executor timer;
    private final DiskSpace disk;
    private final HeapLimits heap;
    private final ApplyCounts counts;
    private final Integrity integrity;
    private final SqlReplicas sql;
    private final LeaderSessions sqlSessions;
    private final StoreCopies copies;
    private final Consumer<Throwable> fatal;
    private volatile @Nullable Thread applying;

    /**
     * @param name of this member, for its log lines
     * @param timer runs what must not run in the log's own threads
     */
    StoreReplica(
            String name,
            StoreState state,
            LogParts log,
            WatchHub hub,
            LeaseKeeper leases,
            GroupParts group,
            SystemCalls records,
            Tokens tokens,
            CompactionSweep sweep,
            FormerData formerData,
            Executor timer,
            HealthParts health,
            ApplyCounts counts,
            Integrity integrity,
            SqlParts sql,
            Consumer<Throwable> fatal) {
        this.name = name;
        this.state = state;
        this.applied = log.applied();
        this.hub = hub;
        this.proposer = log.proposer();
        this.leases = leases;
        this.changes = group.changes();
        this.records = records;
        this.tokens = tokens;
        this.roles = group.roleKeeper();
        this.sweep = sweep;
        this.formerData = formerData;
        this.timer = timer;
        this.disk = health.disk();
        this.heap = health.index().heap();
        this.counts = counts;
        this.integrity = integrity;
        this.sql = sql.replicas();
        this.sqlSessions = sql.leaderSessions();
        this.copies = sql.copies();
        this.fatal = fatal;
    }

    @Override
    public long appliedIndex() {
        return applied.get();
    }

    @Override
    public long appliedTerm() {
        return applied.term();
    }

    @Override
    public long completeIndex() {
        return Math.min(applied.get(), sql.completeIndex());
    }

    @Override
    public void logBegins(long index) {
        sql.logBegins(index);
    }

    ApplyCounts counts() {
        return counts;
    }

    /** Whether the caller is somebody's who was told of a write, on the thread that applies. */
    boolean isApplying() {
        return applying == Thread.currentThread();
    }

    /** Nothing while the database is being replaced: the log brings these entries again then. */
    @Override
    public void apply(List<CommittedEntry> entries) {
        if (state.outOfService() != null) {
            return;
        }
        applying = Thread.currentThread();
        try {
            applyAndTell(entries);
        } catch (CorruptDatabaseException | DatastoreException e) {
            if (!integrity.isMended(e)) {
                throw e;
            }
        } finally {
            applying = null;
        }
    }

    private void applyAndTell(List<CommittedEntry> entries) {
        long known = applied.get();
        for (CommittedEntry entry : entries) {
            if (entry.index() > known) {
                break;
            }
            sql.again(entry);
        }
        Iterator<CommittedEntry> fresh =
                entries.stream().filter(entry -> entry.index() > known).iterator();
        while (fresh.hasNext()) {
            ApplyBatch batch =
                    new ApplyBatch(fresh, proposer::isOwn, hub, counts, integrity.trail(), heap.resultBytes());
            long begunNanos = System.nanoTime();
            state.write(batch);
            counts.batchTook(System.nanoTime() - begunNanos);
            batch.followed().forEach(this::follow);
            sql.applied(batch);
            if (batch.isLoading()) {
                load();
            }
            applied.advance(batch.lastIndex(), batch.lastTerm());
            if (batch.changesRecords()) {
                state.save(); // who hears of them may stop this member for good, and its next start has to know why
                records.changed();
            }
            batch.answered().forEach(entry -> proposer.applied(entry.term(), entry.proposals(), entry.outcomes()));
        }
    }

    /**
     * A backup takes the place of all keys and leases, before anybody hears that the entry is applied. Whoever watches
     * learns that what it knows is compacted.
     */
    private void load() {
        leases.pause(); // what ends now is not to end in the new data
        counts.installing(true);
        try {
            sql.finish();
            state.load();
            sql.replaced();
        } catch (IOException e) {
            throw new UncheckedIOException("loading a backup", e);
        } finally {
            counts.installing(false);
        }
        integrity.replaced();
        log.info("{} goes on with the data of a backup revision={}", name, state.revision());
        hub.rightsChanged();
        hub.reset(state.revision());
        leases.resume();
        sweep.wake();
        formerData.keepLater();
    }

    /** What a committed outcome means for the parts that keep more than the database. */
    private void follow(Outcome outcome) {
        if (outcome instanceof Outcome.LeaseGranted granted) {
            leases.granted(granted.lease());
        } else if (outcome instanceof Outcome.LeaseRevoked revoked) {
            leases.revoked(revoked.id());
        } else if (outcome instanceof Outcome.Compacted) {
            sweep.compacted();
        } else if (outcome instanceof Outcome.LoggedIn login) {
            tokens.add(login);
        }
    }

    @Override
    public void leadershipGained(long term) {
        log.info("{} became leader term={} appliedIndex={}", name, term, applied.get());
        if (state.outOfService() == null) { // else it hands over, and what it knows is old
            leases.promote(term);
            roles.promote();
            sql.leadershipGained(term);
        }
        proposer.leaderKnown();
    }

    @Override
    public void leadershipLost() {
        log.info("{} leads no more", name);
        leases.demote();
        roles.demote();
        sql.leadershipLost();
    }

    @Override
    public void leaderChanged(long leaderId, long term) {
        log.info("{} knows leader={} term={}", name, leaderId == 0 ? "none" : MemberIdentity.hex(leaderId), term);
        counts.leaderChanged(leaderId);
        if (leaderId != 0) {
            afterwards(proposer::leaderKnown); // not here: it proposes, and the log may hold a lock of its own
        }
    }

    private void afterwards(Runnable task) {
        try {
            timer.execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("{} is closing", name);
        }
    }

    @Override
    public void membersChanged(List<Member> members) {
        log.info("{} has members {}", name, members.stream().map(Member::name).toList());
        roles.wake();
    }

    @Override
    public void awaitDone(long index) {
        sql.awaitDone(index);
    }

    @Override
    public long persist() throws IOException {
        try {
            return Math.min(state.persist(), sql.persist());
        } catch (CorruptDatabaseException e) {
            if (integrity.isMended(e)) {
                return 0;
            }
            throw e;
        }
    }

    /** Whoever receives a copy that is damaged can only ask again: so the damage has to be found here. */
    @Override
    public DatabaseCopy copyTo(Path target) throws IOException {
        requireUndisputed();
        try {
            CopiedDatabase copy = copies.copyTo(target);
            state.verify(target);
            requireUndisputed(); // it may have taken minutes
            return new DatabaseCopy(
                    copy.position().appliedIndex(), copy.position().appliedTerm(), copy.bytes());
        } catch (CorruptDatabaseException e) {
            integrity.readFailed(e);
            throw e;
        }
    }

    private void requireUndisputed() throws IOException {
        if (integrity.check().verdict() == Verdict.DIFFERENT) {
            throw new IOException("members have applied different things, and until that is settled nobody is given any"
                    + " member's data: see the alarm CORRUPT");
        }
    }

    /** A copy that is damaged says nothing of this member's own data, which is still there after a restart. */
    @Override
    public void install(Path copy) throws IOException {
        try {
            replaceBy(copy);
        } catch (CorruptDatabaseException | DamagedBundleException e) {
            throw new IOException("the database that this member was sent is damaged: " + e.getMessage());
        }
    }

    private void replaceBy(Path copy) throws IOException {
        if (state.outOfService() != null) {
            copies.install(
                    copy,
                    keys -> state.replaceDamaged(
                            keys, applied.get())); // one that lags so much that its leader has no log for it
            sql.replaced();
            StorePosition replaced = state.position();
            applied.replaced(replaced.appliedIndex(), replaced.appliedTerm());
            return;
        }
        // Before the index moves: what was sent may be contained in the copy, where its outcome does not show.
        proposer.streamInterrupted();
        counts.installing(true);
        try {
            copies.install(copy, state::install);
        } finally {
            counts.installing(false);
        }
        StorePosition position = state.position();
        log.info("{} installed a copy appliedIndex={} revision={}", name, position.appliedIndex(), position.revision());
        hub.rightsChanged();
        hub.reset(position.revision());
        sql.replaced();
        applied.advance(position.appliedIndex(), position.appliedTerm());
        integrity.replaced();
        records.changed();
        sweep.wake();
        formerData.keepLater(); // a backup may have been about to be loaded in the copy
    }

    @Override
    public boolean hasRoom() {
        return disk.status().room() != DiskStatus.Room.NONE;
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] question) {
        try {
            if (HashQuestion.isOne(question)) {
                return CompletableFuture.completedFuture(integrity.check().answer(HashQuestion.decode(question)));
            }
            if (SqlQuestion.isOne(question)) {
                return sqlSessions.answer(SqlQuestion.decode(question));
            }
            return MemberOrder.isOne(question)
                    ? changes.answer(MemberOrder.decode(question))
                    : leases.answer(LeaderQuestion.decode(question));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void fatal(Throwable cause) {
        fatal.accept(cause);
    }
}
