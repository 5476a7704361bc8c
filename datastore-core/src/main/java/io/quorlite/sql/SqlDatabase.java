package io.quorlite.sql;

import io.quorlite.command.SqlRound;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.DatabaseFiles;
import io.quorlite.sqlite.StoppedDatabase;
import io.quorlite.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A replicated database on this member: the log drives it, clients talk to it. Its file is open while somebody needs it. Thread-safe;
 * the log's calls come from one thread, in its order.
 */
public final class SqlDatabase implements AutoCloseable {
    /** So long a file stays open that nobody uses. */
    static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /** So much more has to be free before something is tried again that there was no room for. */
    private static final long MORE_ROOM_BYTES = 16 << 20;

    /**
     * What a database needs of the store around it.
     *
     * @param log takes its rounds
     * @param outcomeNanosMax how long a client waits for the log before its outcome is unknown
     * @param statementNanosMax how long a statement of a client that writes may run
     * @param millis the wall clock
     * @param seeds numbers that do not come twice on any member
     * @param refusal of changes; null where they are taken
     * @param threads run what takes long, two tasks of each database at most at the same time
     * @param fatal is called with an error of the disk, after which the member must stop
     * @param room for what the log brings
     */
    public record Surroundings(
            RoundLog log,
            long outcomeNanosMax,
            long statementNanosMax,
            LongSupplier millis,
            LongSupplier seeds,
            Supplier<@Nullable WriteRefusal> refusal,
            Executor threads,
            Consumer<Throwable> fatal,
            LogRoom room) {
        /** On a disk that is never full. */
        public Surroundings(
                RoundLog log,
                long outcomeNanosMax,
                long statementNanosMax,
                LongSupplier millis,
                LongSupplier seeds,
                Supplier<@Nullable WriteRefusal> refusal,
                Executor threads,
                Consumer<Throwable> fatal) {
            this(log, outcomeNanosMax, statementNanosMax, millis, seeds, refusal, threads, fatal, LogRoom.ENDLESS);
        }
    }

    private final Path file;
    private final long id;
    private final Surroundings surroundings;
    private final SqlQuota quota;
    private final Soundness soundness;
    private final ApplyQueue queue;
    private final UndoneRounds undone;
    private final OpenSessions sessions;
    private volatile @Nullable ResultDifference difference;
    private volatile boolean overruling;
    private volatile long servingFrom;
    private volatile long wantedBytes; // where it lacks room
    private volatile long committedBytes;

    // guarded by this
    private @Nullable OpenDatabase open;
    private RoundPosition position = RoundPosition.START; // at least, while it is not open
    private final LeadingTerm leadingTerm = new LeadingTerm();
    private int uses;
    private int persisting; // of those
    private @Nullable RoundPosition durable; // null where nobody knows
    private long usedNanos;
    private volatile boolean closed; // written under it

    /**
     * @param file is made when it is needed
     * @param id of the database in the cluster
     * @param passed how far the log has come; all of it that is for this database was given to {@link #apply}
     * @param quota of this one and others
     */
    SqlDatabase(Path file, long id, PassedIndex passed, Surroundings surroundings, SqlQuota quota) {
        this.file = file;
        this.id = id;
        this.surroundings = surroundings;
        this.quota = quota;
        this.soundness = new Soundness(id, surroundings.fatal(), this::stop);
        this.sessions = new OpenSessions(surroundings.threads(), soundness);
        this.queue = new ApplyQueue(surroundings.threads(), passed, soundness);
        this.undone = new UndoneRounds(
                DatabaseFiles.sibling(file, ".undone"),
                () -> soundness.needsCopy() ? surroundings.room().freeBytes() : 0);
    }

    /** Whether nobody is served here any more: it was dropped, or this member stops. */
    public boolean isClosed() {
        return closed;
    }

    /** In the cluster; that of one that was dropped never comes back. */
    public long id() {
        return id;
    }

    /** Finds out how far its file is. Before it is used. */
    synchronized void look() throws IOException {
        if (!DatabaseFiles.exists(file)) {
            return;
        }
        if (Files.exists(DatabaseFiles.sibling(file, "-wal"))) {
            opened(); // what a killed life wrote there may not be on the disk yet
            closeIfIdle(0);
            return;
        }
        RoundPosition found;
        try {
            found = LargeStack.call(() -> Optional.ofNullable(
                            StoppedDatabase.ask(file, connection -> new RoundTable(connection).read())))
                    .orElse(null);
        } catch (IOException | StorageException e) {
            found = null; // opening it tells more, and may mend it
        }
        committedBytes = file.toFile().length(); // none where a copy has yet to take its place
        position = found == null ? opened().position() : found;
    }

