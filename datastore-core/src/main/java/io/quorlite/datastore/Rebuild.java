package io.quorlite.datastore;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.history.StorePosition;
import io.quorlite.integrity.Verdict;
import io.quorlite.replication.Replication;
import io.quorlite.sqlite.CorruptDatabaseException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a member whose data is damaged, or known to be wrong, that of the leader. Until then it serves nobody and applies nothing, but its log goes
 * on, and it votes: both have checksums of their own, and what it acknowledges is in its log. So no quorum is the smaller
 * for it, and several members may be rebuilt at the same time.
 *
 * <p>The copy comes from a leader only whose hash a majority of the voters has, too; see {@link #isTrusted}. The damaged database stays until the
 * copy has proven whole; then the log begins anew behind it, as after a restart. Thread-safe.
 */
final class Rebuild implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Rebuild.class);
    private static final long PAUSE_MILLIS = 1_000;

    /** After a copy that was no good: the leader has to find its own damage first. */
    private static final long BAD_COPY_PAUSE_MILLIS = 30_000;

    /**
     * So many times as long as a copy took, a member that is wrong again waits for the next: where that is a defect's doing it
     * would have the others busy for ever.
     */
    private static final long REST = 9;

    private static final long LOOK_MILLIS = 200;
    private static final long CLOSE_MILLIS_MAX = 10_000;

    /** What ends when the member stops to serve, and begins again with other data. */
    interface Service {
        /** On any thread; does not block. */
        void suspend(DatastoreException reason);

        /** Tells the others why; on a thread of its own. */
        void tell();

        /** Nothing is applied meanwhile. */
        void resume();

        /** The log runs again. */
        void resumed();
    }

    private final String name;
    private final StoreState state;
    private final StoreCopies copies;
    private final AppliedIndex applied;
    private final Replication replication;
    private final BooleanSupplier possible;
    private final Supplier<CompletableFuture<HashQuestion.Answer>> question;
    private final Service service;
    private final Runnable replaced;
    private final Consumer<Throwable> fatal;
    private @Nullable Thread worker; // guarded by this
    private final CompletableFuture<Void> atStart = new CompletableFuture<>(); // of the first time
    private final AtomicLong done = new AtomicLong();
    private volatile boolean closed;
    private String obstacle = ""; // told last; the worker's, as is the next
    private long restedNanos = System.nanoTime(); // until when one that is wrong again waits

    /**
     * @param possible whether there are others to copy from, who know how
     * @param question asks the leader what it thinks of this member's data and of its own
     * @param replaced runs when the database is another, and nothing is applied to it yet
     * @param fatal hears of what this member cannot go on after
     */
    Rebuild(
            String name,
            StoreState state,
            StoreCopies copies,
            AppliedIndex applied,
            Replication replication,
            BooleanSupplier possible,
            Supplier<CompletableFuture<HashQuestion.Answer>> question,
            Service service,
            Runnable replaced,
            Consumer<Throwable> fatal) {
        this.name = name;
        this.state = state;
        this.copies = copies;
        this.applied = applied;
        this.replication = replication;
        this.possible = possible;
        this.question = question;
        this.service = service;
        this.replaced = replaced;
        this.fatal = fatal;
    }

    /** How often it was done since the start. */
    long done() {
        return done.get();
    }

    static DatastoreException outOfService() {
        return DatastoreException.askAnother(
                Kind.CORRUPT, "this member's data is damaged, and is being replaced by the leader's; others serve");
    }

    /**
     * The same for a database that was found damaged when it was opened. Blocks until it is replaced: nobody must see what
     * stands in for it.
     *
     * @throws CorruptDatabaseException if nobody can replace it
     * @throws IOException if the member was stopped meanwhile; its cause says why
     */
    void await(CorruptDatabaseException damage) throws IOException {
        if (!atStart.isDone() && !begin(damage)) {
            throw damage;
        }
        try {
            atStart.get();
        } catch (ExecutionException e) {
            throw new IOException("the damaged database could not be replaced", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the damaged database was being replaced", damage);
        }
    }

    /**
     * The database is not to be used any more. Does not block.
     *
     * @return whether it will be replaced; else the member has to stop
     */
    boolean begin(CorruptDatabaseException damage) {
        DatastoreException reason;
        Thread begun;
        synchronized (this) {
            if (worker != null) {
                return true; // told again, by whoever was at it
            }
            if (closed || !possible.getAsBoolean()) {
                return false;
            }
            reason = outOfService();
            state.takeOutOfService(reason);
            begun = new Thread(this::run, name + "-rebuild");
            begun.setDaemon(true);
            worker = begun;
        }
        log.error("{} serves nobody until it has the leader's data: {}", name, damage.getMessage());
        applied.pause(reason);
        service.suspend(reason);
        begun.start();
        return true;
    }

    private void run() {
        try {
            service.tell();
            while (state.isDamaged()) {
                if (closed) {
                    return;
                }
                pause(attempt());
            }
            replication.restart(this::resume);
            service.resumed();
            log.info(
                    "{} has the leader's data and serves again appliedIndex={} revision={}",
                    name,
                    applied.get(),
                    state.revision());
            done.incrementAndGet();
            atStart.complete(null);
        } catch (InterruptedException e) {
            log.debug("{} is closing", name);
        } catch (IOException | RuntimeException e) {
            atStart.completeExceptionally(e);
            if (!closed) {
                fatal.accept(e);
            }
        } finally {
            atStart.completeExceptionally(Refusals.stopped()); // for who still waits
        }
    }

    private void resume() {
        synchronized (this) {
            worker = null; // from here on damage is new damage
        }
        StorePosition position = state.position();
        applied.replaced(position.appliedIndex(), position.appliedTerm());
        replaced.run();
        service.resume();
        state.returnToService();
        applied.resume();
    }

    private void pause(long millis) throws InterruptedException {
        for (long waited = 0; waited < millis && !closed; waited += LOOK_MILLIS) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    /** Returns how long to wait before the next, if the database is not replaced by then. */
    private long attempt() throws InterruptedException {
        try {
            if (replication.status().isLeader()) {
                await(replication.transferLeadership(0));
                return PAUSE_MILLIS;
            }
            Verdict leader = await(question.get()).leader();
            if (!isTrusted(leader, voters())) {
                told(
                        leader == Verdict.DIFFERENT
                                ? "the members' data has diverged; see the alarm CORRUPT"
                                : "the leader is still comparing its data with the other voters'; start any voter that is down");
                return PAUSE_MILLIS;
            }
            if (System.nanoTime() - restedNanos < 0 && state.outvoted().isSet()) {
                told("it was given data a short while ago, and that is wrong again; look after this machine");
                return PAUSE_MILLIS;
            }
            long least = applied.get();
            long begunNanos = System.nanoTime();
            await(replication.fetchDatabase(
                    least, copy -> copies.install(copy, keys -> state.replaceDamaged(keys, least))));
            long endedNanos = System.nanoTime();
            restedNanos = endedNanos + REST * (endedNanos - begunNanos);
            return 0;
        } catch (ExecutionException | IOException | RuntimeException e) {
            Throwable reason = Refusals.unwrap(e);
            told(String.valueOf(reason.getMessage()));
            return reason instanceof CorruptDatabaseException ? BAD_COPY_PAUSE_MILLIS : PAUSE_MILLIS;
        }
    }

    /**
     * Whether the leader's data may be copied. Where only two vote, and what this member was can no longer be compared, the
     * leader is the only one that has any.
     */
    static boolean isTrusted(Verdict leader, long voters) {
        return leader == Verdict.SOUND || (leader == Verdict.UNKNOWN && voters <= 2);
    }

    private long voters() {
        return replication.members().stream()
                .filter(member -> !member.learner())
                .count();
    }

    private void told(String reason) {
        if (!reason.equals(obstacle)) {
            obstacle = reason;
            log.warn("{} cannot have the leader's data yet: {}", name, reason);
        }
    }

    private <T> T await(CompletableFuture<T> future) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return future.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (closed) {
                    throw new InterruptedException();
                }
            }
        }
    }

    /** The member ends for {@code cause}: nobody waits for other data any more. Does not block. */
    void stop(Throwable cause) {
        closed = true;
        atStart.completeExceptionally(cause);
    }

    /** Ends what can be ended soon. An interrupt would close files under a thread that installs them. */
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            closed = true;
            running = worker;
        }
        if (running != null && running != Thread.currentThread()) {
            try {
                running.join(CLOSE_MILLIS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
