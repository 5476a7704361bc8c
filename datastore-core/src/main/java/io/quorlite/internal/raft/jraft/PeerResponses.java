package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The leader's knowledge of each follower's replication progress, derived only from the follower's responses.
 * SOFAJRaft's own next indexes are not used, because they start from a guess. Thread-safe.
 */
public final class PeerResponses {
    /**
     * A member's replication state in one term.
     *
     * @param matchIndex the highest index up to which the member's log is known to match the leader's
     * @param silentNanos the time since its last response; {@code Long.MAX_VALUE} if it has not responded in this term
     * @param sendingSnapshot whether a snapshot is being sent to it
     * @param snapshotSent whether a snapshot was or is being sent to it in this term
     */
    public record View(long matchIndex, long silentNanos, boolean sendingSnapshot, boolean snapshotSent) {
        static final View NOTHING = new View(0, Long.MAX_VALUE, false, false);

        /** Returns whether the member responded within the last {@code millis} milliseconds. */
        public boolean respondedWithin(long millis) {
            return silentNanos <= TimeUnit.MILLISECONDS.toNanos(millis);
        }
    }

    private final Map<Long, PeerState> members = new ConcurrentHashMap<>();

    /** Returns the state of {@code memberId} as this member observed it while it was the leader of {@code term}. */
    public View view(long memberId, long term) {
        PeerState state = members.get(memberId);
        return state == null ? View.NOTHING : state.view(term);
    }

    /**
     * Registers an outgoing AppendEntries or InstallSnapshot request, so that its response can update the follower's
     * progress. Returns null for any other request.
     */
    @Nullable Request sent(long memberId, Message request) {
        if (request instanceof AppendEntriesRequest append) {
            return new Request(
                    stateOf(memberId), append.getTerm(), append.getPrevLogIndex() + append.getEntriesCount(), false);
        }
        if (request instanceof InstallSnapshotRequest install) {
            PeerState state = stateOf(memberId);
            state.copies(install.getTerm(), 1);
            return new Request(state, install.getTerm(), 0, true);
        }
        return null;
    }

    private PeerState stateOf(long memberId) {
        PeerState state = members.get(memberId);
        return state != null ? state : members.computeIfAbsent(memberId, id -> new PeerState());
    }

    /** An in-flight AppendEntries or InstallSnapshot request to a follower. Does not retain the request's entries. */
    static final class Request {
        private final PeerState state;
        private final long term;
        private final long lastIndex;
        private final boolean snapshot;

        private Request(PeerState state, long term, long lastIndex, boolean snapshot) {
            this.state = state;
            this.term = term;
            this.lastIndex = lastIndex;
            this.snapshot = snapshot;
        }

        void answered(Message response) {
            boolean matches = response instanceof AppendEntriesResponse append
                    && append.getSuccess()
                    && !append.hasErrorResponse()
                    && append.getTerm() == term;
            state.answered(term, matches ? lastIndex : 0);
            over();
        }

        void failed() {
            over();
        }

        private void over() {
            if (snapshot) {
                state.copies(term, -1);
            }
        }
    }

    private static final class PeerState {
        private long term; // all guarded by this
        private long matchIndex;
        private boolean answered;
        private long answeredNanos;
        private int copies;
        private boolean copied;

        synchronized void answered(long ofTerm, long matched) {
            if (begin(ofTerm)) {
                matchIndex = Math.max(matchIndex, matched);
                answered = true;
                answeredNanos = System.nanoTime();
            }
        }

        synchronized void copies(long ofTerm, int change) {
            if (begin(ofTerm)) {
                copies = Math.max(0, copies + change);
                copied = true;
            }
        }

        private boolean begin(long ofTerm) {
            if (ofTerm > term) {
                term = ofTerm;
                matchIndex = 0;
                answered = false;
                copies = 0;
                copied = false;
            }
            return ofTerm == term;
        }

        synchronized View view(long ofTerm) {
            if (ofTerm != term) {
                return View.NOTHING;
            }
            long silent = answered ? Math.max(0, System.nanoTime() - answeredNanos) : Long.MAX_VALUE;
            return new View(matchIndex, silent, copies > 0, copied);
        }
    }
}