    /** To be given back: so long its file stays open. */
    synchronized OpenDatabase take() {
        OpenDatabase taken = opened();
        uses++;
        return taken;
    }

    synchronized void giveBack() {
        uses--;
        usedNanos = System.nanoTime();
    }

    private OpenDatabase opened() {
        OpenDatabase known = open;
        if (known != null) {
            return known;
        }
        if (closed) {
            throw new StorageException("the database was closed on this member");
        }
        OpenDatabase opened;
        try {
            opened = LargeStack.call(
                    () -> OpenDatabase.open(file, id, surroundings, quota, bytes -> committedBytes = bytes, soundness));
        } catch (IOException e) {
            throw new StorageException("opening " + file, e);
        }
        ResultDifference overruled = difference;
        if (overruled != null && overruling) {
            opened.replica().overruleResultsOf(overruled.term());
        }
        if (opened.position().sequence() < position.sequence()) {
            lost("has had " + opened.position().sequence() + " rounds of " + position.sequence());
        }
        if (leadingTerm.get() != 0) {
            opened.turns().open(leadingTerm.get());
        }
        open = opened;
        usedNanos = System.nanoTime();
        return opened;
    }

    /** Lets its file go where nobody has used it for a while. */
    void closeIfIdleLater(long nanos) {
        if (isIdle(nanos)) {
            surroundings.threads().execute(() -> closeIfIdle(nanos));
        }
    }

    synchronized boolean isOpen() {
        return open != null;
    }

    private synchronized boolean isIdle(long nanos) {
        return open != null
                && uses == 0
                && sessions.isEmpty()
                && queue.isIdle()
                && System.nanoTime() - usedNanos >= nanos;
    }

    /** @param nanos for so long nobody has used it */
    synchronized void closeIfIdle(long nanos) {
        OpenDatabase idle = open;
        if (idle == null || !isIdle(nanos)) {
            return;
        }
        try {
            idle.replica().persist();
            position = idle.position();
            open = null;
            idle.turns().retire();
            idle.readers().close();
            idle.replica().close();
        } catch (IOException | RuntimeException e) {
            soundness.accept(e);
        }
    }

    /**
     * A client's conversation, as the JDBC driver has it.
     *
     * @param barrier see {@link #session}
     * @param elected whether this member leads: a write then waits until the database has come as far
     * @param timer ends what takes too long, and what a client has forgotten; nothing that it is given blocks
     */
    public Session open(ReadBarrier barrier, BooleanSupplier elected, ScheduledExecutorService timer)
            throws SessionException {
        OpenDatabase taken;
        try {
            taken = take();
        } catch (StorageException e) {
            throw new SessionException(
                    Condition.UNREACHABLE, "this member cannot open the database: " + e.getMessage());
        }
        try {
            return ClientSession.open(limited -> session(taken, limited, elected), barrier, timer, sessions);
        } finally {
            giveBack();
        }
    }

    /** @param barrier is asked before what a read sees is fixed; {@link #awaitApplied} does the rest of its work */
    synchronized SqlSession session(ReadBarrier barrier) {
        return session(opened(), barrier, () -> false);
    }

    private SqlSession session(OpenDatabase parts, ReadBarrier barrier, BooleanSupplier elected) {
        BooleanSupplier aboutToLead = () -> !closed && !needsCopy() && !lacksRoom() && elected.getAsBoolean();
        ReadBarrier reads = () -> {
            awaitApplied(servingFrom);
            barrier.await();
        };
        ReadBarrier whole = new SoundBarrier(
                soundness, reads, () -> leadingTerm.await(aboutToLead, surroundings.outcomeNanosMax()));
        return new SqlSession(parts.readers(), parts.leader(), whole, surroundings.millis(), surroundings.seeds());
    }

    OpenSessions sessions() {
        return sessions;
    }

    /** How far it is at least: exactly, while it is open, and after {@link #look}. */
    synchronized RoundPosition position() {
        return open == null ? position : open.position();
    }

