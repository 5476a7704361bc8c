package io.quorlite.internal.kv.proposal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.proposal.PendingCommands.Pending;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.RequestLoop;
import io.quorlite.internal.support.RequestPhases.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Proposes commands to the Raft log and completes their futures when they are applied.
 *
 * <p>Queued commands are batched into one entry. There is no batching timer: a command is sent immediately if fewer
 * than {@link #IN_FLIGHT_MAX} entries are in flight and the {@link BatchingPolicy} agrees, and otherwise when one of
 * them is applied. A {@link RequestLoop} first reads the other requests that have arrived. The caller of
 * {@link #propose} or the apply thread does the sending, one thread at a time, so commands are sent in arrival order.
 *
 * <p>A command that never entered a log is resent until its deadline, or rejected. The outcome of a sent command is
 * unknown until it is applied. If an entry of a later term is applied first, that copy can never commit, and the
 * command is queued again if {@link Failover} allows it.
 *
 * <p>Thread-safe. One lock guards all state; it is never held while calling the Raft log or completing a future.
 */
public final class Proposer {
    static final int ENTRY_OPERATIONS_MAX = 512;
    public static final int ENTRY_BYTES_MAX = 1 << 20;

    /**
     * The limit on proposed log entries that are not yet applied: enough to keep the replication pipeline busy, yet few
     * enough that commands are batched under load. A limit of 4 is too low on a slow disk: commands that arrive during
     * one fsync then miss the next one.
     */
    public static final int IN_FLIGHT_MAX = 16;

    static final int PENDING_MAX = 20_000;

    /**
     * The limit on the total size of queued commands. It scales with the heap, and always admits the largest request
     * that the heap supports.
     */
    static final long WAITING_BYTES_MAX =
            Math.min(64L << 20, Math.max(12L << 20, HeapLimits.ofThisProcess().resultBytes()));

    /**
     * The divisor of the request timeout that gives the overload threshold. If the oldest queued command has waited
     * longer than that threshold, new client commands are rejected. A new command would probably wait just as long and
     * then time out during replication, which leaves its outcome unknown.
     */
    private static final int WAIT_DIVISOR = 2;

    /**
     * The slowest link speed that is tolerated for a chunk of an SQL commit or of a restore: the chunk's timeout may be
     * extended by its transfer time at this rate. Such a command is proposed again after a timeout, so on a slow link a
     * fixed timeout would add duplicates faster than they can be sent.
     */
    private static final int SLOWEST_BYTES_PER_SECOND = 2 << 10;

    private static final Logger log = Loggers.getLogger(Proposer.class);

    private final Replication replication;
    private final Failover failover;
    private final long origin;
    private final long timeoutNanos;
    private final LongSupplier nanoClock;

    private final Object lock = new Object();
    private final PendingCommands pending = new PendingCommands();
    private final BatchingPolicy batching = new BatchingPolicy();
    private long applyBegunNanos; // used only by the apply thread
    private long lastSequence;
    private long judgedSequence; // value of lastSequence when adaptBatching() last ran
    private long appliedTerm;
    private long lastSentTerm = Long.MAX_VALUE; // the term in which the latest entry was sent
    private int inFlight;
    private boolean leaderless; // no leader accepted an entry; sending pauses until a leader is known
    private boolean sending;
    private final List<Runnable> deferredCompletions = new ArrayList<>(); // completions deferred to the next expire()
    private long failed; // commands that failed
    // the error with which new commands are rejected, or null; during shutdown it is set before the field "stopped"
    private @Nullable DatastoreException refused;
    private @Nullable DatastoreException stopped;

    /**
     * Creates a proposer.
     *
     * @param origin a random id of this process run, so that logged commands from before a restart are not mistaken for
     *     pending ones
     */
    public Proposer(
            Replication replication, Failover failover, long origin, long timeoutNanos, LongSupplier nanoClock) {
        this.replication = replication;
        this.failover = failover;
        this.origin = origin;
        this.timeoutNanos = timeoutNanos;
        this.nanoClock = nanoClock;
    }

    /**
     * Proposes a command. Completes with the outcome of applying it on this member, or fails with a
     * {@link DatastoreException}.
     */
    public CompletableFuture<Outcome> propose(Command command) {
        return propose(command, true);
    }

    /**
     * Proposes a client's command like {@link #propose}, but rejects it immediately if the queue is too slow to meet
     * the timeout.
     */
    public CompletableFuture<Outcome> proposeForClient(Command command) {
        return propose(command, false);
    }

    /**
     * Proposes a command that is valid only while this member leads in {@code term}, such as the revocation of an
     * expired lease. The command is never resent, and is a no-op if it is committed in an entry of another term.
     */
    public CompletableFuture<Outcome> proposeInTerm(Command command, long term) {
        return propose(new Command.InTerm(term, command), true);
    }

    private CompletableFuture<Outcome> propose(Command command, boolean ignoreBacklog) {
        int bytes = CommandCost.bytes(command);
        int operations = CommandCost.operations(command);
        Pending added;
        synchronized (lock) {
            long now = nanoClock.getAsLong();
            DatastoreException rejection = rejection(bytes);
            if (rejection == null && !ignoreBacklog && isBacklogged(now)) {
                rejection = new DatastoreException(
                        Kind.OVERLOADED,
                        "this member is overloaded: queued writes have waited half of the request timeout to be proposed");
            }
            if (rejection != null) {
                return CompletableFuture.failedFuture(rejection);
            }
            RequestId id = new RequestId(origin, ++lastSequence);
            long graceNanos = ignoreBacklog ? TimeUnit.SECONDS.toNanos(bytes / SLOWEST_BYTES_PER_SECOND) : 0;
            added = new Pending(new Proposal(id, command), bytes, operations, now + timeoutNanos, graceNanos);
            added.phases.enter(Phase.QUEUE, now);
            pending.add(added);
        }
        sendAfterArrivedRequests();
        return added.result;
    }

    private void sendAfterArrivedRequests() {
        Executor loop = RequestLoop.current();
        if (loop == null) {
            send();
            return;
        }
        try {
            loop.execute(this::send);
        } catch (RejectedExecutionException e) {
            send(); // the loop is shutting down
        }
    }

    /**
     * Returns whether the command was proposed by this process run, in which case a caller may be waiting for its
     * result.
     */
    public boolean isOwn(RequestId id) {
        return id.origin() == origin;
    }

    /**
     * Notes when the apply thread began the batch that it reports to {@link #applied} next. Only that thread calls it.
     */
    public void applying(long begunNanos) {
        applyBegunNanos = begunNanos;
    }

    /**
     * Completes the commands of an entry that was applied and committed to the database. Call it for every entry in log
     * order, including empty ones.
     *
     * @param proposals the entry's proposals; may be limited to those for which {@link #isOwn} is true
     * @param results the outcomes, parallel to {@code proposals}
     */
    public void applied(long term, List<Proposal> proposals, List<Outcome> results) {
        List<Runnable> completions = new ArrayList<>(proposals.size());
        synchronized (lock) {
            if (term > appliedTerm) {
                appliedTerm = term;
                repeatEarlierTerms(completions);
            }
            long now = proposals.isEmpty() ? 0 : nanoClock.getAsLong();
            for (int i = 0; i < proposals.size(); i++) {
                RequestId id = proposals.get(i).id();
                Pending done = isOwn(id) ? remove(id.sequence()) : null;
                if (done != null) {
                    done.phases.enter(Phase.APPLY, applyBegunNanos);
                    done.phases.enter(Phase.RESPOND, now);
                    Outcome result = results.get(i);
                    completions.add(() -> done.result.complete(result));
                }
            }
        }
        send(); // send first, so that replication proceeds while callbacks run
        completions.forEach(Runnable::run);
    }

    /**
     * Fails all commands already sent to the Raft log with an unknown outcome, because this member is installing a
     * snapshot and will not apply their entries individually. The futures are completed later, by {@link #expire}: a
     * callback may close the store, which would deadlock the thread that installs the snapshot.
     */
    public void failSentAsUnknown() {
        synchronized (lock) {
            for (Pending command : pending.sent()) {
                fail(
                        command,
                        unknown(
                                "the outcome is unknown: this member is installing a snapshot that may include the write"),
                        deferredCompletions);
            }
        }
    }

    /** Resumes sending queued commands after a period without a leader. Call it when a leader is, or may be, known. */
    public void leaderKnown() {
        synchronized (lock) {
            leaderless = false;
        }
        send();
    }

    /** Fails the commands whose deadline has passed, and adapts the batching. Call it periodically. */
    public void expire() {
        adaptBatching();
        boolean transferring = isTransferring();
        List<Runnable> completions = new ArrayList<>();
        synchronized (lock) {
            takeDeferred(completions);
            boolean noLeader = awaitsLeader();
            for (Pending command : pending.expired(nanoClock.getAsLong(), transferring)) {
                fail(command, timedOut(command, noLeader), completions);
            }
        }
        completions.forEach(Runnable::run);
        send();
    }

    private void adaptBatching() {
        synchronized (lock) {
            if (judgedSequence == lastSequence) {
                return; // no new commands, so there is no need to query the commit speed
            }
            judgedSequence = lastSequence;
        }
        boolean quickly = replication.commitsQuickly();
        synchronized (lock) {
            batching.setCommitsQuickly(quickly);
        }
    }

    /** Returns whether bulk data is moving on a link to another member; see {@link Replication#isTransferring}. */
    public boolean isTransferring() {
        return replication.isTransferring();
    }

    /** Returns the number of commands that have not completed yet. */
    public long pending() {
        synchronized (lock) {
            return pending.size();
        }
    }

    /** Returns the number of commands that failed without a result. */
    public long failed() {
        synchronized (lock) {
            return failed;
        }
    }

    /** Rejects new commands from now on. Pending commands continue. */
    public void rejectNewCommands(DatastoreException reason) {
        synchronized (lock) {
            refused = reason;
        }
    }

    /** Waits until all pending commands have completed, for at most {@code longest}. */
    public void awaitIdle(Duration longest) {
        long end = System.nanoTime() + longest.toNanos();
        synchronized (lock) {
            try {
                for (long left = longest.toNanos(); !pending.isEmpty() && left > 0; left = end - System.nanoTime()) {
                    TimeUnit.NANOSECONDS.timedWait(lock, left);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // an interrupt ends the wait
            }
        }
    }

    /**
     * Stops the proposer permanently. Commands already sent to the Raft log fail with an unknown outcome, and all
     * others with {@code reason}.
     */
    public void stop(DatastoreException reason) {
        List<Runnable> completions = new ArrayList<>();
        synchronized (lock) {
            stopped = reason;
            takeDeferred(completions);
            for (Pending command : pending.all()) {
                DatastoreException error =
                        command.isSent() ? unknown("the store stopped before the outcome was known") : reason;
                fail(command, error, completions);
            }
        }
        completions.forEach(Runnable::run);
    }

    private void takeDeferred(List<Runnable> completions) {
        completions.addAll(deferredCompletions);
        deferredCompletions.clear();
    }

    private @Nullable DatastoreException rejection(int bytes) {
        if (stopped != null) {
            return stopped;
        }
        if (refused != null) {
            return refused;
        }
        if (bytes > replication.entryBytesMax()) {
            return new DatastoreException(
                    Kind.REQUEST_TOO_LARGE,
                    "the request of " + bytes + " bytes exceeds the Raft log entry limit of "
                            + replication.entryBytesMax() + " bytes");
        }
        if (pending.size() >= PENDING_MAX || pending.waitingBytes() + bytes > WAITING_BYTES_MAX) {
            return new DatastoreException(
                    Kind.OVERLOADED,
                    "too many pending proposals: " + pending.size() + " are incomplete, and " + pending.waitingBytes()
                            + " bytes are queued");
        }
        return null;
    }

    /**
     * Returns whether the oldest queued command has waited more than half of the request timeout. Returns false while
     * there is no leader, because that wait does not indicate overload.
     */
    private boolean isBacklogged(long nowNanos) {
        Pending next = pending.firstWaiting();
        return next != null && !awaitsLeader() && next.deadlineNanos - nowNanos < timeoutNanos / WAIT_DIVISOR;
    }

    /** Returns whether sending is paused. A new command must not overtake one that may have to be repeated. */
    private boolean awaitsLeader() {
        return leaderless || (pending.size() > pending.waitingCount() && failover.isInDoubt(lastSentTerm));
    }

    private static DatastoreException timedOut(Pending command, boolean noLeader) {
        if (command.isSent()) {
            return unknown("the write was proposed but not applied within the request timeout; its outcome is unknown");
        }
        return noLeader
                ? new DatastoreException(Kind.NO_LEADER, "no leader within the request timeout")
                : new DatastoreException(
                        Kind.OVERLOADED,
                        "this member is overloaded: the write was not proposed within the request timeout");
    }

    private static DatastoreException unknown(String message) {
        return new DatastoreException(Kind.OUTCOME_UNKNOWN, message);
    }

    /** Sends queued commands, up to the in-flight limit. Returns immediately if another thread is already sending. */
    private void send() {
        synchronized (lock) {
            if (sending) {
                return;
            }
            sending = true;
        }
        boolean done = false;
        try {
            for (Entry entry = next(); entry != null; entry = next()) {
                propose(entry);
            }
            done = true;
        } finally {
            if (!done) { // probably out of memory; let the next caller try again
                synchronized (lock) {
                    sending = false;
                }
            }
        }
    }

    private void propose(Entry entry) {
        try {
            replication.propose(CommandCodec.encode(entry.proposals(), entry.bytes()), entry);
        } catch (RuntimeException | Error e) {
            // A bug or out of memory. The entry may have been sent, so its outcome must be reported as unknown.
            log.error("failed to propose a Raft log entry", e);
            entry.unknown(
                    new ReplicationException(ReplicationException.Kind.STOPPED, "failed to propose a Raft log entry"));
        }
    }

    /** Builds the next entry to send. If none can be sent, clears {@code sending} and returns null. */
    private @Nullable Entry next() {
        synchronized (lock) {
            if (stopped != null
                    || awaitsLeader()
                    || inFlight >= IN_FLIGHT_MAX
                    || !pending.hasWaiting()
                    || batching.shouldWait(pending.waitingCount(), pending.waitingBytes(), nanoClock.getAsLong())) {
                sending = false;
                return null;
            }
            Entry entry = new Entry(pending.gather(ENTRY_OPERATIONS_MAX, ENTRY_BYTES_MAX));
            inFlight++;
            long now = nanoClock.getAsLong();
            batching.sent(entry.commands.size(), now);
            for (Pending command : entry.commands) {
                command.phases.enter(Phase.COMMIT, now);
            }
            return entry;
        }
    }

    private void repeatEarlierTerms(List<Runnable> completions) {
        for (Pending command : pending.sent()) {
            if (command.entry instanceof Entry entry && entry.isOvertaken()) {
                entry.takeBack(true, overtaken(), completions);
            }
        }
    }

    private static DatastoreException overtaken() {
        return new DatastoreException(Kind.LEADER_CHANGED, "the leader changed before the command was replicated");
    }

    private void fail(Pending command, DatastoreException reason, List<Runnable> completions) {
        if (remove(command.sequence()) != null) {
            failed++;
            completions.add(() -> command.result.completeExceptionally(reason));
        }
    }

    private @Nullable Pending remove(long sequence) {
        Pending removed = pending.remove(sequence);
        if (pending.isEmpty()) {
            lock.notifyAll();
        }
        return removed;
    }

    /** The commands that are in flight in one log entry. Mutable fields are guarded by the proposer's lock. */
    private final class Entry implements ProposalListener, PendingCommands.InFlightEntry {
        private final List<Pending> commands;
        private int incomplete;
        private boolean holdsSlot = true; // whether this entry counts against IN_FLIGHT_MAX
        private long sentTerm; // the Raft term in which the entry was sent; 0 until known

        Entry(List<Pending> commands) {
            this.commands = commands;
            this.incomplete = commands.size();
            commands.forEach(command -> command.entry = this);
        }

        List<Proposal> proposals() {
            List<Proposal> proposals = new ArrayList<>(commands.size());
            commands.forEach(command -> proposals.add(command.proposal));
            return proposals;
        }

        /** Returns the entry's approximate size in bytes, erring on the high side. */
        int bytes() {
            return commands.stream().mapToInt(command -> command.bytes).sum();
        }

        boolean isOvertaken() {
            return sentTerm != 0 && sentTerm < appliedTerm;
        }

        @Override
        public void commandCompleted() {
            if (--incomplete == 0) {
                releaseSlot();
            }
        }

        @Override
        public void sent(long term) {
            List<Runnable> completions = new ArrayList<>();
            synchronized (lock) {
                sentTerm = term;
                lastSentTerm = term;
                if (isOvertaken()) { // a later term's entry was applied before this callback
                    leaderless = true; // the known leader is outdated
                    takeBack(true, overtaken(), completions);
                }
            }
            completions.forEach(Runnable::run);
            send();
        }

        @Override
        public void refused(ReplicationException reason) {
            List<Runnable> completions = new ArrayList<>();
            synchronized (lock) {
                boolean resend = stopped == null && isLeaderUnavailable(reason.kind());
                leaderless |= resend && !isOvertaken();
                takeBack(resend, ExceptionMapper.ofReplication(reason), completions);
            }
            completions.forEach(Runnable::run);
            send();
        }

        @Override
        public void unknown(ReplicationException reason) {
            synchronized (lock) {
                // the entry's commands keep waiting until they are applied, an entry of a later term is applied, or
                // they time out
                releaseSlot();
            }
            send();
        }

        /** Queues the commands again or fails them. This entry must be certain never to commit. */
        void takeBack(boolean resend, DatastoreException reason, List<Runnable> completions) {
            releaseSlot();
            for (Pending command : open()) {
                if (resend && Failover.mayRepeat(command.proposal.command())) {
                    command.phases.enter(Phase.QUEUE);
                    pending.queue(command);
                } else {
                    fail(command, reason, completions);
                }
            }
        }

        private List<Pending> open() {
            return commands.stream()
                    .filter(command -> command.entry == this && pending.contains(command))
                    .toList();
        }

        private void releaseSlot() {
            if (holdsSlot) {
                holdsSlot = false;
                inFlight--;
                batching.finished(commands.size());
            }
        }
    }

    private static boolean isLeaderUnavailable(ReplicationException.Kind kind) {
        return switch (kind) {
            case NO_LEADER, NOT_LEADER, LEADER_CHANGED, TIMEOUT -> true;
            case OVERLOADED, TOO_LARGE, MEMBERSHIP, STOPPED -> false;
        };
    }
}
