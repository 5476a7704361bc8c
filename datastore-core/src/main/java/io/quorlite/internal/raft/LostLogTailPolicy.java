package io.quorlite.internal.raft;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.raft.jraft.VotingPolicy;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.internal.support.Loggers;
import org.slf4j.Logger;

/**
 * The voting policy for a member whose Raft log ends before its database's applied index. This can happen to a killed
 * leader, which applies entries that its followers have synced while its own disk is still writing. It also happens if
 * a disk loses acknowledged entries.
 *
 * <p>The two cases are indistinguishable, and are handled alike: applied entries are committed, so every legitimate
 * leader has them. Until a leader has resent the missing entries, this member does not stand for election and does not
 * vote for candidates that lack them. Otherwise a majority that includes this member could overwrite them. Thread-safe.
 */
final class LostLogTailPolicy implements VotingPolicy {
    private static final Logger LOG = Loggers.getLogger(LostLogTailPolicy.class);

    private final String name;
    private final ObservedLogStorage log;
    private final long appliedIndex;
    private final long appliedTerm;
    private volatile boolean missing;

    /**
     * Creates the policy, which restricts voting only if the database has applied entries beyond {@code lastIndex}.
     *
     * @param lastIndex the last index of the log; for an empty log, the index before its start
     */
    LostLogTailPolicy(String name, ObservedLogStorage log, Replica replica, long lastIndex) {
        this.name = name;
        this.log = log;
        this.appliedIndex = replica.appliedIndex();
        this.appliedTerm = replica.appliedTerm();
        this.missing = appliedIndex > lastIndex;
        if (missing) {
            LOG.warn(
                    "the Raft log of {} ends at index {}, but its database has applied index {}. Until a"
                            + " leader resends the missing entries, this node does not stand for election or vote for"
                            + " candidates that lack them. If all nodes that have the entries are permanently lost,"
                            + " recover from this node's database: " + Step.of("recover"),
                    name,
                    lastIndex,
                    appliedIndex);
        }
    }

    @Override
    public boolean mayVoteFor(long lastTerm, long lastIndex) {
        return mayStand() || lastTerm > appliedTerm || (lastTerm == appliedTerm && lastIndex >= appliedIndex);
    }

    @Override
    public boolean mayStand() {
        if (missing && log.durableLastIndex() >= appliedIndex) {
            missing = false;
            LOG.info(
                    "the Raft log of {} again contains all entries that its database has applied, up to index {}",
                    name,
                    appliedIndex);
        }
        return !missing;
    }
}