    /** Serves nobody before the log has come to {@code index}. */
    void serveFrom(long index) {
        servingFrom = index;
    }

    /** The log has come to {@code index}, by which there were {@code rounds}. Where some are missing they will not come any more. */
    void require(long rounds, long index) {
        queue.add(index, 0, () -> {
            long had = position().sequence();
            if (had < rounds) {
                lost("has had " + had + " rounds of " + rounds);
            }
        });
    }

    private void lost(String reason) {
        soundness.lost(reason);
        queue.stop();
    }

    /**
     * Waits until this database has all that the log had at {@code index}, which this member has come to.
     *
     * @throws SqlFailure if it cannot be served here
     */
    public void awaitApplied(long index) throws SqlFailure {
        queue.await(index, surroundings.statementNanosMax() + surroundings.outcomeNanosMax());
        soundness.require();
    }

    /**
     * The log has a round for this database. Does it when its turn comes; waits only where too much does.
     *
     * @param bytes of the round
     */
    void apply(SqlRound round, long bytes, long index, long term) {
        undone.add(new UndoneRounds.Given(round, bytes, index, term));
        queue.add(index, bytes, () -> meet(round, index, term));
    }

    /** What it was given and has not done, for whoever takes its place. */
    UndoneRounds undone() {
        return undone;
    }

    private void meet(SqlRound round, long index, long term) {
        long freeBytes = surroundings.room().freeBytes();
        OpenDatabase taken = take();
        try {
            RoundPosition had = taken.position();
            long next = had.sequence() + 1;
            if (round.sequence() > next) {
                lost("lacks the rounds between " + had.sequence() + " and " + round.sequence());
            } else if (round.sequence() == next && round.baseHash() != had.hash()) {
                lost("differs: the leader made round " + next + " on other rows"); // a late one has an older number
            } else if (soundness.needsCopy()) {
                queue.stop();
            } else {
                boolean ofSchema = Changes.mayBeOfSchema(round);
                taken.readers().changing(ofSchema);
                try {
                    taken.turns().meet(round, index, term);
                } finally {
                    taken.readers().changed(ofSchema);
                }
                undone.done();
            }
        } catch (SqlReplica.EndedException e) {
            queue.stop(); // which it is by now
        } catch (SqlReplica.RoomlessException e) {
            wantedBytes = freeBytes + MORE_ROOM_BYTES;
            soundness.waitForRoom();
            queue.stop();
        } catch (DivergedException e) {
            difference = e.difference();
            lost("differs: " + e.getMessage());
        } finally {
            giveBack();
        }
    }

    /** Whether it has something else than the leader's, or less: it serves nobody, and has to be replaced by a copy. */
    public boolean needsCopy() {
        return soundness.needsCopy();
    }

    /** Returns whether applying is paused, because the disk is full or after an error. The database serves no client until it is reopened. */
    public boolean lacksRoom() {
        return soundness.lacksRoom() || soundness.isSuspended();
    }

    /** Returns whether a paused database should be reopened: the disk has more free space, or the delay after an error has passed. */
    public boolean hasMoreRoom() {
        return soundness.isSuspended()
                ? soundness.isRetryDue()
                : surroundings.room().freeBytes() >= wantedBytes;
    }

    /** Whether it keeps all that it was given meanwhile: else only a copy, or the log from its beginning, has that. */
    public boolean keepsUndone() {
        return undone.letGoIndex() == 0;
    }

    /** Where its file is kept as it was, if it was damaged. */
    public Path damagedFile() {
        return OpenDatabase.damaged(file);
    }

    /** What it last got where its leader had got something else; null for nothing. */
    public @Nullable ResultDifference difference() {
        return difference;
    }

    /** Most members got something else than this one in a round that all have. */
    public void outvoted(long round) {
        lost("had other results in round " + round + " than most members");
    }

    /** How many rounds it has had, at least. */
    public long rounds() {
        return position().sequence();
    }

    /**
     * Before it is used: goes on with what another object for the same file has found.
     *
     * @param found a difference, in which most members had the same as this one; null for none
     */
    void overrule(@Nullable ResultDifference found) {
        difference = found;
        overruling = found != null;
    }

    /** Somebody found its file damaged: only another member's copy mends that. */
    public void damaged(CorruptDatabaseException damage) {
        soundness.accept(damage);
    }

