package io.quorlite.internal.integrity.repair;

import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.internal.integrity.HashVerdict;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A scripted log for the follower of a two-member cluster. The test decides when the leader's snapshot arrives. */
public final class ScriptedFollower extends ScriptedReplication {
    private static final PeerAddress NOWHERE = new PeerAddress("127.0.0.1", 0);

    public final CompletableFuture<Installation> asked = new CompletableFuture<>();
    public final CompletableFuture<Void> installed = new CompletableFuture<>();
    public final AtomicInteger restarts = new AtomicInteger();
    private final boolean otherVotes;

    public ScriptedFollower(boolean otherVotes) {
        this.otherVotes = otherVotes;
    }

    @Override
    public ReplicationStatus status() {
        return new ReplicationStatus(1, ReplicationStatus.Role.FOLLOWER, 1, 2, 0, 0);
    }

    @Override
    public List<Member> members() {
        return List.of(new Member(1, "one", NOWHERE, false), new Member(2, "two", NOWHERE, !otherVotes));
    }

    @Override
    public CompletableFuture<byte[]> askLeader(byte[] question) {
        return CompletableFuture.completedFuture(new HashRequest.Response(HashVerdict.SOUND, false, Set.of()).encode());
    }

    @Override
    public boolean canFetchDatabase() {
        return otherVotes;
    }

    @Override
    public CompletableFuture<Void> fetchDatabase(long leastIndex, Installation installation) {
        asked.complete(installation);
        return installed;
    }

    @Override
    public void restart(Runnable meanwhile) {
        meanwhile.run();
        restarts.incrementAndGet();
    }
}
