package io.quorlite.datastore;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A scripted log that commits nothing on its own: the test completes each proposal, read barrier and leader request.
 * Not thread-safe.
 */
public class ScriptedReplication implements Replication {
    private volatile ReplicationStatus status = new ReplicationStatus(1, ReplicationStatus.Role.LEADER, 1, 1, 0, 0);

    public record Sent(byte[] entry, ProposalListener listener) {
        public List<Proposal> proposals() {
            return CommandCodec.decode(entry);
        }
    }

    public final List<Sent> sent = new CopyOnWriteArrayList<>();
    public final List<CompletableFuture<Long>> barriers = new ArrayList<>();
    final List<CompletableFuture<byte[]>> leaderRequests = new ArrayList<>();

    /** Removes and returns the oldest proposed entry. */
    public Sent take() {
        return sent.remove(0);
    }

    public CompletableFuture<Long> takeBarrier() {
        return barriers.remove(0);
    }

    public @Nullable Replica replica;

    @Override
    public void start(Replica replica) {
        this.replica = replica;
    }

    @Override
    public void propose(byte[] entry, ProposalListener listener) {
        sent.add(new Sent(entry, listener));
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        CompletableFuture<Long> barrier = new CompletableFuture<>();
        barriers.add(barrier);
        return barrier;
    }

    @Override
    public CompletableFuture<byte[]> askLeader(byte[] question) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        leaderRequests.add(answer);
        return answer;
    }

    @Override
    public ReplicationStatus status() {
        return status;
    }

    public void setStatus(ReplicationStatus reported) {
        status = reported;
    }

    @Override
    public List<Member> members() {
        return List.of();
    }

    @Override
    public CompletableFuture<Void> compactLog() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long memberId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> changeMember(MemberChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int entryBytesMax() {
        return 2 << 20;
    }

    public volatile boolean closed;

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public List<MemberProgress> progress() {
        return List.of();
    }

    @Override
    public boolean announce() {
        return true;
    }
}
