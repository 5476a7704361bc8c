package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.FSMCaller;
import io.quorlite.sofajraft.core.BallotBox;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.storage.LogManager;
import java.lang.reflect.Field;

/**
 * Reads a started node's log indexes without SOFAJRaft's node lock. SOFAJRaft holds that lock while it writes the vote
 * file, so its own getters hang with the disk, and every health check and request timeout would hang with them.
 * Thread-safe.
 */
final class UnlockedIndexes {
    private final LogManager log;
    private final BallotBox ballots;
    private final FSMCaller applier;

    UnlockedIndexes(NodeImpl node) {
        this.log = (LogManager) field(node, "logManager");
        this.ballots = (BallotBox) field(node, "ballotBox");
        this.applier = (FSMCaller) field(node, "fsmCaller");
    }

    private static Object field(NodeImpl node, String name) {
        try {
            Field field = NodeImpl.class.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(node);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("SOFAJRaft's node has no field " + name, e);
        }
    }

    /** Returns the index of the last entry in the log, durable or not. */
    long last() {
        return log.getLastLogIndex();
    }

    /** Returns the highest index known to be committed. */
    long committed() {
        return Math.max(ballots.getLastCommittedIndex(), applier.getLastCommittedIndex());
    }
}
