package io.quorlite.internal.integrity.repair;

import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.failure.NodeFailure;
import io.quorlite.internal.health.CorruptRows;
import io.quorlite.internal.integrity.HashTrail;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.directory.DivergedMarker;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Coordinates the detection and repair of corruption on this member. {@link Scrub} scans for rows with bad checksums,
 * and {@link HashCheck} detects divergence from other members. In both cases {@link Rebuild} replaces the database with
 * the leader's snapshot. In a single-node cluster, {@link CorruptRows} reports the corrupt rows instead. Thread-safe.
 */
public final class Integrity implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(Integrity.class);

    private final StoreState state;
    private final Replication replication;
    private final HashTrail trail = new HashTrail();
    private final CorruptRows corruptRows;
    private final Executor maintenance;
    private final NodeFailure failure;
    private final Rebuild rebuild;
    private final HashCheck check;
    private final Scrub scrub;
    private final IntegrityCheck fullCheck;

    public Integrity(
            String name,
            StoreState state,
            StoreSnapshots snapshots,
            AppliedIndex applied,
            Replication replication,
            MemberAlarms alarms,
            CorruptRows corruptRows,
            Rebuild.Service service,
            NodeThreads threads,
            LongSupplier nanoClock,
            NodeFailure failure)
            throws IOException {
        this.state = state;
        this.replication = replication;
        this.corruptRows = corruptRows;
        this.maintenance = threads.maintenance();
        this.failure = failure;
        this.rebuild = new Rebuild(
                name,
                state,
                snapshots,
                applied,
                replication,
                replication::canFetchDatabase,
                this::reportHashesToLeader,
                service,
                failure::stop);
        this.check = new HashCheck(replication, alarms, trail, this::onDiverged);
        this.scrub = new Scrub(state, maintenance, this::checkFailed);
        this.fullCheck = new IntegrityCheck(name, state::checkIntegrity, threads::hashes, nanoClock, this::checkFailed);
        replaced();
        if (state.isCorrupt() && state.divergedMarker().isSet()) {
            trail.markDiverged(trail.generation());
        }
        failure.setRepairHandler(rebuild::begin);
    }

    private void onDiverged() {
        try {
            maintenance.execute(this::replaceDiverged);
        } catch (RejectedExecutionException e) {
            log.debug("not replacing the diverged database: the member is closing");
        }
    }

    /**
     * Starts replacing this member's database after it was found to have diverged from the majority. First writes a
     * marker file, so that the divergence is still known after a restart. If the marker were written after the
     * replacement had started, it could wrongly flag the new database as diverged.
     */
    public void replaceDiverged() {
        if (state.outOfService() != null || !trail.isDiverged()) {
            return; // already replaced, or being replaced
        }
        try {
            state.divergedMarker().set();
        } catch (IOException e) {
            log.warn(
                    "cannot mark the database as diverged on disk; after a restart, this member would serve"
                            + " diverged data until the hash check detects it again",
                    e);
        }
        failure.accept(DivergedMarker.exception());
    }

    private CompletableFuture<HashRequest.Response> reportHashesToLeader() {
        return check.reportToLeader();
    }

    /** Returns the recent history of this member's data hashes. */
    public HashTrail trail() {
        return trail;
    }

    public HashCheck check() {
        return check;
    }

    public Scrub scrub() {
        return scrub;
    }

    /** Returns whether there is known corruption that has not been repaired. */
    public boolean isCorrupt() {
        return state.outOfService() != null || corruptRows.any();
    }

    /** Returns how many times this member's database was rebuilt from a peer's snapshot since the member was opened. */
    public long rebuilds() {
        return rebuild.done();
    }

    /** Resets the hash history and the recorded corruption after the database was replaced. */
    public void replaced() {
        StorePosition position = state.position();
        trail.restart(position.appliedIndex(), position.stateHash());
        corruptRows.replaced();
    }

    /** Blocks until the database has been replaced, if it was found corrupt at startup; see {@link Rebuild#await}. */
    public void awaitIntact() throws IOException {
        CorruptDatabaseException corruption = state.corruptionAtStart();
        if (corruption != null) {
            rebuild.await(corruption);
        }
    }

    /**
     * Starts replacing the database with the leader's snapshot if {@code thrown} reports corruption. Returns true if
     * such a rebuild handles the error, so that the member need not stop.
     */
    public boolean tryRepair(RuntimeException thrown) {
        return thrown instanceof CorruptDatabaseException corruption
                ? rebuild.begin(corruption)
                : thrown == state.outOfService();
    }

    /**
     * Handles the exception of a failed read. A checksum or I/O error is treated as a storage failure immediately; any
     * other runtime exception starts a full integrity check of the database.
     */
    public void readFailed(Throwable thrown) {
        if (thrown instanceof RuntimeException unexplained && ExceptionMapper.isInconclusive(unexplained)) {
            fullCheck.start(unexplained);
        } else {
            checkFailed(thrown);
        }
    }

    private void checkFailed(Throwable thrown) {
        if (!tolerates(thrown)) {
            failure.accept(thrown);
        }
    }

    /**
     * Returns whether {@code thrown} reports a corrupt row with which the only voter keeps serving, and records that
     * row.
     */
    public boolean tolerates(Throwable thrown) {
        return thrown instanceof CorruptDatabaseException corruption
                && isOnlyVoter()
                && corruptRows.isTolerable(corruption);
    }

    /**
     * Returns whether this member is the only voter, so that no other member can supply a snapshot to repair it.
     * Learners do not count, because their data came from this member.
     */
    private boolean isOnlyVoter() {
        long self = replication.status().memberId();
        return replication.members().stream().noneMatch(member -> !member.learner() && member.id() != self);
    }

    /**
     * Aborts any replacement of a corrupt database that is in progress, because the member is stopping with
     * {@code cause}. Does not block.
     */
    public void stop(Throwable cause) {
        rebuild.stop(cause);
    }

    @Override
    public void close() {
        rebuild.close();
    }
}