    /** This member leads in {@code term}, and this database has done all that came before. */
    synchronized void lead(long term) {
        if (open != null) {
            open.turns().open(term);
        }
        leadingTerm.set(term);
    }

    private synchronized void follow() {
        leadingTerm.set(0);
        if (open != null) {
            open.turns().close();
        }
    }

    /** This member leads in {@code term}, and its log has all that came before. */
    void leadershipGained(long term) {
        queue.addBehind(() -> lead(term));
    }

    void leadershipLost() {
        queue.addBehind(this::follow);
    }

    /** Waits until everything up to {@code index} is done, or cannot be. Returns false where {@code endNanos} came first. */
    boolean awaitDone(long index, long endNanos) {
        return queue.awaitDone(index, endNanos);
    }

    /** Up to which index of the log nothing is left to do. */
    long done() {
        return queue.done();
    }

    /**
     * Makes durable what is applied. Any thread, while writes go on.
     *
     * @return the index up to which the log is not needed for this database
     */
    long persist() throws IOException {
        long done = queue.done();
        OpenDatabase persisted;
        synchronized (this) {
            persisted = open; // what is not open is durable
            persisting += persisted == null ? 0 : 1;
            uses += persisted == null ? 0 : 1;
        }
        if (persisted != null) {
            RoundPosition reached = persisted.position();
            try {
                if (!reached.equals(durable())) {
                    persisted.replica().persist();
                    durable(reached);
                }
            } catch (CorruptDatabaseException e) {
                damaged(e); // which is no damage of the keys, whose log asks
            } finally {
                synchronized (this) {
                    uses--; // which is no use that keeps it open
                    persisting--;
                    notifyAll();
                }
            }
        }
        return soundness.needsCopy() ? Long.MAX_VALUE : done;
    }

    private synchronized @Nullable RoundPosition durable() {
        return durable;
    }

    private synchronized void durable(RoundPosition reached) {
        durable = reached;
    }

    /** Writes a consistent copy to {@code target}, which does not exist, while writes go on. */
    public void copyTo(Path target) throws IOException {
        OpenDatabase copied = take();
        try {
            LargeStack.run(() -> copied.replica().database().copyTo(target));
        } finally {
            giveBack();
        }
    }

    /** Writes an ordinary file of SQLite's with all that clients have here, while writes go on. It does not exist before. */
    public void exportTo(Path target) throws IOException {
        copyTo(target);
        boolean done = false;
        try {
            LargeStack.run(() -> PlainFile.makeOf(target));
            done = true;
        } finally {
            if (!done) {
                Files.deleteIfExists(target);
            }
        }
    }

    /** What its file takes, and what is yet to be moved there; 0 where it has none. Any thread. */
    public long bytes() {
        return file.toFile().length()
                + DatabaseFiles.sibling(file, "-wal").toFile().length();
    }

    /** How long its file is once all that is committed was moved there. Any thread; asks no disk. */
    long committedBytes() {
        return committedBytes;
    }

    /** The member is closing: the log waits no more for room here. */
    void leave() {
        queue.leave();
    }

    /** Nothing is done any more behind what is under way. */
    void stop() {
        queue.stop();
    }

    /** The same as {@link #close} after an error of the disk: nothing more is written to it. */
    void abandon() {
        OpenDatabase ended = end();
        if (ended != null) {
            LargeStack.run(ended.replica()::abandon);
        }
        undone.close();
    }

    /** Ends what clients do here; a file may take the place of this one's when it returns. */
    @Override
    public void close() {
        makeRoom();
        undone.close();
    }

    /** The same, and keeps what it has not done, and what still comes, for whoever takes its place. */
    void makeRoom() {
        OpenDatabase ended = end();
        if (ended != null) {
            LargeStack.run(ended.replica()::close);
        }
    }

    private @Nullable OpenDatabase end() {
        queue.stop();
        synchronized (this) {
            if (open != null) {
                open.replica().writer().end();
            }
        }
        queue.close();
        OpenDatabase ended;
        synchronized (this) {
            closed = true;
            ended = open;
            open = null;
        }
        if (ended != null) {
            ended.turns().retire(); // nobody waits for the log any more
        }
        sessions.close();
        if (ended != null) {
            ended.readers().close();
            awaitPersisted();
        }
        return ended;
    }

    private synchronized void awaitPersisted() {
        boolean interrupted = false;
        while (persisting > 0) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
