package io.quorlite.internal.raft.leadership;

import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.state.FollowerProgress;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.PeerTransport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The components of a member that leadership transfers use. No supplier may block.
 *
 * @param term supplies the term in the vote file
 * @param membersChanging tests whether a membership change is in progress
 */
public record LeaderParts(
        RaftConfig config,
        EngineNode engine,
        Leadership leadership,
        Membership membership,
        FollowerProgress progress,
        PeerTransport transport,
        LongSupplier term,
        BooleanSupplier membersChanging,
        OpenTransactions transactions) {
    long selfId() {
        return config.self().id();
    }

    boolean leadsIn(long leaderTerm) {
        return engine.leadsNow() && term.getAsLong() == leaderTerm;
    }
}
