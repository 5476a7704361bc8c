package io.quorlite.datastore;

import io.quorlite.directory.OutvotedMark;
import io.quorlite.history.StorePosition;
import io.quorlite.integrity.HashTrail;
import io.quorlite.members.Alarms;
import io.quorlite.members.ClusterVersion;
import io.quorlite.replication.Replication;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.MissingRowException;
import io.quorlite.sqlite.StorageException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member's data is what it should be, and what is done if not: {@link Scrub} finds what has rotted, {@link
 * Rebuild} mends that where there are others, and {@link DamagedRows} says what is lost where there are none. {@link
 * HashCheck} finds what differs from the others', and tells it; a member that is known to be wrong is mended, too. Thread-safe.
 */
final class Integrity implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Integrity.class);

    private final StoreState state;
    private final Replication replication;
    private final HashTrail trail = new HashTrail();
    private final DamagedRows damagedRows;
    private final Executor maintenance;
    private final NodeFailure failure;
    private final Rebuild rebuild;
    private final HashCheck check;
    private final Scrub scrub;
    private final IntegrityCheck fullCheck;

    Integrity(
            String name,
            StoreState state,
            StoreCopies copies,
            AppliedIndex applied,
            Replication replication,
            ClusterVersion version,
            Alarms alarms,
            DamagedRows damagedRows,
            Rebuild.Service service,
            NodeThreads threads,
            LongSupplier nanoClock,
            NodeFailure failure)
            throws IOException {
        this.state = state;
        this.replication = replication;
        this.damagedRows = damagedRows;
        this.maintenance = threads.maintenance();
        this.failure = failure;
        this.rebuild = new Rebuild(
                name,
                state,
                copies,
                applied,
                replication,
                () -> version.isAtLeast(0, 2) && replication.canFetchDatabase(),
                this::ask,
                service,
                this::replaced,
                failure::stop);
        this.check = new HashCheck(replication, version, alarms, trail, this::outvoted);
        this.scrub = new Scrub(state, maintenance, this::checkFailed);
        this.fullCheck = new IntegrityCheck(name, state::checkIntegrity, threads::hashes, nanoClock, this::checkFailed);
        replaced();
        if (state.isDamaged() && state.outvoted().isSet()) {
            trail.silence(trail.life());
        }
        failure.mendedBy(rebuild::begin);
    }

    private void outvoted() {
        try {
            maintenance.execute(this::replaceOutvoted);
        } catch (RejectedExecutionException e) {
            log.debug("closing");
        }
    }

    /** First the mark: it belongs to this database, and not to the one that comes. */
    void replaceOutvoted() {
        if (state.outOfService() != null || !trail.isSilent()) {
            return; // it is being replaced already, or has been
        }
        try {
            state.outvoted().set();
        } catch (IOException e) {
            log.warn("a restart would have this member's wrong data served until that is found again", e);
        }
        failure.accept(OutvotedMark.damage());
    }

    private CompletableFuture<HashQuestion.Answer> ask() {
        return check.ask();
    }

    /** The hashes that this member's data has come through. */
    HashTrail trail() {
        return trail;
    }

    HashCheck check() {
        return check;
    }

    Scrub scrub() {
        return scrub;
    }

    /** Whether damage is known that is not mended. */
    boolean isDamaged() {
        return state.outOfService() != null || damagedRows.any();
    }

    /** How often this member was given the others' data since it was opened. */
    long rebuilds() {
        return rebuild.done();
    }

    /** The database is another one now. */
    void replaced() {
        StorePosition position = state.position();
        trail.restart(position.appliedIndex(), position.stateHash());
        damagedRows.replaced();
    }

    /** Has a database replaced that was found damaged when it was opened; see {@link Rebuild#await}. */
    void awaitSound() throws IOException {
        CorruptDatabaseException damage = state.damageAtStart();
        if (damage != null) {
            rebuild.await(damage);
        }
    }

    /** Whether what was thrown is a damaged database, which will be replaced: then the member goes on without it. */
    boolean isMended(RuntimeException thrown) {
        return thrown instanceof CorruptDatabaseException damage
                ? rebuild.begin(damage)
                : thrown == state.outOfService();
    }

    /** Handles the exception of a failed read: a failed checksum or an I/O error takes effect at once, and anything else starts a check. */
    void readFailed(Throwable thrown) {
        if (thrown instanceof RuntimeException unexplained && isInconclusive(unexplained)) {
            fullCheck.start(unexplained);
        } else {
            checkFailed(thrown);
        }
    }

    /** Returns whether the exception of a read says nothing certain about the data or the disk. */
    static boolean isInconclusive(Throwable thrown) {
        return thrown instanceof MissingRowException
                || (thrown instanceof RuntimeException && !(thrown instanceof StorageException));
    }

    private void checkFailed(Throwable thrown) {
        if (!(isOnlyVoter() && thrown instanceof CorruptDatabaseException damage && damagedRows.isBearable(damage))) {
            failure.accept(thrown);
        }
    }

    /** Learners have what this member gave them: they are nobody to copy from, and cannot serve in its place. */
    private boolean isOnlyVoter() {
        long self = replication.status().memberId();
        return replication.members().stream().noneMatch(member -> !member.learner() && member.id() != self);
    }

    /** The member ends for {@code cause}. Does not block. */
    void stop(Throwable cause) {
        rebuild.stop(cause);
    }

    @Override
    public void close() {
        rebuild.close();
    }
}
