package io.quorlite.internal.membership.group;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.internal.QuorumGuard.Action;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Executes, on the leader, the requests that members send through {@code MemberOrders}. Each request runs once, however
 * often it is retried. Thread-safe; no method blocks.
 */
public final class MembershipRequestHandler {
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
    private final QuorumCheck quorumChecks;
    private final Map<MembershipRequest, CompletableFuture<byte[]>> requests = new ConcurrentHashMap<>();

    MembershipRequestHandler(
            Replication replication, GroupMembers members, MemberRecords attributes, LongSupplier nanoClock) {
        this.replication = replication;
        this.members = members;
        this.attributes = attributes;
        this.quorumChecks = new QuorumCheck(nanoClock);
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
        CompletableFuture<byte[]> response = switch (request.verb()) {
            case CHECK -> check(request);
            case TRANSFER -> transfer(request);
            default -> execute(request).thenApply(MembershipRequest::encodeOutcome);
        };
        return response.exceptionally(failure -> MembershipRequest.notLeader());
    }

    private CompletableFuture<byte[]> check(MembershipRequest request) {
        return refusal(Action.valueOf(request.argument()), request.memberId())
                .thenApply(refusal -> MembershipRequest.encodeOutcome(
                        refusal.isEmpty() ? MemberOutcome.DONE : MemberOutcome.UNHEALTHY, refusal.orElse("")));
    }

    /**
     * Transfers leadership, unless an earlier attempt of this request has already done so. After a failure, the
     * response's reason text is the error's kind followed by its message.
     */
    private CompletableFuture<byte[]> transfer(MembershipRequest request) {
        long self = replication.status().memberId();
        boolean done =
                request.memberId() == 0 ? self != Long.parseLong(request.argument()) : request.memberId() == self;
        return (done ? CompletableFuture.completedFuture(null) : replication.transferLeadership(request.memberId()))
                .handle((transferred, failure) -> {
                    if (failure == null) {
                        return MembershipRequest.encodeOutcome(MemberOutcome.DONE);
                    }
                    DatastoreException error = ExceptionMapper.of(failure);
                    return MembershipRequest.encodeOutcome(
                            MemberOutcome.NOT_IN_SYNC, error.kind() + " " + error.getMessage());
                });
    }

    private CompletableFuture<MemberOutcome> execute(MembershipRequest request) {
        Optional<Member> member = replication.members().stream()
                .filter(each -> each.id() == request.memberId())
                .findFirst();
        if (member.isEmpty()) {
            return CompletableFuture.completedFuture(MemberOutcome.NO_SUCH_MEMBER);
        }
        boolean force = request.argument().equals(MembershipRequest.FORCE);
        return switch (request.verb()) {
            case REMOVE -> withdraw(Action.REMOVE, member.get(), force);
            case DEMOTE ->
                member.get().learner()
                        ? CompletableFuture.completedFuture(MemberOutcome.DONE)
                        : withdraw(Action.DEMOTE, member.get(), force);
            case CHECK, TRANSFER -> throw new IllegalArgumentException(request.verb() + " changes no member");
            case PROMOTE -> promote(member.get());
            case MOVE ->
                replication
                        .changeMember(new MemberChange.Move(request.memberId(), request.target()))
                        .thenApply(done -> MemberOutcome.DONE);
        };
    }

    /** Removes or demotes a member. */
    private CompletableFuture<MemberOutcome> withdraw(Action action, Member member, boolean force) {
        boolean last = !member.learner()
                && replication.members().stream().allMatch(each -> each.learner() || each.id() == member.id());
        if (last) {
            return CompletableFuture.completedFuture(MemberOutcome.LAST_VOTER);
        }
        CompletableFuture<Optional<String>> checked =
                force ? CompletableFuture.completedFuture(Optional.empty()) : refusal(action, member.id());
        return checked.thenCompose(refusal -> {
            if (refusal.isPresent()) {
                return CompletableFuture.completedFuture(MemberOutcome.UNHEALTHY);
            }
            return member.id() == replication.status().memberId()
                    ? replication.transferLeadership(0).thenCompose(done -> retryAtNewLeader())
                    : (action == Action.REMOVE ? members.remove(member.id()) : members.demote(member.id()))
                            .handle((done, failure) -> outcome(failure, MemberOutcome.UNHEALTHY))
                            .thenCompose(each -> each);
        });
    }

    /** Returns a failure that makes the requester retry at the new leader. */
    private static <T> CompletableFuture<T> retryAtNewLeader() {
        return CompletableFuture.failedFuture(LeaderRetries.notLeader());
    }

    /**
     * Completes with the reason why the action would cost the quorum, if there is one. Only a leader can judge that.
     */
    private CompletableFuture<Optional<String>> refusal(Action action, long memberId) {
        return quorumChecks
                .await(heardWithin -> members.refusal(action, memberId, heardWithin))
                .thenCompose(refusal -> replication.status().isLeader()
                        ? CompletableFuture.completedFuture(refusal)
                        : retryAtNewLeader());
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

    private CompletableFuture<MemberOutcome> outcome(Throwable failure, MemberOutcome refused) {
        if (failure == null) {
            return CompletableFuture.completedFuture(MemberOutcome.DONE);
        }
        return ExceptionMapper.of(failure).kind() == Kind.MEMBERSHIP
                        && replication.status().isLeader()
                ? CompletableFuture.completedFuture(refused)
                : CompletableFuture.failedFuture(failure);
    }
}
