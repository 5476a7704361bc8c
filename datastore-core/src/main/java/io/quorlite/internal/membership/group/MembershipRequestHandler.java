package io.quorlite.internal.membership.group;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.MemberOrders;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberChange;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.Replication;
import io.quorlite.replication.ReplicationException;
import io.quorlite.roles.QuorumGuard.Action;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Executes, on the leader, the requests to remove a member, promote it or change its address that members send through
 * {@link MemberOrders}. Each request runs once, however often it is retried. Thread-safe; no method blocks.
 */
public final class MembershipRequestHandler {
    /**
     * How long the leader waits for enough voters to respond before it rejects a member's removal as unsafe for the
     * quorum. Shorter than an etcd client's 5 s timeout.
     */
    static final Duration QUORUM_CHECK_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The maximum age of a voter's last response for that voter to count as reachable when the leader checks whether a
     * removal keeps the quorum.
     */
    private static final Duration RESPONSE_AGE_MAX = Duration.ofSeconds(1);

    /**
     * The fraction of the leader's committed log that a learner must have replicated before it can be promoted; the
     * same as in etcd.
     */
    private static final double READY_SHARE = 0.9;

    /**
     * The limit on requests that the leader remembers to deduplicate retries. At the limit, finished requests are
     * evicted, and a retry of an evicted request is executed again.
     */
    private static final int REMEMBERED_MAX = 100;

    private final Replication replication;
    private final GroupMembers members;
    private final MemberRecords attributes;
    private final LeaderRetries quorumChecks;
    private final LongSupplier nanoClock;
    private final Map<MembershipRequest, CompletableFuture<byte[]>> requests = new ConcurrentHashMap<>();

    MembershipRequestHandler(
            Replication replication, GroupMembers members, MemberRecords attributes, LongSupplier nanoClock) {
        this.replication = replication;
        this.members = members;
        this.attributes = attributes;
        this.quorumChecks = new LeaderRetries(QUORUM_CHECK_TIMEOUT.toNanos(), nanoClock);
        this.nanoClock = nanoClock;
    }

    /** Retries the pending checks of whether a member's removal would keep the quorum. Call it periodically. */
    void tick() {
        quorumChecks.tick();
    }

    void stop(DatastoreException reason) {
        quorumChecks.stop(reason);
    }

    public CompletableFuture<byte[]> handle(MembershipRequest request) {
        if (!replication.status().isLeader()) {
            return CompletableFuture.completedFuture(MembershipRequest.notLeader());
        }
        if (requests.size() >= REMEMBERED_MAX) {
            requests.values().removeIf(CompletableFuture::isDone);
        }
        CompletableFuture<byte[]> response = requests.computeIfAbsent(request, this::begin);
        if (!response.isDone()) {
            return CompletableFuture.completedFuture(MembershipRequest.inProgress());
        }
        requests.remove(request, response);
        return response;
    }

    /**
     * Starts a membership change, and completes with the encoded response. Any failure other than a definite rejection
     * yields a response that makes the requester retry.
     */
    private CompletableFuture<byte[]> begin(MembershipRequest request) {
        return execute(request)
                .thenApply(MembershipRequest::encodeOutcome)
                .exceptionally(failure -> MembershipRequest.notLeader());
    }

    private CompletableFuture<MemberOutcome> execute(MembershipRequest request) {
        Optional<Member> member = replication.members().stream()
                .filter(each -> each.id() == request.memberId())
                .findFirst();
        if (member.isEmpty()) {
            return CompletableFuture.completedFuture(MemberOutcome.NO_SUCH_MEMBER);
        }
        return switch (request.verb()) {
            case REMOVE -> remove(member.get());
            case PROMOTE -> promote(member.get());
            case MOVE ->
                replication
                        .changeMember(new MemberChange.Move(request.memberId(), request.target()))
                        .thenApply(done -> MemberOutcome.DONE);
        };
    }

    private CompletableFuture<MemberOutcome> remove(Member member) {
        boolean last = !member.learner()
                && replication.members().stream().allMatch(each -> each.learner() || each.id() == member.id());
        if (last) {
            return CompletableFuture.completedFuture(MemberOutcome.LAST_VOTER);
        }
        return allowed(Action.REMOVE, member.id()).thenCompose(allowed -> {
            if (!allowed) {
                return CompletableFuture.completedFuture(MemberOutcome.UNHEALTHY);
            }
            return member.id() == replication.status().memberId()
                    ? replication.transferLeadership(0).thenCompose(done -> retryAtNewLeader())
                    : members.remove(member.id())
                            .handle((done, failure) -> outcome(failure, MemberOutcome.UNHEALTHY))
                            .thenCompose(each -> each);
        });
    }

    /** Returns a failure that makes the requester retry at the new leader. */
    private static <T> CompletableFuture<T> retryAtNewLeader() {
        return CompletableFuture.failedFuture(LeaderRetries.notLeader());
    }

    /**
     * Completes with whether the cluster would keep its quorum after {@code action} is applied to the member. Polls for
     * up to {@link #QUORUM_CHECK_TIMEOUT} and counts only responses received after the call, because an older response
     * may be from a voter that has since stopped.
     */
    private CompletableFuture<Boolean> allowed(Action action, long memberId) {
        long startNanos = nanoClock.getAsLong();
        return quorumChecks
                .call(
                        () -> {
                            Duration since = Duration.ofNanos(nanoClock.getAsLong() - startNanos);
                            return members.refusal(
                                            action,
                                            memberId,
                                            since.compareTo(RESPONSE_AGE_MAX) < 0 ? since : RESPONSE_AGE_MAX)
                                    .<CompletableFuture<Boolean>>map(reason -> CompletableFuture.failedFuture(
                                            new ReplicationException(ReplicationException.Kind.OVERLOADED, reason)))
                                    .orElse(CompletableFuture.completedFuture(true));
                        },
                        Set.of(Kind.OVERLOADED))
                .exceptionally(refused -> false);
    }

    private CompletableFuture<MemberOutcome> promote(Member member) {
        if (!member.learner()) {
            return CompletableFuture.completedFuture(MemberOutcome.NOT_A_LEARNER);
        }
        long wanted = (long) (READY_SHARE * replication.status().commitIndex());
        boolean ready = replication.progress().stream()
                .filter(each -> each.memberId() == member.id())
                .anyMatch(each -> isReachable(each) && each.matchIndex() >= wanted);
        if (!ready) {
            return CompletableFuture.completedFuture(MemberOutcome.NOT_IN_SYNC);
        }
        return attributes
                .requestVoterRole(member.id())
                .thenCompose(recorded -> members.promote(member.id()))
                .handle((done, failure) -> outcome(failure, MemberOutcome.NOT_IN_SYNC))
                .thenCompose(each -> each);
    }

    private static boolean isReachable(MemberProgress progress) {
        return !progress.copying() && progress.silentMillis() <= TimeUnit.SECONDS.toMillis(3);
    }

    private static CompletableFuture<MemberOutcome> outcome(Throwable failure, MemberOutcome refused) {
        if (failure == null) {
            return CompletableFuture.completedFuture(MemberOutcome.DONE);
        }
        return ExceptionMapper.of(failure).kind() == Kind.MEMBERSHIP
                ? CompletableFuture.completedFuture(refused)
                : CompletableFuture.failedFuture(failure);
    }
}
