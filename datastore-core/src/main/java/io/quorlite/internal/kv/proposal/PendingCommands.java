package io.quorlite.internal.kv.proposal;

import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.RequestPhases;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The commands that a {@link Proposer} has accepted and that have no result yet, including the queue of those not yet
 * sent to the Raft log. Guarded by the proposer's lock.
 */
final class PendingCommands {
    /** The in-flight log entry that carries a command. */
    interface InFlightEntry {
        /** Called when one of this log entry's commands has its result or has failed. */
        void commandCompleted();
    }

    /** A command whose caller is waiting for the result. */
    static final class Pending {
        final Proposal proposal;
        final int bytes;
        final int operations;
        final long deadlineNanos;
        final long graceNanos; // how long after the deadline a slow transfer of the command may continue
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        final RequestPhases phases = RequestPhases.current();

        @Nullable InFlightEntry entry; // null while queued

        Pending(Proposal proposal, int bytes, int operations, long deadlineNanos, long graceNanos) {
            this.proposal = proposal;
            this.bytes = bytes;
            this.operations = operations;
            this.deadlineNanos = deadlineNanos;
            this.graceNanos = graceNanos;
        }

        long sequence() {
            return proposal.id().sequence();
        }

        /** Returns whether the command may have entered a Raft log. */
        boolean isSent() {
            return entry != null;
        }
    }

    private final Map<Long, Pending> pending = new LinkedHashMap<>(); // oldest first, so earliest deadline first
    // by sequence, so a requeued command keeps its position
    private final TreeMap<Long, Pending> waiting = new TreeMap<>();
    private long waitingBytes;

    /** Adds a command and queues it for sending. Commands must be added in deadline order. */
    void add(Pending command) {
        pending.put(command.sequence(), command);
        queue(command);
    }

    /** Queues a command for sending to the Raft log: either a new command, or one whose log entry can never commit. */
    void queue(Pending command) {
        command.entry = null;
        waiting.put(command.sequence(), command);
        waitingBytes += command.bytes;
    }

    /** Dequeues the commands for one log entry, in order: as many as fit within the limits, but at least one. */
    List<Pending> gather(int operationsMax, int bytesMax) {
        List<Pending> gathered = new ArrayList<>();
        long bytes = 0;
        int operations = 0;
        for (Iterator<Pending> queue = waiting.values().iterator(); queue.hasNext(); ) {
            Pending next = queue.next();
            bytes += next.bytes;
            operations += next.operations;
            if (!gathered.isEmpty() && (bytes > bytesMax || operations > operationsMax)) {
                break;
            }
            queue.remove();
            waitingBytes -= next.bytes;
            gathered.add(next);
        }
        return gathered;
    }

    /** Removes a command so that it can be completed. Returns null if it was already removed. */
    @Nullable Pending remove(long sequence) {
        Pending removed = pending.remove(sequence);
        if (removed == null) {
            return null;
        }
        if (removed.entry == null) {
            waiting.remove(sequence);
            waitingBytes -= removed.bytes;
        } else {
            removed.entry.commandCompleted();
        }
        return removed;
    }

    boolean contains(Pending command) {
        return pending.containsKey(command.sequence());
    }

    /**
     * Returns the commands whose deadline is at or before {@code nowNanos}.
     *
     * @param transferring whether sent commands may use their grace period
     */
    List<Pending> expired(long nowNanos, boolean transferring) {
        List<Pending> late = new ArrayList<>();
        for (Pending candidate : pending.values()) {
            if (candidate.deadlineNanos - nowNanos > 0) {
                break;
            }
            if (!transferring || !candidate.isSent() || nowNanos - candidate.deadlineNanos >= candidate.graceNanos) {
                late.add(candidate);
            }
        }
        return late;
    }

    List<Pending> all() {
        return List.copyOf(pending.values());
    }

    /** Returns the commands that may have entered a Raft log. */
    List<Pending> sent() {
        return pending.values().stream().filter(Pending::isSent).toList();
    }

    int size() {
        return pending.size();
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns the next command to be sent, or null if none is queued. */
    @Nullable Pending firstWaiting() {
        return waiting.isEmpty() ? null : waiting.firstEntry().getValue();
    }

    int waitingCount() {
        return waiting.size();
    }

    long waitingBytes() {
        return waitingBytes;
    }
}
