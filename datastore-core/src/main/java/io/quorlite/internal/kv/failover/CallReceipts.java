package io.quorlite.internal.kv.failover;

import io.quorlite.internal.command.CommitReceipt;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.jdbc.session.internal.remote.RecoveredOutcome;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Finds the outcomes of forwarded SQL calls in the log, for calls whose response was lost. Thread-safe. */
public final class CallReceipts {
    private final Failover failover;
    private final Map<Long, TrackedCall> calls = new ConcurrentHashMap<>();

    CallReceipts(Failover failover) {
        this.failover = failover;
    }

    /**
     * Starts looking in the log for the receipt of an SQL call that is about to be sent to the leader of {@code term}.
     */
    public TrackedCall track(long callId, long term) {
        TrackedCall call = new TrackedCall(callId, term);
        calls.put(callId, call);
        return call;
    }

    /** Receives a committed SQL entry, before {@link Failover#applied} reports a later term. */
    public void committed(SqlEntry entry) {
        if (entry instanceof PageChunk chunk) {
            for (CommitReceipt receipt : chunk.receipts()) {
                TrackedCall call = calls.get(receipt.callId());
                if (call != null) {
                    call.receipt = receipt;
                }
            }
        }
    }

    /** Reports that this member will not see some entries, because a snapshot replaces them. */
    public void entriesSkipped() {
        calls.values().forEach(call -> call.mayBeSkipped = true);
    }

    /** A forwarded SQL call whose outcome the log can show. */
    public final class TrackedCall {
        private final long callId;
        private final long callTerm;
        private volatile @Nullable CommitReceipt receipt;
        private volatile boolean mayBeSkipped;

        private TrackedCall(long callId, long callTerm) {
            this.callId = callId;
            this.callTerm = callTerm;
        }

        /** Returns the call's outcome. If there is a new leader, waits up to {@code nanosMax} for its first entry. */
        public RecoveredOutcome awaitOutcome(long nanosMax) {
            var unused = failover.await(() -> failover.isOver(callTerm) || failover.term() <= callTerm, nanosMax);
            boolean termIsOver = failover.isOver(callTerm); // read first: the evidence below is then final
            CommitReceipt found = receipt;
            if (found != null && found.complete()) {
                return new RecoveredOutcome.Committed(found.changes(), found.lastRowid());
            }
            return termIsOver && found == null && !mayBeSkipped
                    ? new RecoveredOutcome.NotCommitted()
                    : new RecoveredOutcome.Unknown();
        }

        /** Stops looking for the receipt. */
        public void end() {
            calls.remove(callId, this);
        }
    }
}
