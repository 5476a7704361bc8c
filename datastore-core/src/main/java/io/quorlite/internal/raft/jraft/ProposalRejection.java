package io.quorlite.internal.raft.jraft;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.error.RaftError;
import org.jspecify.annotations.Nullable;

/** Distinguishes proposals that SOFAJRaft rejected before appending them from failures with an unknown outcome. */
public final class ProposalRejection {
    private static final String IS_NOT_LEADER = "Is not leader.";
    private static final String IS_TRANSFERRING = "Is transferring leadership.";
    private static final String OTHER_TERM = "expected_term=";

    private ProposalRejection() {}

    static Status transferring() {
        return new Status(RaftError.EBUSY, IS_TRANSFERRING);
    }

    /** Returns whether the leader rejected a request because it is transferring leadership. */
    public static boolean isTransferring(Status status) {
        return status.getRaftError() == RaftError.EBUSY && IS_TRANSFERRING.equals(status.getErrorMsg());
    }

    /**
     * Returns an exception for a failed {@code status} that proves that the proposal was never appended to the log.
     * Returns null if the proposal may be in the log and may still commit.
     */
    public static @Nullable ReplicationException of(Status status) {
        String message = String.valueOf(status.getErrorMsg());
        RaftError error = status.getRaftError();
        if (error == RaftError.EBUSY) {
            // Treat a leader that is transferring leadership as no longer the leader, so that the proposal goes to the
            // next one.
            return new ReplicationException(isTransferring(status) ? Kind.NOT_LEADER : Kind.OVERLOADED, message);
        }
        if (error == RaftError.ENODESHUTDOWN) {
            return new ReplicationException(Kind.STOPPED, message);
        }
        // The message must be checked: SOFAJRaft also reports "Leader stepped down" as EPERM, and the next leader often
        // commits such entries.
        boolean neverAppended = message.equals(IS_NOT_LEADER) || message.startsWith(OTHER_TERM);
        return error == RaftError.EPERM && neverAppended ? new ReplicationException(Kind.NOT_LEADER, message) : null;
    }
}
