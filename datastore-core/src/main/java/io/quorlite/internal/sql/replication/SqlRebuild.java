package io.quorlite.internal.sql.replication;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Replaces a corrupt, incomplete or diverged SQL database with the leader's snapshot, while the keys and all other
 * databases stay available. Also resumes a database that was paused for lack of disk space. A leader with such a
 * database lowers its {@link #fitness}, and waits for another voter to take over. Thread-safe.
 */
public final class SqlRebuild implements AutoCloseable {
    public static final long TICK_MILLIS = 1_000;

    private static final Logger log = Loggers.getLogger(SqlRebuild.class);
    private static final long POLL_MILLIS = 200;

    /**
     * The ticks after which a follower replaces a database whose statement hangs. Until then, the database keeps the
     * Raft log from being compacted.
     */
    private static final int BLOCKED_TICKS_MAX = 60;

    private final String name;
    private final StoreState state;
    private final AppliedIndex applied;
    private final Replication replication;
    private final SqlDatabases databases;

    private final Executor threads;
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicLong done = new AtomicLong();
    private final Map<SqlDatabase, Integer> blockedTicks = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile Fitness fitness = Fitness.FIT;
    private String obstacle = ""; // the last logged reason why a repair could not proceed

    /**
     * Creates the component that repairs SQL databases.
     *
     * @param threads runs the slow repair attempts
     */
    public SqlRebuild(
            String name,
            StoreState state,
            AppliedIndex applied,
            Replication replication,
            SqlDatabases databases,
            Executor threads) {
        this.name = name;
        this.state = state;
        this.applied = applied;
        this.replication = replication;
        this.databases = databases;

        this.threads = threads;
    }

    /** Returns the number of databases replaced by a snapshot since the member started. */
    public long done() {
        return done.get();
    }

    /**
     * Starts a repair if a database needs a snapshot or is paused. Call it every {@link #TICK_MILLIS}. Does not block.
     */
    public void tick() {
        databases.checkStatements(replication.isLeader());
        blockedTicks.keySet().removeIf(database -> !database.isBlockedByStatement());
        if (state.outOfService() != null) {
            return; // the key-value database is being rebuilt, and its snapshot replaces all SQL databases too
        }

        if (!isNeeded()) {
            fitness = Fitness.FIT;
        } else if (!closed && running.compareAndSet(false, true)) {
            try {
                threads.execute(this::run);
            } catch (RejectedExecutionException e) {
                running.set(false); // the member is closing
            }
        }
    }

    /** Returns the limit that the SQL databases put on this member's fitness, as of the last tick. Does not block. */
    public Fitness fitness() {
        return fitness;
    }

    private boolean isNeeded() {
        return !databases.needingSnapshots().isEmpty() || !databases.paused().isEmpty();
    }

    private void run() {
        try {
            attempt();
            obstacle = "";
        } catch (InterruptedException e) {
            log.debug("{} is closing", name);
        } catch (ExecutionException | IOException | RuntimeException e) {
            logObstacle(String.valueOf(Futures.unwrap(e).getMessage()));
        } finally {
            running.set(false);
        }
    }

    private void attempt() throws IOException, InterruptedException, ExecutionException {
        Set<Long> needingSnapshot = new TreeSet<>(databases.needingSnapshots());
        Fitness unlessRepairing = resumePaused(needingSnapshot) ? Fitness.DISK_FULL : Fitness.FIT;
        fitness = needingSnapshot.isEmpty() ? unlessRepairing : Fitness.REPAIRING;
        if (needingSnapshot.isEmpty() || (replication.canFetchDatabase() && replication.isLeader())) {
            return;
        }
        if (!replication.canFetchDatabase()) {
            throw new IOException(
                    databases.paused().isEmpty()
                            ? "there is no other voter to send a snapshot; stop this node and run: "
                                    + Step.of("recover salvage")
                            : "there is no other voter to send a snapshot; restart this member to replay the missing"
                                    + " writes from its Raft log");
        }
        await(replication.fetchDatabase(applied.get(), copy -> install(copy, needingSnapshot)));
    }

    /**
     * Resumes the SQL databases that were paused for lack of disk space or after an error, if their retry is due.
     *
     * @param needingSnapshot receives the ids of paused databases that cannot resume without a snapshot, because they
     *     discarded unapplied log entries
     * @return whether any database is not yet due to resume
     */
    private boolean resumePaused(Set<Long> needingSnapshot) throws IOException {
        boolean lacksSpace = false;
        for (long id : databases.paused()) {
            SqlDatabase database = databases.get(id);
            if (database != null
                    && database.isBlockedByStatement()
                    && replication.canFetchDatabase()
                    && !replication.isLeader()
                    && blockedTicks.merge(database, 1, Integer::sum) > BLOCKED_TICKS_MAX) {
                needingSnapshot.add(id);
            } else if (database == null || !database.isResumeDue()) {
                lacksSpace = true;
            } else if (database.hasAllUnapplied()) {
                log.info("{} resumes its paused SQL database {}", name, Long.toHexString(id));
                databases.resume(id);
            } else {
                needingSnapshot.add(id);
            }
        }
        return lacksSpace;
    }

    private void install(Path copy, Set<Long> needingSnapshot) throws IOException {
        Bundle bundle = state.inspector().sqlBundleOf(copy);
        long index = state.inspector().appliedIndexOf(copy);
        for (long id : needingSnapshot) {
            String part = Long.toHexString(id);
            if (!bundle.names().contains(part)) {
                continue; // the database was dropped meanwhile
            }
            Path staged = databases.stagingPath(id);
            try {
                bundle.extract(copy, part, staged);
                long commitGroups = SqlFile.verify(staged, Throttle.whileWriting(applied::get));
                databases.renew(id, staged, index);
                log.info("{} installed the leader's snapshot of SQL database {} rounds={}", name, part, commitGroups);
                done.incrementAndGet();
            } finally {
                Files.deleteIfExists(staged);
            }
        }
        Files.deleteIfExists(copy);
    }

    private void logObstacle(String reason) {
        if (!reason.equals(obstacle)) {
            obstacle = reason;
            log.warn("{} cannot install the leader's snapshot of its SQL databases yet: {}", name, reason);
        }
    }

    private <T> void await(CompletableFuture<T> future) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                var unused = future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                if (closed) {
                    throw new InterruptedException();
                }
            }
        }
    }

    /** Stops repairing SQL databases, and aborts any wait for a snapshot. Does not block. */
    @Override
    public void close() {
        closed = true;
    }
}
