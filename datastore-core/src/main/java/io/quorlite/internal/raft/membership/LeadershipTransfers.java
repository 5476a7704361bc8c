package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.state.FollowerProgress;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.replication.ReplicationException;
import io.quorlite.replication.ReplicationException.Kind;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Transfers leadership. A transfer completes when another member is known to be the leader. Thread-safe. */
public final class LeadershipTransfers {
    /**
     * How long this member reports that it gave up leadership by a transfer. During that time, if this member is
     * preferred as the leader over the new leader, the new leader makes no automatic transfer to a preferred voter,
     * unless the new leader is an arbiter.
     */
    private static final Duration YIELD = Duration.ofMinutes(10);

    /** A transfer that this member started as the leader of {@code term}. */
    private record Yield(long term, long nanos) {}

    private final Node node;
    private final Leadership leadership;
    private final Membership membership;
    private final FollowerProgress progress;
    private final long selfId;
    private final ScheduledExecutorService timer;
    private final Duration timeout;
    private final AtomicReference<@Nullable CompletableFuture<Void>> pending = new AtomicReference<>();
    private volatile @Nullable Yield yielded;

    public LeadershipTransfers(
            Node node,
            Leadership leadership,
            Membership membership,
            FollowerProgress progress,
            long selfId,
            ScheduledExecutorService timer,
            Duration electionTimeout) {
        this.node = node;
        this.leadership = leadership;
        this.membership = membership;
        this.progress = progress;
        this.selfId = selfId;
        this.timer = timer;
        this.timeout = electionTimeout.multipliedBy(2); // SOFAJRaft aborts a transfer after one election timeout
    }

    /**
     * Starts a transfer. Fails if the target is not responding.
     *
     * @param memberId the target; 0 selects the most up-to-date voter that is responding
     */
    public CompletableFuture<Void> transfer(long memberId) {
        // SOFAJRaft becomes the leader before the apply thread reports the new role. Reject the transfer until then,
        // because a report that arrives during the transfer would look as if the transfer had failed.
        if (!node.isLeader() || !leadership.view().leading()) {
            return failed("only the leader can transfer leadership");
        }
        long successor = memberId == 0 ? progress.successor(membership.current().listPeers()) : memberId;
        if (successor == 0) {
            return refused("cannot transfer leadership: no other voter is responding");
        }
        if (!progress.alive(successor)) {
            return refused("cannot transfer leadership: member " + MemberIds.text(successor) + " is not responding");
        }
        return start(successor);
    }

    private CompletableFuture<Void> start(long memberId) {
        if (memberId == selfId) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        if (!pending.compareAndSet(null, result)) {
            return failed("another leadership transfer is in progress");
        }
        yielded = new Yield(leadership.view().term(), System.nanoTime());
        result.whenComplete((done, error) -> {
            if (error != null) {
                yielded = null;
            }
            pending.compareAndSet(result, null);
        });
        Status status = node.transferLeadershipTo(PeerIds.of(memberId));
        if (!status.isOk()) {
            result.completeExceptionally(new ReplicationException(Kind.NOT_LEADER, status.getErrorMsg()));
            return result;
        }
        timer.schedule(
                () -> result.completeExceptionally(new ReplicationException(
                        Kind.TIMEOUT, "the leadership transfer timed out after " + timeout.toMillis() + " ms")),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        return result;
    }

    /** Returns whether this member has recently transferred leadership to the leader of {@code term}. Does not block. */
    public boolean hasYielded(long term) {
        Yield last = yielded;
        return last != null && term == last.term() + 1 && System.nanoTime() - last.nanos() < YIELD.toNanos();
    }

    public void leadershipChanged(Leadership.View view) {
        CompletableFuture<Void> waiting = pending.get();
        if (waiting == null || view.leaderId() == 0) {
            return;
        }
        if (view.leaderId() == selfId) {
            waiting.completeExceptionally(new ReplicationException(
                    Kind.TIMEOUT, "the leadership transfer failed: the previous leader is the leader again"));
        } else {
            waiting.complete(null);
        }
    }

    private static CompletableFuture<Void> refused(String message) {
        return CompletableFuture.failedFuture(new ReplicationException(Kind.MEMBERSHIP, message));
    }

    private static CompletableFuture<Void> failed(String message) {
        return CompletableFuture.failedFuture(new ReplicationException(Kind.NOT_LEADER, message));
    }
}
