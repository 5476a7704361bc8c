package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.conf.ConfigurationEntry;
import io.quorlite.sofajraft.core.State;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.rpc.RpcResponseClosureAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;

/**
 * Confirms leadership with one other voter, if that voter and the leader are a quorum. Such a voter is a
 * <em>partner</em>. ADR 0020 has the safety argument. Thread-safe.
 *
 * <p>The argument needs the role, the term, the configuration and the commit index at one instant. SOFAJRaft has no
 * such getter, so this class reads them from the node's private fields, under the node's read lock.
 */
public final class PairQuorums {
    private final EngineInternals internals;
    private final PeerId self;
    private final Lock lock;

    PairQuorums(EngineInternals internals, PeerId self) {
        this.internals = internals;
        this.self = self;
        this.lock = internals.readLock();
    }

    /**
     * Returns the member IDs of the voters that each form a quorum together with this leader. The list is empty unless
     * this member is the leader of {@code term}, has committed an entry of that term, and its newest configuration is
     * committed, not joint, and has two or three voters.
     */
    public List<Long> partners(long term) {
        lock.lock();
        try {
            if (internals.node().getNodeState() != State.STATE_LEADER || internals.term() != term) {
                return List.of();
            }
            long committed = committedIndex();
            ConfigurationEntry newest = internals.configuration();
            List<PeerId> voters = newest.getConf().getPeers();
            if (!newest.isStable()
                    || newest.getId().getIndex() > committed
                    || !voters.contains(self)
                    || !twoAreQuorum(voters.size())
                    || internals.log().getTerm(committed) != term) {
                return List.of();
            }
            List<Long> partners = new ArrayList<>(voters.size());
            for (PeerId voter : voters) {
                if (!voter.equals(self)) {
                    partners.add(PeerIds.memberId(voter));
                }
            }
            return partners;
        } finally {
            lock.unlock();
        }
    }

    private static boolean twoAreQuorum(int voters) {
        return voters / 2 + 1 <= 2;
    }

    /**
     * Returns the commit index if the given member and this leader form a quorum, and otherwise an empty result. The
     * result is a read index only for reads that arrived before that member was last known to be in {@code term}.
     */
    public OptionalLong readIndexWith(long memberId, long term) {
        lock.lock();
        try {
            return partners(term).contains(memberId) ? OptionalLong.of(committedIndex()) : OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Confirms leadership by sending a heartbeat to one partner: a voter that forms a quorum together with this leader.
     * Exactly one callback runs, possibly with SOFAJRaft's locks held.
     *
     * @param confirmed receives the commit index from before the heartbeat
     * @param failed runs if the member is not a partner, is unreachable, or rejects the heartbeat
     */
    public void confirmWith(long memberId, long term, LongConsumer confirmed, Runnable failed) {
        lock.lock(); // held until the heartbeat is sent, so that the heartbeat cannot be one of a later term
        try {
            OptionalLong index = readIndexWith(memberId, term);
            if (index.isEmpty()) {
                failed.run();
                return;
            }
            ReplicatorGroup replicators = internals.replicators();
            replicators.sendHeartbeat(PeerIds.of(memberId), new RpcResponseClosureAdapter<AppendEntriesResponse>() {
                @Override
                public void run(Status status) {
                    if (status.isOk() && getResponse().getSuccess()) {
                        confirmed.accept(index.getAsLong());
                    } else {
                        failed.run();
                    }
                }
            });
        } finally {
            lock.unlock();
        }
    }

    private long committedIndex() {
        return internals.ballots().getLastCommittedIndex();
    }
}
